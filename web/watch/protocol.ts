// What the server of `ovid watch` tells its page. question.ts has what the page asks.

import type { RepairRefusal } from "../../core/contract/repair_choices.ts";
import type { RunsByStatus } from "../../core/contract/run_statuses.ts";
import type { CorrectionPreview, Results } from "../../core/messages/inspection.ts";
import type { ValueCount } from "../../core/messages/list_steps.ts";
import type { Homes } from "../viewer/trace.ts";

/** The settings that the server embeds in the page, ahead of its script. */
export interface PageSettings {
  readonly grid: string;
  readonly homes: Homes;
  /** The agent whose state is shown first. */
  readonly subject: string;
  readonly mayControl: boolean;
  /** The command-line flag that sets `mayControl`, so that the page can name it. */
  readonly controlFlag: string;
}

/** Tells the page whether `ovid watch` can kill, pause and start a box. It comes among the events of the live trace. */
export type BoxControl = {
  readonly kind: "control";
  readonly box: string;
  readonly isHere: boolean;
};

/** How many items of work one question may act on. */
export const batchSize = 100;

/** The id of some work, the key of its entity, and the stamp of the state that was shown. */
export type WorkItem = { readonly work: string; readonly key?: string; readonly stamp?: string };

export interface WatchAnswers {
  readonly health: Health;
  readonly traffic: Traffic;
  readonly entities: Results["ovid.entities"];
  /** If the question has `by`, `counts` has that field's most frequent values. */
  readonly count: {
    readonly count: number;
    readonly counts: readonly ValueCount[];
    readonly distinct: number;
    /** Set if the question has `sum`. */
    readonly sum?: number | undefined;
  };
  readonly entity: Results["ovid.entity"];
  readonly preview: CorrectionPreview;
  readonly correct: Record<string, never>;
  readonly failing: Results["ovid.failing"];
  readonly hold: { readonly wasHeld: boolean };
  /** The agents that a restore has held until now. */
  readonly release: { readonly agents: readonly string[] };
  readonly work: ActionResult;
  /** The run's status after the request, and the reason if it has refused `workflow.repair`. */
  readonly repair: { readonly status: string; readonly refusal?: RepairRefusal };
}

/**
 * The result of an action on work: `done` items were changed, `gone` items had already ended, and
 * `stale` items had moved on from their stamps. `problem` is the first error among the others.
 */
export type ActionResult = {
  readonly done: number;
  readonly gone: number;
  readonly stale: number;
  readonly problem?: string;
};

export interface Health {
  readonly boxes: readonly {
    readonly box: string;
    /** A box is `waiting` if its disk is empty, and it may not begin or rejoin yet. */
    readonly condition: "up" | "not ready" | "waiting" | "down";
    readonly version?: string;
    readonly upMs?: number;
    /** What is wrong with its disk, as an adjective. */
    readonly disk?: string | undefined;
  }[];
  readonly agents: readonly AgentHealth[];
  /** The lines that `ovid status` marks with "!". */
  readonly troubles: readonly string[];
  readonly remarks: readonly string[];
  /** The agents with a handler that keeps throwing. Each has one of the troubles. */
  readonly throwing: readonly string[];
  /** See `Warning` in cli/operate/warnings.ts. */
  readonly warnings: readonly {
    readonly kind: string;
    readonly agent?: string;
    readonly amount?: number | undefined;
    readonly waiting?: number;
    readonly summary: string;
    readonly text: string;
  }[];
}

/** The health of one agent, summed over its reachable shards. Without `shard`, it has one shard. */
export interface AgentHealth {
  readonly agent: string;
  readonly shards: number;
  readonly runsOn: readonly string[];
  readonly unreached: readonly string[];
  /** Missing without `keyedBy`, and if no shard was reached. */
  readonly entities?: number;
  /** Missing unless the agent is a workflow. */
  readonly runs?: RunsByStatus;
  readonly pending: number;
  readonly failing: number;
  readonly held: number;
  readonly givenUp: number;
  /** How many of those that have given up have reached no handler. */
  readonly unhandled: number;
  /** Set if `unhandled` is a lower bound, since a shard has stopped counting. */
  readonly isUnhandledCapped?: true;
  readonly hasActivities: boolean;
  /** How many entities `upgrade` has failed for. */
  readonly outdated: number;
  readonly holdsWork: boolean;
  readonly isIndexing: boolean;
}

/** How far back the plots go, and the window over which each of their points is averaged. */
export const plottedMs = 300_000;
export const averagedMs = 10_000;

export interface Traffic {
  /** The points, oldest first. A time at which no box reported its counters has no point. */
  readonly points: readonly TrafficPoint[];
  /** The agents that have had requests. */
  readonly agents: readonly string[];
  /** The boxes whose counters are missing from the latest sample. */
  readonly uncounted: readonly { readonly box: string; readonly reason: string }[];
}

export interface TrafficPoint {
  readonly ageMs: number;
  /**
   * Requests per second: all of them, those whose handler threw, and those that an overloaded or
   * unavailable agent refused.
   */
  readonly answered: number;
  readonly failed: number;
  readonly refused: number;
  /** Missing if no request has run. */
  readonly medianMs?: number | undefined;
  readonly p99Ms?: number | undefined;
}
