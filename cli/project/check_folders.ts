// `ovid check --data` for data that it cannot read: the folder of their box is missing, or the grid file
// has their agent on another box. The check then fails, unless other replicas have those data too.

import { join } from "@std/path";
import { folderNames } from "../../admin/folders.ts";
import type { RunnableGrid } from "../../admin/load.ts";
import { groupsOf } from "../../box/groups.ts";
import { isFolder } from "../../box/if_there.ts";
import { needsData } from "../../core/contract/keeps_data.ts";
import type { AgentEntry, Grid } from "../../core/grid/grid.ts";
import { entryOfData, nameAgents } from "../../core/grid/parts.ts";
import type { BoxId } from "../../core/id.ts";
import type { DataVerdict } from "./check_data.ts";

/**
 * A fault for each box with data that are not checked.
 *
 * @param stored The grid that has written the data. An agent that it lacks has none to miss.
 * @param only The boxes that the operator has asked for, each of which must have a folder.
 */
export function checkFolders(
  folder: string,
  { grid, definitions }: Pick<RunnableGrid, "grid" | "definitions">,
  { stored, only }: { readonly stored: Grid; readonly only: readonly BoxId[] | undefined },
): DataVerdict[] {
  const isMissing = (box: BoxId) =>
    !folderNames(box).some((name) => isFolder(join(folder, name, "journal")));
  if (only !== undefined) {
    return only.filter(isMissing).map((box) => ({ box, fault: "its folder is missing" }));
  }
  const groups = groupsOf({ grid: stored, definitions });
  const members = new Set(groups.flat());
  const singles = stored.agents.values().filter((entry) =>
    !members.has(entry) && entryOfData(entry.id) === entry.id &&
    needsData(definitions.get(grid.agents.get(entry.id)?.type ?? ""))
  );
  const isMoved = ({ id, box }: AgentEntry) => (grid.agents.get(id)?.box ?? box) !== box;
  // A majority of a group has all its data.
  const missed = [...groups, ...singles.map((entry) => [entry])].flatMap((holders) => {
    const unread = holders.filter((entry) => isMissing(entry.box) || isMoved(entry));
    return 2 * unread.length >= holders.length ? unread : [];
  });
  return Array.from(Map.groupBy(missed, ({ box }) => box), ([box, entries]) => {
    const unchecked = `its data of ${nameAgents(entries.map(({ id }) => id))} are not checked`;
    const fault = isMissing(box)
      ? `its folder is missing, so ${unchecked}. Add the folder, or name the boxes to check with --box`
      : `${unchecked}, since the grid file has them on another box. Check before you move them in the file`;
    return { box, fault };
  });
}
