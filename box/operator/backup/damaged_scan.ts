// Reads the intact rows of a damaged slice, while the store is in use. A table and its checksum table are read
// separately, since one of them is enough to know the keys. The rows are judged as in a salvage, and those that SQLite
// cannot reach are taken from the file's pages. Any row that may exist and cannot be proven is marked as lost.

import { isDerived } from "../../../core/host/store/lost_rows.ts";
import { metaKey } from "../../../core/host/store/meta.ts";
import { storeError, type Table, unlessDamaged } from "../../../core/store.ts";
import { lostChecksum } from "../../../core/store_check.ts";
import type { FileStore } from "../../store/folder.ts";
import { type Pages, pagesOf, type RecoveredRow } from "../../store/pages.ts";
import { lostValue } from "../../store/row_lines.ts";
import { type ChecksumComparison, judgeRows } from "../../store/salvage_table.ts";
import { loadModules } from "../../store/database.ts";
import type { SqliteReader } from "../../store/sqlite.ts";
import type { Cursor } from "./protocol.ts";
import { type KeyPage, type Slice, sliceMax, sliceOf } from "./scan.ts";

/** The numbers of keys that are tried for a page. A long page may meet damage in both B-trees, at different keys. */
const pageSizes = [256, 8];

/** How many pages of the file one slice adds to a {@linkcode RowFinder}. */
const indexedPagesMax = 256;

/** The first page with rows. Page 1 has only the schema. */
const firstRowPage = 2;

/**
 * Finds the rows of a file by their checksums, without its B-trees. The file may change meanwhile: a row that has moved is
 * not found, and only its present checksum proves one that is.
 */
export class RowFinder {
  readonly #pages: Pages;
  readonly #places = new (loadModules().DatabaseSync)(":memory:");
  /** The first page that `#places` lacks. */
  #next = firstRowPage;

  constructor(file: Deno.FsFile) {
    this.#pages = pagesOf(file);
    this.#places.exec(
      "create table place (sum, page, length, primary key (sum, page)) without rowid",
    );
  }

  /** The length of the value with this checksum; 0 if it is not indexed. */
  lengthOf(checksum: number): number {
    const found = this.#places.prepare("select length from place where sum = ?").get(checksum);
    return (found as { length: number } | undefined)?.length ?? 0;
  }

  /**
   * Yields the rows of the pages that have these checksums. Returns false if some may be missing: call it again then.
   */
  *find(checksums: readonly number[]): Generator<RecoveredRow, boolean> {
    if (this.#indexMore()) return false;
    const sql = `select distinct page from place where sum in (${checksums})`;
    const places = this.#places.prepare(sql).all() as { page: number }[];
    for (const { page } of places) yield* this.#pages.rowsOn(page);
    if (this.#pages.confirmBadPages()) return true;
    // A page that failed only temporarily may hold part of any row, so index the file again.
    this.#next = firstRowPage;
    return false;
  }

  /** Indexes the next pages. Returns false if all are indexed already. */
  #indexMore(): boolean {
    if (this.#next > this.#pages.count) return false;
    const insert = this.#places.prepare("insert or ignore into place values (?, ?, ?)");
    for (const end = this.#next + indexedPagesMax; this.#next < end; this.#next++) {
      for (const [, checksum, value] of this.#pages.rowsOn(this.#next)) {
        if (value) insert.run(checksum, this.#next, String(value).length);
      }
    }
    return true;
  }

  close(): void {
    this.#places.close();
  }
}

/**
 * Reads a slice of a damaged store. While the finder indexes the file, the slice is empty, and the cursor stays.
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
  const proven = provePage(reader, table, page, finder);
  if (proven === undefined) return { lines: "", next: cursor };
  return sliceOf(cursor, proven, (key) => {
    const value = proven.values.get(key);
    if (table !== "meta" || isDerived(table, key)) return value;
    // Beside the metadata and the digest, this table has only notes without a value.
    if (key !== metaKey) return value && "";
    const meta = value?.startsWith(lostValue) === false ? value : store.meta;
    if (meta === undefined) throw storeError(store.path, "its metadata are lost");
    return meta;
  });
}

/** The keys that either B-tree has; undefined if neither can be read. */
function pageAt(reader: SqliteReader, { table, from }: Cursor): KeyPage | undefined {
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

/**
 * As much of a page as fits a slice, with the value of each row, or the mark of a lost one. Undefined while the finder is
 * not ready. Of the later rows only the checksums are compared, since they may explain a wrong key.
 */
function provePage(
  reader: SqliteReader,
  table: Table,
  page: KeyPage,
  finder: RowFinder,
): KeyPage & { readonly values: Map<string, string> } | undefined {
  const { checksumOf } = loadModules();
  const values = new Map<string, string>();
  const unsound: RecoveredRow[] = [];
  const gaps: ChecksumComparison["gaps"] = { rows: [], checksums: [] };
  const comparison: ChecksumComparison = { gaps, unmatched: [], unlisted: new Map() };
  const keys: string[] = [];
  const needed = new Set<unknown>();
  let length = 0;
  for (const key of page.keys) {
    const fits = length < sliceMax.length;
    const find = (columns: string) =>
      unlessDamaged(() => reader.unchecked(`select ${columns} where key = ?`, key));
    const [checksum, value] = find(`checksum, ${fits ? "value" : "''"} from ${table}`)?.[0] ?? [];
    const entries = reader.hasChecksumTables ? find(`checksum from ${table}_checksums`) : undefined;
    const listed = entries?.[0]?.[0];
    if (fits) {
      keys.push(key);
      needed.add(listed);
      length += Math.max(String(value).length, finder.lengthOf(Number(listed)));
    }
    if (typeof value === "string" && (!fits || checksumOf(key, value) === checksum)) {
      values.set(key, value);
      if (listed === checksum) continue;
      if (Number.isSafeInteger(checksum)) comparison.unlisted.set(key, Number(checksum));
    } else if (typeof value === "string") unsound.push([key, null, value]);
    if (Number.isSafeInteger(listed)) comparison.unmatched.push([key, Number(listed)]);
    else if (entries?.length !== 0) {
      gaps.checksums.push([key, key]);
      values.getOrInsert(key, lostValue);
    }
  }
  let isReady = true;
  function* candidates(checksums: readonly number[]) {
    yield* unsound;
    isReady = yield* finder.find(checksums.filter((checksum) => needed.has(checksum)));
  }
  for (const [key, verdict] of judgeRows(comparison, { candidates, checksumOf, lostChecksum })) {
    if (verdict.kind === "found") values.set(key, verdict.value);
    if (verdict.kind === "lost") values.set(key, `${lostValue} ${verdict.checksum ?? ""}`.trim());
  }
  const last = keys.length < page.keys.length ? keys.at(-1) : page.last;
  return isReady ? { keys, last, values } : undefined;
}
