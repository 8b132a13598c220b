// `--watch` for the grid file of a box that runs alone. An edit concerns the other boxes too, so it
// is only reported.

import { resolve } from "@std/path";
import { FileWatch } from "../../box/file_watch.ts";
import { unlessThrown } from "../../core/error.ts";
import { pastable } from "../grid/next_command.ts";

/** Watches a grid file, and tells the user what to do after each edit. */
export function watchGridFile(path: string, say: (line: string) => void): AsyncDisposable {
  const file = resolve(path);
  const read = () => unlessThrown(() => Deno.readTextFileSync(file));
  let text = read();
  return new FileWatch({
    files: () => [file],
    check() {
      const before = text;
      text = read();
      if (text === before) return;
      say(`${path} has changed, but one box reloads only code. Run ovid apply ${pastable(path)}`);
    },
    lost: (reason) => say(`${path} is not watched any more: ${reason}`),
  });
}
