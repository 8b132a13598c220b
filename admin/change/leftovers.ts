// The data that a box keeps of agents that its grid no longer has. ../apply/leftovers.ts asks for
// them, and has them deleted.

import type { StewardedBox } from "../../box/box_options.ts";
import type { GridRecord } from "../../box/journal/grid_record.ts";
import { dismiss, isNamed, readManifest } from "../../box/journal/manifest.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { entryOfData, groupOf } from "../../core/grid/parts.ts";
import type { AgentId } from "../../core/id.ts";
import type { BoxFolder } from "./stage_data.ts";

/** The names in the grid file of those `stored` agents that `grid` no longer has. */
export function leftoversIn(grid: Grid, stored: Iterable<string>): string[] {
  const unnamed = [...stored].filter((id) => !isNamed(id as AgentId, grid));
  return [...new Set(unnamed.map(entryOfData))];
}

/** Deletes the data of those entries of `names` that the grid lacks. Returns the ids whose data are gone. */
export async function discardLeftovers(
  names: readonly string[],
  grid: Grid,
  { box, folder }: BoxFolder,
  running: Pick<StewardedBox, "keptAgents" | "discard">,
): Promise<AgentId[]> {
  const goes = (id: AgentId) => names.includes(entryOfData(id)) && !isNamed(id, grid);
  const discarded = running.keptAgents.filter(goes);
  await running.discard(discarded);
  const listed = Object.keys(await readManifest(folder, grid, box)) as AgentId[];
  await dismiss(folder, { grid, box }, listed.filter(goes), []);
  return discarded;
}

/**
 * Those of `agents` whose data a change may delete. After a lost disk, a box may have served from
 * an old version, which the grid knows nothing of. It keeps such data as leftovers.
 */
export function deletable(agents: readonly AgentId[], { hasOwnPast }: GridRecord): AgentId[] {
  return agents.filter((id) => !hasOwnPast || groupOf(id) !== "");
}
