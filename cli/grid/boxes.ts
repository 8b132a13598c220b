// What commands look up about the boxes of a grid: which one a user means, and who has a terminal.

import { findBox } from "../../admin/addresses.ts";
import type { RunnableGrid } from "../../admin/load.ts";
import type { Grid } from "../../core/grid/grid.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import { unknownWord, UsageError } from "../shell/command.ts";

/** The box of `grid` that `text` refers to. */
export function requireBox(grid: Grid, text: string): BoxId {
  const box = findBox(grid, text);
  if (box !== undefined) return box;
  throw new UsageError(unknownWord(`box ${JSON.stringify(text)}`, text, grid.boxes));
}

export function terminalsOf(grid: Grid, definitions: RunnableGrid["definitions"]): AgentId[] {
  return [...grid.agents.values()]
    .filter((entry) => definitions.get(entry.type)?.devices?.includes("terminal"))
    .map((entry) => entry.id);
}
