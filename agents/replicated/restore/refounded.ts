// A new group for an agent with `boxes`, from the data of its old one: for other boxes, after the loss of a majority, or
// without a damaged store. One old replica, the donor, executes its log, and each founder gets a copy of its store. No
// row passes through a log.

import { finish } from "../../../core/data/capture.ts";
import { decodeData, encodeData } from "../../../core/data/data.ts";
import type { DurableImage } from "../../../core/messages/envelope.ts";
import { assert, messageOf } from "../../../core/error.ts";
import type { AgentEntry } from "../../../core/grid/grid.ts";
import { checkpointOfReplica } from "../../../core/host/records/image.ts";
import type { KeyedData } from "../../../core/host/store/keyed_data.ts";
import { replicaStoreOf } from "../../../core/host/store/replica_store.ts";
import type { AgentId } from "../../../core/id.ts";
import {
  agentOfGroup,
  replicaName,
  type ReplicaPart,
  replicaPartOf,
  shardIn,
} from "../../../core/grid/parts.ts";
import { inLeaderOrder } from "../../../core/grid/shard.ts";
import { OfflineGroup, type OfflineOptions } from "../../group/offline.ts";
import {
  foundedOn,
  hasTakenPart,
  isLater,
  latestOf,
  type Survivor,
  survivorOf,
} from "../../stored_replica.ts";
import { openingOf } from "./cut_short.ts";
import { DraftStores } from "./draft_stores.ts";
import { type Journal, layoutOf, positionOf, termOf } from "../log/journal.ts";
import { newestFormat } from "../../../core/contract/stored_format.ts";

/** A replica whose store has all records of its log. */
export interface Donor extends Pick<Survivor, "id" | "position" | "rank"> {
  readonly journal: Journal;
  /** Has its store under any name. Left out if the journal has all data. */
  readonly stores?: NonNullable<DurableImage["stores"]>;
  /** How many records its store has, if that is ahead of its log. They are all committed. */
  readonly aheadAt?: number;
}

export interface DonorOptions extends OfflineOptions {
  /** The replicas whose stores cannot be read. Their logs still count. */
  readonly damaged: Pick<ReadonlySet<AgentId>, "has">;
  /** Is told why any other replica cannot be the donor. Without it, an error of the agent's code is thrown. */
  readonly onUnfit?: (unfit: Unfit) => void;
}

export interface Unfit {
  readonly cause: "code" | "store";
  /** A sentence about the store, or what the code does. */
  readonly why: string;
}

/** An attr of replicas that agree offline: none may cut entries from its log that the donor still lacks. */
export const keepOperations = 1_000_000;

/** The state of a replica of an agent with `boxes`. */
export const journalIn = ({ durable }: Survivor): Journal =>
  durable.checkpoint.application.state as unknown as Journal;

/** The logs of a group after its replicas have agreed. */
export interface AgreedLogs {
  readonly images: ReadonlyMap<AgentId, DurableImage>;
  /** The last committed position. */
  readonly until: number;
  /** The replicas whose logs reach it. */
  readonly current: readonly AgentEntry[];
}

/** @throws {NoMajority} if the replicas cannot agree. */
export function agreedLogs(options: OfflineOptions): AgreedLogs {
  const group = new OfflineGroup(options);
  const positions = group.settle();
  const until = Math.max(...positions.values());
  const current = options.replicas.filter(({ id }) => positions.get(id) === until);
  return { images: group.images(), until, current };
}

/**
 * A donor with all that the group has committed; undefined if no such replica has an intact store.
 *
 * @throws {NoMajority} if the replicas cannot agree.
 */
export function agreedDonor(options: DonorOptions): Donor | undefined {
  const { current, images, until } = agreedLogs(options);
  for (const entry of current) {
    const donor = donorOf(entry, { ...options, images }, until);
    if (donor !== undefined) return donor;
  }
}

/** The donor with the latest data, committed or not; undefined if no replica has an intact store. */
export function latestDonor(options: DonorOptions): Donor | undefined {
  const { replicas, definitions, images } = options;
  let latest: Donor | undefined;
  let ahead: Donor | undefined;
  for (const entry of replicas.filter((each) => hasTakenPart(each, definitions, images))) {
    const next = donorOf(entry, options);
    if (next !== undefined && isLater(next, latest)) latest = next;
    if ((next?.aheadAt ?? 0) > (ahead?.aheadAt ?? 0)) ahead = next;
  }
  return (ahead?.aheadAt ?? 0) > ((latest && positionOf(latest.journal)) ?? 0) ? ahead : latest;
}

