// Turns the outcome of a request into an HTTP answer. Every error says whether the operation certainly did not happen.

import { retryLine } from "../../../core/contract/http_rules.ts";
import type { DeepReadonly } from "../../../core/data/data.ts";
import { errorAnswer, type GatewayAnswer } from "../../http/answer.ts";
import type { GobbyEvent } from "../machine/event.ts";
import { diskFullText } from "../../../core/host/disk/free_space.ts";
import { describeRefusal } from "../machine/describe_refusal.ts";
import type { LimitName } from "../machine/limits.ts";
import type { Refusal } from "../machine/result.ts";
import type { AskOutcome, WatchEnd } from "../protocol.ts";

const statuses: ReadonlyMap<Refusal["why"], number> = new Map([
  ["limit", 400],
  ["writtenTwice", 400],
  ["unknownSession", 404],
  ["revisionDiffers", 412],
  ["fenced", 412],
]);

/** The limits on the size of a request. Exceeding one gives 413. */
const tooLarge: ReadonlySet<LimitName> = new Set<LimitName>([
  "keyLength",
  "valueLength",
  "clientLength",
  "revisionLength",
  "transactionSteps",
]);

/** What a request expected, so that a different outcome becomes an HTTP error. */
export interface Wish {
  /** The key that was read, if a missing entry is an error. */
  readonly absent?: string | undefined;
  /** The key that was written on the condition that it exists, by a transaction of one step. */
  readonly existing?: string | undefined;
  /** The lock that was wanted. */
  readonly lock?: string | undefined;
}

export function answerOf(
  outcome: DeepReadonly<AskOutcome>,
  { absent, existing, lock }: Wish = {},
): GatewayAnswer {
  if (outcome.kind === "failed" && outcome.why === diskFullText) {
    return errorAnswer(507, outcome.why, outcome.certain, { code: "diskFull" });
  }
  if (outcome.kind === "failed") return errorAnswer(503, outcome.why, outcome.certain);
  const { result } = outcome;
  if (result.kind === "refused") {
    const isTooLarge = result.why === "limit" && tooLarge.has(result.limit);
    const status = isTooLarge ? 413 : statuses.get(result.why) ?? 409;
    return errorAnswer(status, describeRefusal(result), true, { refusal: result });
  }
  if (lock !== undefined && result.kind === "waitCancelled") {
    return errorAnswer(409, `Lock ${JSON.stringify(lock)} was not free in time`, true);
  }
  if (existing !== undefined && result.kind === "transaction") {
    return result.succeeded
      ? { status: 200, body: JSON.stringify(result.results[0]) }
      : errorAnswer(412, `There is no key ${JSON.stringify(existing)}`, true);
  }
  const body = JSON.stringify({ ...result, ageMs: outcome.ageMs });
  if (absent === undefined || result.kind !== "entry") return { status: 200, body };
  if (result.entry === null) {
    return errorAnswer(404, `There is no key ${JSON.stringify(absent)}`, true);
  }
  const headers = { etag: `"${result.entry.modifyRevision}"` };
  return { status: 200, body, headers };
}

/** The start of a stream. A reader that loses the stream before any event resumes at the same revision. */
export function streamBegin(from: number): string {
  return `${retryLine}id: ${from - 1}\nevent: watching\ndata: {"from":${from}}\n\n`;
}

/**
 * Formats events for a stream, one message per revision: a reader that reconnects has seen either all events of the
 * revision that it names, or none.
 */
export function streamEvents(events: readonly DeepReadonly<GobbyEvent>[]): string[] {
  return Array.from(
    Map.groupBy(events, ({ revision }) => revision),
    ([revision, events]) => `id: ${revision}\ndata: ${JSON.stringify({ revision, events })}\n\n`,
  );
}

export function streamEnd(end: DeepReadonly<WatchEnd>): string {
  // In both cases the reader has to read the keys again, and to watch from there. Readers that reconnect by themselves
  // send the latest id, and would be told the same again and again if it stayed what it was.
  const oldest = end.why === "compacted" ? end.oldest : end.why === "future" ? end.next : undefined;
  return oldest === undefined
    ? `event: ended\ndata: ${JSON.stringify(end)}\n\n`
    : `id: ${oldest - 1}\nevent: compacted\ndata: ${JSON.stringify({ oldest })}\n\n`;
}

/**
 * A heartbeat, by which the gateway notices a reader that has disconnected. It also advances the
 * reader's event id, since older revisions may be compacted before it reconnects.
 */
export function streamBeat(next: number): string {
  return `: alive\nid: ${next - 1}\n\n`;
}
