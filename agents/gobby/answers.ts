// Carries out the calls of a batch, each at most once, and answers them. All answers must fit in one result of the group
// (core/data/lengths.ts), so a batch ends early if they grow too long. So may a request with several operations.

import type { Json } from "../../core/data/data.ts";
import { jsonLength, type Lengths } from "../../core/data/lengths.ts";
import { judge, open } from "../machine/sessions.ts";
import { eventOverhead } from "./machine/history.ts";
import { costOf } from "./machine/keys.ts";
import type { GobbyLimits } from "./machine/limits.ts";
import { applyGobby, isRead } from "./machine/machine.ts";
import type { GobbyOperation } from "./machine/operation.ts";
import type { GobbyResult } from "./machine/result.ts";
import type { GobbyState } from "./machine/state.ts";
import type { GobbyRules } from "./rules.ts";
import type { MoreResult, ServiceAnswer, ServiceCall } from "./service_operation.ts";
import type { ServiceState } from "./service_state.ts";

/** What one format of the service is made with. */
export interface Made {
  readonly limits: GobbyLimits;
  readonly lengths: Lengths;
  readonly rules: GobbyRules;
  readonly operate: (
    state: GobbyState,
    operation: GobbyOperation,
    limits: GobbyLimits,
  ) => GobbyResult;
}

/** Results of a few numbers and no text. */
export const shortResults: ReadonlySet<MoreResult["kind"]> = new Set([
  "stored",
  "deleted",
  "keyExpired",
  "sessionEnded",
  "termBegun",
  "acquired",
  "waiting",
  "released",
  "waitCancelled",
  "lockDelayEnded",
  "compacted",
]);

/** The most characters that the answer with a short result has as JSON. */
export const shortAnswerLength = 140;

/** An answer, and how many characters it has as JSON, at most. */
interface Measured {
  readonly answer: ServiceAnswer;
  readonly length: number;
}

function measure(answer: ServiceAnswer, lengths: Lengths): Measured {
  const isShort = answer.kind === "done" && shortResults.has(answer.result.kind);
  const length = isShort ? shortAnswerLength : jsonLength(answer);
  if (length <= lengths.answer) return { answer, length };
  return { answer: { kind: "tooLong", length }, length: 0 };
}

/** The characters of a further result in its answer, at most. */
function lengthOf(result: MoreResult): number {
  return shortResults.has(result.kind) ? shortAnswerLength : jsonLength(result) + 10;
}

/** A result's length is known only once it is there, so a write starts only while there is room for the longest. */
function hasRoom(length: number, lengths: Lengths): boolean {
  return length <= lengths.operation - lengths.answer;
}

/** Answers the first calls, as many as there is room for. The answers have at most `length` characters. */
export function answerCalls(
  state: ServiceState,
  calls: readonly ServiceCall[],
  made: Made,
): { answers: ServiceAnswer[]; length: number } {
  const answers: ServiceAnswer[] = [];
  let length = 0;
  for (const call of calls) {
    if (!hasRoom(length, made.lengths)) break;
    const measured = carryOut(state, call, length, made);
    // Only the repeated answer to several operations can be too long. It fits at the start of the next batch.
    if (length + measured.length > made.lengths.operation) break;
    answers.push(measured.answer);
    length += measured.length;
  }
  return { answers, length };
}

/** Answers the first reads, as many as there is room for. Writes are refused: no other replica would carry them out. */
export function answerReads(
  gobby: GobbyState,
  operations: readonly GobbyOperation[],
  { limits, lengths }: Made,
): ServiceAnswer[] {
  const answers: ServiceAnswer[] = [];
  let length = 0;
  for (const operation of operations) {
    const answer = isRead(operation) ? done(applyGobby(gobby, operation, limits)) : stale;
    const bound = entryLengthAtMost(answer);
    // Short entries need not be measured, if all operations could have such an answer.
    const measured = bound * operations.length <= lengths.answer
      ? { answer, length: bound }
      : measure(answer, lengths);
    length += Math.max(measured.length, shortAnswerLength);
    if (length > lengths.operation) break;
    answers.push(measured.answer);
  }
  return answers;
}

