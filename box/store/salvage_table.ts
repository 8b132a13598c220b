// Copies one table of a damaged store into a draft. A row is kept only if its checksum matches, and
// no intact B-tree contradicts it. Any other key that may exist is marked as lost, so that it never
// reads as missing.
//
// These functions are sent to a thread as source code, so they must be self-contained.

import type { Table } from "../../core/store.ts";
import type { RecoveredRow } from "./pages.ts";
import type { Database } from "./database.ts";

/** The inputs of {@linkcode judgeRows} besides the comparison. */
interface Evidence {
  /** Candidate rows, possibly stale or of another table. Only these checksums are needed. */
  candidates(checksums: readonly number[]): Iterable<RecoveredRow>;
  readonly lostChecksum: number;
  checksumOf(key: string, value: string): number;
}

/** A table's B-trees in the damaged file. Each iterable is read at most once. */
interface TableSource extends Evidence {
  readonly table: Table;
  readonly rows: Iterable<RecoveredRow>;
  readonly checksums: Iterable<RecoveredRow>;
  /** Whether the table has row ids. If so, `rows` are not in key order. */
  readonly hasRowIds: boolean;
  /** SQLite's own index of the keys, which only a table with row ids has. */
  readonly keys: Iterable<RecoveredRow>;
}

/** A key range in which a damaged B-tree may have lost keys. */
type Gap = [after: string, before: string];

export interface ChecksumComparison {
  readonly gaps: { readonly rows: Gap[]; readonly checksums: Gap[] };
  /** The entries of the checksum table that match no intact row. */
  readonly unmatched: [key: string, checksum: number][];
  /** The checksums of the intact rows that match no entry of the checksum table, by key. */
  readonly unlisted: Map<string, number>;
}

type Verdict =
  /** The row read from this table is correct (`sound`), or belongs to another table (`foreign`). */
  | { readonly kind: "sound" | "foreign"; readonly checksum: number }
  | { readonly kind: "found"; readonly checksum: number; readonly value: string }
  /** The row is lost. `checksum` is its original checksum, if that is known. */
  | { readonly kind: "lost"; readonly checksum?: number };

/** Copies the intact rows and their matching checksum entries, and returns the discrepancies. */
export function copySound(draft: Database, source: TableSource): ChecksumComparison {
  const { table, checksumOf, lostChecksum } = source;
  const gapsIn = (
    tree: Iterable<RecoveredRow>,
    isSorted: boolean,
    take: (key: string, checksum: number, value: unknown) => boolean,
  ) => {
    const gaps: Gap[] = [];
    const end = "\uffff".repeat(8);
    let last = "";
    let open: Gap | undefined;
    for (const found of tree) {
      const [key, checksum, value] = found ?? [];
      if (typeof key !== "string" || typeof checksum !== "number" || !take(key, checksum, value)) {
        if (open === undefined) gaps.push(open = [last, end]);
      } else if (isSorted) {
        // Keys out of order mean that a damaged pointer has led to the wrong page.
        if (key < last) gaps.push(["", end]);
        if (open !== undefined) open[1] = key;
        [last, open] = [key, undefined];
      }
    }
    return gaps;
  };
  const insert = draft.prepare(`insert or ignore into ${table} values (?, ?, ?)`);
  const rows = gapsIn(source.rows, !source.hasRowIds, (key, checksum, value) => {
    const isSound = typeof value === "string" &&
      checksum === (value === "" && checksum === lostChecksum ? checksum : checksumOf(key, value));
    if (isSound) insert.run(key, checksum, value);
    return isSound;
  });
  const confirm = draft.prepare(`insert or replace into ${table}_checksums
    select key, checksum from ${table} where key = ? and checksum = ?`);
  const unmatched: ChecksumComparison["unmatched"] = [];
  const checksums = gapsIn(source.checksums, true, (key, checksum, value) => {
    if (value !== undefined) return false;
    const { changes } = confirm.run(key, checksum) as { changes: number };
    if (changes === 0) unmatched.push([key, checksum]);
    return true;
  });
  const rest = draft.prepare(`select key, checksum from ${table}
    where key not in (select key from ${table}_checksums)`);
  rest.setReturnArrays(true);
  const unlisted = new Map(rest.all() as ChecksumComparison["unmatched"]);
  return { gaps: { rows, checksums }, unmatched, unlisted };
}

