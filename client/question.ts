// The wire format and the errors of an `AgentClient`'s questions. A request or a query carries a
// tag (core/contract/tags.ts), any other message an `id`. The first box that a question goes
// through determines its kind, which all later copies keep.

import type { AnyMessage } from "../core/contract/agent.ts";
import { isRefusal, readFailure } from "../core/messages/failure.ts";
import { wholeMs } from "../core/messages/deadline.ts";
import { readJson } from "../core/data/json.ts";
import { validateMessageBytes } from "../core/data/lengths.ts";
import { type OpenReport, withReport } from "../core/messages/open_report.ts";
import type { Served } from "../core/contract/definition.ts";
import { requestField } from "../core/contract/tags.ts";
import type { ErrorOf } from "../core/messages/list_calls.ts";
import type { LaneQuestion } from "./lane.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import { inspections, isInspection } from "../core/messages/inspection.ts";

/** A question without an answer so far. */
export interface PendingQuestion extends LaneQuestion {
  readonly type: string;
  /** The caller's message, as JSON. */
  readonly json: string;
  /** Whether the caller's message has an `id`. */
  readonly hasId: boolean;
  readonly idempotencyKey: string | undefined;
  /** The `traceparent` of the span in which the question was asked. */
  readonly trace?: string | undefined;
  /** The question's deadline. */
  readonly endsAt: number;
  /**
   * If the question is still unsent at this time, it fails as overloaded. This is the deadline, or
   * earlier for a large question, which takes time to send.
   */
  readonly refusedAt: number;
  /** How the agent treats the question; undefined until it is first sent. */
  kind: "request" | "query" | "plain" | undefined;
  /** The wall-clock time at which a request or a query was first sent. */
  stamp: number;
  /** How many copies of the question the agent has refused as overloaded. */
  refused: number;
  /** Whether the agent has said that it will answer later. */
  isTaken: boolean;
  shard: number;
  readonly answer: (message: AnyMessage) => void;
  readonly fail: (why: unknown) => void;
  /** Removes the listener from the caller's abort signal. */
  unlisten: (() => void) | undefined;
}

/** Whether a message type is a request, a query or plain, according to a box's hello. */
export function kindOf(
  type: string,
  { requests, queries }: Served,
): NonNullable<PendingQuestion["kind"]> {
  if (isInspection(type)) return inspections[type];
  return requests.includes(type) ? "request" : queries.includes(type) ? "query" : "plain";
}

/** The message of a question that is neither a request nor a query. */
export function formatPlain({ json, id, hasId }: PendingQuestion): string {
  return hasId ? JSON.stringify({ ...JSON.parse(json), id }) : `${json.slice(0, -1)},"id":${id}}`;
}

/** The message of a request or a query. The client has finished with all questions up to `acked`. */
export function formatTagged(
  question: PendingQuestion,
  { numbered }: Served,
  acked: number,
  leftMs: number,
): string {
  const { type, json, id, hasId, stamp, idempotencyKey: key } = question;
  // Requests with the same idempotency key must have equal content, so their `id` is always 1.
  const filled = !hasId && numbered.includes(type) ? `,"id":${key === undefined ? id : 1}` : "";
  const left = `"leftMs":${wholeMs(leftMs)}`;
  // `deadlineIn` expects `leftMs` in the tag's last element.
  const more = key === undefined ? `,{},{${left}}` : `,{"key":${JSON.stringify(key)},${left}}`;
  return `${json.slice(0, -1)}${filled},"${requestField}":[${id},${stamp},${acked}${more}]}`;
}

/** A copy of a request with a report of the client's open requests; undefined if too large. */
export function formatReport(
  question: PendingQuestion,
  served: Served,
  report: OpenReport,
): string | undefined {
  const tagged = readJson(formatTagged(question, served, 0, Infinity)) as AnyMessage;
  const copy = withReport(tagged, report);
  return validateMessageBytes(copy) === undefined ? JSON.stringify(copy) : undefined;
}

/** What has become of a question so far. */
type Progress =
  & Pick<PendingQuestion, "type" | "kind" | "sent" | "refused">
  & Partial<Pick<PendingQuestion, "idempotencyKey" | "isTaken">>;

/**
 * Whether no handler can have seen the question. False with an idempotency key, since an earlier
 * call with that key may have run.
 */
export function isUnsent({ sent, refused, idempotencyKey }: Progress): boolean {
  return sent === refused && idempotencyKey === undefined;
}

/** Whether a question without an answer certainly has had no effect. */
export function hadNoEffect(question: Progress): boolean {
  return isUnsent(question) || question.kind === "query";
}

/** Whether the agent has refused every copy of a question as overloaded. */
export function isRefused({ sent, refused }: Progress): boolean {
  return refused > 0 && refused === sent;
}

/** The error for a question of which `agent` has refused every copy. */
export function errorOfOverload(agent: string, question: Progress): OperationError {
  const why = `${agent} is overloaded, and had no time for ${question.type}; try again later`;
  return new OperationError(hadNoEffect(question), why, "overloaded");
}

/** The error for a question whose deadline has passed. `problems` say why links are unusable. */
export function errorOfTimeout(
  agent: string,
  question: Progress,
  problems: string[],
): OperationError {
  if (isRefused(question)) return errorOfOverload(agent, question);
  const { type, sent, refused, isTaken } = question;
  const fate = isTaken
    ? `${agent} has taken ${type}, and not answered yet`
    : refused > 0
    ? `${agent} was overloaded, and refused ${refused} of ${sent} copies of ${type}`
    : `if ${agent} dropped ${type}, the log of its box says why`;
  const why = ["there was no answer in time", ...problems, ...sent === 0 ? [] : [fate]].join("; ");
  return new OperationError(hadNoEffect(question), why, "timeout");
}

export const listError: ErrorOf = (why, code, field) => new OperationError(true, why, code, field);

/** The error for the failure (core/messages/failure.ts) of a question to `agent`. */
export function errorOfFailure(
  agent: string,
  question: Pick<PendingQuestion, "type" | "kind" | "sent"> & Partial<PendingQuestion>,
  failure: AnyMessage,
): OperationError {
  const { certain, why, code, field } = readFailure(agent, question, failure);
  // A box checks permissions before it looks up the idempotency key. So despite `forbidden`, an
  // earlier call with that key may have taken effect.
  const mayBeRepetition = code === "forbidden" && question.idempotencyKey !== undefined;
  const error = new OperationError(certain && !mayBeRepetition, why, code, field);
  if (isRefusal(failure.code)) error.reasons.refusal = String(failure.why);
  return error;
}

/**
 * The error for an idempotency key on a type that no connected box lists as a request. An earlier
 * call may still have had an effect, if the type was a request before an upgrade.
 */
export function refuseKeyed(
  agent: string,
  served: ReadonlyMap<number, Served>,
  { type, idempotencyKey }: Pick<PendingQuestion, "type" | "idempotencyKey">,
): OperationError | undefined {
  // The host takes a correction for any agent, so no hello lists it.
  if (idempotencyKey === undefined || type === "ovid.correct") return undefined;
  const told = [...served.values()];
  if (told.length === 0 || told.some(({ requests }) => requests.includes(type))) return undefined;
  const why = `${agent} does not declare it in requests`;
  const isQuery = told.every(({ queries }) => queries.includes(type));
  return new OperationError(isQuery, `Cannot ask ${type} with an idempotency key: ${why}`);
}
