// Copies a store while it changes: for a replica, a move, or a change of shards. The copy is sent
// in chunks, and a "bookmark" is its resume point. Each chunk has:
//
//   1. The records since the bookmark's position, except for entities that are not copied yet.
//   2. The next rows in key order, as they are after those records.
//
// So after each chunk the copy is exact up to some key, and each record takes effect once. The
// source needs only the bookmark and its own latest records. A copy can therefore resume after a
// crash of the target, or with another replica as its source.

import { firstStringOf, readJson } from "../../data/json.ts";
import { isStoreError, keyAfter, rowKeyOf, sortable, textOfRowKey } from "../../store.ts";
import { isLedgerRecord } from "../records/ledger.ts";
import { isAttrsRecord } from "../records/recorded_attrs.ts";
import { formatRowRecord, isEntityRow, parseEntityRow } from "../records/row_records.ts";
import { type CopiedTable, copiedTables, recordOf } from "./export.ts";
import type { KeyedData } from "./keyed_data.ts";
import { goesWith, isOwnedKey } from "../../contract/owned_keys.ts";

/** The resume point of a copy. The target stores it as JSON. */
export interface Bookmark {
  /** How many of the source's records the copied rows reflect. */
  position: number;
  /** The current table, as an index into `copiedTables`. Its scan resumes at the key `from`. */
  table: number;
  from: string;
  /** The record of the agent's attrs that are in effect at `position`. */
  attrs?: string | undefined;
  /** The source's `Meta.drops` when the copy began. Dropping lost rows invalidates the copy. */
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
  /** The name under which the source's `RecordLog` retains records for this copy. */
  readonly reader: string;
  /** The approximate characters of rows in a chunk. */
  readonly length: number;
  /** The entities whose rows are wanted; default: all. */
  readonly isMine?: (key: string) => boolean;
}

/**
 * A chunk's budget for records, as a multiple of its budget for rows. To catch up, a copy must read
 * records faster than the agent appends them.
 */
const recordsFactor = 3;

const keysAtOnce = 128;

/** The characters charged to a chunk for each scanned key, so that skipped rows count too. */
const keyCost = 64;

/**
 * Reads the chunk that follows a bookmark. Returns `gone` if the source no longer has the records
 * since the bookmark, and `ahead` if the bookmark is ahead of the source.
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
  // Retain the records from the old position on, since this chunk may be lost and requested again.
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
      // Send the rows before the damaged one. The copy may resume there from another replica.
      data.damaged(error);
    }
    bookmark.position = rules.positionAfterScan(after.position, log.end);
  }
  return { records, bookmark, hasMore: bookmark.table < copiedTables.length };
}

/**
 * Whether a record belongs in the chunk. A record of an entity that the scan has not reached is
 * skipped, since the row will include it. Ledger records are always sent: rows that are copied
 * later just overwrite their effect.
 */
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
  let lengthLeft = options.length;
  let count = limits.rows;
  for (let table; (table = copiedTables[bookmark.table]);) {
    const keys = keysFrom(data, table, bookmark.from);
    if (keys.length === 0) [bookmark.table, bookmark.from] = [bookmark.table + 1, ""];
    for (const key of keys) {
      if (lengthLeft <= 0 || count-- === 0) return void (bookmark.from = rules.resumeAt(key));
      lengthLeft -= keyCost;
      for (const record of recordsOfRow(data, table, key, options)) {
        records.push(record);
        lengthLeft -= record.length;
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
  if (table === "entity") return entities.allKeys(from, keysAtOnce);
  // Skip the expired generations of idempotency keys, which sort first.
  const first = table === "answer" ? sortable(ledger.oldestKeyGeneration) : "";
  return rows.keys(table, from > first ? from : first, keysAtOnce);
}

function recordsOfRow(
  data: KeyedData,
  table: CopiedTable,
  rowKey: string,
  { isMine }: ChunkOptions,
): string[] {
  const { entities, rows, group, hasOwned } = data;
  const key = table === "entity" ? textOfRowKey(rowKey) : undefined;
  if (key !== undefined && isMine !== undefined) {
    if (!(hasOwned && isOwnedKey(key) ? goesWith(key, isMine) : isMine(key))) return [];
  }
  const value = key === undefined ? rows.get(table, rowKey) : entities.rowOf(key);
  const record = recordOf(data, table, rowKey, value);
  if (record === undefined) return [];
  const isUnsettled = key !== undefined && group?.isUnsettled(key);
  return isUnsettled ? [record, formatRowRecord("unsettled", key)] : [record];
}
