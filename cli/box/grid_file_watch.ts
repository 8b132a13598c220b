// `--watch` for the grid file. An edit may move or delete data, so it is only reported.

import { resolve } from "@std/path";
import { PluginWatch } from "../../box/plugins/watch.ts";
import { unlessThrown } from "../../core/error.ts";
import { pastable } from "../grid/next_command.ts";

/** Says what to do after each edit of a grid file. */
export function watchGridFile(path: string, say: (line: string) => void): AsyncDisposable {
  const file = resolve(path);
  const read = () => {
    const code = unlessThrown(() => Deno.readTextFileSync(file)) ?? "";
    return { file, code, map: "", inputs: [file] };
  };
  return new PluginWatch({
    plugins: new Map([[file, read()]]),
    bundle: () => Promise.resolve(read()),
    replace() {
      say(
        `${path} has changed, but --watch reloads only code. Run ovid apply ${pastable(path)}, ` +
          "and then restart to watch the code of any new agent. Without apply, a new agent with boxes needs one start with --new",
      );
      return Promise.resolve();
    },
    failed() {},
    lost: (reason) => say(`${path} is not watched any more: ${reason}`),
  });
}
