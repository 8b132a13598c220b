// The results of many runs of a scenario: how many failed and how, and how often each mark (a named
// counter) was reached.

import type { Result, RunVerdict } from "../search/run.ts";
import { RunningHash } from "../world/running_hash.ts";
import type { Scenario } from "../search/scenario.ts";

/** The share of seeds that must reach a mark, unless the scenario says otherwise. */
export const usualShare = 1 / 8;

/**
 * The highest accepted probability that a batch fails for a mark that it missed by bad luck alone.
 */
const missedMax = 1.6e-6;

/**
 * The expected share of seeds for the faults that few seeds reach under any fault profile. Each is
 * half of the share measured over all scenarios.
 */
const rareFaults: ReadonlyMap<string, number> = new Map([
  ["fault.tornTail", 1 / 80],
  ["fault.fullDisk", 1 / 20],
]);

/** How many runs a batch needs before missing a mark with this share is no longer bad luck. */
export function runsToReach(share: number): number {
  let runs = 0;
  for (let missed = 1; missed > missedMax; missed *= 1 - share) runs++;
  return runs;
}

/** How many runs a batch needs before it must have reached a mark with the usual share. */
export const sometimesRunsMin: number = runsToReach(usualShare);

/**
 * Whether a run is known to be wrong. A history that is too hard to check is not, so a search goes
 * on.
 */
export const isFailure = ({ verdict }: Result): boolean =>
  verdict !== "fine" && verdict !== "unknown";

/** A mark that no run has reached. */
export interface Unreached {
  readonly mark: string;
  /** After how many runs the mark should have been reached. */
  readonly runsMin: number;
}

/** How often a mark was counted, and in how many runs. */
export interface MarkTally {
  count: number;
  runs: number;
}

/** Adds up results, in any order. */
export class Summary {
  readonly verdicts: Record<RunVerdict, number> = {
    fine: 0,
    safety: 0,
    liveness: 0,
    determinism: 0,
    unknown: 0,
  };
  readonly #failures: Result[] = [];
  readonly #scenario: Scenario;
  readonly #tallies = new Map<string, MarkTally>();
  readonly #hashes: [seed: bigint, hash: string][] = [];
  events = 0;
  virtualMs = 0;
  runs = 0;

  constructor(scenario: Scenario) {
    this.#scenario = scenario;
  }

  add(result: Result): void {
    this.runs++;
    this.verdicts[result.verdict]++;
    this.events += result.events;
    this.virtualMs += result.virtualMs;
    this.#hashes.push([BigInt(result.seed), result.hash]);
    if (result.verdict !== "fine") this.#failures.push(result);
    for (const [mark, count] of Object.entries(result.counters)) {
      const tally = this.#tallies.getOrInsertComputed(mark, () => ({ count: 0, runs: 0 }));
      tally.count += count;
      tally.runs++;
    }
  }

  /** How many runs are known to be wrong. */
  get failed(): number {
    return this.#failures.length - this.verdicts.unknown;
  }

  /** The failures sorted by seed, since worker processes report them in any order. */
  get failures(): readonly Result[] {
    return this.#failures.toSorted((a, b) => BigInt(a.seed) < BigInt(b.seed) ? -1 : 1);
  }

  /** The tally of each mark, sorted by name. */
  get tallies(): ReadonlyMap<string, Readonly<MarkTally>> {
    return new Map([...this.#tallies].sort(([a], [b]) => a < b ? -1 : 1));
  }

  /** The marks that the scenario wants to see sometimes, and that no run has reached. */
  get unreached(): readonly Unreached[] {
    return (this.#scenario.sometimes ?? []).map((wanted) => {
      const { mark, share = rareFaults.get(mark) ?? usualShare } = typeof wanted === "string"
        ? { mark: wanted }
        : wanted;
      return { mark, runsMin: runsToReach(share) };
    }).filter(({ mark }) => !this.#tallies.has(mark));
  }

  /**
   * The marks that were never reached although there were enough runs, with the mark that was
   * probably meant.
   */
  get missed(): readonly string[] {
    return this.unreached.filter(({ runsMin }) => this.runs >= runsMin).map(({ mark }) => {
      const meant = [...this.#tallies.keys()].find((each) => each.endsWith(`.${mark}`));
      return meant === undefined ? mark : `${mark} (did you mean "${meant}"?)`;
    });
  }

  readonly isReached = (mark: string): boolean => this.#tallies.has(mark);

  /** What the runs have not tested, and what to write next. */
  get advice(): readonly string[] {
    return this.#scenario.advice?.(this.isReached) ?? [];
  }

  /** Hash of the hashes of all runs: equal batches have equal hashes. */
  get hash(): string {
    const hash = new RunningHash();
    for (const [seed, text] of this.#hashes.toSorted(([a], [b]) => a < b ? -1 : 1)) {
      hash.text(`${seed} ${text}`);
    }
    return hash.digest();
  }
}
