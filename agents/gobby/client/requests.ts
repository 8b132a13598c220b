// Sends a client's requests to the master, one at a time. Each has a number, so that it is carried out once even if it
// is sent several times.
//
// No lock outlives the acquire that asked for it. An acquire that fails may still have the lock, or get it later,
// because its answer was lost or the client gave up. So the client withdraws it, and retries until the master has
// answered. The same holds for a release: the user may be told that it failed, but the client keeps retrying.

import type { DeepReadonly, Json } from "../../../core/data.ts";
import type { AgentId } from "../../../core/id.ts";
import { lengths, sizeFault } from "../../../core/lengths.ts";
import { quickCheck } from "../../../core/quick_check.ts";
import { beginSession, endSession } from "./session.ts";
import {
  type Ask,
  asksMax,
  type ClientStep,
  type ClientWatch,
  type Request,
  seek,
  waitsMax,
} from "./state.ts";
import { isRead } from "../machine/machine.ts";
import { type Gobby, type GobbyOperation, gobbyOperation } from "../machine/operation.ts";
import type { GobbyResult } from "../machine/result.ts";
import { type AskOutcome, type ClientMessage, clientVersion as version } from "../protocol.ts";
import { momentOf } from "../rules.ts";
import { closeWatch, openWatch } from "./watches.ts";
import type { GobbyEvent } from "../machine/event.ts";

const isOperation = quickCheck(gobbyOperation);

/** After this many unanswered tries the client looks for the master. */
const triesMax = 2;

/**
 * After so long without a write, a client asks for its seat again before the next one. The group may have forgotten it,
 * because many others have come since. If it learned that only from the answer to the write, it could not tell whether
 * an earlier copy of the write had been carried out.
 */
const idleMs = 60_000;

const givingBack: ReadonlySet<unknown> = new Set<GobbyOperation["kind"]>([
  "release",
  "cancelWait",
  "withdraw",
  "closeSession",
]);

export function ask(
  step: ClientStep,
  wanted: Omit<Ask, "number" | "untilDone"> & {
    readonly deadlineMs?: number | undefined;
    readonly untilDone?: boolean | undefined;
  },
): void {
  const { state, ctx } = step;
  const { operation, deadlineMs, untilDone = givingBack.has(kindOf(operation)), ...rest } = wanted;
  const asked: Ask = { ...rest, operation, untilDone, number: ++state.asked };
  // A client with a full queue must still be able to give back what it has.
  if (state.asks.length >= (untilDone ? 2 : 1) * asksMax) {
    return answer(step, asked, failed(true, `${state.asks.length} things are waiting`));
  }
  state.asks.push(asked);
  if (asked.user === null) return;
  // An acquire may wait `waitMs` for the lock, and then for the answer.
  const ms = deadlineMs ?? Math.ceil(ctx.attrs.deadlineMs + waitMsOf(operation));
  ctx.setTimer("deadline", ms, String(asked.number));
}

function waitMsOf(operation: Json): number {
  if (typeof operation !== "object" || operation === null || !("waitMs" in operation)) return 0;
  const { waitMs } = operation;
  return typeof waitMs === "number" && waitMs > 0 && waitMs <= 86_400_000 ? waitMs : 0;
}

/** Starts the next request, unless one is under way. */
export function proceed(step: ClientStep): void {
  const { state } = step;
  while (state.request === undefined) {
    const [first] = state.asks;
    if (first === undefined) return;
    if (isNeedless(step, first)) state.asks.shift();
    else if (!first.session || state.session.number !== 0) begin(step, first);
    else if (kindOf(first.operation) === "closeSession") {
      finish(step, failed(true, "there is no session"));
    } else {
      const { sessionTtlMs: ttlMs } = step.ctx.attrs;
      askFirst(step, { kind: "openSession", client: step.ctx.self, ttlMs });
    }
  }
}

