// Gives two versions of a grid one data folder and one secret, so that boxes may be started from either file. The folder
// of the one file becomes a link to that of the other. The folders of two grids are never joined.

import { basename, dirname, join } from "@std/path";
import { isSameGrid } from "../core/grid/grid_id.ts";
import type { BoxId } from "../core/id.ts";
import { exists, ifThere, isFolder, namesIn } from "../box/if_there.ts";
import { isLocked } from "../box/journal/data_lock.ts";
import { readGridRecord } from "../box/journal/grid_record.ts";
import { fileName as manifestName } from "../box/journal/manifest.ts";
import { syncFolderOf } from "../box/journal/replace_file.ts";
import { gridError } from "./error.ts";
import { folderNames, gridFolder, linkFolder, namedAfter } from "./folders.ts";
import { recordsIn } from "./offline/journals.ts";
import { removeSecret } from "./keys/secret.ts";
import { ownerOnly } from "../box/owner_only.ts";
import { systemHas } from "../box/system.ts";

/** Two grid files, and the boxes of the change from one to the other. */
export interface SharedFolderChange {
  readonly from: string;
  readonly to: string;
  /** The boxes of the running grid. */
  readonly boxes: readonly string[];
  /** The boxes that the change adds. They may run already, from the second file. */
  readonly added: readonly string[];
  /** If a box asks for the sharing, the one of the two files that it was started from. */
  readonly own?: string | undefined;
}

const boxesIn = (folder: string): string[] =>
  (ifThere(() => [...Deno.readDirSync(folder)]) ?? [])
    .filter(({ isFile }) => !isFile).map(({ name }) => name);

const namesOf = (boxes: readonly string[]) => (boxes as readonly BoxId[]).flatMap(folderNames);

const isInUse = (folder: string, name: string) => isLocked(join(folder, name, "journal"));

/** Whether the data folder of a grid file has folders of only these boxes. */
export function hasOnly(gridFile: string, boxes: readonly string[]): boolean {
  const names = namesOf(boxes);
  return boxesIn(gridFolder(gridFile)).every((name) => names.includes(name));
}

/** The folders of boxes in `other` that belong to another grid than those in `home`. */
function foreignIn(other: string, home: string, { added }: SharedFolderChange): string[] {
  const own = recordsIn(home);
  return boxesIn(other).filter((name) => {
    if (namesOf(added).includes(name) && isInUse(other, name)) return false;
    const journal = join(other, name, "journal");
    const record = readGridRecord(journal);
    if (record !== undefined && own.some((each) => isSameGrid(each, record))) return false;
    return record?.met !== undefined || exists(join(journal, manifestName));
  });
}

/** The folder that stays, the one that becomes a link, and the folders of boxes that are in the way. */
function planSharing(sharing: SharedFolderChange) {
  const { from, to, boxes, added, own } = sharing;
  const first = gridFolder(from);
  const second = gridFolder(to);
  if (first === second) return undefined;
  const members = namesOf(boxes);
  const runs = (folder: string) => members.some((name) => isInUse(folder, name));
  // The first file may be a copy, made before the running one was edited.
  const isCopy = !runs(first) && (runs(second) || (!isFolder(first) && isFolder(second)));
  const [home, other, file] = isCopy ? [second, first, from] : [first, second, to];
  if (!isFolder(home)) return undefined;
  const refuse = (why: string) =>
    gridError("folder.exists", `Cannot let ${to} use the data of ${from}: ${why}`);
  if (foreignIn(other, home, sharing).length > 0) {
    const link = namedAfter(file);
    const foreign = `${other} has the data of another grid`;
    // The old file has served its purpose, and the name may well belong to that grid now.
    if (isCopy && own !== file) return undefined;
    if (link === other) {
      throw refuse(`${foreign}. Give the file another name, or move that folder away`);
    }
    const joined = namesOf(added).find((name) => isInUse(other, name));
    // A file of this name has been a version of the other grid, which keeps its folder.
    if (joined === undefined && own !== file) return { home, link, other: undefined, spare: [] };
    throw refuse(
      `${link} is a link, and ${foreign}. Stop the new boxes, delete their folders there and the link, and start them again`,
    );
  }
  if (!systemHas.renamesWhileOpen && boxesIn(other).some((name) => isInUse(other, name))) {
    throw refuse(
      `Windows cannot move the folders of the boxes that run in ${other}. Start all boxes from one grid file and edit that, or run Ovid in WSL`,
    );
  }
  const twice = boxesIn(other).filter((name) => exists(join(home, name)));
  const spare = twice.map((name) => {
    if (isInUse(home, name)) return join(other, name);
    // A box that was lost or removed comes back.
    if (isInUse(other, name) || !members.includes(name)) return join(home, name);
    throw refuse(
      `both ${home} and ${other} have a folder ${name}. Move away the one that the running grid does not use`,
    );
  });
  return { home, link: other, other, spare };
}

/** @throws {OvidError} `folder.exists` if the second file has the data of another grid, or of a box that is down. */
export function requireShareable(sharing: SharedFolderChange): void {
  planSharing(sharing);
}

/**
 * Joins the folders. New boxes that run already keep their data, under the same path. If both have a folder for one box,
 * the unused one goes to `.ovid/.unused/`. Returns a warning for each of those.
 *
 * @throws {OvidError} as {@linkcode requireShareable} does.
 */
export function shareFolder(sharing: SharedFolderChange): string[] {
  const folders = [gridFolder(sharing.from), gridFolder(sharing.to)];
  const used = folders.find(isFolder);
  if (used === undefined || folders[0] === folders[1]) return [];
  // All boxes of a machine do this at the same time.
  using lock = Deno.openSync(join(dirname(used), ".lock"), { write: true, create: true });
  lock.lockSync(true);
  const plan = planSharing(sharing);
  if (plan === undefined) return [];
  const { home, link, other, spare } = plan;
  const warnings = spare.map((folder) => {
    const unused = join(dirname(home), ".unused", `${basename(folder)}-${Date.now()}`);
    Deno.mkdirSync(dirname(unused), { recursive: true, mode: ownerOnly.folder });
    Deno.renameSync(folder, unused);
    return `${folder}, which no box was using, has been set aside as ${unused}`;
  });
  if (other !== undefined) {
    removeSecret(other);
    for (const name of namesIn(other)) {
      Deno.renameSync(join(other, name), join(home, name));
      syncFolderOf(join(home, name));
    }
  }
  ifThere(() => Deno.removeSync(link));
  linkFolder(link, home);
  return warnings;
}
