// The rehearsal of `applyGrid`: runs seeds of a change for some time, and explains the first failure that is its fault.

import { dirname, join } from "@std/path";
import {
  inspectGrid,
  type LoadGridOptions,
  type ReadGridOptions,
  refused,
} from "../../admin/grid_file.ts";
import { sourcesOf } from "../../admin/load.ts";
import { definitionsOf, type Loaded } from "../../box/start/loader.ts";
import { shellWord } from "../../core/config/wording.ts";
import {
  type ChangeRehearsal,
  rehearsalOfChange,
  type Rehearsed,
} from "../rehearsal/change/rehearsal.ts";
import type { Changes } from "../search/plan.ts";
import { type Applied, repeatCommand } from "../report/repeat_command.ts";
import { formatFailure, type Named } from "../report/report.ts";
import { type Result, runScenario } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";
import { shrink, shrunkStoryLines } from "../search/shrink.ts";
import { isFailure } from "../report/summary.ts";
import { guardHandlers } from "../world/ambient.ts";
import { requireSimulation } from "./simulation_file.ts";
import { Stretches } from "./stretches.ts";
import { openUserModules, type UserModules } from "./user_modules.ts";

export interface RehearseOptions {
  /** No seed begins after this time; default 10,000. To look into a failure may take as long again. */
  readonly timeMsMax?: number | undefined;
  /** Nor after this many runs; default 200. */
  readonly runsMax?: number | undefined;
  /** Boxes that do not answer. Those that the new grid still has are taken to come back. */
  readonly lost?: readonly string[] | undefined;
  readonly load?: LoadGridOptions | undefined;
  /** The texts of the two files, which are then not read. */
  readonly texts?: readonly [from?: string | undefined, to?: string | undefined];
  /** Whether no file has the first text any more. The command that repeats a failure then needs one. */
  readonly isUnfiled?: boolean | undefined;
  /** Ends the rehearsal after the current run, by throwing its reason. */
  readonly signal?: AbortSignal | undefined;
  /** Puts the code of a grid under a watchdog. Only a program that owns its process has one. */
  readonly watch?: ((rehearsed: Rehearsed, loaded: Loaded) => Rehearsed) | undefined;
  /** Called after each run. */
  readonly onProgress?: ((progress: { runs: number; elapsedMs: number }) => void) | undefined;
}

/** How a rehearsal has ended. `none`: neither grid has a "simulation". */
export type RehearsalOutcome =
  & {
    readonly runs: number;
    /** What the user should know, a sentence each. */
    readonly notices: readonly string[];
  }
  & ({ readonly kind: "none" | "passed" } | {
    readonly kind: "failed";
    readonly seed: string;
    /** What was wrong, in a line or a few. */
    readonly failure: string;
    /** Repeats the run. */
    readonly command: string;
    /** The whole report: the faults, the failure, what led to it, and the command. */
    readonly story: string;
  });

const timeMsDefault = 10_000;

const runsDefault = 200;

/** How many seeds the old grid gets to show that a failure is its own, beyond as many as it took to find. */
const controlRunsMin = 20;

/**
 * Rehearses the change from the grid file `from` to the grid file `to`. The seeds count from 1.
 *
 * @throws {OvidError} `grid.unreadable` or `grid.invalid`.
 * @throws {RangeError} if the change would be refused.
 */
export async function rehearseChange(
  from: string,
  to: string,
  options: RehearseOptions = {},
): Promise<RehearsalOutcome> {
  const { timeMsMax = timeMsDefault, load = {}, texts = [] } = options;
  using modules = openUserModules();
  const [old, next] = [
    await read(from, { ...load, text: texts[0] }, modules, options.watch),
    await read(to, { ...load, text: texts[1] }, modules, options.watch),
  ];
  const lost = old.grid.boxes.filter((box) =>
    options.lost?.includes(box) && !next.grid.boxes.includes(box)
  );
  const rehearse = (isIdle: boolean) => rehearsalOfChange(old, next, { lost, isIdle });
  const rehearsal = rehearse(false);
  if (rehearsal === undefined) {
    return {
      kind: "none",
      runs: 0,
      notices: [`Nothing was rehearsed: ${to} has no "simulation".`],
    };
  }
  using search = new Search(timeMsMax, options);
  const oldFile = options.isUnfiled ? join(dirname(from), "running.json") : from;
  const named = ({ scenario, isIdle }: ChangeRehearsal): Named => {
    const applied: Applied = { to: oldFile, lost, isIdle };
    return { scenario, name: to, from: applied };
  };
  let { whyIdle } = rehearsal;
  let failed = whyIdle === undefined ? await search.inTurns([named(rehearsal)]) : undefined;
  const own = failed &&
    (isBeforeChange(failed) ? failed.result : await search.failureOf(rehearsal.before()));
  if (own !== undefined) {
    whyIdle = `${options.isUnfiled ? "the running grid" : from} fails this simulation by itself (${
      own.failure?.split("\n", 1)[0]
    })`;
  }
  const notices: string[] = [];
  if (whyIdle !== undefined) {
    const after = rehearsal.after();
    const plain = after === undefined ? [] : [{ scenario: after, name: to }];
    // A fault of both grids shows with the seed that has shown it in the old one.
    const all = [...plain, named(rehearse(true) ?? rehearsal)];
    failed = await search.inTurns(all, own?.seed, isBeforeChange);
    const how = `without clients${after === undefined ? "" : `, and ${to} by itself`}`;
    notices.push(modules.inOwnFiles(`The change was rehearsed ${how}, since ${whyIdle}.`));
  }
  const { runs } = search;
  if (failed === undefined) return { kind: "passed", runs, notices };
  const { result, changes, isShrunk } = await search.shorten(failed);
  if (modules.needsNpx) notices.push("In your project, put npx before ovid.");
  const story = formatFailure(failed.named, result, changes, { isShrunk });
  const first = options.isUnfiled && failed.named.from !== undefined
    ? `\nBefore that, write the running grid to a file: ovid grid ${shellWord(to)} > ${
      shellWord(oldFile)
    }`
    : "";
  return {
    kind: "failed",
    runs,
    notices,
    seed: result.seed,
    failure: modules.inOwnFiles(result.failure ?? ""),
    command: repeatCommand(to, result.seed, changes, failed.named.from),
    story: modules.inOwnFiles(story) + first,
  };
}

