// Lets the generator set the time of day of the programs of a release, which preload this module.

import childProcess, { type SpawnOptions } from "node:child_process";

const file = Deno.env.get("OVID_DATE_SHIFT_FILE") ?? "";
const now = Date.now;
const { spawn } = childProcess;

Date.now = () => now() + Number(Deno.readTextFileSync(file));

// A box starts its activity process with `deno run`, and that process needs the same time.
Object.assign(childProcess, {
  spawn: (command: string, args: string[], options: SpawnOptions) =>
    spawn(command, args.toSpliced(1, 0, "--preload", import.meta.url), options),
});
