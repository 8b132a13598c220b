// The error by which an activity asks for a wait before its next attempt.

import { brandError } from "../error.ts";

/**
 * A requested wait: a duration, or a time in milliseconds since 1970.
 *
 * @internal
 */
export type RetryAfter = { readonly ms: number } | { readonly until: number };

/** The longest wait that an error can ask for, so that a wrong header cannot park work for years. */
export const retryAfterMsMax = 24 * 60 * 60 * 1000;

/**
 * Thrown by an activity to say how long to wait, at least, before the next attempt. The wait may
 * exceed `retryMsMax`, and is cut to a day. The attempt counts as failed.
 *
 * @example
 * ```ts
 * import { RetryAfterError } from "ovid";
 *
 * export function throwIfLimited({ status, headers }: Response): void {
 *   if (status === 429) throw new RetryAfterError("rate limited", headers.get("Retry-After"));
 * }
 * ```
 */
export class RetryAfterError extends Error {
  /** A subclass may have its own. */
  override name: string = "RetryAfterError";

  /**
   * The parsed wait; undefined if none was given, or it cannot be read.
   *
   * @internal
   */
  readonly retryAfter: RetryAfter | undefined;

  /**
   * `wait` is a number of milliseconds, or the text of a `Retry-After` header: seconds or a date.
   * If it is missing or malformed, the usual backoff applies.
   */
  constructor(message: string, wait: number | string | null | undefined, options?: ErrorOptions) {
    super(message, options);
    this.retryAfter = typeof wait === "string" ? parseHeader(wait.trim()) : durationOf(wait ?? NaN);
  }

  static {
    brandError(this, "RetryAfterError");
  }
}

function durationOf(ms: number): RetryAfter | undefined {
  return ms >= 0 ? { ms: Math.min(ms, retryAfterMsMax) } : undefined;
}

/** Reads a `Retry-After` header (RFC 9110, section 10.2.3). Some services send fractions too. */
function parseHeader(text: string): RetryAfter | undefined {
  if (/^\d+(\.\d+)?$/.test(text)) return durationOf(Number(text) * 1000);
  // All three forms of an HTTP date begin with the weekday and are in GMT, which one of them omits.
  if (!/^(Mon|Tue|Wed|Thu|Fri|Sat|Sun)/.test(text)) return undefined;
  // deno-lint-ignore ovid/pure -- A date with its zone depends on neither the clock nor the machine.
  const until = Date.parse(text.endsWith("GMT") ? text : `${text} GMT`);
  return Number.isNaN(until) ? undefined : { until };
}

/** How many milliseconds of a requested wait lie ahead. */
export function requestedWaitMs(wait: RetryAfter, wallNow: number): number {
  return "ms" in wait ? wait.ms : Math.min(Math.max(0, wait.until - wallNow), retryAfterMsMax);
}
