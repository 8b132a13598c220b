// The rehearsal of `applyGrid`: simulates a change with many seeds for some time, and explains the
// first failure that the change causes.

import { dirname, join } from "@std/path";
import type { LoadGridOptions } from "../../admin/grid_file.ts";
import { shellWord } from "../../core/text/wording.ts";
import { type ChangeRehearsal, rehearsalOfChange } from "../rehearsal/change/rehearsal.ts";
import { formatFailure, type NamedScenario } from "../report/report.ts";
import type { SeedTrial } from "../search/guide.ts";
import { judgeSeed } from "../search/determinism.ts";
import type { Result } from "../search/run.ts";
import type { Scenario } from "../search/scenario.ts";
import { isFailure } from "../report/summary.ts";
import { realNow, searchSeeds } from "../search/seeds.ts";
import { Stretches } from "./stretches.ts";
import { openUserModules } from "./user_modules.ts";
import { type CodeWatch, loadRehearsed, readSimulatedFile } from "./load.ts";
import type { RehearsalOutcome } from "../../admin/apply/apply.ts";

export interface RehearseOptions {
  /** No seed starts after this time. Investigating a failure may take as long again. */
  readonly timeMsMax: number;
  /** No seed begins after this many runs; default 200. */
  readonly runsMax?: number | undefined;
  /** Boxes that do not answer. Those that the new grid still has are assumed to come back. */
  readonly lost?: readonly string[] | undefined;
  readonly load?: LoadGridOptions | undefined;
  /** The contents of the two grid files; if given, the files are not read. */
  readonly texts?: readonly [from?: string | undefined, to?: string | undefined];
  /**
   * Whether the running grid is in no file. The user must then write it to one to repeat a failure.
   */
  readonly isUnfiled?: boolean | undefined;
  /** Ends the rehearsal after the current run, which then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  readonly watch?: CodeWatch | undefined;
  /** Called after each run. */
  readonly onProgress?: ((progress: { runs: number }) => void) | undefined;
}

const runsDefault = 200;

/**
 * To tell whether the old grid fails by itself, it runs this many more seeds than it took to find
 * the failure.
 */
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
  options: RehearseOptions,
): Promise<RehearsalOutcome> {
  const { load = {}, texts = [], watch, signal, timeMsMax } = options;
  using modules = openUserModules();
  const { importModule } = modules;
  const { definitions, pluginFolders, nameOption } = load;
  const read = (path: string, text: string | undefined) =>
    readSimulatedFile(path, { definitions, pluginFolders, nameOption, importModule, text });
  const files = [await read(from, texts[0]), await read(to, texts[1])] as const;
  const [old, next] = await loadRehearsed(...files, { importModule, watch });
  const lost = old.grid.boxes.filter((box) =>
    options.lost?.includes(box) && !next.grid.boxes.includes(box)
  );
  const rehearse = (isIdle: boolean) => rehearsalOfChange(old, next, { lost, isIdle });
  const rehearsal = rehearse(false);
  const search = new Search(options);
  const oldFile = options.isUnfiled ? join(dirname(from), "running.json") : from;
  const named = ({ scenario, isIdle }: ChangeRehearsal): NamedScenario => ({
    scenario,
    name: to,
    from: { to: oldFile, lost, isIdle },
  });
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
    // Start at the seed that failed in the old grid: it will also show a bug that both grids have.
    const all = [...plain, named(rehearse(true))];
    failed = await search.inTurns(all, own?.seed, isBeforeChange);
    const how = `without clients${after === undefined ? "" : `, and ${to} by itself`}`;
    notices.push(modules.inOwnFiles(`The change was rehearsed ${how}, since ${whyIdle}.`));
  }
  const { runs } = search;
  if (failed === undefined) return { runs, notices };
  using stretches = new Stretches({ isMuted: true });
  const limits = { msMax: timeMsMax / 2, signal };
  const trial = { seed: BigInt(failed.result.seed), changes: {} };
  const { result, changes, isShrunk } = failed.result.verdict === "determinism"
    ? { ...failed, ...trial, isShrunk: false }
    : await stretches.shrink(failed.named.scenario, trial, limits);
  signal?.throwIfAborted();
  if (modules.commandNote !== undefined) notices.push(modules.commandNote);
  const story = formatFailure(failed.named, result, changes, { isShrunk });
  const first = options.isUnfiled && failed.named.from !== undefined
    ? `\nBefore that, write the running grid to a file: ovid grid ${shellWord(to)} > ${
      shellWord(oldFile)
    }`
    : "";
  return { runs, notices, story: modules.inOwnFiles(story) + first };
}

interface Failed {
  readonly named: NamedScenario;
  readonly result: Result;
}

/** Whether a run of a change has failed while only the old grid ran. */
function isBeforeChange({ named: { from }, result: { verdict, counters } }: Failed): boolean {
  return from !== undefined && verdict !== "liveness" && counters["change.agreed"] === undefined;
}

/** The runs of one rehearsal. */
class Search {
  runs = 0;
  readonly #options: RehearseOptions;
  readonly #startAt = realNow();

  constructor(options: RehearseOptions) {
    this.#options = options;
  }

  /**
   * Runs each seed in each scenario until one fails. The first seed always runs, whatever the
   * limits.
   */
  async inTurns(
    all: readonly NamedScenario[],
    first = "1",
    isExcused = (_: Failed) => false,
  ): Promise<Failed | undefined> {
    const { runsMax = runsDefault, timeMsMax } = this.#options;
    const runEach = async ({ seed }: SeedTrial) => {
      for (const named of all) {
        const result = await this.#run(named.scenario, seed);
        if (isFailure(result) && !isExcused({ named, result })) return { named, result };
      }
      return null;
    };
    return await searchSeeds({
      first: BigInt(first),
      runsMax: (runsMax - this.runs) / all.length,
      msMax: this.#startAt + timeMsMax - realNow(),
      runners: [runEach],
      isWanted: (failed) => failed !== null,
    }) ?? undefined;
  }

  /**
   * Searches a scenario for a failure, with about the effort that the rehearsal has taken so far.
   */
  async failureOf(scenario: Scenario | undefined): Promise<Result | undefined> {
    return scenario && await searchSeeds({
      first: 1n,
      runsMax: controlRunsMin + this.runs,
      msMax: this.#options.timeMsMax / 4,
      runners: [({ seed }) => this.#run(scenario, seed)],
      isWanted: isFailure,
    });
  }

  async #run(scenario: Scenario, seed: bigint): Promise<Result> {
    using stretch = new Stretches({ isMuted: true });
    await stretch.next();
    this.#options.signal?.throwIfAborted();
    const result = judgeSeed(scenario, seed, { brief: true });
    // Restore `console.log` first, since `onProgress` may print.
    stretch[Symbol.dispose]();
    this.runs++;
    this.#options.onProgress?.({ runs: this.runs });
    return result;
  }
}
