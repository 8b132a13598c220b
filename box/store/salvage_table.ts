// Copies one table of a damaged store into a draft. A row is kept only if a checksum proves it, and no other B-tree has
// sound evidence against it. Any other key that may exist is marked as lost, so that it never reads as missing.
//
// These functions run in a thread, as text, and so use nothing outside of themselves.

import type { Table } from "../../core/store.ts";
import type { Found } from "./pages.ts";
import type { Database } from "./sqlite.ts";

/** What the damaged file has of a table. Each iterable is read at most once. */
export interface TableSource {
  readonly table: Table;
  readonly rows: Iterable<Found>;
  readonly checksums: Iterable<Found>;
  /** SQLite's own index of the keys, which only `entity` has. */
  readonly keys: Iterable<Found>;
  /** Rows that may be of any table and of any age. */
  readonly candidates: Iterable<Found>;
  readonly lostChecksum: number;
  checksumOf(key: string, value: string): number;
}

/** A B-tree may have had more keys between these two. */
type Gap = [after: string, before: string];

interface Comparison {
  readonly gaps: { readonly rows: Gap[]; readonly checksums: Gap[] };
  /** The entries of the checksum table that no sound row agrees with. */
  readonly unmatched: [key: string, checksum: number][];
}

/** Copies the sound rows, and the checksums that agree with them. */
export function copySound(draft: Database, source: TableSource): Comparison {
  const { table, checksumOf, lostChecksum } = source;
  const gapsIn = (
    tree: Iterable<Found>,
    isSorted: boolean,
    take: (key: string, checksum: number, value: unknown) => boolean,
  ) => {
    const gaps: Gap[] = [];
    const end = "\uffff".repeat(8);
    let [last, open]: [string, Gap?] = [""];
    for (const found of tree) {
      const [key, checksum, value] = found ?? [];
      if (typeof key !== "string" || typeof checksum !== "number" || !take(key, checksum, value)) {
        if (open === undefined) gaps.push(open = [last, end]);
      } else if (isSorted) {
        // A wrong pointer has led to another page.
        if (key < last) gaps.push(["", end]);
        if (open !== undefined) open[1] = key;
        [last, open] = [key, undefined];
      }
    }
    return gaps;
  };
  const insert = draft.prepare(`insert or ignore into ${table} values (?, ?, ?)`);
  const rows = gapsIn(source.rows, table !== "entity", (key, checksum, value) => {
    const isSound = typeof value === "string" &&
      checksum === (value === "" && checksum === lostChecksum ? checksum : checksumOf(key, value));
    if (isSound) insert.run(key, checksum, value);
    return isSound;
  });
  const confirm = draft.prepare(`insert or replace into ${table}_checksums
    select key, checksum from ${table} where key = ? and checksum = ?`);
  const unmatched: Comparison["unmatched"] = [];
  const checksums = gapsIn(source.checksums, true, (key, checksum, value) => {
    if (value !== undefined) return false;
    const { changes } = confirm.run(key, checksum) as { changes: number };
    if (changes === 0) unmatched.push([key, checksum]);
    return true;
  });
  return { gaps: { rows, checksums }, unmatched };
}

/** Decides each key on which the two B-trees disagree. Returns false if both may have lost the same key. */
export function settleRest(
  draft: Database,
  source: TableSource,
  { gaps, unmatched }: Comparison,
): boolean {
  const { table, checksumOf, lostChecksum } = source;
  const setRow = draft.prepare(`insert or replace into ${table} values (?, ?, ?)`);
  const list = draft.prepare(`insert or replace into ${table}_checksums values (?, ?)`);
  const listed = draft.prepare(`select 1 from ${table}_checksums where key = ?`);
  const put = (key: string, checksum = lostChecksum, value = "") => {
    setRow.run(key, checksum, value);
    list.run(key, checksum);
  };
  const rest = draft.prepare(`select key, checksum from ${table}
    where key not in (select key from ${table}_checksums)`);
  rest.setReturnArrays(true);
  const unlisted = new Map(rest.all() as Comparison["unmatched"]);
  const byChecksum = new Map(Array.from(unlisted, ([key, checksum]) => [checksum, key]));
  const isIn = (gaps: Gap[], key: string) => gaps.some(([from, to]) => from <= key && key <= to);
  const wanted = new Map<string, number>();
  for (const [key, checksum] of unmatched) {
    const [own, twin] = [unlisted.get(key), byChecksum.get(checksum)];
    const bits = BigInt(own ?? 0) ^ BigInt(checksum);
    // The entry has a wrong key, or one wrong bit. Another checksum altogether means that the row is out of date.
    if (twin !== undefined && checksum !== lostChecksum) list.run(twin, checksum);
    else if (own !== undefined && (bits & bits - 1n) === 0n) list.run(key, own);
    else if (own === undefined && gaps.rows.length === 0 && isIn(gaps.checksums, key)) continue;
    else if (checksum === checksumOf(key, "")) put(key, checksum);
    else wanted.set(key, checksum);
  }
  const wantedKeys = new Map(Array.from(wanted, ([key, checksum]) => [checksum, key]));
  for (const found of wanted.size === 0 ? [] : source.candidates) {
    const [ownKey, checksum, value] = found ?? [];
    for (const key of [ownKey, wantedKeys.get(Number(checksum))]) {
      if (typeof key !== "string" || typeof value !== "string" || !wanted.has(key)) continue;
      if (checksumOf(key, value) === wanted.get(key)) put(key, wanted.get(key), value);
    }
  }
  for (const key of wanted.keys()) if (!listed.get(key)) put(key);
  for (const [key, checksum] of unlisted) {
    if (listed.get(key)) continue;
    if (isIn(gaps.checksums, key)) list.run(key, checksum);
    else if (gaps.checksums.length > 0 || !isIn(gaps.rows, key)) put(key);
    else draft.prepare(`delete from ${table} where key = ?`).run(key);
  }
  const overlaps = ([from, to]: Gap) => gaps.checksums.some((gap) => gap[0] < to && from < gap[1]);
  if (!gaps.rows.some(overlaps)) return true;
  for (const found of source.keys) {
    if (typeof found?.[0] !== "string") return false;
    if (!listed.get(found[0])) put(found[0]);
  }
  return true;
}
