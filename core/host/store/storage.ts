// Decides whether an agent of a host has its data in a store, and opens them.

import type { Data } from "../../data/data.ts";
import { readPieces } from "../../data/reader.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import type { DurableImage } from "../../messages/envelope.ts";
import type { AgentEntry, Grid } from "../../grid/grid.ts";
import type { AgentId } from "../../id.ts";
import { agentOfGroup, groupOf, roleOf, shardIn } from "../../grid/parts.ts";
import { QuickChecks } from "../../schema/quick_check.ts";
import { validate } from "../../schema/schema.ts";
import type { Stores } from "../../store.ts";
import type { EntityCode } from "../records/entity_row.ts";
import {
  checkpointOf,
  countRecords,
  firstOf,
  piecesOf,
  recordsOf,
  replicaIn,
} from "../records/image.ts";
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
import type { ReplicaStore } from "./replica_store.ts";

/**
 * Where a host keeps the data of its agents with `keyedBy`.
 *
 * @internal
 */
export interface Storage {
  readonly stores: Stores;
  readonly limits?: StoreLimits | undefined;
  readonly rules?: StoreRules | undefined;
}

interface Owner {
  readonly entry: AgentEntry;
  readonly diskName: AgentId;
  readonly definition: AgentDefinition;
  readonly attrs: unknown;
}

/** An importer reads the entities that it takes with the code of their agent. */
export function codeOf({ definition, attrs }: Owner, quick: QuickChecks): EntityCode {
  return { definition: definition["~importerOf"] ?? definition, quick, attrs };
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

export function openOptionsOf(owner: Owner, quick: QuickChecks, storage: Storage): OpenOptions {
  const { entry, diskName: agent, definition } = owner;
  const { stores, limits = limitsOf(entry), rules = storeRules } = storage;
  // The attrs of an importer say nothing of those of its agent.
  const given = definition["~importerOf"] === undefined ? entry.attrs : undefined;
  const cacheMb = cacheMbOf(entry);
  return { agent, stores, limits, rules, cacheMb, given, code: codeOf(owner, quick) };
}

/** Whether the data of an importer are rows. Otherwise they are pieces of a text, or nothing. */
export const hasRows = (image: DurableImage | undefined): boolean =>
  checkpointOf(image) !== undefined || isArriving(firstOf(recordsOf(image)));

/** The options for the store of a replica; undefined for other agents. */
export function replicaOptionsOf(
  owner: Owner,
  storage: Storage | undefined,
): OpenOptions | undefined {
  const agent = owner.definition["~replicaOf"]?.(owner.entry.id);
  if (agent === undefined || storage === undefined) return undefined;
  const { definition, attrs: given } = agent;
  if (definition["~entity"] === undefined) {
    return { ...openOptionsOf(owner, ledgerCode.quick, storage), code: ledgerCode };
  }
  const read = validate(definition.attrs, given);
  const quick = definition["~quick"] ?? new QuickChecks();
  const attrs = read.ok ? read.value : given;
  return { ...openOptionsOf({ ...owner, definition, attrs }, quick, storage), given };
}

/** Refuses data that name a store, for a replica that has none. Its next snapshot would drop the name, and so the data. */
export function requireNoStore(image: DurableImage | undefined): void {
  const name = checkpointOf(image)?.name;
  if (name === undefined) return;
  throw new TypeError(
    `its data are in the store "${name}", and the journal of its box has no stores. Give the box the journal of openJournal(), not a wrapper`,
  );
}

/** The image of a replica as one whose state is read, and has its store. Pauses. */
export function* withReplicaStore(
  image: DurableImage | undefined,
  { definition, attrs }: Owner,
  store: ReplicaStore | undefined,
): Generator<void, DurableImage> {
  const version = (image?.snapshot ?? image?.copy ?? definition).version;
  const durable = image?.snapshot === undefined
    ? image?.copy?.durable ?? definition.durable?.(attrs)
    : replicaIn(yield* readPieces(piecesOf(image)));
  store?.attachTo(durable);
  const stream = { count: countRecords(image), pieces: () => [], records: () => recordsOf(image) };
  return { copy: { version, durable: durable as Data }, records: [], stream };
}
