// Finds the watches that an event may be for by its key, its session and the prefixes of its key, so that watches of
// other keys cost nothing.

import { type GobbyEvent, keyOfEvent } from "../machine/event.ts";
import type { EventTarget } from "../machine/operation.ts";
import { addCount } from "../../maps.ts";

/** The names of watches. */
export interface WatchIndex {
  /** By target, as {@linkcode placeOf} writes it. */
  readonly byTarget: Map<string, Set<string>>;
  /** How many different prefixes have each length. There are few lengths, even with many prefixes. */
  readonly prefixLengths: Map<number, number>;
}

export function newWatchIndex(): WatchIndex {
  return { byTarget: new Map(), prefixLengths: new Map() };
}

export function indexWatch(index: WatchIndex, name: string, target: EventTarget): void {
  const place = placeOf(target);
  const names = index.byTarget.get(place);
  if (names !== undefined) return void names.add(name);
  index.byTarget.set(place, new Set([name]));
  if (target.kind === "prefix") addCount(index.prefixLengths, target.prefix.length, 1);
}

export function unindexWatch(index: WatchIndex, name: string, target: EventTarget): void {
  const place = placeOf(target);
  const names = index.byTarget.get(place);
  if (names?.delete(name) !== true || names.size > 0) return;
  index.byTarget.delete(place);
  if (target.kind === "prefix") addCount(index.prefixLengths, target.prefix.length, -1);
}

function placeOf(target: EventTarget): string {
  switch (target.kind) {
    case "all":
      return "all";
    case "key":
      return `key ${target.key}`;
    case "session":
      return `session ${target.session}`;
    case "prefix":
      return `prefix ${target.prefix}`;
  }
}

/** The watches that an event may be for. Some of them may want only other events of the key. */
export function* watchersOf(
  { byTarget, prefixLengths }: WatchIndex,
  event: GobbyEvent,
): Generator<string> {
  yield* byTarget.get("all") ?? [];
  const { session = null } = event.kind === "keyStored" ? event.entry : { session: null, ...event };
  if (session !== null) yield* byTarget.get(`session ${session}`) ?? [];
  const key = keyOfEvent(event);
  if (key === undefined) return;
  yield* byTarget.get(`key ${key}`) ?? [];
  for (const length of prefixLengths.keys()) {
    if (length <= key.length) yield* byTarget.get(`prefix ${key.slice(0, length)}`) ?? [];
  }
}
