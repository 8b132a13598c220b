// Shrinks a failing run: removes kinds of faults, steps of the schedule, clients, requests and
// boxes, as long as the run still fails in the same way. A smaller grid changes all other random
// choices, so one seed soon has no smaller failing run, and other seeds are then tried too. Most of
// these runs are useless, so each is abandoned once it has more events than the best one.

import { mapValues } from "../../core/data/record.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { deriveSeed, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import type { SeedTrial } from "./guide.ts";
import { type Changes, drawSizes, makePlan, type RunPlan } from "./plan.ts";
import { type Result, runScenario } from "./run.ts";
import type { Scenario } from "./scenario.ts";

/** The result of shrinking. Its seed may differ from the given one. */
export interface Shrunk extends SeedTrial {
  readonly result: Result;
  /** How many runs it took. */
  readonly runs: number;
}

/** Limits for {@linkcode shrink}, and a callback for its progress. */
export interface ShrinkOptions {
  /** Default 4000. */
  readonly runsMax?: number;
  /**
   * How many other seeds to try in a row without finding a better one; default 1000, 50 with
   * churn, and 10 if the run has used up its skips of time.
   */
  readonly seedsMax?: number;
  /** Called before each run, and awaited. */
  readonly tried?: (runs: number) => Promise<void> | void;
  /** Ends the search: the smallest run so far is the result. */
  readonly signal?: AbortSignal;
  /** Called with each run that is the smallest so far, once nothing more can be removed from it. */
  readonly found?: (shrunk: Shrunk) => void;
  /**
   * Tries candidates in parallel, which does not change the result; default: they are tried one by
   * one.
   */
  readonly screen?: CandidateScreener;
}

/** A run of another seed. It is promising if it shows the same bug within `eventsMax` events. */
export interface ShrinkCandidate {
  readonly seed: string;
  readonly changes: Pick<Changes, "sizes" | "without">;
  readonly bug: string;
  readonly eventsMax: number;
}

/** Runs many candidates at once, so that the search can skip the useless ones. */
export interface CandidateScreener {
  /** How many candidates the next call of `screen` should get. */
  readonly width: number;
  /**
   * Returns whether each candidate may be promising. It gives false only if {@linkcode screenOne}
   * does.
   */
  screen(candidates: readonly ShrinkCandidate[]): Promise<boolean[]>;
}

/** How many events are shown of a shrunk run. */
export const shrunkStoryLines = 200;

/** How many grids of different sizes are cached. */
const gridsMax = 1000;

/**
 * Returns the scenario with a cache for its grids. A run asks for its grid several times, which is
 * most of the cost of a short run.
 */
export function keepingGrids(scenario: Scenario): Scenario {
  const cached = (build: Scenario["grid"]): Scenario["grid"] => {
    const grids = new Map<string, Grid>();
    return (sizes) => {
      if (grids.size === gridsMax) grids.clear();
      return grids.getOrInsertComputed(JSON.stringify(sizes), () => build.call(scenario, sizes));
    };
  };
  const { grid, laterGrid } = scenario;
  return { ...scenario, grid: cached(grid), ...laterGrid && { laterGrid: cached(laterGrid) } };
}

/** Runs a candidate, and returns whether it shows the same bug within its `eventsMax`. */
export function screenOne(
  scenario: Scenario,
  { seed, changes, bug, eventsMax }: ShrinkCandidate,
): boolean {
  const result = runScenario(scenario, BigInt(seed), { changes, brief: true, eventsMax });
  return result.events <= eventsMax && bugOf(result) === bug;
}

/**
 * Makes a failing run smaller until nothing more can be removed.
 *
 * @throws {RangeError} if the run with `changes` does not fail.
 */
export async function shrink(
  scenario: Scenario,
  seed: bigint,
  changes: Changes = {},
  options: ShrinkOptions = {},
): Promise<Shrunk> {
  const shrinker = new Shrinker(keepingGrids(scenario), seed, changes, options);
  return await shrinker.lightest();
}

interface Failing extends Omit<Shrunk, "runs"> {
  /**
   * The measure that shrinking minimizes: the run's events, plus weights for its faults and boxes.
   */
  readonly weight: number;
}

// Each kind of fault, each step and each box weighs as much as this many events, since the reader
// of a failure has to keep it in mind.
const faultWeight = 50;
const boxWeight = 20;

/** A step of churn weighs little, since its events tell what it does. */
const churnStepWeight = 5;

/**
 * A candidate with churn may have this many times the events of the best run, since most of its
 * steps can be removed afterwards.
 */
const churnEventsFactor = 8;

