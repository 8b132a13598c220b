// Waits with a time limit and a signal.

import { type Clock, systemClock } from "../transport/clock.ts";
import { pause } from "../transport/pause.ts";

export interface WaitOptions {
  /** Default: real time. */
  readonly clock?: Clock | undefined;
  /** Ends the wait early. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * The value of `promise`; undefined after `ms`, or when `signal` aborts. Leaves no timer behind.
 */
export async function within<T>(
  promise: Promise<T>,
  ms: number,
  { signal, clock }: WaitOptions = {},
): Promise<T | undefined> {
  const done = new AbortController();
  const late = pause(Math.max(0, ms), either(done.signal, signal), clock).then(() => undefined);
  return await Promise.race([promise, late]).finally(() => done.abort());
}

/** A signal that aborts as soon as either of the two does. */
export function either(signal: AbortSignal, other: AbortSignal | undefined): AbortSignal {
  return other === undefined ? signal : AbortSignal.any([signal, other]);
}

/** How the pauses between attempts grow. */
export interface PollBackoff {
  readonly firstMs: number;
  readonly factor: number;
  readonly mostMs: number;
}

/**
 * Polls a condition, and returns whether it held by `deadline`. Checks at least once, unless
 * `signal` has aborted.
 */
export async function until(
  holds: () => boolean | Promise<boolean>,
  deadline: number,
  { firstMs, factor, mostMs }: PollBackoff,
  { signal, clock = systemClock }: WaitOptions,
): Promise<boolean> {
  for (let ms = firstMs; !signal?.aborted; ms = Math.min(ms * factor, mostMs)) {
    if (await holds()) return true;
    const leftMs = deadline - clock.now();
    if (leftMs <= 0) break;
    await pause(Math.min(ms, leftMs), signal, clock);
  }
  return false;
}
