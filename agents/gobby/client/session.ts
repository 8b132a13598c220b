// A client's session. The client keeps it alive and times it by its own clocks, so that it knows that the session is
// over before any master expires it.

import { setNewest } from "../../maps.ts";
import { dropHolds } from "./holds.ts";
import { type ClientStep, seek, tellUsers } from "./state.ts";
import type { ClientMessage } from "../protocol.ts";
import { type ClockReading, momentOf } from "../rules.ts";

/** How many unanswered keep-alives are remembered. */
const keepAlivesMax = 16;

/** How often a client looks at its clocks: no timer runs while its machine is suspended. */
const lookMs = 1000;

/** Starts a session that was opened by a request first sent at `sentAt`. */
export function beginSession(
  step: ClientStep,
  { number, ttlMs, sentAt }: { number: number; ttlMs: number; sentAt: ClockReading },
): void {
  const { state: { session }, ctx } = step;
  session.number = number;
  session.ttlMs = ttlMs;
  session.until = untilOf(step, sentAt);
  session.state = "safe";
  tellUsers(step, number, "safe");
  ctx.setTimer("keepAlive", Math.max(1, Math.floor(ttlMs / 3) - (ctx.now - sentAt.now)));
}

export function endSession(step: ClientStep, how: "lost" | "closed"): void {
  const { state: { session }, ctx } = step;
  const { number } = session;
  session.number = 0;
  dropHolds(step);
  session.keepAlives.clear();
  ctx.clearTimer("keepAlive");
  ctx.clearTimer("session");
  ctx.note(how === "lost" ? "gobby.session_lost" : "gobby.session_closed", { session: number });
  tellUsers(step, number, how);
}

export function isOver({ state: { session }, ctx, rules }: ClientStep): boolean {
  return session.number !== 0 && rules.leftMs(session.until, ctx) <= 0;
}

/** Tells users when the session comes into doubt or is safe again, and sets the timer for the next change. */
export function updateSessionState(step: ClientStep): void {
  const { state: { session }, ctx, rules } = step;
  if (session.number === 0) return;
  const leftMs = rules.leftMs(session.until, ctx);
  // By then two keep-alives were not answered.
  const doubtMs = Math.floor(countedMs(step) / 3);
  const state = leftMs <= doubtMs ? "jeopardy" : "safe";
  if (state !== session.state) {
    session.state = state;
    ctx.note(`gobby.session_${state}`, { session: session.number });
    tellUsers(step, session.number, state);
    // None was due while the machine was suspended.
    if (state === "jeopardy" && session.keepAlives.size === 0) keepAlive(step);
  }
  ctx.setTimer("session", Math.min(state === "safe" ? leftMs - doubtMs : leftMs, lookMs));
}

/** Sends a keep-alive, or looks for the master. */
export function keepAlive(step: ClientStep): void {
  const { state, ctx } = step;
  const { session } = state;
  if (session.number === 0) return;
  // The previous keep-alive was not answered: there is another master, or a message was lost.
  if (session.keepAlives.size > 0) state.master = undefined;
  if (state.master === undefined) seek(step);
  else sendKeepAlive(step);
  const ms = Math.max(1, Math.floor(session.ttlMs / 3));
  ctx.setTimer("keepAlive", Math.min(ms, ctx.attrs.retryMsMax));
}

export function sendKeepAlive({ state: { session, master, name: client }, ctx }: ClientStep): void {
  if (master === undefined || session.number === 0) return;
  const number = ++session.latest;
  setNewest(session.keepAlives, number, momentOf(ctx), keepAlivesMax);
  ctx.sendTo(master, { type: "keepAlive", client, session: session.number, number });
}

/** Handles the answer to a keep-alive. Returns whether the session is over. */
export function onKeptAlive(step: ClientStep, message: ClientMessage<"keptAlive">): boolean {
  const { state: { session }, ctx } = step;
  if (message.session !== session.number) return false;
  if (message.ended) return true;
  const sentAt = session.keepAlives.get(message.number);
  if (sentAt === undefined) return false;
  session.keepAlives.clear();
  session.until = untilOf(step, sentAt);
  ctx.setTimer("keepAlive", Math.max(1, Math.floor(session.ttlMs / 3) - (ctx.now - sentAt.now)));
  return false;
}

/** Until when the client may rely on the session if the master has answered what was sent at that moment. */
function untilOf(step: ClientStep, sentAt: ClockReading): ClockReading {
  const { now, wallNow } = step.rules.countedFrom(sentAt, momentOf(step.ctx));
  const ms = countedMs(step);
  return { now: now + ms, wallNow: wallNow + ms };
}

function countedMs({ state: { session }, ctx, rules }: ClientStep): number {
  return rules.countedMs(session.ttlMs, ctx.attrs.clockDriftPpm);
}
