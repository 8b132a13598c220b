// A suite is all that tests one protocol in the simulator. Each protocol beside this file has one, in its suite.ts;
// registry.ts lists them.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Cast } from "../stories/cast.ts";
import type { Subject } from "../explore/explore.ts";
import type { Scenario } from "../search/scenario.ts";

/** The suite of a protocol; its name is that of the scenario. */
export interface Suite {
  readonly scenario: Scenario;
  /** What `ovid play` says of it, and sizes that one can follow. */
  readonly show?: {
    readonly title: string;
    /** What to try. */
    readonly hint: string;
    /** The script that does it. */
    readonly answer: string;
    readonly sizes: { readonly [size: string]: number };
  };
  /** Exact cases, in which only what their names say goes wrong. */
  readonly cases?: readonly Scenario[];
  /** The replica of any machine, for `ovid sim compare`. */
  readonly replica?: AgentDefinition;
  /** The scenario with a variant of that replica. */
  readonly scenarioOf?: (variant: AgentDefinition) => Scenario;
  /** The grid of its golden transcripts, which are in the folder `golden`. */
  readonly cast?: Cast;
  /** What `ovid explore` explores. */
  readonly subject?: Subject;
}

/** The marks of faults that had an effect, for `Scenario.sometimes`. */
export function faultMarks(...kinds: readonly string[]): string[] {
  return kinds.map((kind) => `fault.${kind}`);
}

/** Those that every protocol without a disk of its own meets. */
export const commonFaults: readonly string[] = faultMarks(
  "kill",
  "powerCut",
  "ambush",
  "partition",
  "oneWay",
  "pause",
  "slow",
  "clog",
  "duplicate",
  "reorder",
);

/** The names of so many agents: `r1`, `r2` and so on. */
export function namesOf(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
}

/** The box of the agent or the user so called. */
export const boxOf = (name: string): string => `box_${name}`;
