// The locks that a client's users hold in its session. Any client can release a lock by its token, or close its
// session. So one watch follows the session's locks, and a user is told when it has lost one.

import type { AgentId } from "../../../core/id.ts";
import type { GobbyEvent } from "../machine/event.ts";
import { askFirst, type AskResult } from "./asks.ts";
import type { ClientStep } from "./state.ts";
import { closeWatch, openWatch } from "./watches.ts";

/** How long a lock is held before it is watched, so that a brief hold costs no watch. The watch misses no event. */
export const unwatchedMs = 5;

export function beginHold(step: ClientStep, user: AgentId, key: string, token: number): void {
  const known = step.state.holds.get(token);
  // A session that asks again gets the same token.
  if (known !== undefined) return void known.users.add(user);
  step.state.holds.set(token, { key, users: new Set([user]), from: null });
  watchSoon(step, token, token + 1);
}

function watchSoon({ state, ctx }: ClientStep, token: number, from: number): void {
  const hold = state.holds.get(token);
  if (hold === undefined) return;
  hold.from = from;
  ctx.setTimer("hold", unwatchedMs, String(token));
}

/** Restarts the watch early enough for all holds that it does not cover yet. */
export function watchHolds(step: ClientStep): void {
  const { state, ctx } = step;
  let next = state.watches.get(state.holdWatch)?.next ?? Infinity;
  for (const [token, hold] of state.holds) {
    if (hold.from === null) continue;
    next = Math.min(next, hold.from);
    hold.from = null;
    ctx.clearTimer("hold", String(token));
  }
  closeWatch(step, state.holdWatch);
  const target = { kind: "session", session: state.session.number, only: "locks" } as const;
  state.holdWatch = openWatch(step, { user: null, id: 0, target, oneShot: false, next });
}

/** A user releases a lock itself, and needs no message about that. */
export function leaveHold(step: ClientStep, user: AgentId, key: unknown, token: number): void {
  const hold = step.state.holds.get(token);
  if (hold === undefined || hold.key !== key) return;
  hold.users.delete(user);
  if (hold.users.size === 0) dropHold(step, token);
}

/** Forgets all holds, since their session ends. Users are told about the session instead. */
export function dropHolds(step: ClientStep): void {
  for (const token of [...step.state.holds.keys()]) dropHold(step, token);
}

function dropHold(step: ClientStep, token: number): void {
  const { state, ctx } = step;
  state.holds.delete(token);
  ctx.clearTimer("hold", String(token));
  if (state.holds.size === 0) closeWatch(step, state.holdWatch);
}

function revoke(step: ClientStep, token: number): void {
  const hold = step.state.holds.get(token);
  if (hold === undefined) return;
  for (const user of hold.users) step.ctx.sendTo(user, { type: "revoked", key: hold.key, token });
  dropHold(step, token);
}

/** Handles the events of the holds' watch. Returns whether the session is over. */
export function takeHoldEvents(step: ClientStep, events: readonly GobbyEvent[]): boolean {
  for (const event of events) {
    if (event.kind !== "lockReleased") continue;
    if (event.how !== "released") return true;
    revoke(step, event.token);
  }
  return false;
}

/** Asks whether each lock is still held, since the watch has missed events or the master has no room for it. */
export function checkHolds(step: ClientStep): void {
  for (const [token, { key: lock }] of step.state.holds) {
    const isHeld = { target: "token", lock, token } as const;
    askFirst(step, { kind: "transaction", if: [isHeld], then: [], else: [] }, token);
  }
}

export function checkHoldsLater({ ctx }: ClientStep): void {
  ctx.setTimer("checkHolds", ctx.attrs.refreshMs);
}

/** Handles the answer to a question of {@linkcode checkHolds}. */
export function onHoldChecked(step: ClientStep, token: number, outcome: AskResult): void {
  if (outcome.kind !== "done" || outcome.result.kind !== "transaction") checkHoldsLater(step);
  else if (outcome.result.succeeded) watchSoon(step, token, outcome.result.revision + 1);
  else revoke(step, token);
}
