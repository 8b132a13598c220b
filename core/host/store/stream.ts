// Copies the data of a store while they change: for a replica, for a move, or for a change of shards. The copy comes in
// chunks, and a bookmark says how far it is. Each chunk has:
//
//   the records since the bookmark's position, but none of an entity that is still to be copied
//   the next rows in the order of their keys, as they are after these records
//
// So after each chunk the copy is exact up to some key, and each record counts once. The source needs only the bookmark
// and its latest records. A copy therefore goes on after a crash of the target, or with another replica as its source.

import { firstStringOf, readJson } from "../../data/json.ts";
import { isStoreError, keyAfter, rowKeyOf, sortable, textOfRowKey } from "../../store.ts";
import { isLedgerRecord } from "../records/ledger.ts";
import { isAttrsRecord } from "../records/recorded_attrs.ts";
import { formatRowRecord, isEntityRow, parseEntityRow } from "../records/row_records.ts";
import { type CopiedTable, copiedTables, recordOf } from "./export.ts";
import type { KeyedData } from "./keyed_data.ts";

/** How far a copy is. Its target keeps this as text. */
export interface Bookmark {
  /** The number of the source's records that the copy follows from. */
  position: number;
  /** The index of the table that is being copied, and its first key that has not been. */
  table: number;
  from: string;
  /** The record of the attrs that count at this position. */
  attrs?: string | undefined;
  /** The source's `Meta.drops` when the copy began. */
  drops?: number | undefined;
}

export const parseBookmark = (text: string): Bookmark => readJson(text) as Bookmark;

/** The bookmark of a copy that has no row yet. */
export const firstBookmark = (position: number): Bookmark => ({ position, table: 0, from: "" });

/** The bookmark of a copy that has all rows. */
export const lastBookmark = (position: number): Bookmark => (
  { position, table: copiedTables.length, from: "" }
);

export interface Chunk {
  readonly records: string[];
  readonly bookmark: Bookmark;
  /** Whether the copy lacks anything after this chunk. */
  readonly hasMore: boolean;
}

export interface ChunkOptions {
  /** The name under which the later records are pinned. */
  readonly reader: string;
  /** The approximate characters of rows in a chunk. */
  readonly length: number;
  /** The entities whose rows are wanted; default: all. */
  readonly isMine?: (key: string) => boolean;
}

/** The records of a chunk may be so many times longer than its rows. A copy must read them faster than they come. */
const recordsFactor = 3;

const keysAtOnce = 128;

/** What it costs to look at a key, in characters. */
const keyCost = 64;

/**
 * The next chunk; `gone` if the source no longer has the records since the bookmark, `ahead` if it has not reached that.
 *
 * @throws {OvidError} `store.corrupt`
 */
export function readChunk(
  data: KeyedData,
  after: Bookmark,
  options: ChunkOptions,
): Chunk | "gone" | "ahead" {
  const { rules } = data.options;
  const log = data.keepLog();
  if (after.position > log.end) return "ahead";
  if (!rules.hasRecordsAfter(after.position, log.base)) return "gone";
  // The chunk may be lost on its way.
  log.pin(options.reader, after.position);
  const bookmark = { ...after };
  const records: string[] = [];
  let length = 0;
  while (bookmark.position < log.end) {
    if (length > recordsFactor * options.length) return { records, bookmark, hasMore: true };
    const record = log.after(bookmark.position++);
    if (record === undefined || !isCopied(record, after)) continue;
    if (isAttrsRecord(record)) bookmark.attrs = record;
    records.push(record);
    length += record.length;
  }
  if (bookmark.table < copiedTables.length) {
    try {
      scanRows(data, bookmark, options, records);
    } catch (error) {
      if (!isStoreError(error) || bookmark.from === after.from) throw error;
      // Another replica may be able to go on from the damaged row.
      data.damaged(error);
    }
    bookmark.position = rules.positionAfterScan(after.position, log.end);
  }
  return { records, bookmark, hasMore: bookmark.table < copiedTables.length };
}

/** Skips records of entities that the scan has not reached: their rows will include them. Ledger rows just overwrite. */
function isCopied(record: string, { table, from }: Bookmark): boolean {
  if (table > 0) return true;
  if (!isLedgerRecord(record)) return rowKeyOf(firstStringOf(record)) < from;
  return !isEntityRow(record) || rowKeyOf(parseEntityRow(record)[0]) < from;
}

/** Adds the next rows to `records`, and moves the bookmark beyond them. */
function scanRows(
  data: KeyedData,
  bookmark: Bookmark,
  options: ChunkOptions,
  records: string[],
): void {
  const { limits, rules } = data.options;
  let room = options.length;
  let count = limits.rows;
  for (let table; (table = copiedTables[bookmark.table]);) {
    const keys = keysFrom(data, table, bookmark.from);
    if (keys.length === 0) [bookmark.table, bookmark.from] = [bookmark.table + 1, ""];
    for (const key of keys) {
      if (room <= 0 || count-- === 0) return void (bookmark.from = rules.resumeAt(key));
      room -= keyCost;
      for (const record of recordsOfRow(data, table, key, options)) {
        records.push(record);
        room -= record.length;
      }
      bookmark.from = keyAfter(key);
    }
  }
}

function keysFrom(
  { entities, rows, ledger }: KeyedData,
  table: CopiedTable,
  from: string,
): string[] {
  if (table === "entity") return entities.keys(from, keysAtOnce);
  // Forgotten idempotency keys sort first.
  const first = table === "answer" ? sortable(ledger.generations.keys - 1) : "";
  return rows.keys(table, from > first ? from : first, keysAtOnce);
}

function recordsOfRow(
  { entities, rows, ledger, group }: KeyedData,
  table: CopiedTable,
  rowKey: string,
  { isMine }: ChunkOptions,
): string[] {
  const key = table === "entity" ? textOfRowKey(rowKey) : undefined;
  if (key !== undefined && isMine?.(key) === false) return [];
  const value = key === undefined ? rows.get(table, rowKey) : entities.rowOf(key);
  const record = recordOf(ledger, table, rowKey, value);
  if (record === undefined) return [];
  const isUnsettled = key !== undefined && group?.isUnsettled(key);
  return isUnsettled ? [record, formatRowRecord("unsettled", key)] : [record];
}
