// A store in a file of SQLite. Each row has a checksum, since SQLite does not notice a wrong bit within a value.

import { resolve, toFileUrl } from "@std/path";
import { messageOf, OvidError } from "../../core/error.ts";
import {
  type Change,
  type KeyRange,
  storeError,
  type StoreView,
  type Table,
  tables,
} from "../../core/store.ts";
import { exists } from "../if_there.ts";

/** What is used of `node:sqlite`. */
export interface Database {
  exec(sql: string): void;
  prepare(sql: string): Statement;
  close(): void;
}

interface Statement {
  get(...values: unknown[]): unknown;
  all(...values: unknown[]): unknown[];
  run(...values: unknown[]): unknown;
  setReturnArrays(isOn: boolean): void;
}

/** The modules that a store needs. They are loaded with the first one, since most boxes have none. */
export interface Modules {
  readonly DatabaseSync: new (path: string, options?: { readOnly: boolean }) => Database;
  crc32(text: string, before?: number): number;
}

/** It runs in the writer's thread too, as text, and so uses nothing outside of itself. */
export function loadModules(): Modules {
  const load = (name: string) =>
    Reflect.get(globalThis, "process").getBuiltinModule(name) as Modules;
  return { DatabaseSync: load("node:sqlite").DatabaseSync, crc32: load("node:zlib").crc32 };
}

/** Opens a store to write to it, and creates it if it is missing. Like {@linkcode loadModules}, it stands alone. */
export function openToWrite(modules: Modules, path: string, names: readonly string[]): Database {
  const database = new modules.DatabaseSync(path);
  try {
    database.exec(`
      pragma busy_timeout = 60000; pragma journal_mode = wal; pragma synchronous = full;
      pragma cache_size = -16000; pragma wal_autocheckpoint = 0; pragma journal_size_limit = 67108864`);
    // SQLite advises a table without row ids only for short rows.
    const create = (name: string) =>
      `create table if not exists ${name} (key text primary key, checksum integer, value text)` +
      (name === "entity" ? "" : " without rowid");
    database.exec(`begin; ${names.map(create).join(";")}; commit`);
    return database;
  } catch (error) {
    database.close();
    throw error;
  }
}

/** Writes one transaction. Like {@linkcode loadModules}, it stands alone. */
export function commitTo(modules: Modules, database: Database, changes: readonly Change[]): void {
  const statements = new Map<string, Statement>();
  // In the order of the keys, each page is read and written once, also if the cache cannot hold them all.
  const sorted = changes.toSorted((a, b) => {
    const at = a[0] === b[0] ? 1 : 0;
    return a[at] < b[at] ? -1 : Number(a[at] > b[at]);
  });
  database.exec("begin immediate");
  try {
    for (const [table, key, value] of sorted) {
      const sql = value === null ? `delete from ${table} where key = ?` : `insert into ${table} ` +
        "values (?, ?, ?) on conflict (key) do update set checksum = excluded.checksum, value = excluded.value";
      const statement = statements.get(sql) ?? database.prepare(sql);
      statements.set(sql, statement);
      if (value === null) statement.run(key);
      else statement.run(key, modules.crc32(value, modules.crc32(key)), value);
    }
    database.exec("commit");
  } catch (error) {
    try {
      database.exec("rollback");
    } catch {
      // After some errors SQLite has done that itself.
    }
    throw error;
  }
}

/**
 * Moves the write-ahead log of SQLite into the main file, so that the next transaction can begin it again. While a backup
 * reads, that has to wait. Like {@linkcode loadModules}, it stands alone.
 */
export function restartLog(database: Database): void {
  try {
    // The box's own reads end within a step.
    database.exec("pragma busy_timeout = 100; pragma wal_checkpoint(restart)");
  } catch {
    // The log keeps all of it, and the next transaction says what is wrong with the disk.
  }
  database.exec("pragma busy_timeout = 60000");
}

/** Whether an error of SQLite says that the file is damaged. `node:sqlite` of Deno gives only its text. */
export const isDamage = (message: string): boolean =>
  /malformed|not a database|no such (table|column)/.test(message);

