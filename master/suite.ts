// Finds the tests of a folder: the scripts, their expected output, and their grids; and grids that
// are to be simulated.

import { basename, dirname, join, resolve } from "@std/path";
import { parseGrid } from "../core/config/parse.ts";
import { describeProblem } from "../core/config/problem.ts";
import { decodeSavedJson } from "../core/config/saved_json.ts";
import { messageOf } from "../core/error.ts";
import { compareBytes } from "../core/id.ts";
import { SavedTextError } from "../core/config/saved_text.ts";
import { asInCode, type OptionNamer } from "../core/text/option_name.ts";
import type { DrawnScript } from "./drawn_script.ts";
import { parsePoints, type Worth } from "./points.ts";
import type { Skipped, TestRun } from "./report.ts";

export interface FoundTest {
  /** The test's path below the folder, without `.input` or `.json`. */
  readonly name: string;
  /** The path of the script or the grid; for a generated script, the file that has its seed. */
  readonly input: string;
  readonly drawn?: DrawnScript;
}

const depthMax = 32;

/** The tests of a folder, each kind sorted by name. */
export interface FoundTests {
  readonly scripts: FoundTest[];
  /** Grid files with a "simulation". */
  readonly simulations: FoundTest[];
  /** Files that look like a part of a test, and are not used. */
  readonly skipped: Skipped[];
}

/**
 * All tests in a folder and its subfolders, by name. Names that begin with a dot are skipped:
 * editors leave such files, and archives from a Mac have a `._NAME` for each file.
 *
 * @throws {Error} if a folder cannot be read.
 */
export async function findTests(folder: string): Promise<FoundTests> {
  const tests: FoundTests = { scripts: [], simulations: [], skipped: [] };
  await collect(folder, "", tests);
  for (const found of [tests.scripts, tests.simulations]) {
    found.sort((a, b) => compareBytes(a.name, b.name));
  }
  tests.skipped.sort((a, b) => compareBytes(a.file, b.file));
  return tests;
}

async function collect(folder: string, prefix: string, tests: FoundTests): Promise<void> {
  if (prefix.split("/").length > depthMax) {
    return void tests.skipped.push({ file: prefix, why: `it is ${depthMax} folders deep` });
  }
  let entries: Deno.DirEntry[];
  try {
    entries = await Array.fromAsync(Deno.readDir(folder));
  } catch (error) {
    const why = error instanceof Deno.errors.NotFound
      ? "there is no such folder"
      : messageOf(error);
    throw new Error(`Cannot read folder ${JSON.stringify(folder)}: ${why}`);
  }
  const names = new Set(entries.map(({ name }) => name));
  for (const { name, isDirectory, isSymlink } of entries) {
    if (name.startsWith(".")) continue;
    const path = join(folder, name);
    if (isDirectory) {
      await collect(path, `${prefix}${name}/`, tests);
    } else if (name.endsWith(".input")) {
      tests.scripts.push({ name: prefix + basename(name, ".input"), input: path });
    } else if (name.endsWith(".json") && name !== pointsFile && await isSimulated(path)) {
      tests.simulations.push({ name: prefix + basename(name, ".json"), input: path });
    } else {
      const isLink = isSymlink && (await Deno.stat(path).catch(() => {}))?.isDirectory;
      const why = isLink ? "it is a link to a folder" : await whySkipped(path, names, prefix);
      if (why !== undefined) tests.skipped.push({ file: prefix + name, why });
    }
  }
}

/** Why a file that looks like a part of a test is not used; undefined for any other file. */
async function whySkipped(
  path: string,
  beside: ReadonlySet<string>,
  prefix: string,
): Promise<string | undefined> {
  const name = basename(path);
  if (name.endsWith(".output")) {
    const script = name.replace(/\.output$/, ".input");
    return beside.has(script) ? undefined : `there is no ${JSON.stringify(script)} beside it`;
  }
  // Catch near misses, such as a .txt that a Windows editor adds and hides. a.out is a compiler's
  // output, and no test.
  if (/\.(input|output)\b|\.(in|out|test|sol|expected)(\.txt)?$/i.test(name) && name !== "a.out") {
    return "a test is NAME.input with NAME.output, in lower case";
  }
  if (/^points?\.json\b/i.test(name)) {
    const isRead = name === pointsFile && prefix === "";
    return isRead ? undefined : `points are in ${pointsFile}, at the top of the graded folder`;
  }
  if (!/\.json[c5]?\b/i.test(name)) return undefined;
  const text = await jsonOf(path).catch(() => "");
  // Keys that only a simulation has reveal a file whose "simulation" key is misspelled.
  return /"(simulations?|invariants|workload)"\s*:/i.test(text)
    ? 'a simulation is NAME.json with the key "simulation", in lower case'
    : undefined;
}

