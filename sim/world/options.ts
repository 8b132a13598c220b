// The options of a simulated world, and their validation.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { seedMax } from "../../core/random.ts";
import { type Delay, requireProbability } from "./chance.ts";
import type { DiskOptions } from "./disk/disk.ts";
import type { NetworkOptions } from "./network.ts";
import type { GridStages } from "./staging.ts";
import type { StandIns } from "./devices/stand_in.ts";
import type { StackOf } from "./thrown.ts";
import type { OldCode } from "./upgrade.ts";
import type { Monitor } from "../../core/definitions/monitor.ts";
import type { FailureCause } from "./failure.ts";
import { type OptionTable, requireOptions } from "../../core/text/option_table.ts";

/** The options of a simulated world. */
export interface WorldOptions {
  /** The grid to simulate. `plainGrid` makes one from a few lines. */
  readonly grid: Grid;
  /**
   * The grid for every start of a box but its first, for attrs that apply only to the first start;
   * default: `grid`. It has the same agents on the same boxes.
   */
  readonly laterGrid?: Grid;
  /** The definition of each type in the grid: a list, or a map by the names that the grid uses. */
  readonly definitions: readonly AgentDefinition[] | ReadonlyMap<string, AgentDefinition>;
  /** The stand-in for each agent that has activities. */
  readonly standIns?: StandIns;
  /**
   * The old code that some boxes run until `World.upgrade`; default: all start with the new code.
   */
  readonly old?: OldCode;
  /**
   * What the boxes run if their grid changes in the run. `grid` then has all boxes that ever take
   * part.
   *
   * @internal
   */
  readonly stages?: GridStages;
  /** From 0 to 2^64 - 1: all randomness comes from it, and equal seeds give equal runs. */
  readonly seed: bigint;
  /** The time of day at which the world begins, in milliseconds; default: 2025-06-02, 09:00 UTC. */
  readonly startedAt?: number;
  /** How the links behave; default: a message takes 0.1 to 1 ms, and none is lost. */
  readonly network?: NetworkOptions;
  /**
   * Whether a group waits one second for a leader that is silent on an open link, as on real boxes
   * and in a third of a scenario's runs. By default it waits only for its election timeout.
   */
  readonly waitsOnOpenLinks?: boolean;
  /** How fast disks are, and what a crash leaves of unsynced data. */
  readonly disk?: DiskOptions;
  /**
   * The present size of the disk of a box, in bytes; default: no limit. As a real box does, it
   * refuses new data when about 4 MiB are left.
   */
  readonly diskBytes?: (box: string) => number;
  /**
   * Lets boxes take new data however full their disks are, to see which checks notice.
   *
   * @internal
   */
  readonly ignoresRoom?: boolean;
  /**
   * The probability that any message is lost, even within a box, as with `--loss` of a box; default
   * 0.
   */
  readonly loss?: number;
  /** Whether each agent's `check` runs after every handler; default true. */
  readonly checks?: boolean;
  /**
   * Whether a run goes on after an agent has faulted; default false. Faults are listed in
   * `failures` either way.
   */
  readonly allowFaults?: boolean;
  /**
   * See `HostOptions.restoreOf` and `restoreName`.
   *
   * @internal
   */
  readonly restoreOf?: () => string | undefined;
  /**
   * Whether the box of a starting agent has learned that its disk was set back; default: never.
   *
   * @internal
   */
  readonly isSetBack?: (agent: string) => boolean;
  /**
   * See `HostOptions.monitor`.
   *
   * @internal
   */
  readonly monitor?: Monitor | undefined;
  /** How many events the transcript keeps; default 1000. */
  readonly transcriptLines?: number;
  /**
   * Lets boxes send and print before their records are durable, which is wrong; default false. A
   * test of durability that passes with it tests nothing.
   */
  readonly sendBeforeSync?: boolean;
  /**
   * Returns the stack of an error that an agent of a type threw, if the agent did not run from its
   * own file; undefined to use the error's own stack.
   */
  readonly stackOf?: StackOf;
}

/** How long `World.runUntil` waits, and for what. */
export interface RunUntilOptions {
  /** The time limit, in virtual milliseconds; default 60,000. */
  readonly withinMs?: number;
  /** What is awaited, for the error message; for example `the answer`. */
  readonly what?: string;
  /**
   * Called when the time is up, to describe the failure in place of `what`.
   *
   * @internal
   */
  readonly explain?: () => FailureCause;
}

export const runUntilOptions: OptionTable<RunUntilOptions> = {
  withinMs: true,
  what: true,
  explain: true,
};

const delayOptions: OptionTable<Delay> = {
  minUs: true,
  maxUs: true,
  heavyTail: true,
};

const networkOptions: OptionTable<NetworkOptions> = {
  latency: delayOptions,
  loss: true,
  duplicate: true,
  reorder: true,
  late: { ...delayOptions, share: true, type: true },
  topology: true,
};

const diskOptions: OptionTable<DiskOptions> = {
  sync: delayOptions,
  tornTails: true,
  compactBytes: true,
  bytesPerMs: true,
  syncs: true,
  storeRules: true,
};

export const worldOptions: OptionTable<WorldOptions> = {
  grid: true,
  laterGrid: true,
  definitions: true,
  standIns: true,
  old: true,
  stages: true,
  seed: true,
  startedAt: true,
  network: networkOptions,
  waitsOnOpenLinks: true,
  disk: diskOptions,
  diskBytes: true,
  ignoresRoom: true,
  loss: true,
  checks: true,
  allowFaults: true,
  isSetBack: true,
  restoreOf: true,
  monitor: true,
  transcriptLines: true,
  sendBeforeSync: true,
  stackOf: true,
};

/**
 * @throws {TypeError} if an option is unknown.
 * @throws {RangeError} if an option is out of range.
 */
export function requireWorldOptions(options: WorldOptions): void {
  requireOptions("simulate", options, worldOptions);
  const { seed, loss = 0 } = options;
  if (seed < 0n || seed > seedMax) {
    throw new RangeError(`Cannot simulate: seed is ${seed}, expected 0 to ${seedMax}`);
  }
  requireProbability(loss, "loss");
}
