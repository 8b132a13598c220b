// What an index is made of: the entities of a store, or the rows of one collection. Sweeps and lists
// work on either, and call both entities.

import type { AgentDefinition } from "../../contract/definition.ts";
import type { Store } from "../../store.ts";
import type { EntityIndex } from "../index/entity_index.ts";
import type { RecentSource } from "../index/recent_index.ts";
import type { Rows } from "../rows/rows.ts";
import type { StoreLimits } from "./rules.ts";

/** What an index needs of its entities. `EntityCache` describes each member. */
export interface IndexedEntities extends RecentSource {
  readonly code: { readonly definition: AgentDefinition };
  readonly isOutdated: boolean;
  readonly readLength: number;
  hasMoreThan(count: number): boolean;
  rowOf(key: string): string | undefined;
  reindex(key: string, isChanged?: boolean): string[];
  fieldsRowOf(key: string): string;
}

/** An index with its entities and their store. `KeyedData` describes each member. */
export interface IndexedData {
  readonly index: EntityIndex;
  readonly entities: IndexedEntities;
  readonly rows: Rows;
  readonly store: Store;
  readonly options: { readonly limits: StoreLimits };
  reading<T>(read: () => T): T | undefined;
  touch(): void;
}
