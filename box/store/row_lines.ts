// The rows of a store as lines of text: the table, the key and the value, between tabs. The line of a deleted row has no
// value. Neither a key nor a value has a tab or a line feed.

import { type Change, rowsIn, type StoreReader, type Table, tables } from "../../core/store.ts";

export const lineOf = ([table, key, value]: Change): string =>
  value === null ? `${table}\t${key}\n` : `${table}\t${key}\t${value}\n`;

/** Reads a line without its line feed. */
export function parseLine(line: string): Change {
  const [table, key, value = null] = line.split("\t") as [Table, string?, string?];
  if (tables.includes(table) && key !== undefined) return [table, key, value];
  throw new Error(`Cannot copy a store: ${JSON.stringify(line.slice(0, 80))} is not a row`);
}

export function* linesOf(view: StoreReader): Generator<string, void> {
  for (const row of rowsIn(view)) yield lineOf(row);
}
