// Applies the edits of breaks.ts to the files of a program.

import { globToRegExp } from "@std/path";
import { Buffer } from "node:buffer";
import { breaks, type Edit } from "./breaks.ts";
import type { Files } from "./data_archive.ts";
import type { SiteArchive } from "./service/archive.ts";

export const allEdits: readonly Edit[] = breaks.flatMap(({ edits }) => edits);

export const editsWithout = (omitted: Edit): Edit[] => allEdits.filter((edit) => edit !== omitted);

export const describeEdit = ({ files, find }: Edit): string => `the edit of ${find} in ${files}`;

/** @param root The first part of the globs that apply to these files. */
export function edited(
  root: "examples" | "archives",
  files: Files,
  edits: readonly Edit[] = allEdits,
): Files {
  const result = { ...files };
  for (const { files: glob, find, replace } of edits) {
    const pattern = globToRegExp(glob);
    for (const [path, file] of Object.entries(result)) {
      if (!pattern.test(`${root}/${path}`)) continue;
      const text = file.text.replaceAll(find, replace);
      if (text !== file.text) result[path] = { text, bytes: Buffer.byteLength(text) };
    }
  }
  return result;
}

/** The paths of the files that would be different without an edit. */
export function pathsChangedBy(edit: Edit, root: "examples" | "archives", files: Files): string[] {
  const [all, others] = [edited(root, files), edited(root, files, editsWithout(edit))];
  return Object.keys(files).filter((path) => all[path]?.text !== others[path]?.text);
}

/** The code and the grid files of an archive, without its data. */
export function projectOf({ files, grids }: SiteArchive): Files {
  const isCode = (path: string): boolean => /^[^/]+\.ts$/.test(path);
  return Object.fromEntries(
    Object.entries(files).filter(([path]) =>
      isCode(path) || grids.some(({ file }) => file === path)
    ),
  );
}
