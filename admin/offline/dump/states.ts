// Opens the states that an agent has in one place, with its code. Files are only read: the records that a store lacks
// are applied in memory.

import { NoMajority, type OfflineOptions } from "../../../agents/group/offline.ts";
import {
  type CachedEntities,
  type EntityReader,
  loadOffline,
  openStates,
  requireRunnable,
  statesIn,
  type StoredStates,
} from "../../../agents/stored_states.ts";
import { layoutOf, positionOf } from "../../../agents/replicated/log/journal.ts";
import { DraftStores } from "../../../agents/replicated/restore/draft_stores.ts";
import {
  type AgreedLogs,
  agreedLogs,
  formerReplicas,
  journalIn,
  keepOperations,
} from "../../../agents/replicated/restore/refounded.ts";
import { hasTakenPart, type Survivor, survivorOf } from "../../../agents/stored_replica.ts";
import { assert, messageOf, OvidError } from "../../../core/error.ts";
import type { AgentEntry } from "../../../core/grid/grid.ts";
import { describeGroup, executorName, partType, replicaPartOf } from "../../../core/grid/parts.ts";
import { replicaStoreOf } from "../../../core/host/store/replica_store.ts";
import { isStoreError, storeError } from "../../../core/store.ts";
import { count } from "../../../core/text/wording.ts";
import type { DumpedAgent } from "./agent.ts";
import { type DumpSource, mixedVersions, requireVersion } from "./places.ts";
import { offlineGroup } from "../group.ts";

/** The states of one shard, until `open` is disposed. The data of a `single` box count until a `group` has taken them. */
export function statesAt(
  agent: DumpedAgent,
  { group, single }: Readonly<Record<"group" | "single", DumpSource | undefined>>,
  open: DisposableStack,
): StoredStates {
  const { entry, definition, hasFormer } = agent;
  const committed = group && committedIn(agent, group, open);
  if (committed !== undefined) return committed;
  if (single === undefined && hasFormer) {
    throw new Error('the data of its "box" are missing, and its "boxes" have not taken them yet');
  }
  const image = single?.images.get(entry.id);
  const storage = { stores: open.use(new DraftStores(image?.stores)) };
  const instance = loadOffline(entry, definition, { image, storage }, { takesMisfits: true });
  return openStates(instance, definition).states;
}

/** The states that a group has committed; undefined if it has none yet. */
function committedIn(
  agent: DumpedAgent,
  place: DumpSource,
  open: DisposableStack,
): StoredStates | undefined {
  const group = offlineGroupOf(agent, place);
  const { replicas, definitions } = group;
  const isUnborn = !replicas.some((entry) => hasTakenPart(entry, definitions, group.images));
  if (isUnborn && replicas.every(({ id }) => place.images.has(id))) return undefined;
  const { current, images, until } = agree(group, place);
  const [first] = current;
  assert(first !== undefined, "a group that agrees has a replica with its last commit");
  const logged = survivorOf(first, definitions, images.get(first.id), { until });
  const journal = journalIn(logged);
  requireVersion(agent.definition.version, Math.max(journal.version, journal.agreed ?? 1));
  if (journal.arrival !== undefined) {
    throw new Error("its data have not arrived from its old place");
  }
  if (journal.version === 0) return undefined;
  if (layoutOf(journal).stored === undefined) return statesInLog(agent, logged);
  if (agent.definition.keyedBy === undefined) throw new Error("its data were written with keyedBy");
  const donors = current.filter(({ id }) => place.images.get(id) !== undefined);
  if (donors.length === 0) {
    throw new Error(
      `no replica of ${describeGroup(place.name)} has a store with its latest changes`,
    );
  }
  return statesIn(fromAnyReplica(donors, (entry) => {
    const image = images.get(entry.id);
    const stores = open.use(new DraftStores(image?.stores));
    return entitiesOf(survivorOf(entry, definitions, image, { stores, until }));
  }));
}

/** The states of a replica in format 3, which has its entities in a Map. */
function statesInLog({ definition }: DumpedAgent, { durable }: Survivor): StoredStates {
  const whole = requireRunnable(definition, durable.checkpoint.application);
  if (whole === undefined) {
    throw new Error('its schema "attrs" refuses the attrs that its data were written with');
  }
  if (definition.keyedBy === undefined) return new Map([[null, whole]]);
  if (!(whole instanceof Map)) throw new Error("its data were written without keyedBy");
  return new Map([...whole.keys()].sort().map((key) => [key, whole.get(key)]));
}

function offlineGroupOf({ entry, definition }: DumpedAgent, place: DumpSource): OfflineOptions {
  const images = new Map(
    place.images.entries().flatMap(([id, image]) => image ? [[id, image] as const] : []),
  );
  const [id = ""] = [...images.keys(), ...place.images.keys()];
  const part = replicaPartOf(id);
  if (part === undefined) throw new Error(`no box has data of ${describeGroup(place.name)}`);
  const { founders, all } = formerReplicas(part, images.keys());
  const other = images.keys().find((each) => !all.includes(each));
  if (other !== undefined) throw mixedVersions(id, other);
  const attrs = { replicas: founders, machine: "journal", bootstrap: false, keepOperations };
  const type = partType(entry.type, part.consensus);
  const replicas = all.map((id) => ({ ...entry, id, type, attrs }));
  // Replicas take the agent's attrs from its executor.
  const executor = {
    ...entry,
    id: executorName(place.name, 0),
    type: partType(entry.type, "executor"),
    attrs: { name: entry.id, agent: entry.attrs },
  };
  return offlineGroup(replicas, [executor], new Map([[entry.type, definition]]), images);
}

function agree(group: OfflineOptions, { name, images }: DumpSource): AgreedLogs {
  try {
    return agreedLogs(group);
  } catch (error) {
    if (!(error instanceof NoMajority)) throw error;
    throw new Error(
      `the data of ${count(images.size, "replica")} are no majority of ${describeGroup(name)}. ` +
        "Add the folders of the other boxes. If they are lost, restore the grid first, as docs/reference/recovery.md says",
    );
  }
}

/** The entities of a replica, or the reason why its store is of no use. Single rows may still be damaged. */
function entitiesOf(survivor: Survivor): CachedEntities | OvidError {
  const data = replicaStoreOf(survivor.durable)?.data;
  assert(data !== undefined, "a replica of an agent has a store");
  if (data.isStopped) return new OvidError("store.corrupt", data.damage ?? "");
  if (data.position < (positionOf(journalIn(survivor)) ?? 0)) {
    return storeError(data.store.name, "it is older than its log");
  }
  const missing = data.missingUpgrade();
  if (missing !== undefined) throw missing;
  return data.entities;
}

/** Reads from the first replica, and opens a further one only for what is damaged in those before it. */
function fromAnyReplica(
  replicas: readonly AgentEntry[],
  open: (replica: AgentEntry) => CachedEntities | OvidError,
): EntityReader {
  const opened = new Map<AgentEntry, CachedEntities | OvidError>();
  return (read) => {
    let damage: unknown;
    for (const replica of replicas) {
      const entities = opened.getOrInsertComputed(replica, open);
      if (entities instanceof OvidError) continue;
      try {
        return read(entities);
      } catch (error) {
        if (!isStoreError(error)) throw error;
        damage ??= error;
      }
    }
    // A backup has the store of only one replica, so the absence of the others is not the reason.
    throw damage ??
      new OvidError("store.corrupt", Array.from(opened.values(), messageOf).join(". "));
  };
}