function donorOf(
  entry: AgentEntry,
  { definitions, images, damaged, onUnfit }: DonorOptions,
  until?: number,
): Donor | undefined {
  if (damaged.has(entry.id)) return undefined;
  const image = images.get(entry.id);
  using drafts = new DraftStores(image?.stores);
  const unfit = (cause: Unfit["cause"], why: string) => void onUnfit?.({ cause, why });
  let executed: Survivor;
  try {
    executed = survivorOf(entry, definitions, image, { stores: drafts, until });
  } catch (error) {
    if (onUnfit === undefined) throw error;
    return unfit("code", `cannot apply the records of ${entry.id}: ${messageOf(error)}`);
  }
  const { durable, ...survivor } = executed;
  const journal = journalIn(executed);
  const store = replicaStoreOf(durable);
  assert(store !== undefined, "a replica of an agent has a store");
  const { data } = store;
  const logged = positionOf(journal) ?? 0;
  const { newest } = data.versions;
  const { version } = data.entities.code.definition;
  if (data.isStopped && newest > version) {
    return unfit(
      "code",
      `is older than the data: it has version ${version}, and they have version ${newest}`,
    );
  }
  if (data.damage !== undefined) return unfit("store", data.damage);
  if (data.position < logged) {
    return unfit("store", `The store of ${entry.id} is older than its log`);
  }
  const isLedgerAhead = !store.isKeyed && data.position > logged;
  // With a count of 0, the journal has its own ledger, or none.
  if (data.position === 0 || (isLedgerAhead && logged === 0)) return { ...survivor, journal };
  data.store.commit(finish(data.beginFlush()));
  const stores = drafts.copiesOf(data.store.name);
  if (data.position === logged) return { ...survivor, journal, stores };
  if (isLedgerAhead) {
    // The ledger knows of changes that the state lacks, so this donor is the last resort.
    if (until !== undefined) return undefined;
    const numbered = { ...journal.numbered, format: newestFormat, ledger: data.position };
    const rank = [-1, ...survivor.rank];
    return { ...survivor, rank, journal: { ...journal, numbered }, stores };
  }
  return { ...survivor, journal: caughtUp(journal, data), stores, aheadAt: data.position };
}

/** The journal for a store that is ahead of it. With its old count, the stores would skip the new group's first records. */
function caughtUp(journal: Journal, data: KeyedData): Journal {
  const { term, version } = journal;
  const { position, isArriving, entities, ledger: { ledger } } = data;
  const agreed = data.group?.version ?? 1;
  const hasData = !isArriving && (version > 0 || entities.size > 0 || ledger !== undefined);
  return {
    // The first term would set the group's version, without a record for the stores.
    term: Math.max(term, 1),
    attrs: termOf(journal).attrs,
    version: hasData ? agreed : 0,
    ...agreed > 1 && { agreed },
    ...hasData && { adopted: true },
    // The lost entries may have raised the format.
    numbered: { format: newestFormat, stored: { position, rest: "", isArriving } },
  } as Journal;
}

export interface FoundingOptions extends Omit<OfflineOptions, "images"> {
  /** Gives a name to the store of a replica. */
  readonly nameStore: (replica: AgentId) => string;
}

/** The data with which `replicas` found a group that has the data of a donor. None if it still awaits all of them. */
export function refounded(donor: Donor, options: FoundingOptions): Map<AgentId, DurableImage> {
  if (donor.journal.arrival === undefined) return foundedWith(donor, options);
  const opening = openingOf(donor.journal);
  if (opening === undefined) return new Map();
  const { stored } = layoutOf(donor.journal);
  // The rest of the last chunk never comes.
  if (stored !== undefined) stored.rest = "";
  const replicas = withBootstrap(options.replicas, false);
  const images = foundedWith(donor, options);
  // A session must begin later than that of the founding.
  const group = new OfflineGroup({ ...options, replicas, images, wallNow: options.wallNow + 1 });
  group.apply(opening);
  group.settle();
  return group.images();
}

const withBootstrap = (replicas: readonly AgentEntry[], bootstrap: boolean): AgentEntry[] =>
  replicas.map((entry) => ({ ...entry, attrs: { ...entry.attrs, bootstrap } }));

export function foundedWith(
  { journal, stores }: Pick<Donor, "journal" | "stores">,
  { replicas, nameStore, ...options }: FoundingOptions,
): Map<AgentId, DurableImage> {
  const { definitions } = options;
  const founders = withBootstrap(replicas, true);
  const group = new OfflineGroup({ ...options, replicas: founders, images: new Map() });
  const blank = latestOf(founders, definitions, group.images());
  assert(blank !== undefined, "a group that has answered has data");
  // No handover goes on in a restored grid.
  const { closed: _closed, ...state } = journal;
  Object.assign(blank.durable.checkpoint.application, { state });
  const images = foundedOn(blank, founders, definitions);
  const position = positionOf(journal);
  if (stores === undefined || position === undefined) return images;
  for (const [id, { snapshot }] of images) {
    assert(snapshot !== undefined, "a founder begins with a snapshot");
    const checkpoint = { name: nameStore(id), position };
    const named = checkpointOfReplica(checkpoint, decodeData(snapshot.durable.join("")));
    images.set(id, {
      snapshot: { ...snapshot, durable: [encodeData(named)] },
      records: [],
      stores,
    });
  }
  return images;
}

/**
 * The replicas that a group had, by one of them and the agents that have data. If it has got more boxes since it was
 * founded, a majority may consist mostly of later replicas.
 */
export function formerReplicas(
  one: ReplicaPart,
  withData: Iterable<AgentId>,
): { founders: AgentId[]; all: AgentId[] } {
  const nameAt = (index = -1) => replicaName({ ...one, index });
  const names = Array.from({ length: one.founders }, (_, index) => nameAt(index));
  const founders = inLeaderOrder(names, shardIn(one.group, agentOfGroup(one.group))?.shard);
  const present = [...withData].filter((id) => id === nameAt(replicaPartOf(id)?.index));
  return { founders, all: [...new Set([...founders, ...present])] };
}
