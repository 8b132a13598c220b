// What the running agent attaches to the cache of its entities. On a replica it lasts for one term.

import type { RecentIndex } from "../index/recent_index.ts";

/** Callbacks for events in the cache. */
export interface CacheObserver {
  /** Whether the object of this state must stay the entity's, though there is no room for it. */
  mustKeep?(key: string, state: unknown): boolean;
  /** The entity may have another state, or the same in another object. */
  changed?(key: string): void;
  /** An entity's state could not be encoded, so its row keeps its records. */
  unwritable?(key: string, why: string): void;
  /** An entity could not be indexed, because the code cannot read it or `index` threw. */
  unindexed?(key: string, why: string): void;
  /** A row of any table cannot be read. */
  damaged?(error: unknown): void;
  /** Is told of each change of an entity, and of each row that is written. */
  recentIndex?: RecentIndex;
  /** The definition for which `sampleRename` has run, so that a start after a throw does not repeat it. */
  sampledFor?: object;
}
