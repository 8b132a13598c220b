// The sender of the request protocol: it numbers requests, tags them, and says how long to wait for an answer to each
// copy. ../host/requests/requests.ts is the receiver.
//
// It is plain data, without a clock. Its callers set the timers, for copies and deadlines alike: agents for each question
// (../definitions/ask.ts, ../host/work/durable_questions.ts), and a gateway or an `AgentClient` one for all.

import type { RequestTag, TagOptions } from "../contract/tags.ts";

/** The default wait before the first repetition of an agent's question. */
export const agentRetryMs = 100;

/** How long a client or a gateway waits before it first repeats a request. */
export const clientRetryMs = 250;

/** An agent stretches each wait by up to this part, so that those who lost the same box do not all come back at once. */
export const jitter = 0.5;

/** A session's numbers begin at random below this, so that late answers to an earlier session match no request. */
export const firstNumberMax = 2 ** 40;

/** Requests with consecutive numbers. Each is in `open` from its first copy until it is answered or given up. */
export interface RequestSession<Open = { get(number: number): object | undefined }> {
  /** The number of the latest request. */
  last: number;
  /** All requests up to this number have ended, so the receiver may forget their answers. */
  acked: number;
  readonly open: Open;
}

/** Waits begin at `retryMs`, and double up to `retryMsMax`: by default 16 times as long. */
export interface Backoff {
  /** Infinite if nothing is ever repeated. */
  readonly retryMs: number;
  readonly retryMsMax?: number;
}

export function newSession<Open>(open: Open, last = 0): RequestSession<Open> {
  return { last, acked: last, open };
}

/** The `acked` for a copy of request `number`. It stops before the oldest open request. */
export function acknowledge(session: RequestSession, number: number): number {
  while (session.acked < number - 1 && !session.open.get(session.acked + 1)) session.acked++;
  return session.acked;
}

/** Numbers a new request, and returns its tag. */
export function nextTag(session: RequestSession, at: number, more?: TagOptions): RequestTag {
  const number = ++session.last;
  return requestTag(number, at, acknowledge(session, number), more);
}

/** The tag of a request that was first sent at the time of day `at`. Receivers accept only a whole time from 0. */
export function requestTag(
  number: number,
  at: number,
  acked: number,
  more?: TagOptions,
): RequestTag {
  const stamp = Math.max(0, Math.floor(at));
  return more === undefined ? [number, stamp, acked] : [number, stamp, acked, more];
}

/** The wait after a copy that follows `sent` earlier ones. */
export function backoffMs({ retryMs, retryMsMax = 16 * retryMs }: Backoff, sent: number): number {
  // An infinite power would turn a wait of 0 into NaN.
  return Math.min(retryMs * 2 ** Math.min(sent, 64), retryMsMax);
}