function openToView({ DatabaseSync }: Modules, path: string): Database {
  const options = { readOnly: true };
  if (exists(`${path}-wal`)) return new DatabaseSync(path, options);
  try {
    // Without a write-ahead log no process has it open. SQLite would make one, and leave it behind.
    return new DatabaseSync(`${toFileUrl(resolve(path)).href}?immutable=1`, options);
  } catch {
    // Deno takes a URL only from a program that has all permissions.
    return new DatabaseSync(path, options);
  }
}

/** Reads a store through one connection. */
export class SqliteReader implements StoreView {
  readonly #path: string;
  readonly #modules = loadModules();
  readonly #database: Database;
  readonly #gets = new Map<Table, Statement>();
  readonly #scans = new Map<string, Statement>();
  readonly #isView: boolean;
  #isReading = false;

  /**
   * @param how `live`: reads see all transactions before the last {@linkcode refresh}. `view`: all see the same, and no file is changed.
   * @throws {OvidError} `store.corrupt`
   */
  constructor(path: string, how: "live" | "view") {
    this.#path = path;
    this.#isView = how === "view";
    if (!exists(path)) throw storeError(path, "it is missing");
    this.#database = this.#reading(() =>
      how === "view" ? openToView(this.#modules, path) : new this.#modules.DatabaseSync(path)
    );
    try {
      this.#reading(() => {
        this.#database.exec("pragma busy_timeout = 5000; pragma cache_size = -4000");
        // The first read fixes the moment of a view.
        for (const table of tables) this.keys(table, "", 1);
      });
    } catch (error) {
      this.close();
      throw error;
    }
  }

  get(table: Table, key: string): string | undefined {
    const row = this.#reading(() => {
      this.#begin();
      const prepare = () => this.#prepare(`select checksum, value from ${table} where key = ?`);
      return this.#gets.getOrInsertComputed(table, prepare).get(key);
    }) as unknown[] | undefined;
    if (row === undefined) return undefined;
    const [checksum, value] = row;
    const { crc32 } = this.#modules;
    if (typeof value === "string" && crc32(value, crc32(key)) === checksum) return value;
    throw storeError(
      this.#path,
      `the row ${JSON.stringify(key)} of table ${table} has a wrong checksum`,
    );
  }

  keys(table: Table, from: string, limit: number, range?: KeyRange): string[] {
    const [keys] = this.#reading(() => {
      this.#begin();
      // No key has a line feed. With a bare parameter as its limit, SQLite would compile the statement for each call.
      const sql = `select group_concat(key, char(10)) from (select key from ${table} ` +
        `where key >= ?${range ? " and key < ?" : ""} ` +
        `order by key ${range?.isDescending ? "desc" : "asc"} limit ? + 0)`;
      const scan = this.#scans.getOrInsertComputed(sql, () => this.#prepare(sql));
      return range ? scan.get(from, range.below, limit) : scan.get(from, limit);
    }) as [string | null];
    return keys?.split("\n") ?? [];
  }

  /** Lets SQLite check the structure of the whole file. */
  verify(): void {
    const row = this.#reading(() => this.#database.prepare("pragma integrity_check(1)").get());
    const [verdict] = Object.values(row ?? {});
    if (verdict !== "ok") throw storeError(this.#path, String(verdict).replaceAll("\n", " "));
  }

  /** Later reads see the latest transaction. */
  refresh(): void {
    if (!this.#isReading) return;
    this.#isReading = false;
    try {
      this.#database.exec("commit");
    } catch {
      // An error of a read has ended the transaction already.
    }
  }

  close(): void {
    this.#isReading = false;
    this.#database.close();
  }

  /** A row as an array takes half the time of an object. */
  #prepare(sql: string): Statement {
    const statement = this.#database.prepare(sql);
    statement.setReturnArrays(true);
    return statement;
  }

  /** The reads of one step share a transaction, which halves the time of each. */
  #begin(): void {
    if (this.#isReading) return;
    this.#database.exec("begin");
    this.#isReading = true;
    if (!this.#isView) queueMicrotask(() => this.refresh());
  }

  #reading<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      if (error instanceof OvidError) throw error;
      throw storeError(this.#path, messageOf(error), error);
    }
  }
}
