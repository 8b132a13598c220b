// The part of `node:sqlite` that stores use. These functions are also sent to threads as source
// code, so they must be self-contained.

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
  readonly DatabaseSync: new (path: string, options?: { readOnly: boolean }) => Database;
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
