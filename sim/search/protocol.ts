// Adapts runs to a user's protocol, as opposed to a service. Some runs are lengthened so that the
// protocol's slow timers fire, and in some the clients' requests race.

import { deriveSeed, seededRandom } from "../../core/random.ts";
import type { QuorumGroup } from "../faults/churn_steps.ts";

/**
 * What a probe has learned of a protocol.
 *
 * @internal
 */
export interface ProtocolProfile {
  /** The durations of the protocol's timers, in any order. */
  readonly timersMs: readonly number[];
  /** How many events a run without faults has in a virtual millisecond. */
  readonly eventsPerMs: number;
  /**
   * The boxes of the peers, which are agents of one type that talk to each other; undefined if the
   * protocol has no peers.
   */
  readonly peers: QuorumGroup | undefined;
  /** The types of the messages that the peers send each other. */
  readonly peerTypes: readonly string[];
  /** Whether its grid sets `livenessMs`. */
  readonly hasOwnLiveness: boolean;
}

/** The faults of a usual run last for up to 3 s, and so often outlast a timer of this length. */
const usualTimerMs = 500;

/**
 * The longest fault phase of a lengthened run, as a multiple of the timer that it is lengthened
 * for.
 */
const faultsPerTimer = 6;

/** The most events in a lengthened fault phase. One with up to `cheapEvents` counts as cheap. */
export const faultEventsMax = 50_000;
const cheapEvents = 750;

/**
 * The share of seeds that are lengthened for a timer: `most` if such a run is cheap, down to
 * `least` if it is not.
 */
const shares = { most: 1 / 2, least: 1 / 16 };

/** By default, a run waits at least this many times its longest timer for liveness. */
const livenessPerTimer = 20;

/**
 * The timers that runs are lengthened for, the longest first. A timer that would take too many
 * events is omitted.
 */
function followedTimers({ timersMs, eventsPerMs }: ProtocolProfile): number[] {
  const isFollowed = (ms: number) =>
    ms > usualTimerMs && ms * faultsPerTimer * eventsPerMs <= faultEventsMax;
  const longestFirst = timersMs.filter(isFollowed).sort((a, b) => b - a);
  // One run serves all timers of about the same length.
  return [...Map.groupBy(longestFirst, octaveOf).values()].map(([longest = 0]) => longest);
}

/**
 * The number of bits of a duration. Durations with the same octave differ by less than a factor of
 * two.
 */
export const octaveOf = (ms: number): number => 32 - Math.clz32(ms);

/** Draws the factor by which a seed's fault phase and timeouts are lengthened; at least 1. */
export function drawTimeScale(protocol: ProtocolProfile | undefined, seed: bigint): number {
  if (protocol === undefined) return 1;
  const random = seededRandom(deriveSeed(seed, "time scale"));
  const timerMs = followedTimers(protocol).find((ms) => {
    const cheapShare = cheapEvents / (ms * faultsPerTimer * protocol.eventsPerMs);
    return random() < Math.min(shares.most, Math.max(shares.least, cheapShare));
  });
  return Math.ceil((timerMs ?? usualTimerMs) / usualTimerMs);
}

/** The least time that any run of a protocol waits for liveness. */
export function livenessMsMin(protocol: ProtocolProfile | undefined): number {
  if (protocol === undefined || protocol.hasOwnLiveness) return 0;
  return Math.ceil(livenessPerTimer * (followedTimers(protocol)[0] ?? 0));
}

/** The share of seeds with churn, for peers whose grid names no quorum. */
export const peerChurnShare = 1 / 3;

/**
 * Whether all clients of a seed ask for one key at once. A quarter of the seeds do, if the protocol
 * has peers.
 */
export function hasRaces(protocol: ProtocolProfile | undefined, seed: bigint): boolean {
  return protocol?.peers !== undefined && seededRandom(deriveSeed(seed, "races"))() < 1 / 4;
}
