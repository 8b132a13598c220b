// Reads what is sound of a slice that has damage, while the store is in use. A table and its checksum table are read apart,
// since one of them is enough to know the keys. The rows are judged as in a salvage, and those that SQLite cannot reach
// are taken from the file's pages. Any row that may exist and cannot be proven is marked as lost.

import { isDerived } from "../../../core/host/store/lost_rows.ts";
import { metaKey } from "../../../core/host/store/meta.ts";
import { storeError, type Table, unlessDamaged } from "../../../core/store.ts";
import { lostChecksum } from "../../../core/store_check.ts";
import type { FileStore } from "../../store/folder.ts";
import { type Pages, pagesOf, type RecoveredRow } from "../../store/pages.ts";
import { lostValue } from "../../store/row_lines.ts";
import { type Comparison, judgeRows } from "../../store/salvage_table.ts";
import { loadModules, type SqliteReader } from "../../store/sqlite.ts";
import type { Cursor } from "./protocol.ts";
import { type Page, type Slice, sliceOf } from "./scan.ts";

/** The sizes of the pages that are tried. A long one may meet damage in both B-trees, at different keys. */
const pageSizes = [256, 8];

/** How many pages of the file one slice adds to a {@linkcode RowFinder}. */
const indexedPagesMax = 256;

/**
 * Finds the rows of a file by their checksums, without its B-trees. The file may change meanwhile: a row that has moved is
 * not found, and only its present checksum proves one that is.
 */
export class RowFinder {
  readonly #pages: Pages;
  readonly #places = new (loadModules().DatabaseSync)(":memory:");
  /** The first page that `#places` lacks. Page 1 has only the schema. */
  #next = 2;

  constructor(file: Deno.FsFile) {
    this.#pages = pagesOf(file);
    this.#places.exec("create table place (sum, page, primary key (sum, page)) without rowid");
  }

  /** The rows of the pages that have these checksums. Undefined while more calls are needed to index the file. */
  find(checksums: readonly number[]): Iterable<RecoveredRow> | undefined {
    const insert = this.#places.prepare("insert or ignore into place values (?, ?)");
    for (let left = indexedPagesMax; this.#next <= this.#pages.count; this.#next++) {
      if (left-- === 0) return undefined;
      for (const [, checksum, value] of this.#pages.rowsOn(this.#next)) {
        if (value) insert.run(checksum, this.#next);
      }
    }
    const sql = `select distinct page from place where sum in (${checksums})`;
    const places = this.#places.prepare(sql).all() as { page: number }[];
    return places.values().flatMap(({ page }) => this.#pages.rowsOn(page));
  }

  close(): void {
    this.#places.close();
  }
}

/**
 * While the finder indexes the file, the slice is empty, and the cursor stays.
 *
 * @throws {OvidError} `store.corrupt` if the metadata are lost, or the keys of the lost rows are unknown.
 */
export function scanDamagedSlice(store: FileStore, cursor: Cursor, finder: RowFinder): Slice {
  const { table } = cursor;
  const { reader } = store;
  if (reader === undefined) throw storeError(store.path, "it is closed");
  if (isDerived(table, "")) {
    // The copy builds this table again. No transaction overwrites a row with this key.
    return sliceOf(cursor, { keys: [lostValue], last: undefined }, () => lostValue);
  }
  const page = pageAt(reader, cursor);
  if (page === undefined) {
    throw storeError(store.path, `table ${table} has lost rows whose keys are unknown`);
  }
  const values = provenValues(reader, table, page.keys, finder);
  if (values === undefined) return { lines: "", next: cursor };
  return sliceOf(cursor, page, (key) => {
    const value = values.get(key);
    if (table !== "meta" || isDerived(table, key)) return value;
    // Beside the metadata and the digest, this table has only notes without a value.
    if (key !== metaKey) return value && "";
    const meta = value?.startsWith(lostValue) === false ? value : store.meta;
    if (meta === undefined) throw storeError(store.path, "its metadata are lost");
    return meta;
  });
}

/** The keys that either B-tree has; undefined if neither can be read. */
function pageAt(reader: SqliteReader, { table, from }: Cursor): Page | undefined {
  for (const size of pageSizes) {
    const pages = [table, ...reader.hasChecksumTables ? [`${table}_checksums`] : []].flatMap(
      (name) => {
        const sql = `select key from ${name} where key >= ? order by key limit ${size}`;
        const found = unlessDamaged(() => reader.unchecked(sql, from))?.flat();
        const keys = found?.filter(isKey).filter((key) => key >= from) ?? [];
        if (found === undefined || found.length - keys.length > 1) return [];
        return { keys, last: found.length === size ? keys.at(-1) : undefined };
      },
    );
    if (pages.length === 0) continue;
    const [last] = pages.flatMap(({ last }) => last ?? []).sort();
    const keys = [...new Set(pages.flatMap(({ keys }) => keys))].sort();
    return { keys: keys.filter((key) => last === undefined || key <= last), last };
  }
}

const isKey = (key: unknown): key is string => typeof key === "string" && !/[\t\n]/.test(key);

/** The value of each row, or the mark of a lost one; undefined while the finder is not ready. */
function provenValues(
  reader: SqliteReader,
  table: Table,
  keys: readonly string[],
  finder: RowFinder,
): Map<string, string> | undefined {
  const { checksumOf } = loadModules();
  const values = new Map<string, string>();
  const unsound: RecoveredRow[] = [];
  const gaps: Comparison["gaps"] = { rows: [], checksums: [] };
  const comparison: Comparison = { gaps, unmatched: [], unlisted: new Map() };
  for (const key of keys) {
    const find = (columns: string) =>
      unlessDamaged(() => reader.unchecked(`select ${columns} where key = ?`, key));
    const [checksum, value] = find(`checksum, value from ${table}`)?.[0] ?? [];
    const entries = reader.hasChecksumTables ? find(`checksum from ${table}_checksums`) : undefined;
    const listed = entries?.[0]?.[0];
    if (typeof value === "string" && checksumOf(key, value) === checksum) {
      values.set(key, value);
      if (listed === checksum) continue;
      comparison.unlisted.set(key, Number(checksum));
    } else if (typeof value === "string") unsound.push([key, null, value]);
    if (Number.isSafeInteger(listed)) comparison.unmatched.push([key, Number(listed)]);
    else if (entries?.length !== 0) {
      gaps.checksums.push([key, key]);
      values.getOrInsert(key, lostValue);
    }
  }
  let isReady = true;
  function* candidates(checksums: readonly number[]) {
    const found = finder.find(checksums);
    isReady = found !== undefined;
    yield* unsound;
    yield* found ?? [];
  }
  for (const [key, verdict] of judgeRows(comparison, { candidates, checksumOf, lostChecksum })) {
    if (verdict.kind === "found") values.set(key, verdict.value);
    if (verdict.kind === "lost") values.set(key, `${lostValue} ${verdict.checksum ?? ""}`.trim());
  }
  return isReady ? values : undefined;
}
