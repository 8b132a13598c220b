// The rows of a store as lines of text: the table, the key and the value, between tabs. The line of a deleted row has no
// value. Neither a key nor a value has a tab or a line feed.

import {
  type Change,
  keysIn,
  rowsIn,
  type StoreReader,
  type Table,
  tables,
  valueUnlessLost,
} from "../../core/store.ts";
import { missedRow } from "../../core/host/records/entity_row.ts";

/** The value of a row that cannot be read. A space and the checksum that the row has had may follow. */
export const lostValue = "!lost";

export const isMarkedLost = ([table, , value]: Change): boolean =>
  value?.startsWith(lostValue) || (table === "entity" && value === missedRow);

export function checksumOfLost(value: string | null): number | undefined {
  return value?.startsWith(`${lostValue} `) ? Number(value.slice(lostValue.length)) : undefined;
}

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

/** The same, where a row that a salvage has lost is marked, and is no error. */
export function* linesWithLostOf(view: StoreReader): Generator<string, void> {
  for (const table of tables) {
    for (const key of keysIn(view, table)) {
      yield lineOf([table, key, valueUnlessLost(view, table, key) ?? lostValue]);
    }
  }
}
