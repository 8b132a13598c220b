// Where the boxes of a grid keep their data.

import { basename, dirname, join, relative, resolve } from "@std/path";
import type { BoxId } from "../../core/id.ts";
import { exists, ifThere, isFolder } from "../if_there.ts";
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

const isLink = (path: string) => ifThere(() => Deno.lstatSync(path).isSymlink) ?? false;

const boxesIn = (folder: string): string[] =>
  (ifThere(() => [...Deno.readDirSync(folder)]) ?? [])
    .filter(({ isFile }) => !isFile).map(({ name }) => name);

/** Whether the folder of a grid file has those of no other boxes than these. */
export function hasOnly(gridFile: string, boxes: readonly BoxId[]): boolean {
  const names = boxes.flatMap(folderNames);
  return boxesIn(gridFolder(gridFile)).every((name) => names.includes(name));
}

/** @throws {OvidError} `folder.exists` if both grid files have a folder for the same box. */
export function requireShareable(gridFile: string, nextFile: string): void {
  const [home, other] = [gridFolder(gridFile), gridFolder(nextFile)];
  const twice = home === other
    ? undefined
    : boxesIn(other).find((name) => exists(join(home, name)));
  if (twice === undefined) return;
  throw gridError(
    "folder.exists",
    `Cannot let ${basename(nextFile)} use the data of ${
      basename(gridFile)
    }: both ${home} and ${other} have a ` +
      `folder ${twice}. Move away the one that the running grid does not use`,
  );
}

/**
 * Gives two versions of a grid one folder and one secret. New boxes that run already keep their data, under the same path.
 *
 * @throws {OvidError} as {@linkcode requireShareable} does.
 */
export function shareFolder(gridFile: string, nextFile: string): void {
  const folders = () => [gridFolder(gridFile), gridFolder(nextFile)];
  const used = folders().find(isFolder);
  if (used === undefined || new Set(folders()).size === 1) return;
  // All boxes of a machine do this at the same time.
  using lock = Deno.openSync(join(dirname(used), ".lock"), { write: true, create: true });
  lock.lockSync(true);
  const [first = "", second = ""] = folders();
  if (first === second) return;
  requireShareable(gridFile, nextFile);
  // The first file may be a copy, made before the running one was edited.
  const [home, other] = isFolder(first) ? [first, second] : [second, first];
  for (const name of boxesIn(other)) Deno.renameSync(join(other, name), join(home, name));
  for (const path of [join(other, "secret"), other]) ifThere(() => Deno.removeSync(path));
  Deno.mkdirSync(dirname(other), { recursive: true });
  // A junction needs no privilege.
  if (Deno.build.os === "windows") Deno.symlinkSync(home, other, { type: "junction" });
  else Deno.symlinkSync(relative(dirname(other), home), other);
}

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
