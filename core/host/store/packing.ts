// Keeps the cached entities that are not in use as text. A decoded entity is dozens of objects. If
// V8's background threads cannot mark all objects within half a second, it marks on the box's own
// thread, and requests wait for the whole collection. A text is one object.
//
// An entity is *packed* when a flush or an audit has encoded it anyway, or when it was not used
// between two passes over the cache. A single use decodes it only for that handler, whose objects
// die young. From its second use between two passes, it stays decoded. Passes follow the clock, and
// not a size, so a busy box keeps its whole working set decoded.

import { unlessThrown } from "../../error.ts";
import { type EntityCode, formatRow } from "../records/entity_row.ts";
import type { Entry } from "./cache_entry.ts";
import type { CacheObserver } from "./cache_observer.ts";

/** A longer entity is never packed, since decoding it would delay its request noticeably. */
export const packedLengthMax = 32_000;

/** While a cache has no more characters than this, or no more are decoded, nothing is packed. */
export const decodedLengthDefault = 4_000_000;

/** What a pass counts for an entry that it only looks at, in characters. */
const visitLength = 8;

interface Cache {
  readonly code: EntityCode;
  readonly observer: CacheObserver;
}

export class Packing {
  /** See {@linkcode decodedLengthDefault}. */
  readonly decodedLengthMax: number;
  readonly #cache: Cache;
  readonly #entries: ReadonlyMap<string, Entry>;
  /** The characters of the entities that the last pass has spared, and of those used since. */
  #recentLength = 0;
  /** The entry that had its first use last, until the end of that handler. */
  #usedOnce: Entry | undefined;

  constructor(
    cache: Cache,
    entries: ReadonlyMap<string, Entry>,
    decodedLengthMax: number = decodedLengthDefault,
  ) {
    this.#cache = cache;
    this.#entries = entries;
    this.decodedLengthMax = decodedLengthMax;
  }

  /** Whether a pass may find enough to pack. It is false after two passes without any use. */
  get isDue(): boolean {
    return this.#recentLength > this.decodedLengthMax;
  }

  /** Notes the first use of an entry since the last pass. */
  markRecent(entry: Entry): void {
    entry.isRecent = true;
    this.#recentLength += entry.length;
    this.#usedOnce = entry;
  }

  /** Gives an entry its decoded state. At a first use, it keeps its text for {@linkcode endUse}. */
  unpack(entry: Entry, state: unknown): void {
    entry.state = state;
    if (entry !== this.#usedOnce) entry.packed = undefined;
  }

  /** A handler has ended. */
  endUse(): void {
    if (this.#usedOnce?.packed !== undefined) this.pack(this.#usedOnce);
    this.#usedOnce = undefined;
  }

  /**
   * Packs the entities that were not used since the last pass, and yields its work in characters.
   * Handlers may run at each yield.
   */
  *pass(): Generator<number, void> {
    this.#recentLength = 0;
    // Entries that are added meanwhile must not keep the pass from ending.
    for (const entry of this.#entries.values().take(this.#entries.size)) {
      const { isRecent, length } = entry;
      entry.isRecent = false;
      if (isRecent) this.#recentLength += length;
      yield !isRecent && this.pack(entry) ? length : visitLength;
    }
  }

  /**
   * Replaces the state of a clean entry by text, between two handlers. Returns whether it has tried.
   *
   * @param row The entry's row, if that was just written.
   */
  pack(entry: Entry, row: string | undefined = entry.packed): boolean {
    const { key, state, records, length } = entry;
    const { code: { definition: { version, "~updates": updates } }, observer } = this.#cache;
    if (state === undefined || records !== undefined || length > packedLengthMax) return false;
    // An upgraded state knows more than its text, until its row is upgraded too.
    if (entry.version !== version || this.#entries.get(key) !== entry) return false;
    if (observer.mustKeep?.(key, state)) return true;
    row ??= unlessThrown(() => formatRow({ version, state: updates?.stored(state) ?? state }));
    if (row === undefined) return true;
    entry.state = undefined;
    entry.packed = row;
    observer.changed?.(key);
    return true;
  }
}
