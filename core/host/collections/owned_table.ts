// The keys of one entity in a store, without the start that they share: see ../../contract/owned_keys.ts.

import { headKeyOf, type OwnedChange } from "../../contract/owned_keys.ts";
import { rowKeyOf, type StoreReader, textOfRowKey } from "../../store.ts";
import type { Interval } from "../../store_index.ts";
import { SortedMap } from "../rows/sorted_map.ts";

export interface OwnedTable {
  get(key: string): string | undefined;
  /** The first keys of a range, or the last ones in reverse. */
  keys(range: Interval, limit: number, isDescending?: boolean): string[];
  /** Null deletes the key. */
  set(key: string, text: string | null): void;
}

/** @param write Stores a change, so that `reader` has it. */
export function storedTableOf(
  owner: string,
  reader: Pick<StoreReader, "get" | "keys">,
  write: (change: OwnedChange) => void,
): OwnedTable {
  const start = headKeyOf(owner);
  const stored = rowKeyOf(start);
  // Of printable ASCII only the backslash is escaped, which keeps the order.
  const storedKeyOf = (key: string) => stored + rowKeyOf(key);
  return {
    get: (key) => reader.get("entity", storedKeyOf(key)),
    keys: ([low, high], limit, isDescending = false) =>
      reader.keys("entity", storedKeyOf(low), limit, { below: storedKeyOf(high), isDescending })
        .map((key) => textOfRowKey(key.slice(stored.length))),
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
    set: (key, text) => void (text === null ? texts.delete(key) : texts.set(key, text)),
  };
}
