// Shortens the story of a failure: removes kinds of faults, steps of the schedule, clients, requests and boxes, as long
// as the run still fails in the same way. A smaller grid draws everything else anew, so one seed alone soon has no
// smaller run that fails; then other seeds are tried, too.

import { deriveSeed, type Random, randomInteger, seededRandom } from "../../core/random.ts";
import { type Changes, makePlan, type Plan } from "./plan.ts";
import { type Result, runScenario } from "./run.ts";
import type { Scenario } from "./scenario.ts";

/** The result of shrinking. */
export interface Shrunk {
  /** May differ from the given seed. */
  readonly seed: bigint;
  readonly changes: Changes;
  readonly result: Result;
  /** How many runs it took. */
  readonly runs: number;
}

/** Limits for {@linkcode shrink}, and a callback for its progress. */
export interface ShrinkOptions {
  /** Default 4000. */
  readonly runsMax?: number;
  /** How many other seeds to try in a row without finding a better one; default 1000. */
  readonly seedsMax?: number;
  /** Called before each run, and awaited. */
  readonly tried?: (runs: number) => Promise<void> | void;
  /** Ends the search: the smallest run so far is the result. */
  readonly signal?: AbortSignal;
  /** Default: {@linkcode runScenario}. */
  readonly run?: (seed: bigint, changes: Changes) => Result;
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
  const shrinker = new Shrinker(scenario, seed, changes, options);
  const { seed: told, changes: left, result } = await shrinker.lightest();
  // Steps of kinds that were removed later no longer exist.
  const steps = makePlan(scenario, told, left).schedule.map(({ id }) => id);
  return { seed: told, changes: { ...left, steps }, result, runs: shrinker.runs };
}

interface Failing extends Omit<Shrunk, "runs"> {
  /** How much there is to understand, in events. */
  readonly weight: number;
}

// What each kind of fault, step and box adds to the weight, in events: a reader has to keep it in mind.
const faultWeight = 50;
const boxWeight = 20;

class Shrinker {
  now: Failing;
  runs = 0;
  readonly #scenario: Scenario;
  readonly #options: ShrinkOptions;
  readonly #random: Random;

