// Starts the process in which a submission's agents are simulated. It may read only its folder and
// this program. cli/shell/run_confined.ts is its main function.

import { dirname } from "@std/path";
import { isBuilt, isWindows } from "../../box/system.ts";
import { runtimeArgs } from "../shell/runtime_args.ts";
import {
  configFile,
  programFolder,
  type SelfCommand,
  selfCommand,
  toolEnvironment,
} from "../shell/self.ts";

/** Starts `ovid sim` with `args` in `folder`. Its standard input takes the token. */
export function startConfined(
  args: readonly string[],
  folder: string,
  signal: AbortSignal,
): Deno.ChildProcess {
  // The simulator has no sandboxes, and this whole process is one.
  const { command, args: all } = commandOf(["--graded", ...args, "--run-plugins"], folder);
  // The runtime finds its cache by these variables.
  const names = ["HOME", "XDG_CACHE_HOME", "DENO_DIR", ...isWindows ? windowsVariables : []];
  const own = Object.entries(Deno.env.toObject());
  return new Deno.Command(command, {
    args: all,
    cwd: folder,
    clearEnv: true,
    env: {
      ...toolEnvironment(),
      ...Object.fromEntries(own.filter(([name]) => names.includes(name.toUpperCase()))),
    },
    signal,
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
}

const windowsVariables = ["SYSTEMROOT", "USERPROFILE", "LOCALAPPDATA"];

function commandOf(args: readonly string[], folder: string): SelfCommand {
  // The permissions of `deno compile` are fixed, so that process can only drop whole kinds of them.
  if (Deno.build.standalone) return selfCommand(args);
  const program = isBuilt ? programFolder() : dirname(configFile());
  // Two commas stand for one in a list of paths.
  const paths = [folder, program].map((path) => path.replaceAll(",", ",,"));
  // It may run programs only until it has compiled the folder.
  const permissions = [`--allow-read=${paths}`, "--allow-env", "--allow-run"];
  const all = isBuilt ? runtimeArgs(program, args) : selfCommand(args, ["--cached-only"]).args;
  return {
    command: Deno.execPath(),
    args: all.flatMap((arg) => arg === "--allow-all" ? permissions : arg),
  };
}
