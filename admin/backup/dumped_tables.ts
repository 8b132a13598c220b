// Which rows of a store a dump copies. The client moves the cursor of a scan, so any box can skip the others.

import { type Table, tables } from "../../core/store.ts";
import type { Cursor } from "../../box/operator/backup/protocol.ts";

/** The journal's records of idempotency keys, work and the index apply without the earlier rows. Those of sessions do not. */
export const dumpedTables: readonly Table[] = ["meta", "entity", "session"];

/**
 * A cursor past all rows. A scan must end with the last table, where its box waits until it has logged all that the
 * scan has seen.
 */
const afterAllRows: Cursor = { table: tables.at(-1) ?? "indexed", from: "\uffff" };

/** The first cursor from this one on that a dump needs. */
export function dumpedFrom(cursor: Cursor): Cursor {
  if (dumpedTables.includes(cursor.table)) return cursor;
  const table = tables.slice(tables.indexOf(cursor.table)).find((each) =>
    dumpedTables.includes(each)
  );
  if (table !== undefined) return { table, from: "" };
  const isAtEnd = cursor.table === afterAllRows.table && cursor.from > afterAllRows.from;
  return isAtEnd ? cursor : afterAllRows;
}
