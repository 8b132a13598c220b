// The stores in the folder of a journal: a file `store-AGENT-ID.sqlite` for each, with SQLite's own files beside it.

import { join } from "@std/path";
import { messageOf, OvidError } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import {
  type Change,
  type KeyRange,
  type Store,
  storeError,
  type Stores,
  type StoreView,
  type Table,
  tables,
} from "../../core/store.ts";
import {
  commitTo,
  type Database,
  isDamage,
  loadModules,
  openToWrite,
  restartLog,
  SqliteReader,
} from "./sqlite.ts";
import type { DraftProgress } from "./draft.ts";
import { draftOf, rewrite, type RewriteOptions } from "./rewrite.ts";
import { Writer } from "./writer.ts";

/** The name of the file of a store. */
export const storePattern = /^store-[\w-]+\.sqlite$/;

/** How the names of an agent's stores begin. */
export const storePrefixOf = (agent: AgentId): string =>
  `store-${agent.replace(/\W/g, "_").slice(0, 60)}-`;

export const drawStoreName = (agent: AgentId): string =>
  `${storePrefixOf(agent)}${crypto.randomUUID().slice(0, 8)}.sqlite`;

/** The store that a file belongs to; undefined for other files. */
export function storeOfFile(file: string): string | undefined {
  const name = file.replace(/-(wal|shm|journal)$/, "");
  return storePattern.test(name) ? name : undefined;
}

/** @throws {OvidError} `store.corrupt` unless the name is that of a store. */
function pathOf(folder: string, name: string): string {
  if (storePattern.test(name)) return join(folder, name);
  throw storeError(String(name), `it is not the name of a store in "${folder}"`);
}

/** Reads a store of any folder, also while its box runs. */
export function viewStore(folder: string, name: string): SqliteReader {
  return new SqliteReader(pathOf(folder, name), "view");
}

/** The error for a transaction that SQLite has not written. */
function writeError(path: string, why: string): OvidError {
  if (isDamage(why)) return storeError(path, why);
  return new OvidError("store.refused", `Cannot write to the store "${path}": ${why}`);
}

/** A store whose file is made by its first transaction. */
export class FileStore implements Store {
  readonly name: string;
  readonly path: string;
  /** Called after each transaction while the file is being rewritten. */
  observer: ((changes: readonly Change[]) => Promise<unknown>) | undefined;
  #hasFile = false;
  #reader: SqliteReader | undefined;
  /** For {@linkcode commit}. */
  #database: Database | undefined;

  /** @throws {OvidError} `store.corrupt` */
  constructor(folder: string, name: string, isNew: boolean) {
    this.name = name;
    this.path = pathOf(folder, name);
    if (!isNew) this.written();
  }

  get(table: Table, key: string): string | undefined {
    return this.#openReader()?.get(table, key);
  }

  keys(table: Table, from: string, limit: number, range?: KeyRange): string[] {
    return this.#openReader()?.keys(table, from, limit, range) ?? [];
  }

  commit(changes: readonly Change[]): void {
    const modules = loadModules();
    try {
      const database = this.#database ??= openToWrite(modules, this.path, tables);
      this.#reader?.refresh();
      commitTo(modules, database, changes);
      restartLog(database);
    } catch (error) {
      throw writeError(this.path, messageOf(error));
    }
    void this.observer?.(changes);
    this.written();
  }

  /** Its file has a transaction. */
  written(): void {
    this.#reader?.refresh();
    this.#hasFile = true;
    this.#openReader();
  }

  #openReader(): SqliteReader | undefined {
    return this.#hasFile ? this.#reader ??= new SqliteReader(this.path, "live") : undefined;
  }

  /** Closes the file for the time of `act`. If it cannot be opened again, each read tries that. */
  whileClosed<T>(act: () => T): T {
    this.close();
    try {
      return act();
    } finally {
      this.written();
    }
  }

  /** Frees what {@linkcode commit} has used. */
  endCommits(): void {
    this.#database?.close();
    this.#database = undefined;
  }

  close(): void {
    this.endCommits();
    this.#reader?.close();
    this.#reader = undefined;
    this.#hasFile = false;
  }
}

