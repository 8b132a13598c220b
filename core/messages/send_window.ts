// Limits the large requests that a client or a gateway has under way to one agent. The rest wait with their sender, where
// they are not copied, repeated or dropped by a full link.

import { requestDelayMs } from "./bulk.ts";

export const windowLimits = {
  /** Shorter requests do not count, in characters. */
  largeLength: 8192,
  /** No further request leaves while those under way have this many characters. */
  length: 2 << 20,
  /** How long a full window waits for an answer. Its requests may be waiting for a later one, or for a shard that is down. */
  stallMs: 1000,
} as const;

export interface SendWindow {
  /** The length of each request under way, by its number. */
  readonly lengths: Map<number, number>;
  /** The sum of `lengths`. */
  length: number;
  /** When a full window forgets its requests. */
  opensAt: number;
}

export function newWindow(): SendWindow {
  return { lengths: new Map(), length: 0, opensAt: 0 };
}

/** Returns whether a copy of a request may leave now. If so, it counts until {@linkcode leaveWindow}. */
export function enterWindow(
  window: SendWindow,
  number: number,
  length: number,
  now: number,
): boolean {
  if (length < windowLimits.largeLength || window.lengths.has(number)) return true;
  if (window.length >= windowLimits.length) {
    if (now < window.opensAt) return false;
    window.lengths.clear();
    window.length = 0;
  }
  window.lengths.set(number, length);
  window.length += length;
  window.opensAt = now + Math.max(windowLimits.stallMs, requestDelayMs(length));
  return true;
}

/** A request is no longer under way. Returns whether that has made room. */
export function leaveWindow(window: SendWindow, number: number): boolean {
  if (window.length === 0) return false;
  window.length -= window.lengths.get(number) ?? 0;
  return window.lengths.delete(number);
}
