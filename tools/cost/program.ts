// Finds or builds the bundle that is measured, and writes the command that runs it behind the probe.

import { existsSync } from "node:fs";
import { join, resolve, toFileUrl } from "@std/path";
import { UsageError } from "../../cli/shell/command.ts";
import { engineFlags } from "../../core/engine_flags.ts";
import { ROOT, runDeno } from "../files.ts";

export interface MeasuredProgram {
  /** The path of a script that takes the arguments of `ovid`. */
  readonly command: string;
  /** The URLs of three modules of the bundle. */
  readonly mainModule: string;
  readonly clientModule: string;
  readonly commitModule: string;
}

export interface ProgramOptions {
  readonly isTimed: boolean;
  /** All files are written below this folder. */
  readonly scratch: string;
}

/** What the engine does by real time or on other threads would change the bytes that are allocated. */
const countingFlags = [
  engineFlags.replace("--no-lazy,", ""),
  "--single-threaded-gc",
  "--no-incremental-marking",
  "--initial-old-space-size=512",
  "--no-flush-bytecode",
  "--no-sparkplug",
  "--no-maglev",
  "--no-turbofan",
].join();

/** Each checkout is bundled by its own tools. */
const bundleScript = `
  import { bundleProgram } from "./tools/binary/bundle.ts";
  for (const [name, bytes] of await bundleProgram()) Deno.writeFileSync(Deno.args[0] + "/" + name, bytes);`;

/** Prepares a checkout, or the folder `lib` of a built program. */
export async function prepareProgram(
  path: string,
  { scratch, isTimed }: ProgramOptions,
): Promise<MeasuredProgram> {
  const folder = await Deno.makeTempDir({ dir: scratch });
  const isCheckout = existsSync(join(path, "tools/binary/bundle.ts"));
  if (!isCheckout && !existsSync(join(path, "main.js"))) {
    throw new UsageError(
      `Cannot measure "${path}": expected a checkout, or the folder lib of a built program`,
    );
  }
  if (isCheckout) {
    console.error(`Bundling ${resolve(path)}`);
    await runDeno(["eval", bundleScript, folder], "", path);
  }
  const lib = await Deno.realPath(isCheckout ? folder : path);
  const command = join(folder, "ovid");
  await Deno.writeTextFile(command, launchScript(lib, isTimed ? engineFlags : countingFlags), {
    mode: 0o755,
  });
  const urlOf = (name: string) => toFileUrl(join(lib, name)).href;
  return {
    command,
    mainModule: urlOf("main.js"),
    clientModule: urlOf("ovid_client.js"),
    commitModule: urlOf(findCommitChunk(lib)),
  };
}

/** Follows tools/binary/launch.sh. By `OVID_EXE`, a box starts its activity processes behind the probe too. */
function launchScript(lib: string, flags: string): string {
  const words = [
    Deno.execPath(),
    "run",
    flags,
    "--allow-all",
    "--quiet",
    "--no-config",
    "--no-lock",
    "--node-modules-dir=manual",
    "--unstable-detect-cjs",
    `--import-map=${join(lib, "import_map.json")}`,
    join(ROOT, "tools/cost/probe/main.ts"),
  ].map((word) => `'${word.replaceAll("'", "'\\''")}'`);
  return `#!/bin/sh
export OVID_EXE="$0" DENO_NO_UPDATE_CHECK=1 DENO_NO_PACKAGE_JSON=1
exec ${words.join(" ")} "$@"
`;
}

function findCommitChunk(lib: string): string {
  for (const { name } of Deno.readDirSync(lib)) {
    if (!name.startsWith("chunk_")) continue;
    if (Deno.readTextFileSync(join(lib, name)).includes("CommitPath=class")) return name;
  }
  throw new Error(`Cannot flush the stores of "${lib}": no chunk defines the class CommitPath`);
}
