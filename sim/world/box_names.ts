// Names boxes after their agents, in reports and in the flags that repeat what a report shows. A
// protocol's messages name agents, so a crash that names an address would send the reader to the
// grid file.

import { agentsOf, type Grid, namesOn, ownNameOf } from "../../core/grid/grid.ts";
import { roleOf } from "../../core/grid/parts.ts";
import type { BoxId } from "../../core/id.ts";

/** How many agents a box's name lists. A box with more is named after the first ones. */
const namesMax = 3;

/**
 * The name of each box in a report: its agents, as `n1` or `desk+c1`. A box keeps its own name if
 * that is no address, or if the new one would fit another box too, or could not stand in a script.
 */
export function shownNamesOf(grid: Grid): Map<BoxId, string> {
  const labels = new Map(grid.boxes.map((box) => {
    const agents = isAddress(box) ? namesOn(grid, box) : [box];
    if (agents.length > namesMax) agents.splice(namesMax - 1, Infinity, "…");
    return [box, agents.join("+")];
  }));
  const users = Map.groupBy([...labels.values(), ...grid.boxes.filter(isAddress)], String);
  const isClear = (label: string) => /^[^,~]+$/.test(label) && users.get(label)?.length === 1;
  return new Map(Array.from(labels, ([box, label]) => [box, isClear(label) ? label : box]));
}

/** Returns a function that replaces the address of each box in a text by its shown name. */
export function boxNamerOf(grid: Grid): (text: string) => string {
  const names: ReadonlyMap<string, string> = shownNamesOf(grid);
  // Quoted strings are the user's data, so they are matched as a whole and left unchanged.
  return (text) =>
    text.replaceAll(/"(?:[^"\\]|\\.)*"|[\w.:[\]-]+:\d+/g, (word) => names.get(word) ?? word);
}

/**
 * The boxes that a user may mean by a name: the box with that address or shown name, or else those
 * that the agent of that name runs on.
 */
export function boxesNamed(grid: Grid, name: string): BoxId[] {
  if (grid.boxes.includes(name as BoxId)) return [name as BoxId];
  for (const [box, shown] of shownNamesOf(grid)) if (shown === name) return [box];
  return grid.boxes.filter((box) =>
    agentsOf(grid, box).some((entry) =>
      entry.id === name || (roleOf(entry.type) === "executor" && ownNameOf(entry) === name)
    )
  );
}

/** The box that a name stands for, or the name itself if that is not exactly one box. */
export function resolveBox(grid: Grid, name: string): string {
  const [box = name, other] = boxesNamed(grid, name);
  return other === undefined ? box : name;
}

export const isAddress = (box: string): boolean => /:\d+$/.test(box);
