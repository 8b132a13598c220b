// The hooks that a running agent attaches to its entity cache. On a replica they are removed when
// the leader's term ends.

import type { RecentIndex } from "../index/recent_index.ts";

/** Callbacks for events in the cache. */
export interface CacheObserver {
  /** Called on eviction. Returns true to pin the entity, so that it keeps this state object. */
  mustKeep?(key: string, state: unknown): boolean;
  /** Called when an entity's state may have changed, or may now be held in a different object. */
  changed?(key: string): void;
  /** Called when an entity's state cannot be encoded. Its row then stores its records instead. */
  unwritable?(key: string, why: string): void;
  /** Called when an entity cannot be indexed, because it cannot be loaded or `index` threw. */
  unindexed?(key: string, why: string): void;
  /** Called when a row of any table cannot be read. */
  damaged?(error: unknown): void;
  /** The index of unflushed changes. The cache notifies it of each change and each row write. */
  recentIndex?: RecentIndex;
  /** The recent index of each collection of rows, by its name. */
  collections?: Map<string, { recentIndex?: RecentIndex }>;
}
