// The files that a container needs, and where it has them. Plugins may import from outside the
// grid's folder, so /grid stands for the folder that holds all of them, and each relative import
// stays right.

import { dirname, fromFileUrl, isAbsolute, join, relative, resolve } from "@std/path";
import { decodeSavedText } from "../../core/config/saved_text.ts";
import { unlessThrown } from "../../core/error.ts";
import { BadGridError } from "../shell/command.ts";

/** The text of the grid's file, of its plugins and of what they import, by their absolute paths. */
export type GridFiles = ReadonlyMap<string, string>;

const absolutePaths = /(["'`])((?:\/|file:\/\/\/).*?)\1/g;

/**
 * Reads the grid's file and the user's own `modules`.
 *
 * @throws {BadGridError} if one names another by a path that a container does not have.
 */
export async function readGridFiles(
  gridFile: string,
  modules: readonly string[],
): Promise<GridFiles> {
  const grid = decodeSavedText(await Deno.readFile(gridFile), gridFile, { onGuess() {} });
  const files = new Map([[gridFile, grid]]);
  for (const module of modules) files.set(module, await Deno.readTextFile(module));
  const placeOf = containerPaths(files);
  for (const [file, text] of files) {
    for (const [, , written = ""] of text.matchAll(absolutePaths)) {
      const path = written.startsWith("/")
        ? resolve(written)
        : unlessThrown(() => fromFileUrl(written)) ?? "";
      if (path === gridFile || !files.has(path) || placeOf(path) === path) continue;
      throw new BadGridError(
        `Cannot export ${JSON.stringify(file)}: it names ${JSON.stringify(written)}, which is ` +
          "elsewhere in a container, expected a relative path",
      );
    }
  }
  return files;
}

/** Returns a function that maps a file or folder on this machine to its path in a container. */
export function containerPaths(files: GridFiles): (path: string) => string {
  const root = commonFolder(files);
  return (path) => join("/grid", relative(root, path));
}

/** The deepest folder that holds all the files. */
export function commonFolder(files: GridFiles): string {
  const [first = "/", ...others] = files.keys();
  let root = dirname(first);
  for (const file of others) {
    while (!isWithin(root, file) && root !== dirname(root)) root = dirname(root);
  }
  return root;
}

export function isWithin(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return !isAbsolute(way) && !/^\.\.([/\\]|$)/.test(way);
}
