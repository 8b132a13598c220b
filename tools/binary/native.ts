// Builds an executable with `deno compile`, which downloads its runtime unless DENORT_BIN names one.

import { join } from "@std/path";
import { engineFlags } from "../../core/engine_flags.ts";
import { inScratch } from "../scratch.ts";
import { type Files, IMPORT_MAP, MAIN } from "./bundle.ts";

/** The time limit for downloading the runtime. */
const compileMsMax = 300_000;

/** Runs `deno compile` to write `out`; returns the reason if it failed. */
export function compileNatively(files: Files, out: string): Promise<string | undefined> {
  return inScratch(async (folder) => {
    for (const [name, bytes] of files) await Deno.writeFile(join(folder, name), bytes);
    const { success, stderr } = await new Deno.Command(Deno.execPath(), {
      args: compileArgs(folder, files, out),
      env: { NO_COLOR: "1" },
      // A network that drops all packets must not delay the fallback.
      signal: AbortSignal.timeout(compileMsMax),
    }).output();
    if (success) return undefined;
    return `that needs to download its runtime (${causeOf(new TextDecoder().decode(stderr))})`;
  });
}

/** The innermost cause in deno's output, or its first line. */
function causeOf(stderr: string): string {
  const causes = Array.from(stderr.matchAll(/^\s*\d+: (?!<)(.+)$/gm), ([, cause]) => cause);
  return causes.at(-1) ?? stderr.trim().split("\n", 1)[0] ?? "";
}

/** The arguments for deno that build `out` from the program's modules in `folder`. */
function compileArgs(folder: string, files: Files, out: string): string[] {
  const options = ["--quiet", "--allow-all", "--no-prompt", "--no-check", "--no-config"];
  const included = [...files.keys()].filter((name) => name !== MAIN);
  return [
    "compile",
    ...options,
    "--no-lock",
    // The flags hold for every process, and --node-modules-dir would let a sandbox read those folders.
    "--no-npm",
    // A package's worker may be CommonJS.
    "--unstable-detect-cjs",
    "--no-remote",
    engineFlags,
    `--import-map=${join(folder, IMPORT_MAP)}`,
    ...included.map((name) => `--include=${join(folder, name)}`),
    `--output=${out}`,
    join(folder, MAIN),
  ];
}
