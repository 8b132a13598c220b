// Refuses a grid file that was edited to give a group fewer founders. Until its first change of
// members, a replica takes its members from the file, so it would go on with too small a majority.

import { foundersOf } from "../../agents/new_group.ts";
import { groupName } from "../../box/groups.ts";
import type { GridRecord } from "../../box/journal/grid_record.ts";
import { fingerprintOf } from "../../core/grid/change.ts";
import { agentsOf } from "../../core/grid/grid.ts";
import { groupOf } from "../../core/grid/parts.ts";
import type { AgentId, BoxId } from "../../core/id.ts";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { gridOfVersion } from "../change/kept_version.ts";
import { gridError } from "../error.ts";
import type { LoadedGrid } from "../load.ts";

/**
 * @param record What the box has run last.
 * @throws {OvidError} `start.failed` if the file lacks a founder that is still a member.
 */
export async function requireFounders(
  file: LoadedGrid,
  box: BoxId,
  images: ReadonlyMap<AgentId, DurableImage>,
  { version }: GridRecord,
): Promise<void> {
  const { grid, definitions, path } = file;
  if (version.fingerprint === fingerprintOf(grid)) return;
  const before = gridOfVersion(file, version);
  for (const entry of before === undefined ? [] : agentsOf(before, box)) {
    const { id, type } = entry;
    const stays = groupOf(id) !== "" && grid.agents.get(id)?.type === type && images.has(id);
    const gone = [...foundersOf([entry])].filter((founder) => !grid.agents.has(founder));
    if (!stays || !definitions.get(type)?.replica || gone.length === 0) continue;
    const { survivorOf } = await import("../../agents/stored_replica.ts");
    const { members } = survivorOf(entry, definitions, images.get(id));
    const missing = gone.filter((founder) => members.some(({ agent }) => agent === founder));
    if (missing.length === 0) continue;
    throw gridError(
      "start.failed",
      `Cannot start: ${path} lacks ${missing.join(", ")}, which ${
        groupName([entry])
      } still counts as members. ` +
        "Start the boxes from the file that they have run, and then make the change with ovid apply",
    );
  }
}
