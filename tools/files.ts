// The project as its tools see it: its configuration, its files, and the runtime that works on them.

import { fromFileUrl, join } from "@std/path";
import { requireDeno } from "../cli/shell/require_deno.ts";

// The tools all import this module, so this one call checks for each of them.
requireDeno();

/** The project's folder. */
export const ROOT: string = fromFileUrl(new URL("..", import.meta.url));

/** The parts of the project's deno.json that tools use. */
interface Config {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly exports: Readonly<Record<string, string>>;
  readonly imports: Readonly<Record<string, string>>;
  readonly compilerOptions: Readonly<Record<string, unknown>>;
}

export const config: Config = JSON.parse(Deno.readTextFileSync(join(ROOT, "deno.json")));

/** The parts of package.json, the manifest of the npm package, that tools use. */
interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly bin: { readonly ovid: string };
  readonly files: readonly string[];
}

export const manifest: Manifest = JSON.parse(Deno.readTextFileSync(join(ROOT, "package.json")));

/** The modules that users import, as `ovid`, `ovid/client` and so on. */
export const ENTRY_POINTS: readonly string[] = [
  "mod.ts",
  "agents/mod.ts",
  "box/mod.ts",
  "client/mod.ts",
  "sim/mod.ts",
];

const MADE = new Set([".git", ".ovid", "coverage", "dist", "lib", "node_modules", "test_output"]);

/**
 * The paths of all files below `root`, relative to it and sorted, without files that tools and tests have generated.
 */
export async function projectFiles(root: string): Promise<string[]> {
  const paths: string[] = [];
  async function visit(folder: string): Promise<void> {
    for await (const entry of Deno.readDir(join(root, folder))) {
      if (MADE.has(entry.name)) continue;
      const path = folder === "" ? entry.name : `${folder}/${entry.name}`;
      if (entry.isDirectory) await visit(path);
      else if (entry.isFile) paths.push(path);
    }
  }
  await visit("");
  return paths.sort();
}

/**
 * Runs deno, and returns what it prints.
 *
 * @param input What it reads from standard input.
 * @throws {Error} if it fails.
 */
export async function runDeno(args: string[], input = "", cwd = ROOT): Promise<string> {
  const child = new Deno.Command(Deno.execPath(), {
    args,
    cwd,
    env: { NO_COLOR: "1" },
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const [{ success, stdout, stderr }] = await Promise.all([
    child.output(),
    new Blob([input]).stream().pipeTo(child.stdin),
  ]);
  const decoder = new TextDecoder();
  if (!success) throw new Error(`Cannot run deno ${args[0]}: ${decoder.decode(stderr)}`);
  return decoder.decode(stdout);
}

/** Prints the problems that a check has found, if any, and sets the exit code. */
export function conclude(problems: readonly string[]): void {
  for (const problem of problems) console.error(problem);
  if (problems.length > 0) Deno.exitCode = 1;
}

/** Every file of the project, with the project files that it imports, also at run time. */
export type FileGraph = ReadonlyMap<string, readonly string[]>;

/** Whether a file of tests, given by its path below the project's folder, imports a module of the name `rig`. */
export function importsRig(test: string, rig: string): boolean {
  return Deno.readTextFileSync(join(ROOT, test)).includes(`/${rig}";`);
}
