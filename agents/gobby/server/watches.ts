// Watches at the master. It stores no events for them: a watch that is up to date is sent the events of the current
// batch, and one that is behind gets them from the history, through the log. So a watch costs one map entry, and a slow
// watch, or one whose messages are lost, costs the others nothing.

import type { DeepReadonly } from "../../../core/data/data.ts";
import type { GobbyEvent } from "../machine/event.ts";
import { isOf, nameOfTarget } from "../machine/history.ts";
import { gobbyLimits, type LimitName } from "../machine/limits.ts";
import type { EventTarget, GobbyOperation } from "../machine/operation.ts";
import type { ReplyOutcome, ServerMessage, WatchEnd } from "../protocol.ts";
import { addCount } from "../../maps.ts";
import {
  type BatchPurpose,
  fetchesMax,
  fetchEventsMax,
  isMaster,
  type ServedWatch,
  type ServerState,
  type ServerStep,
  speak,
  unheardMax,
} from "./state.ts";
import { indexWatch, unindexWatch, watchersOf } from "./watch_index.ts";

/** Starts a watch, or records how far it has got. */
export function onFollow(step: ServerStep, message: ServerMessage<"follow">): void {
  const { state, ctx } = step;
  // A client without an answer looks for the master. A master that is behind does not know where a watch begins.
  if (!isMaster(step) || state.behind) return;
  const name = watchName(message);
  const known = state.watches.get(name);
  if (known !== undefined) known.next = nextOf(state, name, known, state.revision);
  const watch = known ?? open(step, name, message);
  if (watch === undefined) return;
  watch.from = ctx.from;
  watch.heardAt = ctx.now;
  watch.heard = Math.max(watch.heard, message.next ?? 0);
  watch.unheard = watch.unheard.filter((next) => next > watch.heard);
  if (message.again && watch.unheard.length > 0) {
    watch.next = watch.heard;
    watch.unheard = [];
    watch.told = false;
    ctx.note("gobby.watch_repeated", { name });
  }
  // The client may have got later events from another master.
  watch.next = Math.max(watch.next, watch.heard);
  if (message.next === null || message.again) {
    const { client, watch: number } = watch;
    // If no message is on its way, the client has all its events, and can skip the revisions without any.
    const next = watch.unheard.length === 0 ? watch.next : watch.heard;
    speak(step, ctx.from, { type: "following", client, watch: number, next });
  }
  // If the watch begins in the future, the group has to decide: it may be further than this server knows.
  if (wantsPast(state, watch) || watch.next > state.revision + 1) state.late.add(name);
}

function open(
  step: ServerStep,
  name: string,
  { client, watch: number, target, next, oneShot }: ServerMessage<"follow">,
): ServedWatch | undefined {
  const { state, ctx } = step;
  const count = state.watchesOf.get(client) ?? 0;
  const limit = limitOf(state, count, target);
  if (limit !== undefined) {
    const end = { why: "limit" as const, limit };
    speak(step, ctx.from, { type: "followEnded", client, watch: number, end });
    return undefined;
  }
  const first = Math.max(1, next ?? state.revision + 1);
  // The client already knows where the watch begins.
  if (next !== null) ctx.note("gobby.watch_resumed", { name, next });
  const watch: ServedWatch = {
    from: ctx.from,
    client,
    watch: number,
    target,
    oneShot,
    next: first,
    heard: first,
    unheard: [],
    told: false,
    heardAt: ctx.now,
  };
  state.watches.set(name, watch);
  indexWatch(state.watchIndex, name, target);
  state.watchesOf.set(client, count + 1);
  return watch;
}

/** The limit that a new watch would exceed, if any. */
function limitOf(
  { watches }: ServerState,
  ofClient: number,
  target: DeepReadonly<EventTarget>,
): LimitName | undefined {
  // No key is that long, and the group would refuse to look for it.
  if (nameOfTarget(target).length > gobbyLimits.keyLength) return "keyLength";
  if (ofClient >= gobbyLimits.watchesOfClient) return "watchesOfClient";
  return watches.size >= gobbyLimits.watches ? "watches" : undefined;
}

export function onUnfollow({ state }: ServerStep, message: ServerMessage<"unfollow">): void {
  close(state, watchName(message));
}

/** Forgets the watches of clients that are silent. */
export function sweep({ state, ctx }: ServerStep): void {
  for (const [name, { heardAt }] of state.watches) {
    if (ctx.now - heardAt >= ctx.attrs.watchMs) close(state, name);
  }
}