/** Whether a request of the client's own is no longer needed. */
function isNeedless({ state }: ClientStep, { user, id, operation }: Ask): boolean {
  if (user !== null) return false;
  const isClosing = (asked: Ask) => asked.session && kindOf(asked.operation) === "closeSession";
  switch (kindOf(operation)) {
    case "openSession":
      return !state.asks.some((asked) => asked.session && !isClosing(asked));
    case "acquire":
    case "cancelWait":
      return !state.waits.has(id);
    case "withdraw": {
      // The end of the session ends all its claims at once.
      const isOwn = Object(operation).session === state.session.number;
      return isOwn && state.asks.some(isClosing);
    }
    default:
      return false;
  }
}

function begin(step: ClientStep, first: Ask): void {
  const { state, ctx, rules } = step;
  if (state.seat === 0) return askForSeat(step);
  const session = first.session ? state.session.number : 0;
  const filled = fill(step, first);
  const error = isOperation(filled) ? undefined : gobbyOperation.safeParse(filled).error;
  if (error !== undefined) {
    const [issue] = error.issues;
    const why = `it is no operation: ${issue?.path.join(".") ?? ""} ${issue?.message ?? ""}`;
    return finish(step, failed(true, why));
  }
  const operation = filled as GobbyOperation;
  const isIdle = rules.lastedMs(state.rememberedAt, ctx, 0) >= idleMs;
  if (isIdle && !isRead(operation)) return askForSeat(step);
  state.request = { request: ++state.requests, operation, session, sentAt: momentOf(ctx) };
  transmit(step);
}

function askForSeat(step: ClientStep): void {
  const sentAt = momentOf(step.ctx);
  step.state.request = { request: 0, operation: undefined, session: 0, sentAt };
  transmit(step);
}

/** The operation, with the fields that the client adds. */
function fill({ state }: ClientStep, { number, operation, session }: Ask): Json {
  if (typeof operation !== "object") return operation;
  const own = session ? { session: state.session.number } : {};
  // An acquire that is repeated has a number, and keeps it.
  const attempt = kindOf(operation) === "acquire" ? { attempt: state.life + number } : {};
  return { ...attempt, ...operation, ...own };
}

/** Sends the current request, or looks for the master if none is known. */
export function transmit(step: ClientStep): void {
  const { state, ctx } = step;
  const { request, master, name: client, seat } = state;
  if (request === undefined) return;
  if (master === undefined) seek(step);
  else if (request.request === 0 || request.operation === undefined) {
    ctx.sendTo(master, { type: "open", client });
  } else {
    const { request: number, operation } = request;
    ctx.sendTo(master, { type: "request", client, seat, request: number, operation, version });
  }
  const { retryMs, retryMsMax } = ctx.attrs;
  let ms = retryMs;
  for (let tries = state.tries; tries > 0 && ms < retryMsMax; tries--) ms = Math.ceil(1.5 * ms);
  ms = Math.min(ms, retryMsMax);
  ctx.setTimer("retry", [ms, 1.5 * ms]);
}

/**
 * Why no server accepts an operation, if it is too long. Servers say so too, but links drop the longest ones on their
 * way.
 */
export function faultOfLength(operation: Request["operation"]): string | undefined {
  return operation && sizeFault(operation, lengths.answer);
}

/** Retries the current request, which was not answered in time. */
export function retry(step: ClientStep): void {
  const { state } = step;
  if (state.request === undefined) return;
  const fault = faultOfLength(state.request.operation);
  if (fault !== undefined) return finish(step, failed(true, fault));
  state.tries++;
  // After the first timeout, perhaps only a message was lost. But if the master is gone, the other servers should know
  // that this client is looking for one.
  if (state.tries >= triesMax) state.master = undefined;
  else if (state.master !== undefined) seek(step);
  transmit(step);
}

