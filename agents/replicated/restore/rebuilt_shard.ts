// Rebuilds one new shard offline, by repeating its handover from the sources' stores. The shard's
// rows stay in memory until the restore writes them.

import { finish } from "../../../core/data/capture.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { assert } from "../../../core/error.ts";
import type { AgentEntry } from "../../../core/grid/grid.ts";
import { formatAttrsRecord } from "../../../core/host/records/recorded_attrs.ts";
import type { KeyedData } from "../../../core/host/store/keyed_data.ts";
import { replicaStoreOf } from "../../../core/host/store/replica_store.ts";
import type { Division } from "../../../core/host/transfer/division.ts";
import type { AgentId } from "../../../core/id.ts";
import type { DurableImage } from "../../../core/messages/envelope.ts";
import type { OfflineOptions } from "../../group/offline.ts";
import { latestOf, survivorOf } from "../../stored_replica.ts";
import { allRowsOf } from "../handover/rows.ts";
import { layoutOf, positionOf, type ReplicatedJournal } from "../log/journal.ts";
import { DraftStores } from "./draft_stores.ts";
import { foundedWith, type FoundingOptions, journalIn, latestDonor } from "./refounded.ts";
import { loadOffline } from "../../stored_states.ts";

/** Loads the data of an agent on a single box. The result is readable until `open` is disposed. */
export function dataOnBox(
  entry: AgentEntry,
  definition: AgentDefinition,
  image: DurableImage | undefined,
  open: DisposableStack,
): KeyedData | undefined {
  const stores = open.use(new DraftStores(image?.stores));
  return loadOffline(entry, definition, { image, storage: { stores } }).ownData;
}

/**
 * Loads the data of a replica group. The result is readable until `open` is disposed, and undefined
 * if no intact store has the group's latest records.
 */
export function dataInGroup(group: OfflineOptions, open: DisposableStack): KeyedData | undefined {
  const { replicas, definitions, images } = group;
  const latest = latestOf(replicas, definitions, images);
  const donor = latestDonor({ ...group, damaged: new Set() });
  const entry = replicas.find(({ id }) => id === donor?.id);
  if (latest === undefined || entry === undefined) return undefined;
  const image = images.get(entry.id);
  const stores = open.use(new DraftStores(image?.stores));
  const data = replicaStoreOf(survivorOf(entry, definitions, image, { stores }).durable)?.data;
  return data && data.position >= (positionOf(journalIn(latest)) ?? Infinity) ? data : undefined;
}

/**
 * Builds the initial disk image for each replica of a new shard.
 *
 * @param sibling The journal of a shard that has completed the handover. The new shard copies its
 *   version, format and attrs.
 * @throws {Error} if a source is damaged.
 */
export function rebuiltShard(
  sources: readonly KeyedData[],
  division: Division,
  sibling: ReplicatedJournal,
  options: FoundingOptions,
): Map<AgentId, DurableImage> {
  const { replicas: [first], definitions } = options;
  assert(first !== undefined, "a shard has a replica");
  using stores = new DraftStores(undefined);
  const store = replicaStoreOf(survivorOf(first, definitions, undefined, { stores }).durable);
  assert(store !== undefined, "a replica of an agent has a store");
  const attrs = formatAttrsRecord(sibling.attrs);
  store.begin(0, { version: sibling.agreed ?? 1, attrs, isArriving: true });
  for (const records of allRowsOf(sources, division, sibling.attrs)) {
    store.apply(store.position, records);
  }
  const { data } = store;
  data.store.commit(finish(data.beginFlush()));
  const journal = structuredClone(sibling);
  const { stored } = layoutOf(journal);
  assert(stored !== undefined, "a shard that has opened has a store");
  Object.assign(stored, { position: data.position, rest: "" });
  return foundedWith({ journal, stores: stores.copiesOf(data.store.name) }, options);
}
