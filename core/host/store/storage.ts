// Derives the options with which a host's agents open their stores: code, limits and cache sizes.

import type { AgentDefinition } from "../../contract/definition.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import type { AgentEntry, Grid } from "../../grid/grid.ts";
import type { AgentId } from "../../id.ts";
import { agentOfGroup, groupOf, roleOf, shardIn } from "../../grid/parts.ts";
import { validate } from "../../schema/schema.ts";
import type { Stores } from "../../store.ts";
import type { EntityCode } from "../records/entity_row.ts";
import { checkpointOf, firstOf, recordsOf } from "../records/image.ts";
import { isArriving } from "../records/row_records.ts";
import type { KeyedData } from "./keyed_data.ts";
import { ledgerCode } from "./ledger_code.ts";
import type { OpenOptions } from "./open.ts";
import {
  cacheMbDefault,
  type StoreLimits,
  storeLimits,
  type StoreRules,
  storeRules,
} from "./rules.ts";
import { MapStores } from "./map_store.ts";

/**
 * Where a host keeps the data of its agents with `keyedBy`.
 *
 * @internal
 */
export interface Storage {
  readonly stores: Stores;
  readonly limits?: StoreLimits | undefined;
  readonly rules?: StoreRules | undefined;
  /** Whether each flush first checks the whole cache and its index, as in the simulator. */
  readonly checks?: boolean;
}

/** The fields of an `AgentInstance` that are needed to open its store. */
export interface StoreOwner {
  readonly entry: AgentEntry;
  readonly diskName: AgentId;
  readonly definition: AgentDefinition;
  readonly attrs: unknown;
  readonly storage: Storage | undefined;
}

/**
 * The code that reads a store's entities. An importer, which receives another agent's data, uses
 * that agent's definition.
 */
export function codeOf({ entry, definition, attrs }: StoreOwner): EntityCode {
  const imported = definition.system?.importerOf;
  // An importer's own attrs are unrelated to the attrs of the agent whose data it receives.
  return { definition: imported ?? definition, attrs, given: imported ? undefined : entry.attrs };
}

/** How many shards divide the agent's memory budget among them; 1 if it is not sharded. */
function shardsOf({ id, type }: AgentEntry): number {
  const group = roleOf(type) === "replica" ? groupOf(id) : "";
  return shardIn(group, agentOfGroup(group))?.into ?? 1;
}

const cacheMbOf = (entry: AgentEntry, defaultMb: number = cacheMbDefault.agentMin): number =>
  (entry.cacheMb ?? defaultMb) / shardsOf(entry);

/**
 * Sets the cache capacity of each store on a box. Stores without `cacheMb` split the box's default
 * budget. Temporary stores count too: both old and new shards, and a replica's incoming copy.
 */
export function sizeCaches(stored: ReadonlyMap<KeyedData, AgentId>, { agents }: Grid): void {
  const caches = [...stored].flatMap(([data, agent]) => {
    const entry = agents.get(agent);
    return entry === undefined ? [] : { entry, data };
  });
  const shares = caches.filter(({ entry, data }) => entry.cacheMb === undefined && data.hasEntities)
    .reduce((sum, { entry }) => sum + 1 / shardsOf(entry), 0);
  const sharedMb = Math.max(cacheMbDefault.box / shares, cacheMbDefault.agentMin);
  for (const { entry, data } of caches) {
    data.cacheMb = cacheMbOf(entry, data.hasEntities ? sharedMb : undefined);
  }
}

/**
 * Shards divide an agent's flush limits by at most this number. Smaller transactions would not be
 * worth an fsync each.
 */
const sharesMax = 8;

function limitsOf(entry: AgentEntry): StoreLimits {
  const share = (limit: number) => Math.ceil(limit / Math.min(shardsOf(entry), sharesMax));
  return {
    ...storeLimits,
    rows: share(storeLimits.rows),
    recordsLength: share(storeLimits.recordsLength),
  };
}

/** The options for opening an agent's store. Without `storage`, the store is in memory. */
export function openOptionsOf(
  owner: StoreOwner,
  storage: Storage = { stores: new MapStores() },
): OpenOptions {
  const { entry, diskName: agent } = owner;
  const { stores, limits = limitsOf(entry), rules = storeRules, checks } = storage;
  const cacheMb = cacheMbOf(entry);
  return { agent, stores, limits, rules, checks, cacheMb, code: codeOf(owner) };
}

/**
 * Whether an importer's image holds store rows, rather than pieces of one encoded state, or
 * nothing.
 */
export const hasRows = (image: DurableImage | undefined): boolean =>
  checkpointOf(image) !== undefined || isArriving(firstOf(recordsOf(image)));

/** The options for the store of a replica; undefined for other agents. */
export function replicaOptionsOf(owner: StoreOwner): OpenOptions | undefined {
  const { storage } = owner;
  const agent = owner.definition.system?.replicaOf?.(owner.entry.id);
  if (agent === undefined || storage === undefined) return undefined;
  const { definition, attrs: given } = agent;
  if (definition.derived?.entity === undefined) {
    return { ...openOptionsOf(owner, storage), code: ledgerCode };
  }
  const read = validate(definition.attrs, given);
  const attrs = read.ok ? read.value : given;
  return { ...openOptionsOf(owner, storage), code: { definition, attrs, given } };
}
