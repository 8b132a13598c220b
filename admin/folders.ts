// Where the boxes of a grid keep their data.

import { basename, dirname, join, relative, resolve } from "@std/path";
import { unlessThrown } from "../core/error.ts";
import type { BoxId } from "../core/id.ts";
import { exists, foldersAbove, isFolder, isLink } from "../box/if_there.ts";
import { makeFolderDurably, syncFolderOf } from "../box/journal/replace_file.ts";
import { gridError } from "./error.ts";
import { ignoreOvidFolder } from "./git/ignore_data.ts";
import { makeFolderLink, systemHas } from "../box/system.ts";

/** The usual name of the link to the release that runs, as in `current -> releases/2`. */
const releaseLink = "current";

/** The real path, or else the path itself. A box must keep its folder when a link in the path is repointed. */
export const realOf = (path: string): string => unlessThrown(() => Deno.realPathSync(path)) ?? path;

const stemOf = (gridFile: string) => basename(gridFile).replace(/\.json$/, "");

/** The folder beside a grid file that has its name. It may be a link, or missing. */
export const namedAfter = (gridFile: string): string =>
  join(realOf(dirname(resolve(gridFile))), ".ovid", stemOf(gridFile));

/**
 * The folder of a grid file that lies behind a link `current`. It is beside that link, since releases come and go. The
 * path need not have the link: a process whose working folder is `current` knows only where that leads.
 */
function acrossReleases(gridFile: string): string | undefined {
  const named = namedAfter(gridFile);
  // A link there means that the user has chosen another place.
  if (isLink(dirname(named))) return undefined;
  const folder = dirname(dirname(named));
  for (const root of new Set([...foldersAbove(resolve(gridFile)), ...foldersAbove(folder)])) {
    if (!isLink(join(root, releaseLink))) continue;
    const release = realOf(join(root, releaseLink));
    const isWithin = (path: string) => [path, ...foldersAbove(path)].includes(release);
    if (!isWithin(folder) || isWithin(realOf(root))) continue;
    const name = fileNameOf(join(relative(release, folder), stemOf(gridFile)));
    return join(realOf(root), ".ovid", `${releaseLink}@${name}`);
  }
}

/** The default data folder of a grid's boxes. That of a later version is a link to that of the first. */
export function gridFolder(gridFile: string): string {
  const named = namedAfter(gridFile);
  let folder = unlessThrown(() => exists(named)) ? named : acrossReleases(gridFile) ?? named;
  // Follow the links by hand, since the folder at the end may have been moved away.
  for (const seen = new Set<string>(); !seen.has(folder) && isLink(folder);) {
    seen.add(folder);
    const target = resolve(dirname(folder), Deno.readLinkSync(folder));
    // A link to another disk is the user's own.
    if (basename(dirname(target)) !== ".ovid") break;
    folder = target;
  }
  return folder;
}

/** Makes `link` lead to the folder `target`. */
export function linkFolder(link: string, target: string): void {
  makeFolderDurably(dirname(link));
  ignoreOvidFolder(link);
  makeFolderLink(link, target, relative(realOf(dirname(link)), realOf(target)));
  syncFolderOf(link);
}

/**
 * Makes sure that boxes find the data of a grid file, now and from the next release. Call it before they start.
 *
 * @throws {OvidError} `folder.missing` if the folder of the file is a link to one that is gone. A user who tidies up after
 * a change may take the first file's folder for an old one. `folder.exists` if a release has data beside those of `current`.
 */
export function settleFolder(gridFile: string): void {
  requireLinkedFolder(gridFile);
  const named = namedAfter(gridFile);
  const shared = acrossReleases(gridFile);
  const folder = gridFolder(gridFile);
  if (shared === undefined) return;
  if ([named, shared].every(isFolder) && realOf(named) !== realOf(shared)) {
    throw gridError(
      "folder.exists",
      `Cannot tell which data belong to ${basename(gridFile)}: there are both ${shared}, ` +
        `from earlier releases, and ${named}. Move the one away that is not wanted`,
    );
  }
  // The folder of a release may be read-only, and so may the one above. Other boxes do the same at the same time.
  unlessThrown(() => makeFolderDurably(folder));
  if (!isFolder(folder)) return makeFolderDurably(named);
  for (const each of [named, shared]) unlessThrown(() => exists(each) || linkFolder(each, folder));
}

/** @throws {OvidError} `folder.missing` if the folder of a grid file is a link to one that is gone. */
export function requireLinkedFolder(gridFile: string): void {
  const named = namedAfter(gridFile);
  const link = [named, acrossReleases(gridFile)].find((each) => each !== undefined && isLink(each));
  const folder = gridFolder(gridFile);
  if (link === undefined || link === folder || isFolder(folder) || folder === named) return;
  throw gridError(
    "folder.missing",
    `Cannot find the data of ${basename(gridFile)}: ${link} is a link to ${folder}, which is ` +
      "gone. Put that folder back, or delete the link to start without its data",
  );
}

/** Ovid's folder for what belongs to the user, and to no project. */
export function stateFolder(): string {
  return join(Deno.env.get("XDG_STATE_HOME") || join(homeFolder(), ".local", "state"), "ovid");
}

/** The user's home. node:os reads HOME first too, but loads Node's library, which takes a fifth of a box's start. */
function homeFolder(): string {
  return Deno.env.get("HOME") || process.getBuiltinModule("node:os").homedir();
}

/** A box's address as a part of a file's name: without colons, which Windows and many archive tools do not accept. */
export function fileNameOf(box: string): string {
  return box.replaceAll(/[^\w.-]/g, "_");
}

export function dataFolder(gridFile: string, box: BoxId): string {
  const folder = gridFolder(gridFile);
  const [name = "", ...olderNames] = folderNames(box).map((name) => join(folder, name));
  return olderNames.find(isFolder) ?? name;
}

/** The folder names of a box. Older versions used the plain address, so data under that name is still found. */
export function folderNames(box: BoxId): readonly string[] {
  return [fileNameOf(box), ...systemHas.colonsInNames ? [box] : []];
}
