// Closes the data that an earlier release, or a copy by hand, has left open to other users.

import { basename, dirname, join } from "@std/path";
import { unlessThrown } from "../../core/error.ts";
import type { BoxLog } from "../../box/box_options.ts";
import { isFolder } from "../../box/if_there.ts";
import { restrictToOwner } from "../../box/owner_only.ts";
import { foldersIn } from "../offline/journals.ts";

/** Ovid's folders in the data folder of a box. That one may be the user's own, or the root of a volume. */
const ownFoldersIn = (folder: string) =>
  ["journal", "files", "set-aside"].map((name) => join(folder, name)).filter(isFolder);

/** Closes the data of a box. Below `.ovid`, it also closes those of the grid's other boxes, which may never start again. */
export function restrictData(folder: string, log: BoxLog): void {
  for (const own of ownFoldersIn(folder)) {
    if (restrictToOwner(own)) continue;
    log.warn(
      `other users may read ${own}, since this box cannot change its mode; give it to the box's user, with mode 700`,
    );
  }
  const home = dirname(dirname(folder));
  if (basename(home) !== ".ovid") return;
  const boxes = unlessThrown(() => foldersIn(dirname(folder))) ?? [];
  for (const each of [...boxes.flatMap(ownFoldersIn), join(home, ".unused")]) restrictToOwner(each);
}
