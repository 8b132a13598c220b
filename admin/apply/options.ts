// The options and results of `applyGrid`: the types around apply.ts.

import { type ReachOptions, reachOptions } from "../addresses.ts";
import type { GridPlan } from "./plan.ts";
import type { OptionTable } from "../../core/text/option_table.ts";

/** How to change a grid. */
export interface ApplyGridOptions extends ReachOptions {
  /** Only makes the plan. No box needs to run. */
  readonly plan?: boolean | undefined;
  /** Deletes the data of agents that the new grid lacks, also of those that have left it earlier. */
  readonly deleteData?: boolean | undefined;
  /**
   * Old boxes that are gone for good, so that a box that has lost its disk votes on the change without hearing from them.
   * Each must be down, and missing from the new grid. If one still runs, two changes may win.
   */
  readonly lost?: readonly string[] | undefined;
  /** How long the rehearsal may take, in ms; default 10 s. 0 skips it. */
  readonly rehearseMs?: number | undefined;
  /** Is asked after the rehearsal whether to go on. It is not asked for a change that is under way. Default: go on. */
  readonly confirm?: ((plan: GridPlan) => boolean | Promise<boolean>) | undefined;
  /** Is told of each step. */
  readonly onProgress?: ((step: ApplyStep) => void) | undefined;
  /** How long to wait for the boxes after the confirmation, in ms; default: without end. */
  readonly timeoutMs?: number | undefined;
  /** The client whose certificate is used. It needs the right to control. Default: `client`. */
  readonly identity?: string | undefined;
  /** Ends the call. A change that has been proposed goes on without it. */
  readonly signal?: AbortSignal | undefined;
}

export const applyOptions: OptionTable<ApplyGridOptions> = {
  ...reachOptions,
  plan: true,
  deleteData: true,
  lost: true,
  rehearseMs: true,
  confirm: true,
  onProgress: true,
  timeoutMs: true,
  identity: true,
  signal: true,
};

/** A step of {@linkcode applyGrid}. `text` says it in a line. */
export type ApplyStep =
  & { readonly text: string }
  & (
    /** `from` names the old grid: its file, or the version that runs. */
    | { readonly type: "planned"; readonly plan: GridPlan; readonly from?: string }
    /** Told at the start, and after each run. */
    | { readonly type: "rehearsing"; readonly runs: number }
    /** With 0 runs, the text says why nothing was rehearsed. */
    | { readonly type: "rehearsed"; readonly runs: number }
    /** The change cannot begin without some of these boxes. */
    | { readonly type: "waiting"; readonly boxes: readonly string[] }
    /** These old boxes do not answer, and the change begins without them. */
    | { readonly type: "skipping"; readonly boxes: readonly string[] }
    /** The folder of a box that no longer runs was in the way, and has been moved. */
    | { readonly type: "setAside" }
    /** From here on, the boxes may carry out the change without this call. */
    | { readonly type: "proposed" }
    /**
     * The grid is in this stage, counted from 1. It is told again with `waitsFor` if the stage takes long,
     * and its text then has a further line for each trouble of a box.
     */
    | {
      readonly type: "stage";
      readonly stage: number;
      readonly stages: number;
      readonly waitsFor: readonly string[];
    }
    /** The change has ended, but these agents of one box have failed, as a gateway does whose port is in use. */
    | { readonly type: "failed"; readonly agents: readonly string[] }
  );

/** What {@linkcode applyGrid} returns. */
export interface AppliedGrid {
  /** `unchanged` if the grid already was the new one, and `planned` with the option `plan`. */
  readonly outcome: "applied" | "unchanged" | "planned";
  /** The number of the version that runs, if a box was asked. A grid that was never changed has version 0. */
  readonly version?: number;
  /** The hash of the new version, as messages and `ovid status` show it. */
  readonly hash: string;
  /** How many simulated runs of the change have passed. */
  readonly rehearsed: number;
  /** The difference between the two files. */
  readonly plan: GridPlan;
}
