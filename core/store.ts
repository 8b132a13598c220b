// A store keeps the entities of one agent with `keyedBy`, with their idempotency keys and their pending work. It has
// sorted tables of text, which change by transactions. A box has it on SQLite, and the simulator in memory.

import { OvidError } from "./error.ts";
import type { AgentId } from "./id.ts";
import type { StoreIndex } from "./store_index.ts";
import { unicodeEscape } from "./text/escape.ts";

/** docs/reference/formats.md says what each table has. */
export const tables = ["meta", "entity", "answer", "session", "work", "queue", "indexed"] as const;

/** @internal */
export type Table = typeof tables[number];

/**
 * Writes a row, or deletes it if the value is null. The key is a result of {@linkcode rowKeyOf}.
 *
 * @internal
 */
export type RowChange = readonly [table: Table, key: string, value: string | null];

/**
 * How many characters the values of some changes have.
 *
 * @internal
 */
export function lengthOfValues(changes: readonly RowChange[]): number {
  let length = 0;
  for (const [, , value] of changes) length += value?.length ?? 0;
  return length;
}

/**
 * Reads a store. The methods throw what {@linkcode storeError} makes if it is damaged.
 *
 * @internal
 */
export interface StoreReader {
  /** The value of a row; undefined if the table lacks it. */
  get(table: Table, key: string): string | undefined;
  /** The first keys that are not below `from`, ascending unless `range` says otherwise. */
  keys(table: Table, from: string, limit: number, range?: ScanBound): string[];
  /**
   * Like `keys`, with each row's value if the same read returns it. Only a reader for which that
   * saves time has this method.
   */
  entries?(table: Table, from: string, limit: number, range: ScanBound): ScanEntry[];
  /**
   * The first rows that are not below `from`, ascending; none only at the end of the table. They are
   * checked as by `get`, in a fraction of its time.
   */
  rows(table: Table, from: string, most: BatchSize): StoredRow[];
}

/**
 * A row and its value, which is null if a salvage has marked the row as lost.
 *
 * @internal
 */
export type StoredRow = readonly [key: string, value: string | null];

/**
 * A key of a scan, and its checked value. Without a value, as for a long or a damaged row, `get` must read the row.
 *
 * @internal
 */
export type ScanEntry = readonly [key: string, value?: string | undefined];

/**
 * The limits of a batch. It ends after `rows` rows, or at the row where its values reach `length`
 * characters.
 *
 * @internal
 */
export type BatchSize = { readonly rows: number; readonly length: number };

/**
 * The upper end of a scan. A descending scan begins there.
 *
 * @internal
 */
export type ScanBound = { readonly below: string; readonly isDescending?: boolean };

/** @internal */
export interface Store extends StoreReader {
  /** A snapshot refers to it by this name. */
  readonly name: string;
  /** Whether it has failed, and its agent will restart once it is salvaged or reopened. Undefined if it cannot be salvaged. */
  readonly awaitsSalvage?: boolean;
  /** Makes all changes durable, or none. This blocks, so only a start uses it; later a driver writes. */
  commit(changes: readonly RowChange[]): void;
  /**
   * Calls `read` with the index of its entities, or of a collection of rows. An error of a store that `read` throws
   * counts as damage.
   */
  readIndex<T>(read: (index: StoreIndex) => T, collection?: string): T;
}

/**
 * A store as it was at one moment.
 *
 * @internal
 */
export interface StoreView extends StoreReader {
  /** Lets the store forget that moment. */
  close(): void;
}

/**
 * The stores beside one journal. A store counts only once a snapshot names it. Until then the journal has all of its
 * agent's data, and a start makes a new store of them.
 *
 * @internal
 */
export interface Stores {
  /** A new, empty store. */
  create(agent: AgentId): Store;
  /** The store that a snapshot names. */
  open(name: string): Store;
  /** Like `open`, but read-only. */
  view(name: string): StoreView;
}

/** The error for a store that cannot be read. */
export function storeError(place: string, why: string, cause?: unknown): OvidError {
  const advice = 'Read "A damaged store" in docs/reference/recovery.md';
  return new OvidError("store.corrupt", `Cannot read the store "${place}": ${why}. ${advice}`, {
    cause,
  });
}

/** The error for a store that may be sound, but that its machine cannot open, read or write now. */
export function unavailableError(place: string, why: string, cause?: unknown): OvidError {
  return new OvidError("store.unavailable", `Cannot use the store "${place}": ${why}`, { cause });
}

export const isUnavailable = (error: unknown): boolean =>
  error instanceof OvidError && error.code === "store.unavailable";