async function read(
  path: string,
  { definitions, pluginFolders, nameOption, text }: ReadGridOptions,
  { importModule }: UserModules,
  watch: RehearseOptions["watch"] = (rehearsed) => rehearsed,
): Promise<Rehearsed> {
  const release = guardHandlers();
  try {
    // Simulated boxes do not listen on real addresses, and their steps cannot wait for a sandbox.
    const options = { definitions, pluginFolders, nameOption, importModule, text, insecure: true };
    const file = await inspectGrid(path, { ...options, sandbox: "ignored" });
    const { grid, draft, loaded, problems } = file;
    if (grid === undefined) throw refused("simulate", path, problems);
    const sources = sourcesOf(loaded.types);
    const { parts } = draft.simulation === undefined
      ? { parts: undefined }
      : await requireSimulation(path, file, { importModule });
    return watch({
      grid,
      draft,
      parts,
      definitions: definitionsOf(loaded),
      stackOf: (type, error) => sources.get(type)?.stackOf(error),
    }, loaded);
  } finally {
    release();
  }
}

interface Failed {
  readonly named: Named;
  readonly result: Result;
}

/** Whether a run of a change has failed while only the old grid ran. */
function isBeforeChange({ named: { from }, result: { verdict, counters } }: Failed): boolean {
  return from !== undefined && verdict !== "liveness" && counters["change.agreed"] === undefined;
}

/** The runs of one rehearsal. */
class Search implements Disposable {
  runs = 0;
  readonly #timeMsMax: number;
  readonly #options: RehearseOptions;
  readonly #stretches = new Stretches({ isMuted: true });

  constructor(timeMsMax: number, options: RehearseOptions) {
    this.#timeMsMax = timeMsMax;
    this.#options = options;
  }

  /** Runs each seed in each scenario until one fails; at least the first. */
  async inTurns(
    all: readonly Named[],
    first = "1",
    isExcused = (_: Failed) => false,
  ): Promise<Failed | undefined> {
    const { runsMax = runsDefault } = this.#options;
    let seed = BigInt(first);
    do {
      for (const named of all) {
        const result = await this.#run(named.scenario, seed);
        if (isFailure(result) && !isExcused({ named, result })) return { named, result };
      }
      seed++;
    } while (this.runs < runsMax && this.#stretches.elapsedMs < this.#timeMsMax);
    return undefined;
  }

  /** A failure of the scenario, if one is about as easy to find as the one that has just been found. */
  async failureOf(scenario: Scenario | undefined): Promise<Result | undefined> {
    const last = controlRunsMin + this.runs;
    const endMs = this.#stretches.elapsedMs + this.#timeMsMax / 4;
    for (let seed = 1n; scenario !== undefined && seed <= last; seed++) {
      const result = await this.#run(scenario, seed);
      if (isFailure(result)) return result;
      if (this.#stretches.elapsedMs > endMs) break;
    }
    return undefined;
  }

  /** Keeps the seed, so that it is the one that has failed. */
  async shorten({ named: { scenario }, result }: Failed) {
    if (result.verdict === "determinism") {
      return { result, changes: {} as Changes, isShrunk: false };
    }
    const seed = BigInt(result.seed);
    const endMs = this.#stretches.elapsedMs + this.#timeMsMax / 2;
    const enough = new AbortController();
    const tried = async () => {
      await this.#next();
      if (this.#stretches.elapsedMs > endMs) enough.abort();
    };
    const { signal } = enough;
    const { changes } = await shrink(scenario, seed, {}, { seedsMax: 0, tried, signal });
    const shortest = runScenario(scenario, seed, { changes, storyLines: shrunkStoryLines });
    return { result: shortest, changes, isShrunk: !signal.aborted };
  }

  async #run(scenario: Scenario, seed: bigint): Promise<Result> {
    await this.#next();
    const result = runScenario(scenario, seed, { brief: true });
    // The caller may want to print.
    this.#stretches[Symbol.dispose]();
    this.runs++;
    this.#options.onProgress?.({ runs: this.runs, elapsedMs: this.#stretches.elapsedMs });
    return result;
  }

  async #next(): Promise<void> {
    await this.#stretches.next();
    this.#options.signal?.throwIfAborted();
  }

  [Symbol.dispose](): void {
    this.#stretches[Symbol.dispose]();
  }
}
