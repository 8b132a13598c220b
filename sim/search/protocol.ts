// How the runs of a user's protocol differ from those of a service: their time follows the
// protocol's timers, and some of them have requests that race.

import { deriveSeed, seededRandom } from "../../core/random.ts";
import type { Cluster } from "../faults/churn_steps.ts";

/**
 * What a probe has learned of a protocol.
 *
 * @internal
 */
export interface Protocol {
  /** The lengths of its timers, in any order. */
  readonly timersMs: readonly number[];
  /** How many events it has in a virtual millisecond, without faults. */
  readonly eventsPerMs: number;
  /** Agents of one type that talk to each other, if it has any. */
  readonly peers: Cluster | undefined;
  /** The types of the messages that such agents send each other. */
  readonly peerTypes: readonly string[];
  /** Whether its grid sets `livenessMs`. */
  readonly hasOwnLiveness: boolean;
}

/** The faults of a usual run last for up to 3 s, and so often outlast a timer of this length. */
const usualTimerMs = 500;

/** The longest faults of a run, as a multiple of the timer that they follow. */
const faultsPerTimer = 6;

/** The most events during those faults, and the number that costs little. */
export const faultEventsMax = 50_000;
const cheapEvents = 750;

/** The share of seeds that follow a timer, if that is cheap, and if it is not. */
const shares = { most: 1 / 2, least: 1 / 16 };

/** By default, a run waits at least this many times its longest timer for liveness. */
const livenessPerTimer = 20;

/** The timers that runs follow, the longest first. A timer that would take too many events is left out. */
function followedTimers({ timersMs, eventsPerMs }: Protocol): number[] {
  const isFollowed = (ms: number) =>
    ms > usualTimerMs && ms * faultsPerTimer * eventsPerMs <= faultEventsMax;
  const longestFirst = timersMs.filter(isFollowed).sort((a, b) => b - a);
  // One run serves all timers of about the same length.
  return [...Map.groupBy(longestFirst, octaveOf).values()].map(([longest = 0]) => longest);
}

/** Lengths in one octave differ by less than a factor of two. */
export const octaveOf = (ms: number): number => 32 - Math.clz32(ms);

/** How many times as long as usual the faults and the waits of a seed are; at least 1. */
export function drawTimeScale(protocol: Protocol | undefined, seed: bigint): number {
  if (protocol === undefined) return 1;
  const random = seededRandom(deriveSeed(seed, "time scale"));
  const timerMs = followedTimers(protocol).find((ms) => {
    const cheapShare = cheapEvents / (ms * faultsPerTimer * protocol.eventsPerMs);
    return random() < Math.min(shares.most, Math.max(shares.least, cheapShare));
  });
  return Math.ceil((timerMs ?? usualTimerMs) / usualTimerMs);
}

/** The least time that any run of a protocol waits for liveness. */
export function livenessMsMin(protocol: Protocol | undefined): number {
  if (protocol === undefined || protocol.hasOwnLiveness) return 0;
  return Math.ceil(livenessPerTimer * (followedTimers(protocol)[0] ?? 0));
}

/** The share of seeds with churn, for peers whose grid names no quorum. */
export const peerChurnShare = 1 / 3;

/** Whether all clients of a seed ask for one key at once. That is so in a quarter of the seeds of peers. */
export function hasRaces(protocol: Protocol | undefined, seed: bigint): boolean {
  return protocol?.peers !== undefined && seededRandom(deriveSeed(seed, "races"))() < 1 / 4;
}
