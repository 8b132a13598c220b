// The part of `node:sqlite` that stores use. These functions are also sent to threads as source
// code, so they must be self-contained.

import type { BatchSize } from "../../core/store.ts";

export interface Database {
  exec(sql: string): void;
  prepare(sql: string): Statement;
  close(): void;
}

export interface Statement {
  get(...values: unknown[]): unknown;
  all(...values: unknown[]): unknown[];
  iterate(...values: unknown[]): Iterable<unknown>;
  run(...values: unknown[]): unknown;
  setReturnArrays(isOn: boolean): void;
}

/** Runs a statement, and returns its rows as arrays. */
export type RunQuery = (sql: string, ...values: unknown[]) => unknown[][];

/** The modules that a store needs. They are loaded lazily, since most boxes have no store. */
export interface SqliteModules {
  /** The checksum of a row. */
  readonly checksumOf: (key: string, value: string) => number;
  readonly DatabaseSync: new (
    path: string,
    options?: { readOnly?: boolean; defensive?: boolean },
  ) => Database;
  crc32(data: string | Uint8Array, before?: number): number;
}

export function loadModules(): SqliteModules {
  const load = (name: string) =>
    Reflect.get(globalThis, "process").getBuiltinModule(name) as SqliteModules;
  const { DatabaseSync } = load("node:sqlite");
  const { crc32 } = load("node:zlib");
  return { DatabaseSync, crc32, checksumOf: (key, value) => crc32(value, crc32(key)) };
}

/** Prepares a statement, and returns a function that gives its rows as arrays. */
export function queryOf(database: Database, sql: string): (...values: unknown[]) => unknown[][] {
  const statement = database.prepare(sql);
  statement.setReturnArrays(true);
  return (...values) => statement.all(...values) as unknown[][];
}

/**
 * Runs a statement for rows of `width` parameters each, in batches, which is faster. Calls `rest`
 * after each batch.
 */
export function runInBatches(
  database: Database,
  rest: () => void,
  parameters: readonly unknown[],
  width: number,
  sqlOf: (rows: string) => string,
): void {
  const row = `(${Array(width).fill("?")})`;
  let at = 0;
  for (const count of [64, 1]) {
    let statement: Statement | undefined;
    for (const size = count * width; at + size <= parameters.length; at += size) {
      statement ??= database.prepare(sqlOf(Array(count).fill(row).join()));
      statement.run(...parameters.slice(at, at + size));
      rest();
    }
  }
}

export type ChecksummedRow = [key: string, checksum: number, value: string];

/** The first rows in a range of keys, unchecked, and where the next begin if there may be more. */
export function readBatch(
  database: Database,
  table: string,
  { from, below }: { readonly from: string; readonly below?: string },
  most: BatchSize,
): { readonly rows: ChecksummedRow[]; readonly next: string | undefined } {
  const bounds = below === undefined ? [from] : [from, below];
  const range = `from ${table} where key >= ? ${below === undefined ? "" : "and key < ?"}
    order by key limit ? + 0`;
  const query = (sql: string, limit: number): unknown[][] => {
    const statement = database.prepare(sql);
    statement.setReturnArrays(true);
    return statement.all(...bounds, limit) as unknown[][];
  };
  // SQLite knows the size of a value without reading it.
  const sizesOf = (limit: number): number[] =>
    JSON.parse(String(
      query(
        `select json_group_array(size) from (select ifnull(octet_length(value), 0) as size ${range})`,
        limit,
      )[0]?.[0],
    ));
  // Estimate from the first rows how many fit, so that few sizes are read needlessly.
  const first = sizesOf(64);
  const fitting = Math.ceil(most.length * 64 / first.reduce((sum, size) => sum + size, 1));
  const limit = Math.min(most.rows, fitting);
  let length = 0;
  const count = sizesOf(limit).findIndex((size) => (length += size) >= most.length) + 1 || limit;
  const rows = query(`select key, checksum, value ${range}`, count) as ChecksummedRow[];
  return { rows, next: rows.length < count ? undefined : `${rows.at(-1)?.[0]}\x01` };
}
