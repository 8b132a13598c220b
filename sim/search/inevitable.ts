// When a failure became inevitable: the moment after which a run fails, whatever else chance does. What happened there is
// often closer to the mistake than the answer that shows it.

import { deriveSeed } from "../../core/random.ts";
import type { Changes, Fork } from "./plan.ts";
import { runScenario } from "./run.ts";
import type { Scenario } from "./scenario.ts";

/** How many other futures are tried from a moment on. */
const replaysPerMoment = 12;

/** At how many more moments they are tried, to find out where the odds changed most. */
const probesMax = 12;

/** How many of the runs fail that are the same until just before a moment, after which chance decides anew. */
export interface Odds {
  /** In virtual microseconds. */
  readonly atUs: number;
  /** From 0, none, to 1, all. */
  readonly share: number;
}

export interface Inevitable {
  /** In virtual microseconds. */
  readonly atUs: number;
  /** How the same run went well, although it was the same until just before that moment; undefined if it never did. */
  readonly spared: Fork | undefined;
  /** By moment, from the beginning to the failure. */
  readonly odds: readonly Odds[];
}

/**
 * The first of these moments after whose events a failing run always fails, and how the odds of failing grew. The faults
 * stay as they are. It is found by halving, in up to some hundred runs.
 *
 * @param moments When something happened, in virtual microseconds, ascending; the run has failed by the last one.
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
  let spared: Fork | undefined;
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
  // Before the events of the moment before this one, it could still be avoided.
  return { atUs: moments[Math.max(0, high - 1)] ?? 0, spared, odds };
}
