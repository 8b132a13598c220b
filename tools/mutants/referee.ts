// Runs inside the copy that instrument.ts makes. It tries the mutants that it reads from its input, and writes for each
// whether a test or a seed of a scenario notices it. Tests run in this very process, without Deno's runner, since a
// process for each mutant would take a hundred times as long. A test is first rehearsed without a mutant, to see which
// places it reaches. That waits until a mutant needs the test: those of whole grids take minutes, and few mutants do.

import process from "node:process";
import { toFileUrl } from "@std/path";
import { fieldsOf } from "../../core/data/record.ts";
import { assert } from "../../core/error.ts";
import { runScenario } from "../../sim/search/run.ts";
import type { Scenario } from "../../sim/search/scenario.ts";
import { resolveSwitches } from "./switches.ts";

/** Stryker's switchboard, which the instrumented code reads. */
interface Switchboard {
  activeMutant?: string | undefined;
  currentTestId?: string | undefined;
  hitCount?: number;
  hitLimit?: number;
  mutantCoverage?: {
    /** What ran while the modules were loaded. */
    readonly static: Record<string, number>;
    readonly perTest: Record<string, Record<string, number>>;
  };
}

/**
 * What became of a mutant. `unreached`: no test and no simulation runs its line. `loaded`: its line runs only when the
 * module is loaded, when no switch works yet.
 */
export type MutantVerdict = "noticed" | "survived" | "unreached" | "loaded";

/** A mutant, and the files of its tests in groups. A group runs only if those before it have noticed nothing. */
export interface MutantTask {
  readonly id: string;
  readonly tests: readonly (readonly string[])[];
}

/** A line of the output. A trial with a mutant begins, which took `ms` without it; one without begins; or a result. */
export type RefereeMessage =
  | { readonly kind: "trial"; readonly ms: number }
  | { readonly kind: "rehearsal" }
  | { readonly kind: "verdict"; readonly verdict: MutantVerdict };

/** Something that can notice a mutant. */
interface Trial {
  readonly name: string;
  /** Throws if it notices something. */
  readonly run: () => unknown;
  /** The trial's run without a mutant; undefined until it has had one. */
  rehearsal?: Rehearsal;
}

interface Rehearsal {
  /** The processor time that it takes, which is the same on a busy machine. */
  readonly ms: number;
  /** How often it reaches the place of each mutant. Empty if it fails as the code stands, and so proves nothing. */
  readonly hits: Readonly<Record<string, number>>;
}

const [root = "", seedsMax = "100"] = Deno.args;
const board: Switchboard = Reflect.get(globalThis, "__stryker__") ?? {};
Reflect.set(globalThis, "__stryker__", board);

// A thread reports no coverage, so every mutant in a function that is sent to one counts as reached.
const { toString } = Function.prototype;
Function.prototype.toString = function (): string {
  const { text, ids } = resolveSwitches(toString.call(this), board.activeMutant);
  if (board.currentTestId === undefined) return text;
  board.mutantCoverage ??= { static: {}, perTest: {} };
  const hits = board.mutantCoverage.perTest[board.currentTestId] ??= {};
  for (const id of ids) hits[id] ??= 1;
  return text;
};

// Only reports go to standard output, whatever tests print.
const { log, error } = console;
console.log = console.error = console.warn = () => {};
const report = (line: RefereeMessage): void => log(JSON.stringify(line));

const testsByFile = new Map<string, Trial[]>();

async function testsIn(file: string): Promise<readonly Trial[]> {
  const known = testsByFile.get(file);
  if (known !== undefined) return known;
  const tests: Trial[] = [];
  Reflect.set(Deno, "test", (first: unknown, second?: unknown, third?: unknown) => {
    const parts = [first, second, third];
    const fn = parts.find((part) => typeof part === "function") ?? fieldsOf(first).fn;
    const name = String(parts.find((part) => typeof part === "string") ?? fieldsOf(first).name);
    assert(typeof fn === "function", "a test has a function");
    const context = { step: (_: string, step: () => unknown) => step(), name };
    tests.push({ name: `${file}: ${name}`, run: () => fn(context) });
  });
  report({ kind: "rehearsal" });
  await import(toFileUrl(`${root}/${file}`).href);
  testsByFile.set(file, tests);
  return tests;
}

