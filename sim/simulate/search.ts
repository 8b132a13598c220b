// The work of `simulate`: loads a grid, runs its seeds, and turns the first failure into an error.

import { fromFileUrl, relative } from "@std/path";
import type { Rewriter } from "../../box/plugins/rewriter.ts";
import { plural, show } from "../../core/text/wording.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { assert, OvidError } from "../../core/error.ts";
import { gridScenario, type GridSimulation } from "../grid/scenario.ts";
import { wrappedList } from "../grid/wrapped_list.ts";
import { checkDeterminism, confirmFailure, judgeSeed } from "../search/determinism.ts";
import type { SeedTrial } from "../search/guide.ts";
import type { Changes } from "../search/plan.ts";
import { repeatCommand } from "../report/repeat_command.ts";
import { formatFailure, formatMissed, tellFailure } from "../report/report.ts";
import type { Result } from "../search/run.ts";
import { isFailure, Summary } from "../report/summary.ts";
import { searchSeeds } from "../search/seeds.ts";
import { SimulationError } from "./error.ts";
import { type GridObject, type GridSource, sourceOfObject } from "./grid_object.ts";
import { LineCoverage } from "./lines/line_coverage.ts";
import { readOptions, type SimulateOptions, type SimulateSettings } from "./options.ts";
import { Stretches } from "./stretches.ts";
import { Untested } from "./untested.ts";
import { openUserModules, type UserModules } from "./user_modules.ts";
import { loadSimulation, readSimulatedFile } from "./load.ts";
import { requireRightCode } from "../../admin/code_check.ts";

/** What {@linkcode simulate} has run, all without a failure. */
export interface SimulationSummary {
  /** How many seeds ran. */
  readonly runs: number;
  /** The first seed, in decimal digits. */
  readonly seed: string;
  /** How many events all runs had together. */
  readonly events: number;
  /** The total virtual time of all runs, in milliseconds. */
  readonly virtualMs: number;
  /** The hash that `ovid sim` prints for the same seeds, on every machine and in every runtime. */
  readonly hash: string;
  /** How often each mark was reached, such as `fault.kill`. */
  readonly reached: { readonly [mark: string]: number };
  /**
   * What was not tested, such as the lines that never ran, and what to write next, as lines to
   * print.
   */
  readonly advice?: readonly string[];
}

/** Limits the time for shrinking: a long story is better than a test that times out with none. */
const shrinkMsMax = 15_000;

export async function search(
  grid: string | URL | GridObject,
  options: SimulateOptions,
): Promise<SimulationSummary> {
  const settings = readOptions(options);
  const { runs, first, without, signal, demand } = settings;
  const source: GridSource = {
    ...sourceOf(grid),
    ...options.runPlugins === true && { sandbox: "ignored" },
  };
  using modules = openUserModules(demand.kinds.includes("lines"));
  const coverage = new LineCoverage();
  const parts = await load(source, modules, coverage);
  const untested = new Untested(source.path, parts, coverage);
  const problem = untested.problemWith(demand);
  if (problem !== undefined) {
    throw new TypeError(`Cannot tell what is untested in ${source.path}: ${problem}`);
  }
  const { scenario } = untested;
  const changes = { without };
  const summary = new Summary(scenario);
  using stretches = new Stretches({ isMuted: runs > 1 });
  const run = async ({ seed }: SeedTrial) => {
    await stretches.next();
    signal?.throwIfAborted();
    const result = coverage.during(() => judgeSeed(scenario, seed, { changes }));
    summary.add(result);
    return result;
  };
  const seeds = { first, changes, runsMax: runs };
  const found = await searchSeeds({ ...seeds, runners: [run], isWanted: isFailure });
  stretches[Symbol.dispose]();
  // If no run has failed, report any whose history was too hard to judge.
  const failed = found ?? summary.failures[0];
  if (failed !== undefined) throw await explain(source, inOwnFiles(failed, modules), settings);
  if (summary.missed.length > 0) {
    const message = `${plural(runs, "seed")} of ${source.path} ${formatMissed(summary.missed)}`;
    throw new OvidError("sim.unreached", message);
  }
  const { events, virtualMs, hash, tallies } = summary;
  const unsent = scenario.unsent?.(summary.isReached) ?? [];
  const advice = [...wrappedList("Requests that were never sent:", unsent), ...summary.advice];
  const objection = untested.objection(demand, summary.isReached, '"acceptUntested"');
  if (objection !== undefined) {
    throw new OvidError("sim.untested", `${plural(runs, "seed")} of ${source.path} ${objection}`);
  }
  const reached = Object.fromEntries(Array.from(tallies, ([mark, { count }]) => [mark, count]));
  return {
    runs,
    seed: String(first),
    events,
    virtualMs,
    hash,
    reached,
    ...advice.length > 0 && { advice },
  };
}