/** Whether a store is damaged or unavailable. Either may have interrupted a change, so only their repairs differ. */
export const isStoreError = (error: unknown): boolean =>
  (error instanceof OvidError && error.code === "store.corrupt") || isUnavailable(error);

/** The event under which such an error is logged. */
export function faultEventOf(error: unknown): string {
  return isUnavailable(error) ? "store.unavailable" : "store.damaged";
}

/** The cause of the error for a write that was refused for lack of free space. */
export const fullCause = "the disk is full";

/** The result of `read`; undefined if that meets damage. An unavailable store still throws, since its rows may be sound. */
export function unlessDamaged<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!isStoreError(error) || isUnavailable(error)) throw error;
  }
}

/** The cause of the error for a row that a salvage has marked as lost. The rest of its store is sound. */
export const lostCause = "the row is lost";

export const isLostRow = (error: unknown): boolean =>
  error instanceof OvidError && error.cause === lostCause;

// deno-lint-ignore no-control-regex -- They are what it looks for.
const special = /[\0-\x1f\\\ud800-\udfff]/;
const allSpecial = new RegExp(special, "g");

/**
 * Any text as the key of a row. Without surrogates it is valid UTF-8, and sorts the same in SQLite and in JavaScript. The
 * key of a prefix is a prefix of the key.
 */
export function rowKeyOf(text: string): string {
  return special.test(text) ? text.replace(allSpecial, unicodeEscape) : text;
}

/** The reverse of {@linkcode rowKeyOf}. */
export function textOfRowKey(key: string): string {
  if (!key.includes("\\")) return key;
  return key.replace(/\\u(\w{4})/g, (_, hex) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** The least key that sorts after this one. */
export const keyAfter = (key: string): string => `${key}\x01`;

/**
 * The bound of a scan of the keys that begin with `prefix`; undefined if all later keys do. Without
 * it, a scan of a write buffer would pass all tombstones up to the next row, whatever their prefix.
 */
export function boundOf(prefix: string): ScanBound | undefined {
  const last = prefix.charCodeAt(prefix.length - 1);
  if (last === 0xffff) return boundOf(prefix.slice(0, -1));
  const next = String.fromCharCode(last === 0xd7ff ? 0xe000 : last + 1);
  return prefix === "" ? undefined : { below: prefix.slice(0, -1) + next };
}

/** A whole number from 0 as a text that sorts as the number does. */
export const sortable = (number: number): string => String(number).padStart(16, "0");

const keysAtOnce = 256;

/** All keys of a table that begin with `prefix`, ascending. Rows may change meanwhile. */
export function* keysIn(
  reader: Pick<StoreReader, "keys">,
  table: Table,
  prefix = "",
): Generator<string, void> {
  const bound = boundOf(prefix);
  // Most prefixes have few keys.
  for (let from = prefix, limit = 4;; limit = Math.min(4 * limit, keysAtOnce)) {
    const page = reader.keys(table, from, limit, bound);
    for (const key of page) {
      yield key;
      from = keyAfter(key);
    }
    if (page.length < limit) return;
  }
}

export const usualBatch: BatchSize = { rows: 1024, length: 1_000_000 };

/** The rows of a table in batches, ascending. Rows may change between two batches. */
export function* batchesIn(
  reader: Pick<StoreReader, "rows">,
  table: Table,
  most: BatchSize = usualBatch,
): Generator<StoredRow[], void> {
  for (let from = "";;) {
    const rows = reader.rows(table, from, most);
    const last = rows.at(-1);
    if (last === undefined) return;
    yield rows;
    from = keyAfter(last[0]);
  }
}

/** {@linkcode StoreReader.rows} by reading each row alone. */
export function rowsOneByOne(
  reader: Pick<StoreReader, "keys" | "get">,
  table: Table,
  from: string,
  most: BatchSize,
): StoredRow[] {
  const rows: StoredRow[] = [];
  let length = 0;
  for (const key of reader.keys(table, from, most.rows)) {
    const value = valueUnlessLost(reader, table, key) ?? null;
    rows.push([key, value]);
    if ((length += value?.length ?? 0) >= most.length) break;
  }
  return rows;
}

/** All rows of a store that does not change meanwhile. */
export function* rowsIn(view: StoreReader): Generator<RowChange, void> {
  for (const table of tables) {
    for (const rows of batchesIn(view, table)) {
      // Reading a lost row throws its error.
      for (const [key, value] of rows) yield [table, key, value ?? view.get(table, key) ?? null];
    }
  }
}

/** The value of a row; null if it is lost. */
export function valueUnlessLost(
  store: Pick<StoreReader, "get">,
  table: Table,
  key: string,
): string | undefined | null {
  try {
    return store.get(table, key);
  } catch (error) {
    if (isLostRow(error)) return null;
    throw error;
  }
}
