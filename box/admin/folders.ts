// Where the boxes of a grid keep their data.

import { basename, dirname, join, resolve } from "@std/path";
import type { BoxId } from "../../core/id.ts";
import { ifThere, isFolder } from "../if_there.ts";
import { gridError } from "./error.ts";

const namedAfter = (gridFile: string): string =>
  join(dirname(resolve(gridFile)), ".ovid", basename(gridFile).replace(/\.json$/, ""));

/** The default data folder of a grid's boxes. That of a later version is a link to that of the first. */
export function gridFolder(gridFile: string): string {
  let folder = namedAfter(gridFile);
  // By hand, since the folder at the end may have been moved away.
  for (const seen = new Set<string>(); !seen.has(folder) && isLink(folder);) {
    seen.add(folder);
    const target = resolve(dirname(folder), Deno.readLinkSync(folder));
    // A link to another disk is the user's own.
    if (basename(dirname(target)) !== ".ovid") break;
    folder = target;
  }
  return folder;
}

/**
 * A user who tidies up after a change may take the first file's folder for an old one.
 *
 * @throws {OvidError} `folder.missing` if the folder of a grid file is a link to one that is gone.
 */
export function requireLinkedFolder(gridFile: string): void {
  const [link, folder] = [namedAfter(gridFile), gridFolder(gridFile)];
  if (link === folder || isFolder(folder)) return;
  throw gridError(
    "folder.missing",
    `Cannot find the data of ${basename(gridFile)}: ${link} is a link to ${folder}, which is ` +
      "gone. Put that folder back, or delete the link to start without its data",
  );
}

const isLink = (path: string) => ifThere(() => Deno.lstatSync(path).isSymlink) ?? false;

/** A box's address as a part of a file's name: without colons, which Windows and many archive tools do not accept. */
export function fileNameOf(box: string): string {
  return box.replaceAll(/[^\w.-]/g, "_");
}

export function dataFolder(gridFile: string, box: BoxId): string {
  const [name = "", ...olderNames] = folderNames(box).map((name) =>
    join(gridFolder(gridFile), name)
  );
  return olderNames.find(isFolder) ?? name;
}

/** The folder names of a box. Older versions used the plain address, so data under that name is still found. */
export function folderNames(box: BoxId): readonly string[] {
  return [fileNameOf(box), ...Deno.build.os === "windows" ? [] : [box]];
}
