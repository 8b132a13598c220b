// How long the sender of a request will wait, and what it is told while the request is queued. The limits travel in the
// request's tag, where earlier releases ignore them. Only a request that has them is ever refused as `overloaded`.

import type { AnyMessage } from "../contract/agent.ts";
import { isCount, receiptType, requestField, type RequestTag } from "../contract/tags.ts";
import { fieldsOf } from "../data/record.ts";

/** The limits of one copy of a request. They are durations, since the clocks of two machines may differ. */
export interface Deadline {
  /** The time until its sender gives up. */
  readonly leftMs: number;
  /** The longest wait that its sender prefers to a refusal, once a burst is over; default: all of `leftMs`. */
  readonly queueMs?: number | undefined;
}

/** The numbers of the first and the last request of a sender that wait for their turn. */
export type QueuedRange = readonly [first: number, last: number];

/** The limits in a tag. They are its last element: its options, or a fifth one, since options are part of a session's name. */
export function deadlineIn(tag: RequestTag | undefined): Deadline | undefined {
  if (tag === undefined || tag.length === 3) return undefined;
  const { leftMs, queueMs } = fieldsOf(tag.at(-1));
  if (!isCount(leftMs)) return undefined;
  return { leftMs: Number(leftMs), queueMs: isCount(queueMs) ? Number(queueMs) : undefined };
}

/** A time as a tag carries it. */
export function wholeMs(ms: number): number {
  return Math.min(Math.max(0, Math.ceil(ms)), Number.MAX_SAFE_INTEGER);
}

/** A copy of a request that has a deadline, with another time left. */
export function withLeftMs(message: AnyMessage, leftMs: number): AnyMessage {
  const tag = message[requestField] as RequestTag;
  const last = { ...fieldsOf(tag.at(-1)), leftMs: wholeMs(leftMs) };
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
