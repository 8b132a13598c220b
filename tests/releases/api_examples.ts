// The examples of a release, as files.

import { dirname, join } from "@std/path";
import { readApiFile } from "./api_files.ts";

/** Writes them into a folder, and returns their paths within it: all, and those of the grids that must load. */
export function writeExamples(release: string, folder: string) {
  const files: Record<string, string> = JSON.parse(readApiFile(`${release}_examples.json`));
  for (const [name, text] of Object.entries(files)) {
    Deno.mkdirSync(dirname(join(folder, name)), { recursive: true });
    // One test looks for the words of an error, which may change.
    Deno.writeTextFileSync(join(folder, name), text.replace('"want one of', '"one of'));
  }
  const names = Object.keys(files);
  const isGrid = /^(workflows\/)?\w+\/grid\.json$|07_log\/repaired\.json$|^growing\/\w+\.json$/;
  return { names, grids: names.filter((name) => isGrid.test(name)) };
}