/** An upper bound for the characters of the answer to a get; infinite for other answers. */
function entryLengthAtMost(answer: ServiceAnswer): number {
  if (answer.kind !== "done" || answer.result.kind !== "entry") return Infinity;
  const { entry } = answer.result;
  // Each character may have to be written as \uXXXX.
  return shortAnswerLength + (entry === null ? 0 : eventOverhead + 6 * costOf(entry));
}

const stale: ServiceAnswer = { kind: "stale" };

type Done = Extract<ServiceAnswer, { kind: "done" }>;

function done(result: GobbyResult): Done {
  return { kind: "done", result, repeated: false };
}

/** Carries out a call. The answers before it have `used` characters. */
function carryOut(state: ServiceState, call: ServiceCall, used: number, made: Made): Measured {
  const { clients, gobby } = state;
  const { limits, lengths, rules, operate } = made;
  if (call.kind === "open") {
    // A client's name is unique to one life, so it has only one incarnation.
    const opening = open(clients, call.client, 1, state.seats + 1, limits.clients);
    if (opening.kind === "outlived") return measure({ kind: "expired" }, lengths);
    state.seats = Math.max(state.seats, opening.session);
    return measure({ kind: "opened", seat: opening.session }, lengths);
  }
  if (call.kind === "own") return measure(done(operate(gobby, call.operation, limits)), lengths);
  // A repeated read is simply read again, so its result need not be remembered.
  if (isRead(call.operation)) return perform(gobby, call, used, made).measured;
  const mark = { client: call.client, session: call.seat, request: call.request };
  const verdict = judge(clients, mark);
  switch (verdict.kind) {
    case "fresh": {
      const { answer, measured } = perform(gobby, call, used, made);
      // An answer is JSON, as its schema says.
      rules.remember(clients, mark, answer as Json);
      return measured;
    }
    case "repeated":
      return repeat(verdict.result as ServiceAnswer, call.more !== undefined, lengths);
    case "stale":
    case "expired":
      return measure({ kind: verdict.kind }, lengths);
  }
}

/** Carries out the operations of a request. Returns the answer to remember, and the one to send. */
function perform(
  gobby: GobbyState,
  { operation, more = [] }: Extract<ServiceCall, { kind: "request" }>,
  used: number,
  { limits, lengths, operate }: Made,
): { readonly answer: ServiceAnswer; readonly measured: Measured } {
  const first = done(operate(gobby, operation, limits));
  const measured = measure(first, lengths);
  if (more.length === 0 || measured.answer !== first) return { answer: first, measured };
  const results: MoreResult[] = [];
  const onlyReads = isRead(operation);
  let { length } = measured;
  for (const next of more) {
    // No write may follow a first read, since such a request is not remembered.
    if (!hasRoom(used + length, lengths) || (onlyReads && !isRead(next))) break;
    const found = operate(gobby, next, limits);
    const told = lengthOf(found);
    const fits = told <= lengths.answer;
    results.push(fits ? found : { kind: "tooLong", length: told });
    length += fits ? told : shortAnswerLength;
  }
  const answer = { ...first, more: results };
  return { answer, measured: { answer, length } };
}

function repeat(known: ServiceAnswer, takesMore: boolean, lengths: Lengths): Measured {
  if (known.kind !== "done") return measure(known, lengths);
  const { result, more } = known;
  if (more === undefined) return measure({ ...known, repeated: true }, lengths);
  // Such a call is answered by one result. With that alone, the client would send the rest a second time.
  if (!takesMore) return measure(stale, lengths);
  // Counted as the first time, so that it is no longer than it was then.
  const { length } = measure(done(result), lengths);
  const total = more.reduce((sum, each) => sum + lengthOf(each), length);
  return { answer: { ...known, repeated: true }, length: total };
}
