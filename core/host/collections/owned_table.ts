// The keys that one entity owns in a store, as a table without their common prefix: see
// ../../contract/owned_keys.ts.

import { headKeyOf, type OwnedChange } from "../../contract/owned_keys.ts";
import { rowKeyOf, type ScanEntry, textOfRowKey } from "../../store.ts";
import type { Interval } from "../../store_index.ts";
import { SortedMap } from "../rows/sorted_map.ts";
import type { Rows } from "../rows/rows.ts";

export interface OwnedTable {
  get(key: string): string | undefined;
  /** The first keys of a range, or the last ones in reverse. */
  keys(range: Interval, limit: number, isDescending?: boolean): string[];
  /** Like `keys`, with each key's text if the same read returns it. */
  entries(range: Interval, limit: number, isDescending: boolean): ScanEntry[];
  /** Writes a key, or deletes it if `text` is null. */
  set(key: string, text: string | null): void;
}

/**
 * The table of the keys that the entity `owner` has in a store.
 *
 * @param write Stores a change, which `reader` must then see.
 */
export function storedTableOf(
  owner: string,
  reader: Rows,
  write: (change: OwnedChange) => void,
): OwnedTable {
  const start = headKeyOf(owner);
  const stored = rowKeyOf(start);
  // `rowKeyOf` escapes only the backslash among printable ASCII, so keys keep their order.
  const storedKeyOf = (key: string) => stored + rowKeyOf(key);
  return {
    get: (key) => reader.get("entity", storedKeyOf(key)),
    keys: ([low, high], limit, isDescending = false) =>
      reader.keys("entity", storedKeyOf(low), limit, { below: storedKeyOf(high), isDescending })
        .map((key) => textOfRowKey(key.slice(stored.length))),
    entries: ([low, high], limit, isDescending) =>
      reader.entries("entity", storedKeyOf(low), limit, { below: storedKeyOf(high), isDescending })
        .map(([key, text]) => [textOfRowKey(key.slice(stored.length)), text]),
    set: (key, text) => write([start + key, text]),
  };
}

/** A table that is never stored, for the temporary state of a deleted entity. */
export function temporaryTable(): OwnedTable {
  const texts = new SortedMap<string>();
  return {
    get: (key) => texts.get(key),
    keys: ([low, below], limit, isDescending = false) =>
      texts.keys(low, limit, { below, isDescending }),
    entries: ([low, below], limit, isDescending) =>
      texts.keys(low, limit, { below, isDescending }).map((key) => [key]),
    set: (key, text) => void (text === null ? texts.delete(key) : texts.set(key, text)),
  };
}
