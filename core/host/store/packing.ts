// Keeps the cached entities that are not in use as text, outside the heap. A decoded entity is
// dozens of objects. If V8's background threads cannot mark all objects within half a second, it
// marks on the box's own thread, and requests wait for the whole collection.
//
// An entity is *packed* when a flush or an audit has encoded it anyway, or when it was not used
// between two passes over the cache. A single use decodes it only for that handler, whose objects
// die young. From its second use between two passes, it stays decoded. Passes follow the clock. A
// cache that uses very many entities between two of them is *busy*: it packs nothing, and keeps all
// that it decodes, since throughput matters more then.
//
// For all but the cache, packing is an eviction. Only a clean entity has a text: the cache deletes
// that with each change of the entity, of its row, or of its indexed fields.

import { unlessThrown } from "../../error.ts";
import { type EntityCode, formatRow } from "../records/entity_row.ts";
import type { Entry } from "./cache_entry.ts";
import type { CacheObserver } from "./cache_observer.ts";
import { TextLog } from "./text_log.ts";

/** A longer entity is never packed, since decoding it would delay its request noticeably. */
export const packedLengthMax = 32_000;

/** A cache with no more characters than this packs nothing. */
const decodedLengthDefault = 4_000_000;

/** A cache is busy from this many entities between two passes. Decoding them takes about 0.5 s. */
export const busyEntitiesMin = 30_000;

/** What a pass counts for an entry that it only looks at, in characters. */
const visitLength = 8;

export interface PackingOptions {
  readonly cache: { readonly code: EntityCode; readonly observer: CacheObserver };
  /** The resident entries. */
  readonly entries: ReadonlyMap<string, Entry>;
  /** The sum of their lengths. */
  length(): number;
  /** Removes a clean entry from them. */
  remove(entry: Entry): void;
  /** Replaces `decodedLengthDefault`. */
  readonly decodedLength: number | undefined;
}

export class Packing {
  /** For each packed entity: `Entry.indexed` if that is known, a line feed, and a row. */
  readonly texts: TextLog = new TextLog();
  readonly #options: PackingOptions;
  readonly #decodedLength: number;
  /** The number of the next pass. Texts are stamped with it when they are used. */
  #pass = 1;
  /** Whether the last pass has spared an entity, or any was used since. */
  #hasRecent = false;
  /** About how many stored entities were used since the last pass, and before it. */
  #used = 0;
  #usedBefore = 0;
  /** The entries that the running handler has decoded for their first use. A list has many. */
  readonly #usedOnce: Entry[] = [];

  constructor(options: PackingOptions) {
    this.#options = options;
    this.#decodedLength = options.decodedLength ?? decodedLengthDefault;
  }

  /** Whether a pass may find something to pack. It is false after two passes without any use. */
  get isDue(): boolean {
    return this.#hasRecent && this.#isLarge;
  }

  get #isLarge(): boolean {
    return this.#options.length() + this.texts.length > this.#decodedLength;
  }

  get #isBusy(): boolean {
    return Math.max(this.#used, this.#usedBefore) >= busyEntitiesMin;
  }

  /** Keeps the next pass from packing an entry. */
  markRecent(entry: Entry): void {
    this.#hasRecent = entry.isRecent = true;
    if (entry.version !== Infinity) this.#used++;
  }

  /** Notes a use of an entity. Returns whether it is packed, and should stay decoded from now on. */
  noteUse(key: string): boolean {
    if (!this.texts.has(key)) return false;
    this.#hasRecent = true;
    if (this.texts.stamp(key, this.#pass)) return true;
    this.#used++;
    return this.#isBusy;
  }

  /** A row with the state, version and digest of an entity, if that is packed. */
  rowOf(key: string): string | undefined {
    const text = this.texts.get(key);
    return text?.slice(text.indexOf("\n") + 1);
  }

  /** Like {@linkcode rowOf}, for a new entry that becomes resident. */
  unpack(entry: Entry): string | undefined {
    const text = this.texts.get(entry.key);
    if (text === undefined) return undefined;
    entry.isRecent = true;
    if (this.noteUse(entry.key)) this.texts.delete(entry.key);
    else this.#usedOnce.push(entry);
    const end = text.indexOf("\n");
    // A slice would keep the whole text in memory.
    if (end > 0) entry.indexed = [text[0], text.slice(1, end)].join("");
    return text.slice(end + 1);
  }

  /** After a handler, drops what it has decoded for a single use, and the texts beyond a capacity. */
  trim(lengthMax: number): void {
    for (let entry; (entry = this.#usedOnce.pop()) !== undefined;) {
      if (this.texts.has(entry.key)) this.pack(entry);
    }
    this.texts.trim(lengthMax - this.#options.length());
  }

  /**
   * Packs the entities that were not used since the last pass, and yields its work in characters.
   * Handlers may run at each yield.
   */
  *pass(): Generator<number, void> {
    const { entries } = this.#options;
    this.#pass++;
    this.#usedBefore = this.#used;
    this.#used = 0;
    this.#hasRecent = this.#isBusy;
    // Entries that are added meanwhile must not keep the pass from ending.
    for (const entry of entries.values().take(entries.size)) {
      const { isRecent, length } = entry;
      entry.isRecent = false;
      this.#hasRecent ||= isRecent;
      yield !isRecent && this.pack(entry) ? length : visitLength;
    }
  }

  /**
   * Replaces a clean entry by text, between two handlers. Returns false if that was not even tried.
   *
   * @param row The entry's row, if that was just written.
   */
  pack(entry: Entry, row?: string): boolean {
    const { key, state, records, length, indexed = "" } = entry;
    const { cache: { code, observer }, entries, remove } = this.#options;
    if (state === undefined || records !== undefined || length > packedLengthMax) return false;
    // An upgraded state differs from its row until that is upgraded too.
    if (entry.version !== code.definition.version) return false;
    if (this.#isBusy || !this.#isLarge || entries.get(key) !== entry) return false;
    if (observer.mustKeep?.(key, state)) return true;
    if (!this.texts.has(key)) {
      row ??= unlessThrown(() => encodeEntry(code, entry));
      if (row === undefined || indexed.length + row.length > packedLengthMax) return true;
      this.texts.set(key, `${indexed}\n${row}`);
    }
    remove(entry);
    // V8 may have allocated the entry in its old generation, where it would keep the state alive.
    entry.state = entry.indexed = undefined;
    observer.changed?.(key);
    return true;
  }
}

/** The digest is that of the stored row, which an upgrade does not change. */
function encodeEntry({ definition }: EntityCode, { state, digest }: Entry): string {
  const { version, "~updates": updates } = definition;
  return formatRow({ version, digest, state: updates?.stored(state) ?? state });
}
