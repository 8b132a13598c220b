// Reads the rows of a store in slices, between the steps of its box. It holds no transaction open, so a backup that pauses
// makes no file grow.

import { keyAfter, type StoreReader, tables } from "../../core/store.ts";
import { lineOf } from "../store/row_lines.ts";
import type { Cursor } from "./protocol.ts";

/** A slice ends after so many characters, or rows. That takes about 10 ms. */
const slice = { length: 400_000, rows: 2048 };

/** @throws {OvidError} `store.corrupt` */
export function scanSlice(
  store: StoreReader,
  { table, from }: Cursor,
): { lines: string; next?: Cursor } {
  const keys = store.keys(table, from, slice.rows);
  let lines = "";
  for (const key of keys) {
    if (lines.length >= slice.length) return { lines, next: { table, from: key } };
    lines += lineOf([table, key, store.get(table, key) ?? null]);
  }
  const [last, later] = [keys[slice.rows - 1], tables[tables.indexOf(table) + 1]];
  if (last !== undefined) return { lines, next: { table, from: keyAfter(last) } };
  return later === undefined ? { lines } : { lines, next: { table: later, from: "" } };
}