function sourceOf(grid: string | URL | GridObject): GridSource {
  if (typeof grid === "string") return { path: grid };
  if ("agents" in fieldsOf(grid)) return sourceOfObject(grid as GridObject);
  // Avoid `instanceof URL`: a test in a simulated browser has another URL class.
  if (String(grid).startsWith("file:")) {
    return { path: relative(Deno.cwd(), fromFileUrl(String(grid))) };
  }
  throw new TypeError(
    `Cannot simulate ${show(grid)}, expected the path of a grid file, or an object with "agents"`,
  );
}

async function load(
  { path, given, ...content }: GridSource,
  { importModule }: UserModules,
  coverage?: LineCoverage,
): Promise<GridSimulation> {
  const read = (rewriter?: Rewriter) =>
    readSimulatedFile(path, { ...content, importModule, rewriter });
  const givenTypes = content.definitions?.map(({ type }) => type);
  const file = await (coverage?.load(read, givenTypes) ?? read());
  const parts = await loadSimulation(file, { importModule, given });
  await requireRightCode("simulate", file.path, file);
  return {
    ...parts,
    invariants: parts.invariants.map((each) =>
      given?.has(each.name) ? { ...each, name: each.name.replace(/\.ts$/, "") } : each
    ),
    stackOf: (type, error) => parts.stackOf?.(type, error) ?? (given && stackWithUrls(error)),
  };
}

/**
 * Rewrites the paths in an error's stack as file URLs. In vitest, the frames of imported modules
 * have plain paths.
 */
function stackWithUrls(error: unknown): string {
  return String(fieldsOf(error).stack).replace(
    /^(\s+at (?:.*? \()?)(?:\/|(?=[A-Za-z]:[\\/]))/gm,
    "$1file:///",
  );
}

/** The call of `simulate` that reproduces a failure of a grid that has no file. */
function repeatCall(seed: string, { without }: SimulateSettings): string {
  const kinds = faultNames.every((kind) => without.includes(kind)) ? "all" : without;
  const more = kinds.length === 0 ? "" : `, without: ${JSON.stringify(kinds)}`;
  return `simulate(grid, { seed: "${seed}", runs: 1${more} })`;
}

/**
 * Reproduces a failure with freshly loaded modules, as its command would, shrinks it, and makes its
 * error.
 */
async function explain(
  source: GridSource,
  failed: Result,
  settings: SimulateSettings,
): Promise<SimulationError> {
  const { without, signal } = settings;
  const { path } = source;
  const call = source.given && repeatCall(failed.seed, settings);
  using modules = openUserModules();
  const scenario = gridScenario(await load(source, modules));
  using stretches = new Stretches({ isMuted: true });
  const seed = BigInt(failed.seed);
  let changes: Changes = { without };
  await stretches.next();
  let result = failed;
  if (failed.verdict !== "determinism") {
    const again = inOwnFiles(checkDeterminism(scenario, seed, { changes }), modules);
    // Prefer the repeated run: the first may have run instrumented copies of modules, whose errors
    // name no place.
    const isSame = again.hash === failed.hash && again.verdict === failed.verdict;
    result = isSame ? again : confirmFailure(failed, again);
  }
  let isShrunk = false;
  const notes = modules.commandNote && call === undefined ? [modules.commandNote] : [];
  if (settings.shrink && (result.verdict === "safety" || result.verdict === "liveness")) {
    const limits = { msMax: shrinkMsMax, signal };
    ({ result, changes, isShrunk } = await stretches.shrink(scenario, { seed, changes }, limits));
    if (!isShrunk) {
      notes.push("Shrinking was cut short, so this failure may need fewer faults than it has.");
    }
  }
  const named = { scenario, name: path };
  const { verdict, failure = "" } = inOwnFiles(result, modules);
  assert(verdict !== "fine", "a shrunk run still fails");
  const told = tellFailure(named, result, changes);
  const report = modules.inOwnFiles(
    formatFailure(named, result, changes, { isShrunk, told, call }),
  );
  const title = `${path} fails with seed ${seed}: ${failure.split("\n", 1)[0]}`;
  const message = [title, "", report, ...notes].join("\n");
  const story = told.story.slice(1).map(({ text }) => modules.inOwnFiles(text));
  const command = call ?? repeatCommand(path, result.seed, changes);
  return withPlace(
    new SimulationError(message, { seed: result.seed, verdict, failure, story, command }),
    result.finding?.place && modules.inOwnFiles(result.finding.place),
  );
}

function inOwnFiles(result: Result, modules: UserModules): Result {
  const { failure } = result;
  return failure === undefined ? result : { ...result, failure: modules.inOwnFiles(failure) };
}

/**
 * Begins the stack at the place where the user's code threw, if it did: test runners show that
 * line.
 */
function withPlace(error: SimulationError, place: string | undefined): SimulationError {
  const head = `${error.message}\n`;
  if (place === undefined || error.stack === undefined) return error;
  error.stack = error.stack.replace(head, () => `${head}    at ${place}\n`);
  return error;
}
