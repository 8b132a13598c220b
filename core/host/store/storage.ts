// The options with which the agents of a host open their stores: the code, the limits, and the shares of the cache.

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
import { MapStores } from "../rows/map_store.ts";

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

/** See the fields of the same names in `AgentInstance`. */
export interface StoreOwner {
  readonly entry: AgentEntry;
  readonly diskName: AgentId;
  readonly definition: AgentDefinition;
  readonly attrs: unknown;
  readonly storage: Storage | undefined;
}

/** An importer reads the entities that it takes with the code of their agent. */
export function codeOf({ definition, attrs }: StoreOwner): EntityCode {
  return { definition: definition["~importerOf"] ?? definition, attrs };
}

/** The shards of an agent share its memory. */
function shardsOf({ id, type }: AgentEntry): number {
  const group = roleOf(type) === "replica" ? groupOf(id) : "";
  return shardIn(group, agentOfGroup(group))?.into ?? 1;
}

const cacheMbOf = (entry: AgentEntry, defaultMb: number = cacheMbDefault.agentMin): number =>
  (entry.cacheMb ?? defaultMb) / shardsOf(entry);

/** Sizes the caches of a box's agents. Old shards and new ones, or a store and the copy that replaces it, share too. */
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

/** With smaller shares, transactions would be too short to be worth their syncs. */
const sharesMax = 8;

function limitsOf(entry: AgentEntry): StoreLimits {
  const share = (limit: number) => Math.ceil(limit / Math.min(shardsOf(entry), sharesMax));
  return {
    ...storeLimits,
    rows: share(storeLimits.rows),
    recordsLength: share(storeLimits.recordsLength),
  };
}

/** Without `storage`, the stores are in memory. */
export function openOptionsOf(
  owner: StoreOwner,
  storage: Storage = { stores: new MapStores() },
): OpenOptions {
  const { entry, diskName: agent, definition } = owner;
  const { stores, limits = limitsOf(entry), rules = storeRules, checks } = storage;
  // The attrs of an importer say nothing of those of its agent.
  const given = definition["~importerOf"] === undefined ? entry.attrs : undefined;
  const cacheMb = cacheMbOf(entry);
  return { agent, stores, limits, rules, checks, cacheMb, given, code: codeOf(owner) };
}

/** Whether the data of an importer are rows. Otherwise they are pieces of a text, or nothing. */
export const hasRows = (image: DurableImage | undefined): boolean =>
  checkpointOf(image) !== undefined || isArriving(firstOf(recordsOf(image)));

/** The options for the store of a replica; undefined for other agents. */
export function replicaOptionsOf(owner: StoreOwner): OpenOptions | undefined {
  const { storage } = owner;
  const agent = owner.definition["~replicaOf"]?.(owner.entry.id);
  if (agent === undefined || storage === undefined) return undefined;
  const { definition, attrs: given } = agent;
  if (definition["~entity"] === undefined) {
    return { ...openOptionsOf(owner, storage), code: ledgerCode };
  }
  const read = validate(definition.attrs, given);
  const attrs = read.ok ? read.value : given;
  return { ...openOptionsOf({ ...owner, definition, attrs }, storage), given };
}
