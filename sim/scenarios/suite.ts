// What the suites of all protocols share: the names of agents and boxes, and the marks of faults.

import type { Grid } from "../../core/grid/grid.ts";
import { type PlainAgent, plainGrid } from "../world/plain_grid.ts";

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

/** A grid with an agent for each id. */
export function gridOf(ids: readonly string[], agentOf: (id: string) => PlainAgent): Grid {
  return plainGrid(Object.fromEntries(ids.map((id) => [id, agentOf(id)])));
}
