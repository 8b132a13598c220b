// Names the boxes in a report after their agents. A protocol's messages name agents, so a crash
// that names an address would send the reader to the grid file.

import { type Grid, namesOn } from "../../core/grid/grid.ts";

/** How many agents a box's name lists. A box with more is named after the first ones. */
const namesMax = 3;

/**
 * Returns a function that replaces the address of each box in a text by its agents, as `n1` or
 * `desk+c1`. A box that has a name, as a simulated client's does, keeps it.
 */
export function boxNamerOf(grid: Grid): (text: string) => string {
  const names = new Map<string, string>();
  for (const box of grid.boxes.filter(isAddress)) {
    const agents = namesOn(grid, box);
    if (agents.length > namesMax) agents.splice(namesMax - 1, Infinity, "…");
    names.set(box, agents.join("+"));
  }
  // Quoted strings are the user's data, so they are matched as a whole and left unchanged.
  return (text) =>
    text.replaceAll(/"(?:[^"\\]|\\.)*"|[\w.:[\]-]+:\d+/g, (word) => names.get(word) || word);
}

export const isAddress = (box: string): boolean => /:\d+$/.test(box);
