// `deno task compile`: writes the program as a single executable, and tries it. The executable is
// self-extracting, unless the user asks for `deno compile` and its result passes the trial.

import { writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "@std/path";
import { ARCHIVE } from "../../cli/project/own_package.ts";
import { packageArchive } from "../../cli/project/tar.ts";
import { UsageError } from "../../cli/shell/command.ts";
import { readArguments, runTool } from "../arguments.ts";
import { ROOT } from "../files.ts";
import { packageFiles } from "../npm/lib.ts";
import { inScratch } from "../scratch.ts";
import { bundleProgram, type Files } from "./bundle.ts";
import { compileNatively } from "./native.ts";
import { selfExtractor } from "./self_extractor.ts";
import { tryExecutable, withEmptyCache } from "./trial.ts";
import { typeFiles } from "./types.ts";

const nativeLimits =
  "This kind of executable cannot check types, and its packages cannot start scripts as processes or import " +
  "other packages in a worker's ES modules. If you need these, build with --self-extracting.";

/** The files of an executable: the program, and the npm package that `ovid new service` copies. */
export async function executableFiles(program: Files, npmPackage: Files): Promise<Files> {
  return new Map(program).set(ARCHIVE, await packageArchive(npmPackage));
}

/**
 * Writes a self-extracting executable, compressed at `level`.
 *
 * @throws {Error} if it fails the trial. Then `out` stays as it was.
 */
export async function writeSelfExtracting(files: Files, out: string, level = 6): Promise<void> {
  console.error("Compressing the program, with its runtime");
  const runtime = await Deno.readFile(Deno.execPath());
  const parts = await selfExtractor(new Map([...files, ...await typeFiles()]), { runtime, level });
  const failure = await inScratch(async (folder) => {
    const draft = join(folder, "ovid");
    await writeFile(draft, parts);
    await Deno.chmod(draft, 0o755);
    return await keepIfWorking(draft, out);
  }, dirname(out));
  if (failure !== undefined) throw new Error(`Cannot write ${out}: in its trial, ${failure}`);
}

/** Writes an executable by `deno compile`; returns the reason if that failed. */
function writeNative(files: Files, out: string): Promise<string | undefined> {
  console.error("Running deno compile");
  return inScratch(async (folder) => {
    const draft = join(folder, "ovid");
    const refusal = await compileNatively(files, draft);
    if (refusal !== undefined) return refusal;
    const failure = await keepIfWorking(draft, out);
    return failure === undefined ? undefined : `what it has made does not work: ${failure}`;
  }, dirname(out));
}

/** Moves `draft` to `out` if it passes the trial, and otherwise returns the failure. */
async function keepIfWorking(draft: string, out: string): Promise<string | undefined> {
  console.error("Trying the executable");
  const failure = await withEmptyCache(() => tryExecutable(draft));
  // A rename leaves a running executable intact.
  if (failure === undefined) await Deno.rename(draft, out);
  return failure;
}

async function report(out: string, kind: string): Promise<void> {
  const { size } = await Deno.stat(out);
  console.log(`${out}: ${(size / 1e6).toFixed(1)} MB, made ${kind}`);
}

async function main(): Promise<void> {
  const call = readArguments("[--out FILE] [--level N] [--native] [--self-extracting]");
  if (call.has("native") && call.has("self-extracting")) {
    throw new UsageError("Cannot use both --native and --self-extracting: choose one kind");
  }
  if (Deno.build.os === "windows") {
    throw new Error("The executable needs Linux or macOS. On Windows, build and run it in WSL");
  }
  const level = call.integer("level", 1, 9);
  const out = resolve(call.value("out") ?? join(ROOT, "dist", "ovid"));
  await Deno.mkdir(dirname(out), { recursive: true });
  console.error("Bundling the program");
  const program = await bundleProgram();
  const files = await executableFiles(program, await packageFiles(program));
  let kind = "self-extracting";
  if (call.has("native") || (Deno.env.get("DENORT_BIN") && !call.has("self-extracting"))) {
    const failure = await writeNative(files, out);
    if (failure === undefined) {
      console.error(nativeLimits);
      return await report(out, "by deno compile");
    }
    kind += `, not by deno compile, since ${failure}`;
  }
  await writeSelfExtracting(files, out, level);
  await report(out, kind);
}

if (import.meta.main) await runTool(main);
