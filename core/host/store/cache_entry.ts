// An entry of the entity cache (entity_cache.ts).

/** The estimated memory overhead of a cached entity beyond its text, in characters. */
export const overhead = 200;

export interface CacheEntry {
  readonly key: string;
  readonly rowKey: string;
  /** The decoded state; undefined if the entity does not exist, or is not loaded. */
  state: unknown;
  exists: boolean;
  /** The records that the entity's row lacks; undefined if none was added since it was written. */
  records: string[] | undefined;
  /** The version of the code that wrote the entity's row; Infinity without a row. */
  version: number;
  digest: number;
  /** The approximate characters of the entity's row and records. */
  length: number;
  /** CLOCK's reference bit: set by a cache hit, and cleared when the hand passes. */
  isUsed: boolean;
  /** Whether the state came from `EntityCache.import`, and is not encoded into a row yet. */
  isImported: boolean;
  /** The entity's `fields` row in the index; undefined if it is not known. */
  indexed: string | undefined;
}

export function newEntry(key: string, rowKey: string): CacheEntry {
  return {
    key,
    rowKey,
    state: undefined,
    exists: false,
    records: undefined,
    version: Infinity,
    digest: 0,
    length: overhead + key.length,
    isUsed: false,
    isImported: false,
    indexed: undefined,
  };
}