export function onReply(
  step: ClientStep,
  { request: number, outcome }: ClientMessage<"reply">,
): void {
  const { state } = step;
  const { request } = state;
  if (number !== request?.request) return;
  state.tries = 0;
  switch (outcome.kind) {
    case "opened":
      state.seat = outcome.seat;
      state.rememberedAt = momentOf(step.ctx);
      state.request = undefined;
      return;
    case "done":
      if (request.operation !== undefined && !isRead(request.operation)) {
        state.rememberedAt = momentOf(step.ctx);
      }
      return takeDone(step, request, outcome.result);
    case "tooLong":
      return finish(step, failed(false, `it was done, but has ${outcome.length} characters`));
    case "refused":
      return finish(step, failed(true, outcome.why));
    case "stale":
      return finish(step, failed(false, "a later request was carried out"));
    case "expired":
      // The client table has dropped this client, because so many others have come since.
      state.seat = 0;
      if (!isRepeatable(state.asks[0])) {
        return finish(step, failed(false, "the client was forgotten"));
      }
      // It may have happened, so it is not forgotten while the client asks for another seat.
      state.request = { ...request, request: 0 };
      return transmit(step);
  }
}

/** Whether a request may be carried out twice. A session that repeats an acquire gets the same token or ticket. */
function isRepeatable(asked: Ask | undefined): boolean {
  return asked?.user === null || asked?.untilDone === true ||
    kindOf(asked?.operation ?? null) === "acquire";
}

function takeDone(
  step: ClientStep,
  { operation, session, sentAt }: Request,
  result: DeepReadonly<GobbyResult>,
): void {
  const { state } = step;
  const [first] = state.asks;
  if (first?.user === null && operation?.kind === "openSession" && result.kind === "session") {
    beginSession(step, { number: result.session, ttlMs: result.ttlMs, sentAt });
  }
  if (result.kind === "sessionEnded" && session !== 0) {
    // The user gets the answer first, and then hears that the session is closed.
    finish(step, done(result));
    endSession(step, "closed");
    return failOf(step, session);
  }
  if (operation?.kind !== "acquire" || first === undefined) return finish(step, done(result));
  if (first.user !== null && result.kind === "waiting") return wait(step, operation, result.ticket);
  finish(step, acquired(step, result));
  if (first.user === null && result.kind !== "waiting") {
    endWait(step, first.id, acquired(step, result));
  }
}

/** Sets the first request aside until its lock is granted, so that the next ones can proceed. */
function wait(step: ClientStep, acquire: Acquire, ticket: number): void {
  const { state, ctx } = step;
  endWait(step, ticket, failed(true, "a later request of the session waits for the lock"));
  if (state.waits.size >= waitsMax) {
    return finish(step, failed(false, `${waitsMax} locks are awaited`));
  }
  const asked = state.asks.shift();
  state.request = undefined;
  if (asked === undefined) return;
  const watch = watchSession(step, acquire.session, ticket + 1);
  state.waits.set(ticket, { ask: asked, acquire, watch });
  ctx.setTimer("wait", acquire.waitMs + ctx.attrs.retryMs, String(ticket));
}

/**
 * Ends a wait whose time is over. The master does so by itself, unless it is a new one, which gives each wait its full time
 * again. An event reports the end, or that the lock was granted just before.
 */
export function onWaitOver(step: ClientStep, ticket: number): void {
  const waiting = step.state.waits.get(ticket);
  if (waiting === undefined) return;
  askFirst(step, { kind: "cancelWait", key: waiting.acquire.key, ticket }, ticket);
}

export function onDeadline(step: ClientStep, number: number): void {
  giveUp(step, "there was no answer in time", (asked) => asked.number === number);
}

export function cancel(step: ClientStep, user: AgentId, id: number): void {
  const { request, asks } = step.state;
  const why = "the request was cancelled";
  const isIts = (asked: Ask) => asked.user === user && asked.id === id;
  // A request that was sent and cannot be withdrawn continues: dropping its answer would not undo it.
  const goesOn = request?.operation !== undefined && request.operation.kind !== "acquire";
  giveUp(step, why, (asked) => isIts(asked) && !(goesOn && asked === asks[0]));
}