/**
 * Gives a verdict on each key on which a table and its checksum table disagree, for a salvage or a
 * backup. A key that exists only through damage gets no verdict.
 */
export function judgeRows(
  { gaps, unmatched, unlisted }: ChecksumComparison,
  { candidates, checksumOf, lostChecksum }: Evidence,
): Map<string, Verdict> {
  const verdicts = new Map<string, Verdict>();
  const byChecksum = new Map(Array.from(unlisted, ([key, checksum]) => [checksum, key]));
  const isIn = (gaps: Gap[], key: string) => gaps.some(([from, to]) => from <= key && key <= to);
  const wanted = new Map<string, number>();
  for (const [key, checksum] of unmatched) {
    const own = unlisted.get(key);
    const twin = checksum === lostChecksum ? undefined : byChecksum.get(checksum);
    const bits = BigInt(own ?? 0) ^ BigInt(checksum);
    // Keep the row if its entry in the checksum table differs only in the key, or in one bit of the
    // checksum. Otherwise the row is an outdated version.
    if (twin !== undefined) verdicts.set(twin, { kind: "sound", checksum });
    else if (own !== undefined && (bits & bits - 1n) === 0n) {
      verdicts.set(key, { kind: "sound", checksum: own });
    } else if (own === undefined && gaps.rows.length === 0 && isIn(gaps.checksums, key)) continue;
    else if (checksum !== checksumOf(key, "")) wanted.set(key, checksum);
    else verdicts.set(key, { kind: "found", checksum, value: "" });
  }
  const wantedKeys = new Map(Array.from(wanted, ([key, checksum]) => [checksum, key]));
  for (const found of wanted.size === 0 ? [] : candidates([...wantedKeys.keys()])) {
    const [ownKey, ownChecksum, value] = found ?? [];
    for (const key of [ownKey, wantedKeys.get(Number(ownChecksum))]) {
      if (typeof key !== "string" || typeof value !== "string" || !wanted.has(key)) continue;
      const checksum = checksumOf(key, value);
      if (checksum === wanted.get(key)) verdicts.set(key, { kind: "found", checksum, value });
    }
  }
  for (const [key, checksum] of wanted) {
    if (!verdicts.has(key)) verdicts.set(key, { kind: "lost", checksum });
  }
  for (const [key, checksum] of unlisted) {
    if (verdicts.has(key)) continue;
    if (isIn(gaps.checksums, key)) verdicts.set(key, { kind: "sound", checksum });
    else if (gaps.checksums.length > 0 || !isIn(gaps.rows, key)) {
      verdicts.set(key, { kind: "lost" });
    } else verdicts.set(key, { kind: "foreign", checksum });
  }
  return verdicts;
}

/** Writes the verdicts to the draft. Returns false if both B-trees may have lost the same key. */
export function settleRest(
  draft: Database,
  { table, keys, lostChecksum }: TableSource,
  { gaps }: ChecksumComparison,
  verdicts: ReadonlyMap<string, Verdict>,
): boolean {
  const setRow = draft.prepare(`insert or replace into ${table} values (?, ?, ?)`);
  const list = draft.prepare(`insert or replace into ${table}_checksums values (?, ?)`);
  const listed = draft.prepare(`select 1 from ${table}_checksums where key = ?`);
  const put = (key: string, checksum = lostChecksum, value = "") => {
    setRow.run(key, checksum, value);
    list.run(key, checksum);
  };
  for (const [key, verdict] of verdicts) {
    if (verdict.kind === "sound") list.run(key, verdict.checksum);
    if (verdict.kind === "found") put(key, verdict.checksum, verdict.value);
    if (verdict.kind === "foreign") draft.prepare(`delete from ${table} where key = ?`).run(key);
    if (verdict.kind === "lost" && !listed.get(key)) put(key);
  }
  const overlaps = ([from, to]: Gap) => gaps.checksums.some((gap) => gap[0] < to && from < gap[1]);
  if (!gaps.rows.some(overlaps)) return true;
  for (const found of keys) {
    if (typeof found?.[0] !== "string") return false;
    if (!listed.get(found[0])) put(found[0]);
  }
  return true;
}
