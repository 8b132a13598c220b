// The rows of a store as lines of text: the table, the key and the value, between tabs. The line of a deleted row has no
// value. Neither a key nor a value has a tab or a line feed.

import { type RowChange, tables } from "../../core/store.ts";
import { isLostEntity, missedRow } from "../../core/host/records/entity_row.ts";

/** The value of an unreadable row. A space and the row's original checksum may follow. */
export const lostValue = "!lost";

export const isMarkedLost = ([table, , value]: RowChange): boolean =>
  value?.startsWith(lostValue) || (table === "entity" && value === missedRow);

/** Whether a row is marked as lost, or is an entity that was lost before an earlier restore. */
export const isLoss = (change: RowChange): boolean =>
  isMarkedLost(change) || (change[0] === "entity" && isLostEntity(change[2]));

export function checksumOfLost(value: string | null): number | undefined {
  return value?.startsWith(`${lostValue} `) ? Number(value.slice(lostValue.length)) : undefined;
}

export const lineOf = ([table, key, value]: RowChange): string =>
  value === null ? `${table}\t${key}\n` : `${table}\t${key}\t${value}\n`;

/** Reads a line without its line feed. */
export function parseLine(line: string): RowChange {
  const keyAt = line.indexOf("\t") + 1;
  const table = tables.find((name) => name.length === keyAt - 1 && line.startsWith(name));
  if (table === undefined) {
    throw new Error(`Cannot copy a store: ${JSON.stringify(line.slice(0, 80))} is not a row`);
  }
  const keyEnd = line.indexOf("\t", keyAt);
  if (keyEnd < 0) return [table, line.slice(keyAt), null];
  return [table, line.slice(keyAt, keyEnd), line.slice(keyEnd + 1)];
}