class Shrinker {
  current: Failing;
  runs = 0;
  readonly #scenario: Scenario;
  readonly #options: ShrinkOptions;
  readonly #source: Random;
  /**
   * Every random number drawn so far; `#drawAt` is the index of the next. The search rewinds past
   * the draws of candidates that it never tries, so that its result does not depend on
   * `CandidateScreener.width`.
   */
  readonly #drawn: number[] = [];
  #drawAt = 0;
  readonly #random: Random = () => this.#drawn[this.#drawAt++] ??= this.#source();

  constructor(scenario: Scenario, seed: bigint, changes: Changes, options: ShrinkOptions) {
    this.#scenario = scenario;
    this.#options = options;
    this.#source = seededRandom(deriveSeed(seed, "shrink"));
    const result = this.#run(seed, changes, Infinity);
    if (result.verdict === "fine") {
      throw new RangeError(`Cannot shrink seed ${seed} of ${scenario.name}: it does not fail`);
    }
    this.current = { seed, changes, result, weight: result.events + this.#weigh(seed, changes) };
  }

  /** The lightest run that fails in the same way, of this seed and the ones after it. */
  async lightest(): Promise<Shrunk> {
    // A run that has used up its skips is slow with every seed, so each candidate must count. Such
    // a bug often needs no fault, and each entity that is removed saves all of its alarms.
    const isSlow = this.current.result.finding?.hasGivenUp === true;
    if (isSlow) {
      const { changes } = this.current;
      const without = [...changes.without ?? [], ...this.#plan.profile.faults];
      await this.#tryChanges({ ...changes, without });
      await this.#lowerSizes();
    }
    await this.#minimize();
    // With churn each candidate runs longer, and the first seed already shrinks well.
    const seeds = isSlow ? 10 : this.#plan.churn === undefined ? 1000 : 50;
    // A script fits only the seed that it was written for, so other seeds are not tried with one.
    const { seedsMax = this.current.changes.script === undefined ? seeds : 0, found } =
      this.#options;
    do found?.(this.#shrunk); while (await this.#findLighter(seedsMax));
    return this.#shrunk;
  }

  get #shrunk(): Shrunk {
    const { seed, changes, result } = this.current;
    // Steps of kinds that were removed later no longer exist.
    const steps = this.#plan.schedule.map(({ id }) => id);
    return { seed, changes: { ...changes, steps }, result, runs: this.runs };
  }

  /** Tries the next seeds in order, until one of them gives a lighter run. */
  async #findLighter(seedsMax: number): Promise<boolean> {
    const best = this.current;
    const { sizes, churn } = this.#plan;
    const { screen } = this.#options;
    // The weight of a candidate still includes faults that it does not need, so compare events
    // only.
    const bug = bugOf(best.result);
    const eventsMax = (churn === undefined ? 1 : churnEventsFactor) * best.result.events - 1;
    for (let index = 0; index < seedsMax && this.#mayRun;) {
      const drawAts: number[] = [];
      const length = Math.min(screen?.width ?? 1, seedsMax - index);
      const candidates = Array.from({ length }, (): ShrinkCandidate => {
        const seed = BigInt.asUintN(64, best.seed + BigInt(++index));
        const { without = [] } = this.#random() < 0.5 ? best.changes : {};
        const changes = { without, sizes: this.#drawSizes(seed, sizes) };
        drawAts.push(this.#drawAt);
        return { seed: String(seed), changes, bug, eventsMax };
      });
      const isPromising = await screen?.screen(candidates);
      for (const [at, { seed, changes }] of candidates.entries()) {
        const failing = await this.#runFailing(BigInt(seed), changes, eventsMax, isPromising?.[at]);
        if (failing === undefined) continue;
        this.current = failing;
        await this.#minimize();
        if (this.current.weight < best.weight) {
          this.#drawAt = drawAts[at] ?? 0;
          return true;
        }
        this.current = best;
      }
    }
    return false;
  }

  /** Removes one thing at a time, until nothing more can be removed. */
  async #minimize(): Promise<void> {
    // Remove the largest things first, which leaves less to try later: kinds of faults, then steps,
    // then sizes.
    while (
      await this.#leaveOutFaults() || await this.#leaveOutSteps() || await this.#lowerSizes()
    );
  }

  /**
   * Draws a candidate's sizes. Each is either at most its present value, or the new seed's own,
   * since a smaller size, such as a shorter wait, does not always shorten a run.
   */
  #drawSizes(seed: bigint, present: RunPlan["sizes"]): { [name: string]: number } {
    const drawn = drawSizes(this.#scenario, seed);
    return mapValues(present, (size, name) => {
      if (this.#random() < 0.5) return drawn[name] ?? size;
      const least = this.#least(name);
      // Two draws, to favour small sizes.
      const most = randomInteger(this.#random, least, size);
      return randomInteger(this.#random, least, most);
    });
  }

  #least(name: string): number {
    return this.#scenario.sizes[name]?.[0] ?? 0;
  }

  get #plan(): RunPlan {
    return makePlan(this.#scenario, this.current.seed, this.current.changes);
  }

  async #leaveOutFaults(): Promise<boolean> {
    let hasShrunk = false;
    for (const kind of this.#plan.profile.faults) {
      const { changes } = this.current;
      hasShrunk =
        await this.#tryChanges({ ...changes, without: [...changes.without ?? [], kind] }) ||
        hasShrunk;
    }
    return hasShrunk;
  }

  /** Removes halves first, then quarters, down to single steps. */
  async #leaveOutSteps(): Promise<boolean> {
    let hasShrunk = false;
    let steps = this.#plan.schedule.map(({ id }) => id);
    for (let count = steps.length; count >= 1; count = Math.floor(count / 2)) {
      for (let start = 0; start < steps.length;) {
        const rest = steps.toSpliced(start, count);
        if (await this.#tryChanges({ ...this.current.changes, steps: rest })) {
          steps = rest;
          hasShrunk = true;
        } else start += count;
      }
    }
    return hasShrunk;
  }

  async #lowerSizes(): Promise<boolean> {
    let hasShrunk = false;
    for (const name of Object.keys(this.#scenario.sizes)) {
      let low = this.#least(name);
      const sizeNow = () => this.#plan.sizes[name] ?? low;
      // Failing is not monotonic in a size, so this search may miss the smallest, but it always
      // ends.
      while (low < sizeNow()) {
        const middle = Math.floor((low + sizeNow()) / 2);
        const { changes } = this.current;
        const sizes = { ...changes.sizes, [name]: middle };
        if (await this.#tryChanges({ ...changes, sizes }, true)) hasShrunk = true;
        else low = middle + 1;
      }
    }
    return hasShrunk;
  }

  /**
   * Tries `changes`, and keeps them if the run fails in the same way and weighs less, or with
   * `orEqual` no more.
   */
  async #tryChanges(changes: Changes, orEqual = false): Promise<boolean> {
    const { seed, weight } = this.current;
    const eventsMax = weight - this.#weigh(seed, changes) - (orEqual ? 0 : 1);
    const failing = await this.#runFailing(seed, changes, eventsMax);
    if (failing === undefined) return false;
    this.current = failing;
    return true;
  }

  get #mayRun(): boolean {
    const { runsMax = 4000, signal } = this.#options;
    return this.runs < runsMax && signal?.aborted !== true;
  }

  /**
   * Runs a seed, and returns it if it shows the same bug within `eventsMax` events.
   *
   * @param isPromising False skips a run that is known to be useless. It still counts in `runs`.
   */
  async #runFailing(
    seed: bigint,
    changes: Changes,
    eventsMax: number,
    isPromising = true,
  ): Promise<Failing | undefined> {
    await this.#options.tried?.(this.runs + 1);
    if (!this.#mayRun) return undefined;
    if (!isPromising) return void this.runs++;
    const result = this.#run(seed, changes, eventsMax);
    if (result.events > eventsMax || bugOf(result) !== bugOf(this.current.result)) return undefined;
    return { seed, changes, result, weight: result.events + this.#weigh(seed, changes) };
  }

  /** The weight of a run without its events. */
  #weigh(seed: bigint, changes: Changes): number {
    const { sizes, profile, schedule } = makePlan(this.#scenario, seed, changes);
    const { boxes } = this.#scenario.grid(sizes);
    const steps = schedule.map(({ act }) => act.kind === "churn" ? churnStepWeight : faultWeight);
    const others = faultWeight * profile.faults.length + boxWeight * boxes.length;
    return steps.reduce((sum, weight) => sum + weight, others);
  }

  #run(seed: bigint, changes: Changes, eventsMax: number): Result {
    this.runs++;
    return runScenario(this.#scenario, seed, { changes, brief: true, eventsMax });
  }
}

/**
 * Identifies the bug that a failure shows. Shrinking must keep it: a smaller run that breaks
 * another invariant, or throws at another place, would hide a rare bug behind a frequent one.
 */
function bugOf({ verdict, finding }: Result): string {
  return `${verdict} ${finding?.kind} ${finding?.subject ?? finding?.place}`;
}