async function isSimulated(file: string): Promise<boolean> {
  let text = "";
  try {
    text = await jsonOf(file);
    return Object.hasOwn(JSON.parse(text), "simulation");
  } catch (error) {
    if (error instanceof SavedTextError) {
      text = new TextDecoder().decode(await Deno.readFile(file)).replaceAll("\0", "");
    }
    // A malformed file still counts as a simulation if it seems to have the key. Its error is
    // reported when it runs.
    return /["'“]simulation["'”]|\bsimulation\s*:/.test(text);
  }
}

/** The text of a JSON file. The program that runs a grid warns if it is not in UTF-8. */
export async function jsonOf(file: string): Promise<string> {
  return decodeSavedJson(await Deno.readFile(file), basename(file), { onGuess() {} });
}

/**
 * The grid for a script: the file `config`, or else the only JSON file beside the script.
 *
 * @throws {Error} if there is no such file, more than one, or an error in it.
 */
export async function readGridOf(
  script: string,
  config: string | undefined,
  nameOption: OptionNamer = asInCode,
) {
  const file = config ?? await requireGridBeside(script, nameOption);
  const shownAs = JSON.stringify(config ?? basename(file));
  let text: string;
  try {
    text = await jsonOf(file);
  } catch (error) {
    if (error instanceof SavedTextError) throw error;
    const why = error instanceof Deno.errors.NotFound ? "there is no such file" : messageOf(error);
    throw new Error(`Cannot read grid ${shownAs}: ${why}`);
  }
  const { grid, problems } = parseGrid(text, file);
  if (grid !== undefined) return { gridFile: resolve(file), boxes: grid.boxes };
  const errors = problems.filter(({ severity }) => severity === "error").map(describeProblem);
  throw new Error(`Cannot use grid ${shownAs}:\n${errors.join("\n")}`);
}

async function requireGridBeside(script: string, nameOption: OptionNamer): Promise<string> {
  const files = await gridsBeside(script);
  const [file] = files;
  if (file !== undefined && files.length === 1) return file;
  const found = file === undefined
    ? "There is no grid"
    : `There is a choice of grids, ${files.map((each) => basename(each)).join(", ")}`;
  throw new Error(
    `${found}: expected one .json file beside the script, or ${nameOption("config")}`,
  );
}

/** The files beside a script that may be its grid. */
export async function gridsBeside(script: string): Promise<string[]> {
  const folder = dirname(script);
  const entries = await Array.fromAsync(Deno.readDir(folder));
  return entries
    .filter(({ name, isDirectory }) =>
      !isDirectory && name.endsWith(".json") && !name.startsWith(".") && name !== pointsFile
    )
    .map(({ name }) => join(folder, name))
    .sort(compareBytes);
}

/** The name of the file that has the tests' points. It is never taken for a grid. */
export const pointsFile = "points.json";

/**
 * Reads what the tests of a folder are worth, by their names.
 *
 * @param files The names of the tests that have a file of their own.
 * @throws {Error} if the file has a mistake, or names a test that has neither a file nor a seed.
 */
export async function readPoints(
  folder: string,
  files: readonly string[],
): Promise<ReadonlyMap<string, Worth>> {
  const file = join(folder, pointsFile);
  try {
    return parsePoints(await Deno.readFile(file), file, files);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return new Map();
    throw error;
  }
}

/** The points that a run earns; undefined if it is ungraded. */
export function earned({ verdict, diff }: TestRun, { points, partial }: Worth): number | undefined {
  if (verdict === "ungraded") return undefined;
  if (verdict === "correct") return points;
  if (!partial || diff === undefined) return 0;
  const count = (wanted: string) => diff.filter(({ side }) => side === wanted).length;
  const right = count("both");
  const missing = count("expected");
  const wrong = count("actual");
  return Math.floor(points * right / (right + Math.max(missing, wrong)));
}