  constructor(scenario: Scenario, seed: bigint, changes: Changes, options: ShrinkOptions) {
    this.#scenario = scenario;
    this.#options = options;
    this.#random = seededRandom(deriveSeed(seed, "shrink"));
    const result = this.#run(seed, changes);
    if (result.verdict === "fine") {
      throw new RangeError(`Cannot shrink seed ${seed} of ${scenario.name}: it does not fail`);
    }
    this.now = { seed, changes, result, weight: this.#weigh(seed, changes, result) };
  }

  /** The lightest run that fails in the same way, of this seed and the ones after it. */
  async lightest(): Promise<Failing> {
    await this.#leaveOut();
    let best = this.now;
    // A script is made for its seed.
    const { seedsMax = best.changes.script === undefined ? 1000 : 0 } = this.#options;
    for (let index = 1; index <= seedsMax && this.#mayRun; index++) {
      const seed = BigInt.asUintN(64, best.seed + BigInt(index));
      const { without = [] } = this.#random() < 0.5 ? best.changes : {};
      const changes = { without, sizes: this.#drawSizes(seed) };
      const failing = await this.#runFailing(seed, changes);
      // Its weight still includes faults that it does not need, so compare events only.
      if (failing === undefined || failing.result.events >= best.result.events) continue;
      this.now = failing;
      await this.#leaveOut();
      if (this.now.weight < best.weight) {
        best = this.now;
        index = 0;
      } else this.now = best;
    }
    return best;
  }

  /** Removes one thing at a time, until nothing more can be removed. */
  async #leaveOut(): Promise<void> {
    // The largest first, which leaves less to try later: whole kinds, then steps, then sizes.
    while (
      await this.#leaveOutFaults() || await this.#leaveOutSteps() || await this.#lowerSizes()
    );
  }

  /** Draws each size up to its present value, or takes the new seed's: short waits do not make short stories. */
  #drawSizes(seed: bigint): { [name: string]: number } {
    const drawn = makePlan(this.#scenario, seed).sizes;
    return Object.fromEntries(
      Object.entries(this.#plan.sizes).map(([name, size]) => {
        if (this.#random() < 0.5) return [name, drawn[name] ?? size];
        const least = this.#least(name);
        // Two draws, to favour small sizes.
        const most = randomInteger(this.#random, least, size);
        return [name, randomInteger(this.#random, least, most)];
      }),
    );
  }

  #least(name: string): number {
    return this.#scenario.sizes[name]?.[0] ?? 0;
  }

  get #plan(): Plan {
    return makePlan(this.#scenario, this.now.seed, this.now.changes);
  }

  async #leaveOutFaults(): Promise<boolean> {
    let some = false;
    for (const kind of this.#plan.weather.faults) {
      const { changes } = this.now;
      some = await this.#change({ ...changes, without: [...changes.without ?? [], kind] }) || some;
    }
    return some;
  }

  /** Removes halves first, then quarters, down to single steps. */
  async #leaveOutSteps(): Promise<boolean> {
    let some = false;
    let steps = this.#plan.schedule.map(({ id }) => id);
    for (let count = steps.length; count >= 1; count = Math.floor(count / 2)) {
      for (let start = 0; start < steps.length;) {
        const rest = [...steps.slice(0, start), ...steps.slice(start + count)];
        if (
          rest.length < steps.length && await this.#change({ ...this.now.changes, steps: rest })
        ) {
          steps = rest;
          some = true;
        } else start += count;
      }
    }
    return some;
  }

  async #lowerSizes(): Promise<boolean> {
    let some = false;
    for (const name of Object.keys(this.#scenario.sizes)) {
      let low = this.#least(name);
      const sizeNow = () => this.#plan.sizes[name] ?? low;
      // Failing is not monotonic in a size, so this search may miss the smallest, but it always ends.
      while (low < sizeNow()) {
        const middle = Math.floor((low + sizeNow()) / 2);
        const { changes } = this.now;
        const sizes = { ...changes.sizes, [name]: middle };
        if (await this.#change({ ...changes, sizes }, true)) some = true;
        else low = middle + 1;
      }
    }
    return some;
  }

  /** Keeps this run if it fails in the same way and weighs less, or, with `orEqual`, no more. */
  async #change(changes: Changes, orEqual = false): Promise<boolean> {
    const failing = await this.#runFailing(this.now.seed, changes);
    if (failing === undefined || failing.weight > this.now.weight) return false;
    if (failing.weight === this.now.weight && !orEqual) return false;
    this.now = failing;
    return true;
  }

  get #mayRun(): boolean {
    const { runsMax = 4000, signal } = this.#options;
    return this.runs < runsMax && signal?.aborted !== true;
  }

  async #runFailing(seed: bigint, changes: Changes): Promise<Failing | undefined> {
    await this.#options.tried?.(this.runs + 1);
    if (!this.#mayRun) return undefined;
    const result = this.#run(seed, changes);
    if (bugOf(result) !== bugOf(this.now.result)) return undefined;
    return { seed, changes, result, weight: this.#weigh(seed, changes, result) };
  }

  #weigh(seed: bigint, changes: Changes, { events }: Result): number {
    const { sizes, weather, schedule } = makePlan(this.#scenario, seed, changes);
    const { boxes } = this.#scenario.grid(sizes);
    const faults = weather.faults.length + schedule.length;
    return events + faultWeight * faults + boxWeight * boxes.length;
  }

  #run(seed: bigint, changes: Changes): Result {
    this.runs++;
    return this.#options.run?.(seed, changes) ??
      runScenario(this.#scenario, seed, { changes, brief: true });
  }
}

/**
 * Which bug a failure shows, as far as its words tell. A smaller run that breaks another invariant, or throws at another
 * place, would hide a rare bug behind a frequent one.
 */
function bugOf({ verdict, failure = "" }: Result): string {
  const place = / at (\/.*:\d+:\d+) \(seed /.exec(failure)?.[1];
  return `${verdict} ${bugWords.exec(failure)?.[0] ?? place ?? ""}`;
}

/** What a failure names before its details: an invariant, the answers, or what a run has waited for. */
const bugWords =
  /^(?:Invariant .*? is broken|The history is not linearizable|.* waiting for an invariant .*?: [^:]*|Timed out [^:]*|The new code (?:refuses|makes)|Replicas differ|Time stands still|Nothing was ever answered)/;
