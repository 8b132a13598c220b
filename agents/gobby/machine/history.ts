// The latest events, so that a watch can resume where it was, even at another replica or after a restart. Every replica
// keeps the same ones.

import { countBefore } from "../../../core/data/binary_search.ts";
import { assert } from "../../../core/error.ts";
import { jsonLength } from "../../../core/data/lengths.ts";
import { type GobbyEvent, isKeyEvent, keyOfEvent } from "./event.ts";
import { entryOverhead, type GobbyLimits } from "./limits.ts";
import type { EventTarget } from "./operation.ts";
import type { GobbyOutcome, Refusal } from "./result.ts";
import type { GobbyState, GobbyView } from "./state.ts";

/** Records an event of the current revision, or starts the next one. */
export function record(state: GobbyState, event: GobbyEvent): void {
  assert(event.revision >= state.revision, "revisions never go back");
  state.revision = event.revision;
  state.history.events.push(event);
  state.history.length += lengthOf(event);
}

export function lengthOf(event: GobbyEvent): number {
  const value = event.kind === "keyStored" ? event.entry.value.length : 0;
  return (keyOfEvent(event)?.length ?? 0) + value + entryOverhead;
}

/** The most characters that the JSON of an event has besides those of the texts that users choose. */
const jsonOverhead = 200;

/** An upper bound for the length of the events' JSON, which is much cheaper than the exact length. */
export function jsonLengthAtMost(events: readonly GobbyEvent[]): number {
  let length = 2;
  for (const event of events) {
    const name = event.kind === "sessionOpened"
      ? event.client
      : event.kind === "termBegun"
      ? event.master
      : "";
    // Each character may have to be written as \uXXXX.
    length += jsonOverhead + 6 * (lengthOf(event) + name.length);
  }
  return length;
}

/** How many characters the JSON of an event has besides its key and value, at most. */
export const eventOverhead = 230;

/**
 * Assigns revisions to what a single operation does to many keys and locks: one revision, or several if its events
 * would not fit in one answer. Call the returned function for each key, in order.
 */
export function revisionsOf(
  state: GobbyView,
  { revisionLength }: GobbyLimits,
): (key: string) => number {
  let revision = state.revision + 1;
  let length = 0;
  return (key) => {
    // The end of a lock has two events if a lock-delay begins.
    const more = 2 * (jsonLength(key) + eventOverhead);
    if (length + more > revisionLength) {
      revision = state.revision + 1;
      length = 0;
    }
    length += more;
    return revision;
  };
}

/** Forgets the oldest revisions if there are more events than `limits` allows, and compacted ones first. */
export function trimHistory(state: GobbyState, limits: GobbyLimits): void {
  if (isWithin(state, limits)) return;
  forgetBefore(state, state.history.oldest);
  if (isWithin(state, limits)) return;
  const { events, length } = state.history;
  // It trims to seven eighths, so that few changes pay for moving the array.
  const eventsMax = limits.historyEvents - (limits.historyEvents >>> 3);
  const lengthMax = limits.historyLength - (limits.historyLength >>> 3);
  const left = { events: events.length, length };
  let { oldest } = state.history;
  for (const event of events) {
    if (left.events <= eventsMax && left.length <= lengthMax) break;
    left.events--;
    left.length -= lengthOf(event);
    oldest = event.revision + 1;
  }
  forgetBefore(state, oldest);
}

function isWithin({ history: { events, length } }: GobbyView, limits: GobbyLimits): boolean {
  return events.length <= limits.historyEvents && length <= limits.historyLength;
}

export function forgetBefore(state: GobbyState, revision: number): void {
  const { history } = state;
  const forgotten = history.events.splice(0, indexOf(state, revision));
  for (const event of forgotten) history.length -= lengthOf(event);
  history.oldest = Math.max(history.oldest, revision);
}

/** The first revision from which on the state has all events, compacted ones included. */
export function firstKnown({ history: { events }, revision }: GobbyView): number {
  return events[0]?.revision ?? revision + 1;
}

/**
 * Whether a reader of a target misses events that are compacted. A watch of rare events often misses none: its client
 * may not have heard from the last master how far it was.
 */
function misses(state: GobbyView, target: EventTarget, from: number): boolean {
  const { events, oldest } = state.history;
  if (from >= oldest) return false;
  const compacted = events.slice(indexOf(state, from), indexOf(state, oldest));
  return firstKnown(state) > from || compacted.some((event) => isOf(event, target));
}

/** How many events there are before those of a revision. */
export function indexOf({ history: { events } }: GobbyView, revision: number): number {
  return countBefore(events.length, (index) => (events[index]?.revision ?? 0) < revision);
}

export interface EventQuery {
  readonly target: EventTarget;
  /** The first revision whose events are wanted. */
  readonly from: number;
  /** After this many events, the answer ends with the revision that it has reached. */
  readonly limit: number;
  /** The most characters that the answer may have as JSON. */
  readonly lengthMax: number;
}

/**
 * The events of `target` from a revision on, in order, and the revision to go on from; or a refusal that names the
 * oldest revision left. A revision is never split, so that `next` neither skips nor repeats events.
 */
export function eventsSince(
  state: GobbyView,
  { target, from, limit, lengthMax }: EventQuery,
): GobbyOutcome<"events"> | Refusal {
  const { events, oldest } = state.history;
  // Revision 1 means the beginning, even if the revisions of this store begin later.
  const first = from === 1 ? (state.origin ?? 0) + 1 : from;
  if (misses(state, target, first)) return { kind: "refused", why: "compacted", from, oldest };
  const found: GobbyEvent[] = [];
  let length = 0;
  let told = 0;
  /** How many events there are before those of the revision `told`. */
  let before = 0;
  for (let index = indexOf(state, from); index < events.length; index++) {
    const event = events[index];
    if (event === undefined || !isOf(event, target)) continue;
    const { revision } = event;
    if (revision !== told) {
      if (found.length >= limit) return { kind: "events", events: found, next: revision };
      told = revision;
      before = found.length;
    }
    length += jsonLength(event) + 1;
    if (length > lengthMax) {
      if (before > 0) return { kind: "events", events: found.slice(0, before), next: revision };
      // This revision was written before revisions had a limit. No answer has room for it, so it counts as compacted.
      return { kind: "refused", why: "compacted", from, oldest: revision + 1 };
    }
    found.push(event);
  }
  return { kind: "events", events: found, next: Math.max(from, state.revision + 1) };
}

/** The key or the prefix that a target names; empty if it names neither. */
export function nameOfTarget(target: EventTarget): string {
  return target.kind === "key" ? target.key : target.kind === "prefix" ? target.prefix : "";
}

export function isOf(event: GobbyEvent, target: EventTarget): boolean {
  const only = target.kind === "all" ? undefined : target.only;
  if (only !== undefined && (only === "keys") !== isKeyEvent(event)) return false;
  switch (target.kind) {
    case "all":
      return true;
    case "session":
      return event.kind === "keyStored"
        ? event.entry.session === target.session
        : "session" in event && event.session === target.session;
    case "key":
    case "prefix": {
      const key = keyOfEvent(event);
      if (key === undefined) return false;
      return target.kind === "key" ? key === target.key : key.startsWith(target.prefix);
    }
  }
}
