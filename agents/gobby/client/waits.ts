// The locks that a client waits for while it sends other requests.

import type { GobbyEvent } from "../machine/event.ts";
import {
  type Acquire,
  acquired,
  answerAsk,
  askFirst,
  type AskResult,
  done,
  failed,
  overWhy,
  withdrawFailed,
} from "./asks.ts";
import { beginHold } from "./holds.ts";
import { type Ask, type ClientStep, type ClientWatch, waitsMax } from "./state.ts";
import { closeWatch, openWatch } from "./watches.ts";

/** Sets an acquire aside until its lock is granted. */
export function wait(step: ClientStep, asked: Ask, acquire: Acquire, ticket: number): void {
  const { state, ctx } = step;
  endWait(step, ticket, failed(true, "a later request of the session waits for the lock"));
  if (state.waits.size >= waitsMax) {
    const outcome = failed(false, `${waitsMax} locks are awaited`);
    answerAsk(step, asked, outcome);
    return withdrawFailed(step, asked, acquire, outcome);
  }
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
      if (how === "cancelled") endWait(step, ticket, done({ kind: "waitCancelled", revision }));
      else endWait(step, ticket, failed(true, overWhy));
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

export function endWait(step: ClientStep, ticket: number, outcome: AskResult): void {
  const { waits } = step.state;
  const waiting = waits.get(ticket);
  if (waiting === undefined) return;
  waits.delete(ticket);
  step.ctx.clearTimer("wait", String(ticket));
  const { ask: asked, acquire, watch } = waiting;
  if (![...waits.values()].some((other) => other.watch === watch)) closeWatch(step, watch);
  answerAsk(step, asked, outcome);
  endAcquire(step, asked, acquire, outcome);
}

/** Follows the lock that an acquire has got in the client's session, or withdraws an acquire that has failed. */
export function endAcquire(
  step: ClientStep,
  asked: Ask,
  acquire: Acquire,
  outcome: AskResult,
): void {
  if (outcome.kind === "failed") return withdrawFailed(step, asked, acquire, outcome);
  const { result } = outcome;
  const isOwn = acquire.session === step.state.session.number;
  if (result.kind !== "acquired" || asked.user === null || !isOwn) return;
  beginHold(step, asked.user, acquire.key, result.token);
}
