// The data that a box keeps of agents that its grid no longer has. ../apply/leftovers.ts asks for
// them, and has them deleted.

import type { StewardedBox } from "../../box/box_options.ts";
import { forgetFounders, readFounders } from "../../box/journal/founders.ts";
import { forgetHeard, readHeard } from "../../box/journal/heard.ts";
import { dismiss, isNamed, readManifest } from "../../box/journal/manifest.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { entryOfData } from "../../core/grid/parts.ts";
import type { AgentId } from "../../core/id.ts";
import type { BoxFolder } from "./stage_data.ts";

/** The names in the grid file of those `stored` agents that `grid` no longer has. */
export function leftoversIn(grid: Grid, stored: Iterable<string>): string[] {
  const unnamed = [...stored].filter((id) => !isNamed(id as AgentId, grid));
  return [...new Set(unnamed.map(entryOfData))];
}

/**
 * Deletes the data of those entries of `names` that the grid lacks. A later agent with such a name
 * must begin anew, so their replicas are forgotten too. Returns the ids whose data are gone.
 */
export async function discardLeftovers(
  names: readonly string[],
  grid: Grid,
  { box, folder }: BoxFolder,
  running: Pick<StewardedBox, "keptAgents" | "discard">,
): Promise<AgentId[]> {
  const goes = (id: AgentId) => names.includes(entryOfData(id)) && !isNamed(id, grid);
  const discarded = running.keptAgents.filter(goes);
  // These come first: after a crash, only the data would show that anything is left to do.
  forgetFounders(folder, new Set(readFounders(folder).marks.keys().filter(goes)));
  forgetHeard(folder, new Set(readHeard(folder).filter(goes)));
  await running.discard(discarded);
  const listed = Object.keys(await readManifest(folder, grid, box)) as AgentId[];
  await dismiss(folder, { grid, box }, listed.filter(goes), []);
  return discarded;
}