/** The stores of a box that runs. */
export class StoreFolder implements Stores {
  readonly #folder: string;
  readonly #open = new Map<string, FileStore>();
  /** The names of the stores that views read, once for each. */
  readonly #viewed: string[] = [];
  /** The running rewrites, by the names of their stores. */
  readonly #rewrites = new Map<string, { stop: AbortController; ended: Promise<unknown> }>();
  /** The stores whose transactions wait, since their files are being replaced. */
  readonly #paused = new Map<string, Promise<unknown>>();
  #writer: Writer | undefined;
  #isClosed = false;

  constructor(folder: string) {
    this.#folder = folder;
  }

  create(agent: AgentId): Store {
    const name = drawStoreName(agent);
    return this.#open.getOrInsert(name, new FileStore(this.#folder, name, true));
  }

  open(name: string): FileStore {
    return this.#open.getOrInsertComputed(name, () => new FileStore(this.#folder, name, false));
  }

  view(name: string): StoreView {
    const reader = viewStore(this.#folder, name);
    this.#viewed.push(name);
    return {
      get: (table, key) => reader.get(table, key),
      keys: (table, from, limit, range) => reader.keys(table, from, limit, range),
      close: () => {
        this.#viewed.splice(this.#viewed.indexOf(name), 1);
        reader.close();
      },
    };
  }

  /**
   * Writes a transaction in another thread.
   *
   * @throws {OvidError} `store.refused` if it may be tried again, as on a full disk; else `store.corrupt`.
   */
  async write({ name }: Store, changes: readonly Change[]): Promise<void> {
    while (this.#paused.has(name)) await this.#paused.get(name);
    const store = this.#open.get(name);
    if (store === undefined || this.#isClosed) {
      throw new Error(`Cannot write to "${name}": it is closed`);
    }
    store.endCommits();
    const why = await (this.#writer ??= new Writer()).ask({ path: store.path, changes });
    if (why !== null) throw writeError(store.path, why);
    const copied = store.observer?.(changes);
    store.written();
    await copied;
  }

  /**
   * Replaces the file of a store by one without deleted text and free pages, as rewrite.ts describes.
   *
   * @throws {Error} if the store keeps its old file; with the code `store.corrupt` if that is damaged.
   */
  async rewrite(name: string, options: RewriteOptions = {}): Promise<DraftProgress> {
    while (this.#rewrites.has(name)) await this.#rewrites.get(name)?.ended;
    if (this.#isClosed) throw new Error("the box has ended");
    const store = this.open(name);
    const stop = new AbortController();
    const signal = AbortSignal.any([stop.signal, options.signal ?? stop.signal]);
    // An empty transaction gives a store of release 0.1.0 its checksum tables.
    const done = this.write(store, []).then(() =>
      rewrite({
        path: store.path,
        isViewed: () => this.#viewed.includes(name),
        observe: (observer) => store.observer = observer,
        withoutWriter: (act) => this.#withoutWriter(store, act),
        withoutReader: (act) => store.whileClosed(act),
      }, { ...options, signal })
    ).finally(() => this.#rewrites.delete(name));
    this.#rewrites.set(name, { stop, ended: done.catch(() => {}) });
    return await done;
  }

  #withoutWriter<T>({ name, path }: FileStore, act: () => Promise<T>): Promise<T> {
    // The thread answers in order, so the observer has had all earlier transactions when `act` begins.
    const done = Promise.resolve(this.#writer?.ask({ path })).then(act)
      .finally(() => this.#paused.delete(name));
    this.#paused.set(name, done.catch(() => {}));
    return done;
  }

  /** Closes the stores that no view reads, except for these. The result says whether a store is needed, also a later one. */
  async closeAllBut(names: ReadonlySet<string>): Promise<(name: string) => boolean> {
    const kept = new Set([...names, ...this.#viewed]);
    for (const store of [...this.#open.values()]) {
      if (!kept.has(store.name)) await this.#close(store);
    }
    return (name) =>
      kept.has(name) || this.#open.has(name) ||
      this.#rewrites.keys().some((each) => draftOf(each) === name);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const store of [...this.#open.values()]) await this.#close(store);
    this.#writer?.end();
  }

  async #close(store: FileStore): Promise<void> {
    const running = this.#rewrites.get(store.name);
    running?.stop.abort(new Error("the store is no longer in use"));
    await running?.ended;
    // A failure loses nothing: the write-ahead log stays, and the next connection reads it.
    await this.#writer?.ask({ path: store.path }).catch(() => {});
    store.close();
    this.#open.delete(store.name);
  }
}
