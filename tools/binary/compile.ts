// `deno task compile`: writes the program as a single executable, and reports which of the two kinds it has built.

import { dirname, join, resolve } from "@std/path";
import { ARCHIVE } from "../../cli/project/own_package.ts";
import { packageArchive } from "../../cli/project/tar.ts";
import { engineFlags } from "../../master/bench/bare_command.ts";
import { readArguments } from "../arguments.ts";
import { ROOT } from "../files.ts";
import { packageFiles } from "../npm/lib.ts";
import { bundleProgram, type Files, IMPORT_MAP, MAIN } from "./bundle.ts";
import { selfExtractor } from "./self_extractor.ts";
import { tryExecutable } from "./trial.ts";
import { typeFiles } from "./types.ts";

/** The time limit for downloading the base executable. */
const compileMsMax = 300_000;

const nativeLimits =
  "This kind of executable cannot check types, and its packages cannot start scripts as processes or import " +
  "other packages in a worker's ES modules. If you need these, build with --self-extracting.";

/** Runs `deno compile` to write `out`; returns the reason if it failed. */
async function compileNatively(files: Files, out: string): Promise<string | undefined> {
  // `deno compile` overwrites only files that it has written itself.
  const draft = `${out}.new`;
  await Deno.remove(draft).catch(() => {});
  const folder = await Deno.makeTempDir({ prefix: "ovid-compile-" });
  try {
    for (const [name, bytes] of files) await Deno.writeFile(join(folder, name), bytes);
    const { success, stderr } = await new Deno.Command(Deno.execPath(), {
      args: compileArgs(folder, files, draft),
      env: { NO_COLOR: "1" },
      // A network that drops all packets must not delay the fallback.
      signal: AbortSignal.timeout(compileMsMax),
    }).output();
    if (!success) {
      return `that needs to download its runtime (${causeOf(new TextDecoder().decode(stderr))})`;
    }
    console.error("Trying what deno compile has made");
    const failure = await tryExecutable(draft);
    if (failure !== undefined) return `what it has made does not work: ${failure}`;
    await Deno.rename(draft, out);
    console.error(nativeLimits);
    return undefined;
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** The innermost cause in deno's output, or its first line. */
function causeOf(stderr: string): string {
  const causes = Array.from(stderr.matchAll(/^\s*\d+: (?!<)(.+)$/gm), ([, cause]) => cause);
  return causes.at(-1) ?? stderr.trim().split("\n", 1)[0] ?? "";
}

/** The arguments for deno that build `out` from the program's modules in `folder`. */
export function compileArgs(folder: string, files: Files, out: string): string[] {
  const options = ["--quiet", "--allow-all", "--no-prompt", "--no-check", "--no-config"];
  const included = [...files.keys()].filter((name) => name !== MAIN);
  return [
    "compile",
    ...options,
    "--no-lock",
    // The flags hold for every process, and --node-modules-dir would let a sandbox read those folders.
    "--no-npm",
    // A package's worker runs without our module hooks, and may be CommonJS.
    "--unstable-detect-cjs",
    "--no-remote",
    engineFlags,
    `--import-map=${join(folder, IMPORT_MAP)}`,
    ...included.map((name) => `--include=${join(folder, name)}`),
    `--output=${out}`,
    join(folder, MAIN),
  ];
}

/** Replaces an executable atomically, so that a running one stays intact. */
async function writeExecutable(path: string, parts: readonly Uint8Array[]): Promise<void> {
  const draft = `${path}.new`;
  using file = await Deno.open(draft, { write: true, create: true, truncate: true, mode: 0o755 });
  for (let bytes of parts) while (bytes.length > 0) bytes = bytes.subarray(await file.write(bytes));
  await Deno.chmod(draft, 0o755);
  await Deno.rename(draft, path);
}

async function main(): Promise<void> {
  const call = readArguments("[--out FILE] [--level N] [--self-extracting]");
  const level = call.integer("level", 1, 9) ?? 6;
  const out = resolve(call.value("out") ?? join(ROOT, "dist", "ovid"));
  await Deno.mkdir(dirname(out), { recursive: true });
  console.error("Bundling the program");
  const program = await bundleProgram();
  // For the projects that `ovid new service` writes.
  const files = new Map(program).set(ARCHIVE, packageArchive(await packageFiles(program)));
  const asked = call.has("self-extracting");
  const why = asked ? "as asked" : await compileNatively(files, out);
  if (why !== undefined) {
    console.error("Compressing it, with its runtime");
    const runtime = await Deno.readFile(Deno.execPath());
    const all = new Map([...files, ...await typeFiles()]);
    await writeExecutable(out, await selfExtractor(all, { runtime, level }));
  }
  const kind = why === undefined
    ? "by deno compile"
    : `self-extracting, ${asked ? why : `not by deno compile, since ${why}`}`;
  const { size } = await Deno.stat(out);
  console.log(`${out}: ${(size / 1e6).toFixed(1)} MB, made ${kind}`);
}

if (import.meta.main) await main();
