// Finds when a failure became inevitable: the moment after which the run fails whatever random
// choices follow. The events there are often closer to the bug than the answer that reveals it.

import { deriveSeed } from "../../core/random.ts";
import type { Changes, SeedFork } from "./plan.ts";
import { runScenario } from "./run.ts";
import type { Scenario } from "./scenario.ts";

/** How many times a run is replayed from one moment, each time with a new seed. */
const replaysPerMoment = 12;

/** How many further moments are tried, to find where the failure rate rises most. */
const probesMax = 12;

/** The failure rate when a run is replayed with new seeds from just before a moment. */
export interface Odds {
  /** In virtual microseconds. */
  readonly atUs: number;
  /** The share of the replays that fail, from 0 to 1. */
  readonly share: number;
}

export interface Inevitable {
  /** In virtual microseconds. */
  readonly atUs: number;
  /** The latest fork with which a replay passed; undefined if every replay failed. */
  readonly spared: SeedFork | undefined;
  /** The failure rates at the moments that were tried, from the start of the run to the failure. */
  readonly odds: readonly Odds[];
}

/**
 * Finds the first of `moments` after whose events the run always fails, and how its failure rate
 * grew. Replays keep the schedule of faults. The binary search takes up to a few hundred runs.
 *
 * @param moments When something happened, in virtual microseconds, ascending; the run has failed by
 *   the last one.
 * @param tried Called after each run, and awaited.
 */
export async function findInevitable(
  scenario: Scenario,
  seed: bigint,
  changes: Changes,
  moments: readonly number[],
  tried: () => Promise<void> | void = () => {},
): Promise<Inevitable> {
  const last = moments.length - 1;
  const shares = new Map([[last, 1]]);
  let spared: SeedFork | undefined;
  async function shareAt(index: number): Promise<number> {
    const atUs = moments[index] ?? 0;
    let failed = 0;
    for (let future = 1; future <= replaysPerMoment; future++) {
      const fork = { atUs, seed: deriveSeed(seed, `future ${future}`) };
      const { verdict } = runScenario(scenario, seed, {
        changes: { ...changes, fork },
        brief: true,
      });
      await tried();
      if (verdict !== "fine") failed++;
      else if (atUs >= (spared?.atUs ?? 0)) spared = fork;
    }
    const share = failed / replaysPerMoment;
    shares.set(index, share);
    return share;
  }
  let low = 0;
  let high = last;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (await shareAt(middle) === 1) high = middle;
    else low = middle + 1;
  }
  if (!shares.has(0)) await shareAt(0);
  for (let probes = 0; probes < probesMax; probes++) {
    const known = [...shares.keys()].sort((a, b) => a - b);
    const rise = (index: number) =>
      (shares.get(known[index] ?? 0) ?? 0) - (shares.get(known[index - 1] ?? 0) ?? 0);
    const [steepest = 0] = [...known.keys()].slice(1).sort((a, b) => rise(b) - rise(a));
    const [from = 0, to = 0] = known.slice(steepest - 1, steepest + 1);
    if (to - from <= 1) break;
    await shareAt((from + to) >> 1);
  }
  const odds = [...shares].sort(([a], [b]) => a - b)
    .map(([index, share]) => ({ atUs: moments[index] ?? 0, share }));
  // A fork precedes the events of its moment. Replays from `high` all fail, so the events of the
  // moment before it have decided the failure.
  return { atUs: moments[Math.max(0, high - 1)] ?? 0, spared, odds };
}