function giveUp(step: ClientStep, why: string, isMeant: (asked: Ask) => boolean): void {
  const { asks, waits } = step.state;
  for (const [ticket, { ask: asked }] of [...waits]) {
    if (isMeant(asked)) endWait(step, ticket, failed(false, why));
  }
  for (const asked of asks.filter(isMeant)) {
    const place = asks.indexOf(asked);
    if (asked.untilDone) {
      asks[place] = { ...asked, user: null };
      answer(step, asked, failed(false, why));
    } else if (place === 0) {
      const { operation } = step.state.request ?? {};
      // Without an operation nothing was sent but the request for a seat, and a read changes nothing.
      finish(step, failed(operation === undefined || isRead(operation), why));
    } else {
      asks.splice(place, 1);
      answer(step, asked, failed(true, why));
    }
  }
}

/** Fails every request that depends on a session that is over. */
export function failOf(step: ClientStep, session: number): void {
  const { state } = step;
  for (const [ticket, { acquire }] of [...state.waits]) {
    if (acquire.session === session) endWait(step, ticket, failed(false, overWhy));
  }
  if (state.request?.session === session) finish(step, failed(false, overWhy));
}

/** Ends the first request in the queue. */
function finish(step: ClientStep, outcome: Outcome): void {
  const { state, ctx, rules } = step;
  const { asks, request } = state;
  const asked = asks.shift();
  state.request = undefined;
  ctx.clearTimer("retry");
  if (asked === undefined) return;
  if (asked.saysAge && request !== undefined && outcome.kind === "done") {
    // The answer was true at some moment since the request was sent.
    const ageMs = rules.lastedMs(request.sentAt, ctx, ctx.attrs.clockDriftPpm);
    answer(step, asked, { ...outcome, ageMs });
  } else answer(step, asked, outcome);
  const { operation } = request ?? {};
  if (operation?.kind === "acquire") withdrawFailed(step, asked, operation, outcome);
  // If no session can be opened, the first request that needs one fails as well.
  const refused = outcome.kind === "failed" || outcome.result.kind === "refused";
  if (asked.user !== null || operation?.kind !== "openSession" || !refused) return;
  const place = asks.findIndex((each) => each.session);
  for (const needy of place < 0 ? [] : asks.splice(place, 1)) answer(step, needy, outcome);
}

type Outcome = DeepReadonly<AskOutcome>;

/** An acquire as it was sent. */
type Acquire = DeepReadonly<Gobby<"acquire">>;

const overWhy = "the session is over";

/** The kind of an operation that has not been validated yet. */
function kindOf(operation: Json): Json | undefined {
  return typeof operation === "object" && operation !== null && "kind" in operation
    ? operation.kind
    : undefined;
}

/** Queues a request of the client's own, ahead of all requests that have not been sent yet. */
function askFirst({ state }: ClientStep, operation: DeepReadonly<GobbyOperation>, id = 0): void {
  const place = state.request === undefined ? 0 : 1;
  const own = { number: ++state.asked, user: null, id, operation: { ...operation } as Json };
  state.asks.splice(place, 0, { ...own, session: false });
}

/**
 * Withdraws a failed acquire in one message, ahead of all waiting requests, so that the next acquire of the lock does
 * not find the result of this one. The withdrawal has a later request number, so an acquire that is still on its way is
 * refused as stale.
 */
function withdrawFailed(
  step: ClientStep,
  { session: isOwn }: Ask,
  { session, key, attempt }: Acquire,
  outcome: Outcome,
): void {
  if (outcome.kind !== "failed" || outcome.certain) return;
  // The locks of a session end with it.
  if (isOwn && session !== step.state.session.number) return;
  askFirst(step, { kind: "withdraw", session, key, attempt });
}