/** Sends the events of a batch to the watches that want them and are up to date. */
export function tellWatches(step: ServerStep, before: number, events: readonly GobbyEvent[]): void {
  const { state } = step;
  const after = state.revision;
  for (const [name, wanted] of wantedBy(state, events)) {
    const watch = state.watches.get(name);
    if (watch === undefined || watch.told || state.late.has(name)) continue;
    watch.next = nextOf(state, name, watch, before);
    if (watch.unheard.length >= unheardMax) state.late.add(name);
    else sendNews(step, watch, wanted.filter(({ revision }) => revision >= watch.next), after + 1);
  }
}

/** The watches that want any of these events, each with its events. */
function wantedBy(
  { watches, watchIndex }: ServerState,
  events: readonly GobbyEvent[],
): Map<string, GobbyEvent[]> {
  const wanted = new Map<string, GobbyEvent[]>();
  for (const event of events) {
    for (const name of watchersOf(watchIndex, event)) {
      const watch = watches.get(name);
      if (watch === undefined || !isOf(event, watch.target)) continue;
      wanted.getOrInsertComputed(name, () => []).push(event);
    }
  }
  return wanted;
}

/** The first revision whose events a watch was not sent, if the server has sent all events up to `revision`. */
function nextOf({ late }: ServerState, name: string, watch: ServedWatch, revision: number): number {
  return late.has(name) || watch.told ? watch.next : Math.max(watch.next, revision + 1);
}

/** Makes all watches continue from the history, after the last events that they were sent. */
export function fallBehind(state: ServerState): void {
  for (const [name, watch] of state.watches) {
    watch.next = nextOf(state, name, watch, state.revision);
    state.late.add(name);
  }
}

/** The events to fetch for watches that are behind, a few watches at a time. */
export function* fetches(
  { late, watches }: ServerState,
): Generator<{ part: BatchPurpose; operation: GobbyOperation }> {
  let left = fetchesMax;
  for (const name of late) {
    const watch = watches.get(name);
    if (watch === undefined || watch.told || watch.unheard.length >= unheardMax) continue;
    if (left-- === 0) return;
    const { target, next: from } = watch;
    const operation = { kind: "events" as const, target, from, limit: fetchEventsMax };
    yield { part: { kind: "watch", name, from }, operation };
  }
}

/** Handles the events that were fetched for a watch. */
export function takeFetched(
  step: ServerStep,
  { name, from }: Extract<BatchPurpose, { kind: "watch" }>,
  answer: ReplyOutcome,
): void {
  const { state, ctx } = step;
  const watch = state.watches.get(name);
  state.late.delete(name);
  if (watch === undefined) return;
  // The watch has gone back meanwhile.
  if (watch.next !== from) {
    state.late.add(name);
    return;
  }
  const result = answer.kind === "done" ? answer.result : undefined;
  const next = state.revision + 1;
  if (result?.kind === "events") {
    if (result.next > next && !state.behind) return endWatch(step, watch, { why: "future", next });
    sendNews(step, watch, result.events, result.next);
    if (wantsPast(state, watch)) state.late.add(name);
  } else if (result?.kind === "refused" && result.why === "compacted") {
    ctx.note("gobby.watch_compacted", { name, oldest: result.oldest });
    endWatch(step, watch, { why: "compacted", oldest: result.oldest });
  } else {
    // Asking again would give the same answer, at the expense of everyone else.
    endWatch(step, watch, { why: "limit", limit: "answerLength" });
  }
}

function endWatch(step: ServerStep, { from, client, watch }: ServedWatch, end: WatchEnd): void {
  speak(step, from, { type: "followEnded", client, watch, end });
  close(step.state, watchName({ client, watch }));
}

function sendNews(
  step: ServerStep,
  watch: ServedWatch,
  wanted: readonly GobbyEvent[],
  end: number,
): void {
  const first = wanted[0]?.revision;
  const isLast = first !== undefined && step.rules.endsWhenTold(watch.oneShot);
  const events = isLast ? wanted.filter(({ revision }) => revision === first) : wanted;
  const next = isLast ? first + 1 : end;
  const { client, watch: number } = watch;
  // The watch may have read more of the history than this server.
  watch.next = Math.max(watch.next, next);
  if (events.length === 0) return;
  // `from` is where the client will be once all earlier messages have arrived, however long it had no events since.
  const from = watch.unheard.at(-1) ?? watch.heard;
  watch.told = isLast;
  watch.unheard.push(next);
  speak(step, watch.from, { type: "news", client, watch: number, from, next, events });
}

function wantsPast({ revision }: ServerState, { next }: ServedWatch): boolean {
  return next <= revision;
}

function close(state: ServerState, name: string): void {
  const watch = state.watches.get(name);
  if (watch === undefined) return;
  state.watches.delete(name);
  state.late.delete(name);
  unindexWatch(state.watchIndex, name, watch.target);
  addCount(state.watchesOf, watch.client, -1);
}

function watchName({ client, watch }: DeepReadonly<{ client: string; watch: number }>): string {
  return `${client} ${watch}`;
}
