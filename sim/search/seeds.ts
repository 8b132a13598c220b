// The search through many seeds, for `ovid sim`, `simulate` and the rehearsal of `ovid apply`.

import { seedAfter } from "../../core/random.ts";
import type { Guide, SeedTrial } from "./guide.ts";
import type { Changes } from "./plan.ts";

/** Which seeds to run. */
export interface Seeds {
  readonly first: bigint;
  readonly changes?: Changes;
  readonly runsMax: number;
  /**
   * No seed but the first starts after this time, in milliseconds of real time; default: no limit.
   */
  readonly msMax?: number;
  /** Adds runs with aimed faults between the new seeds; default: only new seeds run. */
  readonly guide?: Guide | undefined;
}

interface Search<Answer> extends Seeds {
  /** The functions that run trials, in parallel. One that has been stopped gives undefined. */
  readonly runners: readonly ((trial: SeedTrial) => Promise<Answer | undefined>)[];
  /** How many runs each runner has in flight at once; default 1. */
  readonly inFlight?: number;
  /** Whether to start no more runs after this answer. */
  isWanted(answer: Answer): boolean;
  /** Gets each answer as it arrives, in any order. */
  onAnswer?(answer: Answer): Promise<void> | void;
}

// deno-lint-ignore ovid/virtual -- This times the search, and no run.
export const realNow = (): number => performance.now();

/**
 * Runs seeds until `isWanted` accepts an answer, and returns that; undefined if a limit is reached
 * first.
 */
export async function searchSeeds<Answer>(search: Search<Answer>): Promise<Answer | undefined> {
  const { first, changes = {}, runsMax, msMax = Infinity, guide, inFlight = 1 } = search;
  const endAt = realNow() + msMax;
  let runs = 0;
  let seeds = 0;
  let wanted: Answer | undefined;
  const goesOn = () => runs === 0 || (wanted === undefined && runs < runsMax && realNow() < endAt);
  await Promise.all(search.runners.map(async (run) => {
    const pending: Promise<Answer | undefined>[] = [];
    while (true) {
      for (; pending.length < inFlight && goesOn(); runs++) {
        pending.push(run(guide?.next() ?? { seed: seedAfter(first, seeds++), changes }));
      }
      const answer = await pending.shift();
      if (answer === undefined) return;
      if (search.isWanted(answer)) wanted ??= answer;
      await search.onAnswer?.(answer);
    }
  }));
  return wanted;
}
