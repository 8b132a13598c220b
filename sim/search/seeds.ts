// The search through many seeds, for `ovid sim`, `simulate` and the rehearsal of `ovid apply`.

import { seedAfter } from "../../core/random.ts";
import type { Guide, Trial } from "./guide.ts";
import type { Changes } from "./plan.ts";

/** Which seeds to run. */
export interface Seeds {
  readonly first: bigint;
  readonly changes?: Changes;
  readonly runsMax: number;
  /** No seed but the first starts after this time, in milliseconds of real time; default: no limit. */
  readonly msMax?: number;
  /** Chooses runs besides the new seeds; default: there are only those. */
  readonly guide?: Guide | undefined;
}

interface Search<Answer> extends Seeds {
  /** They run side by side. One that has been stopped answers undefined. */
  readonly runners: readonly ((trial: Trial) => Promise<Answer | undefined>)[];
  /** How many unanswered runs each is given; default 1. */
  readonly inFlight?: number;
  /** Whether to start no more runs after this answer. */
  isWanted(answer: Answer): boolean;
  /** Gets each answer as it arrives, in any order. */
  onAnswer?(answer: Answer): Promise<void> | void;
}

// deno-lint-ignore ovid/virtual -- This times the search, and no run.
export const realNow = (): number => performance.now();

/** Returns the first answer that is wanted, if there is one. */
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