/** Runs a trial, with a mutant or without one, and says whether it passes. */
async function passes({ name, run }: Trial, mutant?: string): Promise<boolean> {
  board.currentTestId = name;
  board.activeMutant = mutant;
  try {
    await run();
    return true;
  } catch {
    return false;
  } finally {
    board.currentTestId = board.activeMutant = undefined;
  }
}

async function rehearse(trial: Trial): Promise<Rehearsal> {
  if (trial.rehearsal !== undefined) return trial.rehearsal;
  report({ kind: "rehearsal" });
  const begin = process.cpuUsage();
  const isSound = await passes(trial);
  const { user, system } = process.cpuUsage(begin);
  if (!isSound) error(`Left out, since it fails without a mutant: ${trial.name}`);
  const hits = isSound ? { ...board.mutantCoverage?.perTest[trial.name] } : {};
  return trial.rehearsal = { ms: (user + system) / 1000, hits };
}

/** A trial that reaches a mutant's place so often, and takes so long, without the mutant. */
interface Reaching {
  readonly trial: Trial;
  readonly hits: number;
  readonly ms: number;
}

/** The trials that reach a mutant: first the rehearsed ones, quickest first. */
async function* reaching(id: string, trials: readonly Trial[]): AsyncGenerator<Reaching> {
  const msOf = ({ rehearsal }: Trial) => rehearsal?.ms ?? Number.MAX_VALUE;
  for (const trial of trials.toSorted((a, b) => msOf(a) - msOf(b))) {
    const { ms, hits: { [id]: hits = 0 } } = await rehearse(trial);
    if (hits > 0) yield { trial, hits, ms };
  }
}

function seedOf(scenario: Scenario, seed: number): Trial {
  const run = () => {
    const { verdict } = runScenario(scenario, BigInt(seed), { brief: true });
    if (verdict !== "fine") throw new Error(verdict);
  };
  return { name: `${scenario.name} ${seed}`, run };
}

const { builtInScenarios, caseScenarios } = await import("../../sim/scenarios/registry.ts");
const cases = [...caseScenarios.values()].map((scenario) => seedOf(scenario, 1));
const firstSeeds = new Map(
  [...builtInScenarios.values()].map((each) => [each, [1, 2, 3].map((seed) => seedOf(each, seed))]),
);

/** The seeds of the quickest scenario in which a mutant takes part. */
async function* seedsReaching(id: string): AsyncGenerator<Reaching> {
  const found: { scenario: Scenario; ms: number }[] = [];
  let hits = 0;
  for (const [scenario, trials] of firstSeeds) {
    let ms = 0;
    let own = 0;
    for (const trial of trials) {
      const rehearsal = await rehearse(trial);
      ms += rehearsal.ms;
      own += rehearsal.hits[id] ?? 0;
    }
    if (own > 0) found.push({ scenario, ms });
    hits = Math.max(hits, own);
  }
  const [quickest] = found.sort((a, b) => a.ms - b.ms);
  for (let seed = 1; quickest !== undefined && seed <= Number(seedsMax); seed++) {
    yield { trial: seedOf(quickest.scenario, seed), hits, ms: quickest.ms };
  }
}

async function* trialsOf({ id, tests }: MutantTask): AsyncGenerator<Reaching> {
  for (const files of tests) {
    const trials: Trial[] = [];
    for (const file of files) trials.push(...await testsIn(file));
    yield* reaching(id, trials);
  }
  if (seedsMax === "0") return;
  yield* reaching(id, cases);
  yield* seedsReaching(id);
}

async function judgeMutant(task: MutantTask): Promise<MutantVerdict> {
  let most = 0;
  for await (const { trial, hits, ms } of trialsOf(task)) {
    report({ kind: "trial", ms });
    most = Math.max(most, hits);
    // What loops for ever because of the mutant is ended by an error.
    Object.assign(board, { hitCount: 0, hitLimit: 1000 + 100 * most });
    if (!await passes(trial, task.id)) return "noticed";
  }
  if (most > 0) return "survived";
  return task.id in (board.mutantCoverage?.static ?? {}) ? "loaded" : "unreached";
}

const tasks: readonly MutantTask[] = await new Response(Deno.stdin.readable).json();
for (const task of tasks) report({ kind: "verdict", verdict: await judgeMutant(task) });
