// A cursor is a place in the order of a list, as a text that is safe in a URL and in a shell. It names no shard, so it stays
// valid when the shards change.

import { digestOf } from "../data/digest.ts";
import type { Ordering } from "./list_query.ts";

/** The cursor of a list with `orderBy` begins with a digest of its order. */
export function formatCursor(place: string, orderBy?: Ordering): string {
  if (orderBy === undefined) return `c${escaped(place)}_`;
  // A sort value is ASCII with much punctuation, for which Base64 is shorter.
  const end = place.search(/[^ -~]|$/);
  const head = btoa(place.slice(0, end)).replaceAll("+", "-").replaceAll("/", "_");
  const order = digestOf(Object.entries(orderBy)).toString(36);
  return `o${order}.${head.replaceAll("=", "")}.${escaped(place.slice(end))}_`;
}

/** The place of a cursor; undefined unless {@linkcode formatCursor} has made it for this order. */
export function parseCursor(cursor: unknown, orderBy?: Ordering): string | undefined {
  if (typeof cursor !== "string") return undefined;
  const [, head = "", tail = ""] = /^(?:c|o\w+\.([\w-]*)\.)(.*)_$/.exec(cursor) ?? [];
  if (head.length % 4 === 1) return undefined;
  const place = atob(head.replaceAll("-", "+").replaceAll("_", "/")) +
    tail.replace(/_([0-9a-f]{4})/g, (_, hex) => String.fromCharCode(parseInt(hex, 16)));
  return place.isWellFormed() && formatCursor(place, orderBy) === cursor ? place : undefined;
}

function escaped(text: string): string {
  return text.replace(
    /[^a-zA-Z0-9-]/g,
    (unit) => `_${unit.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
