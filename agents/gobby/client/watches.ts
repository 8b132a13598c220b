// A client's watches. The client knows which revisions have arrived for each, and resumes there at a new master.

import type { GobbyEvent } from "../machine/event.ts";
import { type ClientStep, type ClientWatch, seek } from "./state.ts";
import type { ClientMessage } from "../protocol.ts";

export function openWatch(step: ClientStep, watch: ClientWatch): number {
  const { state } = step;
  const number = ++state.watched;
  state.watches.set(number, watch);
  sendFollow(step, number, watch, true);
  if (state.watches.size === 1) refreshLater(step);
  return number;
}

export function closeWatch({ state, ctx }: ClientStep, number: number): void {
  if (!state.watches.delete(number) || state.master === undefined) return;
  ctx.sendTo(state.master, { type: "unfollow", client: state.name, watch: number });
}

/** Closes the watch that the sender has under this id, if any. */
export function unwatch(step: ClientStep, id: number): void {
  for (const [number, watch] of step.state.watches) {
    if (watch.user === step.ctx.from && watch.id === id) return closeWatch(step, number);
  }
}

/**
 * Tells the master how far each watch has got, in case the master does not know it. If it does not answer soon, the
 * client looks for another one.
 */
export function refresh(step: ClientStep): void {
  const { state, ctx } = step;
  if (state.watches.size === 0) return;
  if (state.master === undefined || state.isRefreshing) seek(step);
  const { refreshMs, retryMsMax } = ctx.attrs;
  if (state.isRefreshing) refreshLater(step);
  else ctx.setTimer("refresh", Math.min(refreshMs, retryMsMax));
  state.isRefreshing = true;
  resume(step);
}

/** The delay is random, so that clients that began to watch together do not all refresh together. */
function refreshLater({ ctx }: ClientStep): void {
  const { refreshMs } = ctx.attrs;
  ctx.setTimer("refresh", [refreshMs / 2, refreshMs]);
}

/** Sends all watches to the master. */
export function resume(step: ClientStep): void {
  for (const [number, watch] of step.state.watches) sendFollow(step, number, watch, true);
}

function sendFollow(
  { state, ctx, rules }: ClientStep,
  number: number,
  { target, oneShot, next }: ClientWatch,
  again: boolean,
): void {
  if (state.master === undefined) return;
  const from = next === null ? null : again ? rules.resumesFrom(next) : next;
  ctx.sendTo(state.master, {
    type: "follow",
    client: state.name,
    watch: number,
    target,
    next: from,
    oneShot,
    again,
  });
}

/** Handles where a watch begins, or how far it got without events. Returns whether it begins now. */
export function onFollowing(
  step: ClientStep,
  { watch: number, next }: ClientMessage<"following">,
): boolean {
  const { state, ctx } = step;
  if (state.isRefreshing) refreshLater(step);
  state.isRefreshing = false;
  const watch = state.watches.get(number);
  if (watch === undefined) return false;
  const begins = watch.next === null;
  const isNews = next > (watch.next ?? 0);
  if (isNews) watch.next = next;
  if (isNews && watch.user !== null) {
    ctx.sendTo(watch.user, { type: "watching", id: watch.id, from: next });
  }
  return begins;
}

/** Handles events for a watch, and returns the new ones. */
export function takeNews(
  step: ClientStep,
  { watch: number, from, next, events }: ClientMessage<"news">,
): { readonly watch: ClientWatch; readonly events: GobbyEvent[] } | undefined {
  const watch = step.state.watches.get(number);
  // Events that arrive before the watch's beginning is known will be sent again.
  if (watch === undefined || watch.next === null) return undefined;
  if (from > watch.next) {
    // Earlier events have not arrived.
    sendFollow(step, number, watch, true);
    return undefined;
  }
  const known = watch.next;
  watch.next = Math.max(known, next);
  sendFollow(step, number, watch, false);
  const fresh = events.filter(({ revision }) => step.rules.isNews(revision, known));
  return { watch, events: fresh.map((event): GobbyEvent => event) };
}
