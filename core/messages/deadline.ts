// How long the sender of a request will wait, and what it is told while the request is queued. The limits travel in the
// request's tag. Only a request that has them is ever refused as `overloaded`.

import type { AnyMessage } from "../contract/agent.ts";
import { isCount, receiptType, requestField, type RequestTag } from "../contract/tags.ts";
import { fieldsOf } from "../data/record.ts";

/** The limits of one copy of a request. They are durations, since the clocks of two machines may differ. */
export interface RequestDeadline {
  /** The time until its sender gives up. */
  readonly leftMs: number;
  /** The longest wait that its sender prefers to a refusal, once a burst is over; default: all of `leftMs`. */
  readonly queueMs?: number | undefined;
}

/** The most time that is set aside for a request's commit and the way back of its answer. */
export const reserveMsMax = 500;

/** How long a queue's wait may exceed the sender's limit before requests are refused. */
export const burstMs = 1000;

/** The numbers of the first and the last request of a sender that wait for their turn. */
export type QueuedRange = readonly [first: number, last: number];

/**
 * Reads the deadline in a tag's last element. That is the tag's options, or a fifth element, since
 * options are part of a session's name.
 */
export function deadlineIn(tag: RequestTag | undefined): RequestDeadline | undefined {
  if (tag === undefined || tag.length === 3) return undefined;
  const { leftMs, queueMs, report } = fieldsOf(tag.at(-1));
  // A sender does not count a copy that carries a report, so it would take its refusal for that of another copy.
  if (!isCount(leftMs) || report !== undefined) return undefined;
  return { leftMs: Number(leftMs), queueMs: isCount(queueMs) ? Number(queueMs) : undefined };
}

/** Rounds a duration up to the whole, non-negative milliseconds that a tag can carry. */
export function wholeMs(ms: number): number {
  return Math.min(Math.max(0, Math.ceil(ms)), Number.MAX_SAFE_INTEGER);
}

/** A copy of a request with these limits. Its tag must have options or limits already. */
export function withDeadline(message: AnyMessage, deadline: RequestDeadline): AnyMessage {
  const tag = message[requestField] as RequestTag;
  const last = { ...fieldsOf(tag.at(-1)), ...deadline, leftMs: wholeMs(deadline.leftMs) };
  return { ...message, [requestField]: [...tag.slice(0, -1), last] };
}

/** The receipt which tells a sender that it need not repeat these requests. */
export function queuedReceipt(queued: QueuedRange): AnyMessage {
  return { type: receiptType, queued };
}

/** The range in such a receipt; undefined for any other receipt. */
export function queuedIn({ queued }: AnyMessage): QueuedRange | undefined {
  const [first, last] = Array.isArray(queued) ? queued : [];
  return isCount(first) && isCount(last) ? [first, last] : undefined;
}
