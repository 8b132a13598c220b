// How a store notices damage. A row's own checksum shows a wrong bit, but not a row that is missing or out of date. So each
// table has a checksum table, with the key and the checksum of each row. The two share no page and change in the same
// transaction, and each read compares them.

import { lostCause, storeError, type Table } from "./store.ts";

/** Marks a row as lost, in both tables. It is above every real checksum, by more than one bit. */
export const lostChecksum = 0x55_0000_0000;

/** What a read has found for one key. */
export interface FoundRow {
  readonly table: Table;
  readonly key: string;
  /** The row's value and checksum; both null if the table lacks it. */
  readonly value: unknown;
  readonly checksum: unknown;
  /** The checksum in the checksum table; null if that lacks the key. */
  readonly expected: unknown;
}

/**
 * The value of a row; undefined if it certainly does not exist.
 *
 * @throws {OvidError} `store.corrupt`
 */
export function checkedValue(
  store: string,
  { table, key, value, checksum, expected }: FoundRow,
  checksumOf: (key: string, value: string) => number,
): string | undefined {
  if (value === null && checksum === null) {
    if (expected === null) return undefined;
    throw rowError(store, table, key, "is missing");
  }
  if (checksum === lostChecksum && expected === lostChecksum) {
    throw rowError(store, table, key, "was damaged, and is lost", lostCause);
  }
  if (typeof value !== "string" || checksumOf(key, value) !== checksum) {
    throw rowError(store, table, key, "has a wrong checksum");
  }
  if (checksum === expected) return value;
  throw rowError(store, table, key, expected === null ? unlisted : "is not the one last written");
}

/**
 * The keys of a scan, if the same scan of the checksum table has found the same.
 *
 * @throws {OvidError} `store.corrupt`
 */
export function checkedKeys(
  store: string,
  table: Table,
  { keys, expected }: { readonly keys: string[]; readonly expected: readonly string[] },
): string[] {
  for (let at = 0; at < Math.max(keys.length, expected.length); at++) {
    const key = keys[at] ?? "";
    const wanted = expected[at];
    if (keys[at] === wanted) continue;
    if (wanted === undefined || keys.includes(wanted)) throw rowError(store, table, key, unlisted);
    throw rowError(store, table, wanted, "is missing");
  }
  return keys;
}

const unlisted = "is not in its checksum table";

function rowError(store: string, table: Table, key: string, what: string, cause?: string): Error {
  return storeError(
    store,
    `the row ${JSON.stringify(key.slice(0, 1000))} of table ${table} ${what}`,
    cause,
  );
}
