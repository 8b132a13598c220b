// What the built-in scenarios share: the names of agents and boxes, and the marks of faults.

import type { Grid } from "../../core/grid/grid.ts";
import { type PlainAgent, plainGrid } from "../world/plain_grid.ts";

/** The marks of faults that had an effect, for `Scenario.sometimes`. */
export function faultMarks(...kinds: readonly string[]): string[] {
  return kinds.map((kind) => `fault.${kind}`);
}

/** The marks of the faults that every scenario must reach, even one that stores nothing on disk. */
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

/** The names of `count` agents: `r1`, `r2` and so on. */
export function namesOf(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${prefix}${index + 1}`);
}

/** The name of the box of an agent or a user. */
export const boxOf = (name: string): string => `box_${name}`;

/** A grid with an agent for each id. */
export function gridOf(ids: readonly string[], agentOf: (id: string) => PlainAgent): Grid {
  return plainGrid(Object.fromEntries(ids.map((id) => [id, agentOf(id)])));
}
