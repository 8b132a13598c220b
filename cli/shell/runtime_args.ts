// How Deno runs the built program on Windows. tools/binary/launch.sh does the same on Unix, and
// explains the flags.

import { engineFlags } from "../../core/engine_flags.ts";

/** Deno's arguments for running the program in the folder `lib` with `args`. */
export function runtimeArgs(lib: string, args: readonly string[]): string[] {
  const flags = "--allow-all --quiet --no-prompt --no-config --no-lock --no-remote".split(" ");
  const packages = args[1]?.startsWith("--sandboxed=")
    ? ["--no-npm"]
    : ["--node-modules-dir=manual", ...args[0] === "sim" ? [] : ["--unstable-detect-cjs"]];
  const map = `--import-map=${lib}/import_map.json`;
  return ["run", engineFlags, ...flags, map, ...packages, `${lib}/main.js`, ...args];
}
