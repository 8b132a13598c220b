// Reads what is sound of a slice that has damage, while the store is in use. A table and its checksum table are read apart,
// since one of them is enough to know the keys. Any row that may exist and cannot be proven is marked as lost.

import { isDerived } from "../../../core/host/store/lost_rows.ts";
import { metaKey } from "../../../core/host/store/meta.ts";
import { storeError, type Table, unlessDamaged } from "../../../core/store.ts";
import type { FileStore } from "../../store/folder.ts";
import { lostValue } from "../../store/row_lines.ts";
import { loadModules, type SqliteReader } from "../../store/sqlite.ts";
import type { Cursor } from "./protocol.ts";
import { type Page, type Slice, sliceOf } from "./scan.ts";

/** The sizes of the pages that are tried. A long one may meet damage in both B-trees, at different keys. */
const pageSizes = [256, 8];

/** What the two B-trees have of one key. */
interface Evidence {
  /** The row, if it fits its own checksum. */
  readonly sound: { readonly value: string; readonly checksum: number } | undefined;
  /** The entry of the checksum table; null if it has none, and undefined if it cannot be read. */
  readonly listed: number | null | undefined;
}

/** @throws {OvidError} `store.corrupt` if the metadata are lost, or the keys of the lost rows are unknown. */
export function scanDamagedSlice(store: FileStore, cursor: Cursor): Slice {
  const [{ table }, { reader }] = [cursor, store];
  if (reader === undefined) throw storeError(store.path, "it is closed");
  if (isDerived(table, "")) {
    // The copy builds this table again. No transaction overwrites a row with this key.
    return sliceOf(cursor, { keys: [lostValue], last: undefined }, () => lostValue);
  }
  const page = pageAt(reader, cursor);
  if (page === undefined) {
    throw storeError(store.path, `table ${table} has lost rows whose keys are unknown`);
  }
  const strays = straysIn(page.keys.values().map((key) => evidenceOf(reader, table, key)));
  return sliceOf(cursor, page, (key) => {
    const value = provenValue(evidenceOf(reader, table, key), strays);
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

function evidenceOf(reader: SqliteReader, table: Table, key: string): Evidence {
  const find = (columns: string) =>
    unlessDamaged(() => reader.unchecked(`select ${columns} where key = ?`, key));
  const [checksum, value] = find(`checksum, value from ${table}`)?.[0] ?? [];
  const entries = reader.hasChecksumTables ? find(`checksum from ${table}_checksums`) : undefined;
  const listed = entries?.[0]?.[0];
  const isSound = typeof value === "string" && loadModules().checksumOf(key, value) === checksum;
  return {
    sound: isSound ? { value, checksum: Number(checksum) } : undefined,
    listed: entries?.length === 0
      ? null
      : Number.isSafeInteger(listed)
      ? Number(listed)
      : undefined,
  };
}

/** The checksums of the sound rows whose entries in the checksum table have got a wrong key. */
function straysIn(page: Iterable<Evidence>): Set<unknown> {
  const [unlisted, unmatched] = [new Set(), new Set()];
  for (const { sound, listed } of page) {
    if (sound === undefined) unmatched.add(listed);
    else if (listed === null) unlisted.add(sound.checksum);
  }
  return unlisted.intersection(unmatched);
}

/** The value of a row, or the mark of a lost one; undefined if the key itself is the damage. */
function provenValue(
  { sound, listed }: Evidence,
  strays: ReadonlySet<unknown>,
): string | undefined {
  if (listed === undefined) return sound?.value ?? lostValue;
  if (sound === undefined) {
    return listed === null || strays.has(listed) ? undefined : `${lostValue} ${listed}`;
  }
  if (listed === null) return strays.has(sound.checksum) ? sound.value : lostValue;
  // The entry may have one wrong bit. Another checksum altogether means that the row is out of date.
  const bits = BigInt(sound.checksum) ^ BigInt(listed);
  return (bits & bits - 1n) === 0n ? sound.value : `${lostValue} ${listed}`;
}
