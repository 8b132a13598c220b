// What the keys of the workload "mail" mean: which message a client sends, where its copies may go,
// and what a reply says about the call. The simulator (mail.ts) and the explorer (mail_asks.ts) both
// follow these rules, so that a workload means the same to them.

import { idFieldOf, type MailSettings } from "../../core/config/simulation.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import type { Json } from "../../core/data/data.ts";
import { mapValues } from "../../core/data/record.ts";
import { failureType } from "../../core/messages/failure.ts";
import { retryMsDefault } from "./open_requests.ts";
import { askerOn, runRefusals, storedRefusals } from "./request_sender.ts";
import { answersOf, type AnswerTemplates, fill, type Holes, noEffect } from "./template.ts";
import type { CallEnding } from "./workload.ts";

/**
 * How many requests a client may make in addition to its share, until one is answered after the
 * faults.
 */
export const extraRequests = 20;

export const patienceMsDefault = 1000;

/** The codes of failures after which a request may have taken effect. */
const unknownOutcomes: readonly unknown[] = ["tooOld", "clockAhead", "later", "deleted"];

/** One of the workload's `messages`. */
export interface Request {
  readonly message: { readonly type: string; readonly [field: string]: unknown };
  readonly operation: unknown;
  readonly answers: AnswerTemplates;
  /** Whether the request is recorded in the history that the model checks. */
  readonly isJudged: boolean;
  /** The field that tells which request an answer belongs to, if any does. */
  readonly idField: string | undefined;
  /**
   * Whether the agent declares the type as a request or a query. Such a message has a number, which
   * its answer repeats.
   */
  readonly isDeclared: boolean;
  /** The name of the counter of this request's answers. */
  readonly mark: string;
}

/** A request with its placeholders filled in. */
export interface FilledRequest {
  readonly request: Request;
  readonly holes: Holes;
  readonly asker: string;
  /** The request's number; undefined unless it is declared. */
  readonly number: number | undefined;
  readonly message: AnyMessage;
  readonly operation: Json;
  /** The time between copies; undefined if the request is sent only once. */
  readonly retryMs: number | undefined;
}

export function requestOf(
  { message, operation = message, answers, judged = true }: MailSettings["messages"][number],
  mark: string,
  declared: ReadonlySet<string>,
): Request {
  return {
    message,
    operation,
    answers: answersOf(answers),
    isJudged: judged,
    idField: idFieldOf(message),
    isDeclared: declared.has(message.type),
    mark,
  };
}

/** Whether every answer says which request it belongs to. */
function haveIds(all: readonly Request[]): boolean {
  return all.every(({ idField, isDeclared }) => isDeclared || idField !== undefined) &&
    !mayFail(all);
}

/**
 * Whether a handler may throw for any of these requests. If not, the run ends as soon as one does.
 */
export function mayFail(all: readonly Request[]): boolean {
  return all.some(({ answers }) => answers.has(failureType));
}

/** The rules of one workload. `all` are the requests that its clients may make. */
export class MailRules {
  readonly #settings: MailSettings;
  /**
   * Whether one asker makes all requests of a client. Without ids, an answer could belong to any
   * earlier request that was given up or duplicated, so each request then has an asker of its own.
   */
  readonly hasIds: boolean;

  constructor(settings: MailSettings, all: readonly Request[]) {
    this.#settings = settings;
    this.hasIds = haveIds(all);
  }

  /** The agents of which one gets the first copy of a request. */
  get receivers(): readonly string[] {
    return [this.#settings.to].flat();
  }

  /**
   * The agents of which one gets each further copy. Without `retryMs` that is the agent which got
   * the first, since another could not detect the duplicate.
   */
  receiversAfter(first: string): readonly string[] {
    return this.#settings.retryMs === undefined ? [first] : this.receivers;
  }

  /** Fills in a request of the client on `box`. `turn` counts that client's requests from 1. */
  fill(request: Request, drawn: Holes, box: string, turn: number): FilledRequest {
    const { message, operation, isDeclared } = request;
    const holes = new Map(drawn).set("id", turn);
    return {
      request,
      holes,
      asker: askerOn(box, this.hasIds ? 1 : turn),
      number: isDeclared ? turn : undefined,
      message: { ...mapValues(message, (part) => fill(part, holes)), type: message.type },
      operation: fill(operation, holes),
      retryMs: this.#settings.retryMs ?? (isDeclared ? retryMsDefault : undefined),
    };
  }
}

/** What has happened to a request until a reply comes. */
export interface Progress {
  /** How many copies the client has sent. */
  readonly copies: number;
  /** Whether the network may have made another copy. */
  readonly isDuplicated: boolean;
  /** Whether the client has given up, and gone on to its next request. */
  readonly isLate: boolean;
}

/** What a reply says about a request; undefined if it is no answer to that request. */
export function outcomeOf(
  filled: FilledRequest,
  reply: AnyMessage,
  progress: Progress,
): CallEnding | undefined {
  if (reply.type === failureType) return outcomeOfFailure(filled, reply, progress);
  const result = resultIn(filled, reply);
  if (result === undefined) return undefined;
  if (result !== noEffect) return { kind: "answered", result };
  // Another copy may have an effect, unless the agent remembers its answers.
  const isCertain = filled.request.isDeclared || (progress.copies === 1 && !progress.isDuplicated);
  return { kind: isCertain ? "noEffect" : "unknown" };
}

/** Whether a reply only says that the client need not wait any longer. */
export function endsWait({ type, code }: AnyMessage): boolean {
  return type === failureType && unknownOutcomes.includes(code);
}

/** A failure says that one copy of the request had no effect, but another copy may have one. */
function outcomeOfFailure(
  { request, message, retryMs }: FilledRequest,
  failure: AnyMessage,
  { isDuplicated, isLate }: Progress,
): CallEnding {
  if (isLate || endsWait(failure)) return { kind: "unknown" };
  const { why, code, field, isLater } = failure;
  // A refusal for a unique field, or by a run, is an ordinary outcome.
  if (field === undefined && !runRefusals.includes(code) && !request.answers.has(failureType)) {
    const what = code === undefined ? "A handler threw for" : "Its agent refused";
    return { kind: "violation", what: `${what} ${JSON.stringify(message)}: ${why}` };
  }
  const isRemembered = storedRefusals.includes(code) && request.isDeclared;
  const isOnlyCopy = retryMs === undefined && !isDuplicated;
  return { kind: !isLater && (isRemembered || isOnlyCopy) ? "noEffect" : "unknown" };
}

/** The result that a reply stands for; undefined if it does not answer the request. */
function resultIn(
  { request: { answers, idField }, message, holes }: FilledRequest,
  reply: AnyMessage,
): Json | undefined {
  const fields = mapValues(reply, (value) => value ?? null);
  if (!answers.has(reply.type)) return undefined;
  if (idField !== undefined && fields[idField] !== message[idField]) return undefined;
  const result = answers.get(reply.type);
  if (result === undefined) return fields;
  const ofReply = Object.entries(fields).map(([name, value]) => [`reply.${name}`, value] as const);
  return fill(result, new Map([...holes, ...ofReply]));
}
