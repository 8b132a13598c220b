// States as plain JSON, for people to read: maps are objects, sets are lists, and long texts are cut.

import type { Json } from "./data.ts";

/** How much of a state is shown. */
export interface OutlineRoom {
  /** Parts below this many levels are left out. */
  readonly depthMax: number;
  /** How many entries of each list, map or object are shown. */
  readonly entriesMax: number;
  /** How many characters of a text are shown; default 200. */
  readonly textLengthMax?: number;
  /** How many more parts may be shown in total. Each part that is shown decrements it. */
  parts: number;
}

/** The room for a whole state. */
export const wholeState: OutlineRoom = { depthMax: 12, entriesMax: Infinity, parts: Infinity };

/** A state as JSON, as far as there is room. Of long lists, the end is shown. */
export function outline(value: unknown, room: OutlineRoom, depth = 0): Json {
  const { textLengthMax = 200 } = room;
  if (typeof value === "string" && value.length > textLengthMax) {
    return `${value.slice(0, textLengthMax)}…`;
  }
  if (typeof value === "string" || typeof value === "boolean") return value;
  if (typeof value === "number") return Number.isFinite(value) ? value : String(value);
  if (typeof value !== "object" || value === null) return null;
  if (value instanceof Date) return value.toJSON() ?? "Invalid Date";
  if (depth >= room.depthMax || room.parts <= 0) return "…";
  const inner = (part: unknown): Json => {
    room.parts--;
    return outline(part, room, depth + 1);
  };
  if (Array.isArray(value) || value instanceof Set) {
    const skipped = Math.max(
      0,
      (Array.isArray(value) ? value.length : value.size) - room.entriesMax,
    );
    const shown = skipped === 0 ? [...value] : Array.isArray(value) ? value.slice(skipped) : [];
    return [...skipped === 0 ? [] : [`${skipped} more`], ...shown.map(inner)];
  }
  // Without a prototype, so that a key such as __proto__ is like any other.
  const copy: { [key: string]: Json } = Object.create(null);
  let left = room.entriesMax;
  for (const key of keysOf(value)) {
    const part = partOf(value, key);
    if (!isShown(part)) continue;
    if (left-- <= 0) {
      copy["…"] = "more";
      break;
    }
    copy[nameOf(key)] = inner(part);
  }
  return copy;
}

export const keysOf = (state: object): Iterable<unknown> =>
  state instanceof Map ? state.keys() : Object.keys(state);

/** What a map or an object has under a key. */
export const partOf = (state: object, key: unknown): unknown =>
  state instanceof Map ? state.get(key) : (state as Record<string, unknown>)[key as string];

/** Whether an outline shows a part: it omits undefined and functions. */
export const isShown = (part: unknown): boolean => part !== undefined && typeof part !== "function";

/** The name of an entry of a map. */
export const nameOf = (key: unknown): string =>
  typeof key === "object" ? JSON.stringify(key) : String(key);
