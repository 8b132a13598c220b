// Shortens the story of a failure: removes kinds of faults, steps of the schedule, clients, requests and boxes, as long
// as the run still fails in the same way. A smaller grid draws everything else anew, so one seed alone soon has no
// smaller run that fails; then other seeds are tried, too. Most of these runs are of no use, so each ends as soon
// as it has more events than the best one.

import { mapValues } from "../../core/data/record.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { deriveSeed, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import type { Trial } from "./guide.ts";
import { type Changes, drawSizes, makePlan, type Plan } from "./plan.ts";
import { type Result, runScenario } from "./run.ts";
import type { Scenario } from "./scenario.ts";

/** The result of shrinking. Its seed may differ from the given one. */
export interface Shrunk extends Trial {
  readonly result: Result;
  /** How many runs it took. */
  readonly runs: number;
}

/** Limits for {@linkcode shrink}, and a callback for its progress. */
export interface ShrinkOptions {
  /** Default 4000. */
  readonly runsMax?: number;
  /** How many other seeds to try in a row without finding a better one; default 1000, or 50 with churn. */
  readonly seedsMax?: number;
  /** Called before each run, and awaited. */
  readonly tried?: (runs: number) => Promise<void> | void;
  /** Ends the search: the smallest run so far is the result. */
  readonly signal?: AbortSignal;
  /** Called with each run that is the smallest so far, once nothing more can be removed from it. */
  readonly found?: (shrunk: Shrunk) => void;
  /** Tries other seeds ahead of the search, to the same result; default: the search tries them one by one. */
  readonly screen?: Screen;
}

/** A run of another seed. It is worth a look if it shows the same bug within `eventsMax` events. */
export interface Candidate {
  readonly seed: string;
  readonly changes: Pick<Changes, "sizes" | "without">;
  readonly bug: string;
  readonly eventsMax: number;
}

/** Something that runs many candidates at once. */
export interface Screen {
  /** How many it wants next. */
  readonly width: number;
  /** For each candidate, false if {@linkcode screenOne} gives false. */
  screen(candidates: readonly Candidate[]): Promise<boolean[]>;
}

/** How many events are shown of a shrunk run. */
export const shrunkStoryLines = 200;

/** How many grids of different sizes are kept. */
const gridsMax = 1000;

/** The same scenario, which builds each grid once. A run asks for it several times, and a short run does little else. */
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

/** Whether a candidate is worth a look. */
export function screenOne(
  scenario: Scenario,
  { seed, changes, bug, eventsMax }: Candidate,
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
  /** How much there is to understand, in events. */
  readonly weight: number;
}

// What each kind of fault, step and box adds to the weight, in events: a reader has to keep it in mind.
const faultWeight = 50;
const boxWeight = 20;

/** A step of churn weighs little, since its events tell what it does. */
const churnStepWeight = 5;

/** Most steps of churn can be left out, so a run may be this much longer and still end shorter. */
const churnEventsFactor = 8;

class Shrinker {
  current: Failing;
  runs = 0;
  readonly #scenario: Scenario;
  readonly #options: ShrinkOptions;
  readonly #source: Random;
  /** Every number drawn so far, and which is next: the search takes back what it drew for candidates that it drops. */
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
    await this.#minimize();
    // With churn each candidate runs longer, and the first seed already shrinks well.
    const seeds = this.#plan.churn === undefined ? 1000 : 50;
    // A script is made for its seed.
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
    // The weight of a candidate still includes faults that it does not need, so compare events only.
    const bug = bugOf(best.result);
    const eventsMax = (churn === undefined ? 1 : churnEventsFactor) * best.result.events - 1;
    for (let index = 0; index < seedsMax && this.#mayRun;) {
      const drawAts: number[] = [];
      const length = Math.min(screen?.width ?? 1, seedsMax - index);
      const candidates = Array.from({ length }, (): Candidate => {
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
    // The largest first, which leaves less to try later: whole kinds, then steps, then sizes.
    while (
      await this.#leaveOutFaults() || await this.#leaveOutSteps() || await this.#lowerSizes()
    );
  }

  /** Draws each size up to its present value, or takes the new seed's: short waits do not make short stories. */
  #drawSizes(seed: bigint, present: Plan["sizes"]): { [name: string]: number } {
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

  get #plan(): Plan {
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
      // Failing is not monotonic in a size, so this search may miss the smallest, but it always ends.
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

  /** Keeps this run if it fails in the same way and weighs less, or, with `orEqual`, no more. */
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

  /** @param isPromising False if the run is already known to be of no use. It counts all the same. */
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
 * Which bug a failure shows. A smaller run that breaks another invariant, or throws at another
 * place, would hide a rare bug behind a frequent one.
 */
function bugOf({ verdict, finding }: Result): string {
  return `${verdict} ${finding?.kind} ${finding?.subject ?? finding?.place}`;
}
