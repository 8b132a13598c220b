// Starts a ceiling (a bare-socket baseline) as a separate program that loads none of Ovid's code.

import { fileURLToPath } from "node:url";
import { engineFlags } from "../../core/engine_flags.ts";
import type { Invocation, Self } from "./process.ts";

const bare = new URL("./bare.ts", import.meta.url);

/**
 * The command that runs a role of `bare.ts`.
 *
 * @param self Runs Ovid itself. It is the fallback in an executable made by `deno compile`, whose
 * runtime cannot run other scripts.
 */
export function bareCommand(self: Self, role: readonly string[]): Invocation {
  if (Deno.build.standalone) return self(["bench", "--bare", ...role]);
  const flags = [
    "run",
    engineFlags,
    "--allow-all",
    "--quiet",
    "--no-config",
    "--no-lock",
    "--no-remote",
  ];
  return { command: Deno.execPath(), args: [...flags, fileURLToPath(bare), ...role] };
}
