// Reads the rows of a store in slices, between the steps of its box. It holds no transaction open, so a backup that pauses
// makes no file grow.

import { missedRow } from "../../../core/host/records/entity_row.ts";
import { readMeta } from "../../../core/host/store/meta.ts";
import {
  keyAfter,
  type Store,
  type StoreReader,
  type Table,
  tables,
  unlessDamaged,
} from "../../../core/store.ts";
import { lineOf, lostValue } from "../../store/row_lines.ts";
import { loadModules } from "../../store/database.ts";
import type { Cursor, InputOf } from "./protocol.ts";

/** A slice ends after so many characters, or rows. Calls wait for it, for about 2 ms. */
export const sliceMax = { length: 200_000, rows: 512 };

export interface Slice {
  readonly lines: string;
  /** Where the next slice begins; undefined after the last table. */
  readonly next: Cursor | undefined;
}

/** Some keys of a table, ascending. Without `last`, no others follow them. */
export interface KeyPage {
  readonly keys: readonly string[];
  readonly last: string | undefined;
}

/**
 * Reads the slice of a store that begins at a cursor.
 * @throws {OvidError} `store.corrupt`
 */
export function scanSlice(store: StoreReader, { table, from }: Cursor): Slice {
  const rows = store.rows(table, from, sliceMax);
  const last = rows.at(-1)?.[0];
  let lines = "";
  for (const [key, value] of rows) lines += lineOf([table, key, value ?? lostValue]);
  return { lines, next: cursorAfter(table, last) };
}

export function sliceOf(
  { table }: Cursor,
  { keys, last }: KeyPage,
  valueOf: (key: string) => string | undefined,
): Slice {
  let lines = "";
  for (const key of keys) {
    if (lines.length >= sliceMax.length) return { lines, next: { table, from: key } };
    const value = valueOf(key);
    if (value !== undefined) lines += lineOf([table, key, value]);
  }
  return { lines, next: cursorAfter(table, last) };
}

/** The cursor after the key `last`, or after the whole table if `last` is undefined. */
function cursorAfter(table: Table, last: string | undefined): Cursor | undefined {
  if (last !== undefined) return { table, from: keyAfter(last) };
  const later = tables[tables.indexOf(table) + 1];
  return later && { table: later, from: "" };
}

/** Calls `read`, and names the moment of the store that it has seen, if that is known. At one moment, replicas have equal entities. */
export function withMoment<T>(
  store: Store,
  read: () => T,
): [result: T, moment: string | undefined] {
  const momentOf = () => {
    const { position, versions: { oldest, newest }, group, bookmark } = readMeta(store, store.name);
    const isComparable = group?.unsettled === 0 && bookmark === undefined;
    return isComparable ? `${position} ${oldest} ${newest}` : undefined;
  };
  // A read that fails may end the transaction which the others share.
  const before = unlessDamaged(momentOf);
  const result = read();
  const after = unlessDamaged(momentOf);
  return [result, before === after ? before : undefined];
}

/** The value of a row that another replica cannot read, if it certainly equals the value that replica had. */
export function lendRow(
  store: Store,
  { table, key, checksum, moment }: InputOf<"row">,
): string | undefined {
  const [value, own] = withMoment(store, () => unlessDamaged(() => store.get(table, key)));
  if (value === undefined || (table === "entity" && value === missedRow)) return undefined;
  const isSameMoment = table === "entity" && own !== undefined && own === moment;
  return isSameMoment || loadModules().checksumOf(key, value) === checksum ? value : undefined;
}
