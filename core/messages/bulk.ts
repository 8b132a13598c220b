// How much time large messages get. A sender that repeated them as soon as small ones would only
// add to the load that delays them.

import { roughLength } from "../data/lengths.ts";

/** From this many characters on, a message is a large value. No part of a log is as long. */
export const largeValueLength = 300_000;

/**
 * A burst of large values can hold up a box for seconds, and a closed link would lose them. So a
 * box warns its clients as such a value begins to arrive, and they keep its silent link for longer.
 */
export const bulkGrace = {
  /** The length of a value, in characters or bytes, from which a box warns its clients. */
  length: 1 << 19,
  /** How long a box's link may be silent after a warning. */
  silenceMs: 5000,
  /** How long a warning holds. */
  forMs: 30_000,
} as const;

/** How much longer than usual a busy box may take to carry and sync this many characters. */
export function bulkDelayMs(length: number): number {
  return length < 32_768 ? 0 : Math.min(500, Math.floor(length / 500));
}

/**
 * How much longer than usual one request of this many characters may take. A large value gets more
 * time than `bulkDelayMs` allows, since a group commits it in many rounds.
 */
export function requestDelayMs(length: number): number {
  return length < largeValueLength ? bulkDelayMs(length) : Math.min(4000, Math.floor(length / 350));
}

/** The shortest wait before an agent repeats this question. Only a large value has one. */
export function retryMsMinOf(question: unknown): number {
  const length = roughLength(question);
  return length < largeValueLength ? 0 : requestDelayMs(length);
}

/**
 * How long before its deadline a request that still waits is refused, if it had `totalMs` in all.
 * A large value that began later would time out, and leave its caller uncertain.
 */
export function bulkReserveMs(length: number, totalMs: number): number {
  return length < largeValueLength ? 0 : Math.min(totalMs / 2, 2 * requestDelayMs(length));
}