export function answer({ ctx }: ClientStep, { user, id, number }: Ask, outcome: Outcome): void {
  ctx.clearTimer("deadline", String(number));
  if (user !== null) ctx.sendTo(user, { type: "answer", id, outcome });
}

export function done(result: DeepReadonly<GobbyResult>): Outcome {
  return { kind: "done", result };
}

/** A failed request. `certain`: it did not happen, and will not. */
export function failed(certain: boolean, why: string): Outcome {
  return { kind: "failed", certain, why };
}

/** The master's answer to an acquire, or its later grant of the lock. */
function acquired({ ctx, rules }: ClientStep, result: DeepReadonly<GobbyResult>): Outcome {
  if (result.kind !== "acquired") return done(result);
  return done({ ...result, token: rules.tokenOf(result.token, ctx.now) });
}

// The locks that a client waits for while it sends other requests.

/**
 * The watch that reports a session's locks from revision `next` on. Waits of the session share one if it has not passed
 * `next`, so that a grant is sent to the session that gets the lock and not to every session that waits for it.
 */
function watchSession(step: ClientStep, session: number, next: number): number {
  const { waits, watches } = step.state;
  for (const { acquire, watch } of waits.values()) {
    const begun = watches.get(watch)?.next ?? Infinity;
    if (acquire.session === session && begun <= next) return watch;
  }
  const target = { kind: "session" as const, session, only: "locks" as const };
  return openWatch(step, { user: null, id: 0, target, oneShot: false, next });
}

/** Handles events of the client's own watches: grants, and waits that ended. */
export function takeOwnEvents(step: ClientStep, events: readonly GobbyEvent[]): void {
  for (const event of events) {
    if (event.kind === "lockGranted" && event.ticket !== null) {
      endWait(step, event.ticket, acquired(step, { kind: "acquired", token: event.token }));
    } else if (event.kind === "waitEnded") {
      const { ticket, how, revision } = event;
      const isOver = how !== "cancelled";
      endWait(
        step,
        ticket,
        isOver ? failed(true, overWhy) : done({ kind: "waitCancelled", revision }),
      );
    }
  }
}

/**
 * One of the client's own watches has ended. If its events are no longer kept, the client opens a new watch for future
 * events, and then asks about the locks it waits for: see {@linkcode askAgain}.
 */
export function onOwnWatchEnded(
  step: ClientStep,
  number: number,
  { watch, limit }: { readonly watch: ClientWatch; readonly limit: string | undefined },
): void {
  const { waits } = step.state;
  const affected = [...waits].filter(([, waiting]) => waiting.watch === number);
  if (limit === undefined) {
    const next = openWatch(step, { ...watch, next: null });
    for (const [, waiting] of affected) waiting.watch = next;
  } else {
    const outcome = failed(false, `the limit ${limit} is reached`);
    for (const [ticket] of affected) endWait(step, ticket, outcome);
  }
}

/** Asks about the locks that a watch reports, now that the watch misses no more events. */
export function askAgain(step: ClientStep, number: number): void {
  for (const [ticket, { acquire, watch }] of step.state.waits) {
    // The answer says that the session still waits, or repeats the token if it has got the lock.
    if (watch === number) askFirst(step, { ...acquire, waitMs: 0 }, ticket);
  }
}

function endWait(step: ClientStep, ticket: number, outcome: Outcome): void {
  const { waits } = step.state;
  const waiting = waits.get(ticket);
  if (waiting === undefined) return;
  waits.delete(ticket);
  step.ctx.clearTimer("wait", String(ticket));
  const { ask: asked, acquire, watch } = waiting;
  if (![...waits.values()].some((other) => other.watch === watch)) closeWatch(step, watch);
  answer(step, asked, outcome);
  withdrawFailed(step, asked, acquire, outcome);
}
