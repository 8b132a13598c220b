// Sends one request at a time to all agents behind a route, and repeats it until one answers. Agents that take typed
// messages get the request with its mark. The others, such as GoOvid's agents, get a text, and their answers do not say
// which text they belong to. So an agent gets no text while it may still answer one of an older request.

import type { AgentId } from "../../../../core/id.ts";
import type { KvsRequest } from "./protocol.ts";

/** How long an answer is awaited before the request is sent again; doubled each time, up to the maximum. */
export const retryMsMin = 200;
export const retryMsMax = 2000;

/**
 * How long after the last text of an older request its answer may still come. GoOvid's texts do not say what they
 * answer. So an answer that comes later or out of order may be taken for the answer to a newer request.
 */
export const lateMs = 1000;

/** The port at which both a kvs_client and a kvs_replica take text. */
export const requestPort = 1;

/** The current request, and the texts that were not answered yet. */
export interface KvsCallState {
  current: KvsRequest | undefined;
  /** How many requests there have been, the current one included. */
  serial: number;
  /** How long the next try waits. */
  retryMs: number;
  readonly texts: Map<AgentId, UnansweredTexts>;
}

/** Texts of one request that one agent has not answered. */
export interface UnansweredTexts {
  readonly serial: number;
  readonly count: number;
  /** Texts that are not answered by then count as lost. */
  readonly lateAt: number;
}

/** What a caller needs of its agent's context. */
export interface CallContext {
  readonly now: number;
  targets(route: string): readonly AgentId[];
  accepts(agent: AgentId, type: KvsRequest["type"]): boolean;
  sendTo(
    agent: AgentId,
    message: KvsRequest | { readonly type: "text"; readonly port: number; readonly text: string },
  ): void;
  setTimer(timer: "retry", ms: readonly [min: number, max: number]): void;
  clearTimer(timer: "retry"): void;
  note(event: string, detail: { readonly route: string }): void;
}

/** Where a caller's requests go, and how they are written as text. */
export interface Callee {
  readonly route: string;
  readonly wording: (request: KvsRequest) => string;
}

export function newCaller(): KvsCallState {
  return { current: undefined, serial: 0, retryMs: retryMsMin, texts: new Map() };
}

/** Sends a new request. The one before must have been answered. */
export function call(
  caller: KvsCallState,
  request: KvsRequest,
  callee: Callee,
  ctx: CallContext,
): void {
  caller.current = request;
  caller.serial++;
  caller.retryMs = retryMsMin;
  tryAgain(caller, callee, ctx);
}

/** Sends the current request, for the first time or again, and arms the timer of the next try. */
export function tryAgain(caller: KvsCallState, callee: Callee, ctx: CallContext): void {
  if (caller.current === undefined) return;
  const targets = ctx.targets(callee.route);
  if (targets.length === 0) ctx.note("kvs.unrouted", { route: callee.route });
  for (const target of targets) sendCopy(caller, caller.current, target, callee, ctx);
  // Many clients that lost the same box must not all come back to it at once.
  ctx.setTimer("retry", [caller.retryMs, 1.5 * caller.retryMs]);
  caller.retryMs = Math.min(2 * caller.retryMs, retryMsMax);
}

/** Ends the current request: it was answered. */
export function finishRequest(caller: KvsCallState, ctx: CallContext): void {
  caller.current = undefined;
  ctx.clearTimer("retry");
}

/**
 * Takes a text from `from` as the answer to its oldest unanswered text. Returns whether that belonged to the current
 * request. If not, the answer is late, and must be ignored.
 */
export function takeText(
  caller: KvsCallState,
  from: AgentId,
  callee: Callee,
  ctx: CallContext,
): boolean {
  const texts = caller.texts.get(from);
  if (texts === undefined) return false;
  if (texts.count > 1) caller.texts.set(from, { ...texts, count: texts.count - 1 });
  else caller.texts.delete(from);
  if (caller.current === undefined) return false;
  if (texts.serial === caller.serial) return true;
  // That was the last text of an older request, so this agent can get the current one now.
  if (texts.count === 1) sendCopy(caller, caller.current, from, callee, ctx);
  return false;
}

function sendCopy(
  caller: KvsCallState,
  request: KvsRequest,
  target: AgentId,
  { wording }: Callee,
  ctx: CallContext,
): void {
  if (ctx.accepts(target, request.type)) return ctx.sendTo(target, request);
  const { serial, texts } = caller;
  const before = texts.get(target);
  const same = before?.serial === serial;
  if (before !== undefined && !same && ctx.now < before.lateAt) return;
  const count = same ? before.count + 1 : 1;
  texts.set(target, { serial, count, lateAt: ctx.now + lateMs });
  ctx.sendTo(target, { type: "text", port: requestPort, text: wording(request) });
}
