// Founds a new group for a replicated agent from the old group's data: to restore onto other boxes,
// after the loss of a quorum, or to replace a damaged store. One old replica, the donor, replays
// its log, and each founding replica gets a copy of the donor's store. No row passes through a log.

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
import { attrsHolder, layoutOf, positionOf, type ReplicatedJournal } from "../log/journal.ts";
import { groupFormatFor } from "../../../core/contract/stored_format.ts";

/** An old replica whose data can seed a new group. Its store has all records of its log. */
export interface Donor extends Pick<Survivor, "id" | "position" | "rank"> {
  readonly journal: ReplicatedJournal;
  /** Gives a copy of the donor's store under any name. Omitted if all data are in `journal`. */
  readonly stores?: NonNullable<DurableImage["stores"]>;
  /**
   * The number of records in the donor's store, if the store is ahead of the log. All of these
   * records are committed.
   */
  readonly aheadAt?: number;
}

export interface DonorOptions extends OfflineOptions {
  /** The replicas whose stores cannot be read. Their logs still count. */
  readonly damaged: Pick<ReadonlySet<AgentId>, "has">;
  /**
   * Called with the reason when a replica outside `damaged` cannot be the donor. Without this
   * callback, an error from the agent's code is thrown.
   */
  readonly onUnfit?: (unfit: Unfit) => void;
}

export interface Unfit {
  readonly cause: "code" | "store";
  /**
   * The reason, for an error message: a sentence about the store, or a phrase such as "is older
   * than the data" about the code.
   */
  readonly why: string;
}

/**
 * The attr `keepOperations` for replicas that run consensus offline. It is large so that no replica
 * truncates log entries that the donor still lacks.
 */
export const keepOperations = 1_000_000;

/** Returns the journal state in a surviving replica's checkpoint. */
export const journalIn = ({ durable }: Survivor): ReplicatedJournal =>
  durable.checkpoint.application.state as unknown as ReplicatedJournal;

/** The logs of a group after its replicas have run consensus offline. */
export interface AgreedLogs {
  readonly images: ReadonlyMap<AgentId, DurableImage>;
  /** The last committed position. */
  readonly until: number;
  /** The replicas whose logs reach `until`. */
  readonly current: readonly AgentEntry[];
}

/**
 * Runs the group offline until its replicas agree on the committed log.
 *
 * @throws {NoMajority} if the replicas cannot agree.
 */
export function agreedLogs(options: OfflineOptions): AgreedLogs {
  const group = new OfflineGroup(options);
  const positions = group.settle();
  const until = Math.max(...positions.values());
  const current = options.replicas.filter(({ id }) => positions.get(id) === until);
  return { images: group.images(), until, current };
}

/**
 * Finds a donor that has every committed record; undefined if no such replica has an intact store.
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

/**
 * The donor with the latest data, committed or not; undefined if no replica has an intact store.
 */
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
  // The store is not needed if it is empty, or if the log has given it no ledger record. The
  // journal then contains the ledger, if there is one.
  if (data.position === 0 || (isLedgerAhead && logged === 0)) return { ...survivor, journal };
  data.store.commit(finish(data.beginFlush()));
  const stores = drafts.copiesOf(data.store.name);
  if (data.position === logged) return { ...survivor, journal, stores };
  if (isLedgerAhead) {
    // The stored ledger reflects changes that the state lacks, so this donor is the last resort.
    if (until !== undefined) return undefined;
    const numbered = {
      ...journal.numbered,
      format: assumedFormat(journal, data),
      ledger: data.position,
    };
    const rank = [-1, ...survivor.rank];
    return { ...survivor, rank, journal: { ...journal, numbered }, stores };
  }
  return { ...survivor, journal: caughtUp(journal, data), stores, aheadAt: data.position };
}

/**
 * Returns a journal state that matches a store which is ahead of the log. With the old record
 * count, the stores would skip the new group's first records as duplicates.
 */
function caughtUp(journal: ReplicatedJournal, data: KeyedData): ReplicatedJournal {
  const { term, version } = journal;
  const { position, isArriving, entities, ledger: { ledger } } = data;
  const agreed = data.group?.version ?? 1;
  const hasData = !isArriving && (version > 0 || entities.size > 0 || ledger !== undefined);
  return {
    // Avoid term 0: the first takeover would then set the group's version without writing a record
    // of it to the stores.
    term: Math.max(term, 1),
    attrs: attrsHolder(journal).attrs,
    version: hasData ? agreed : 0,
    ...agreed > 1 && { agreed },
    ...hasData && { adopted: true },
    numbered: { format: assumedFormat(journal, data), stored: { position, rest: "", isArriving } },
  } as ReplicatedJournal;
}

/** The highest format to which the lost log entries may have raised the journal's. */
const assumedFormat = ({ numbered }: ReplicatedJournal, { entities }: KeyedData): number =>
  Math.max(numbered?.format ?? 0, groupFormatFor(entities.code.definition));

export interface FoundingOptions extends Omit<OfflineOptions, "images"> {
  /** Gives a name to the store of a replica. */
  readonly nameStore: (replica: AgentId) => string;
}

/**
 * Builds the disk images with which `options.replicas` found a group from a donor's data. The map
 * is empty if the donor awaits a handover of which nothing usable has arrived.
 */
export function refounded(donor: Donor, options: FoundingOptions): Map<AgentId, DurableImage> {
  if (donor.journal.arrival === undefined) return foundedWith(donor, options);
  const opening = openingOf(donor.journal);
  if (opening === undefined) return new Map();
  const { stored } = layoutOf(donor.journal);
  // Discard the incomplete bundle of rows, since its remaining pieces will never arrive.
  if (stored !== undefined) stored.rest = "";
  const replicas = withBootstrap(options.replicas, false);
  const images = foundedWith(donor, options);
  // Advance the clock: this client session must begin later than the one that `foundedWith` used.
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
  // Reopen a journal that a handover has closed, since no handover continues in a restored grid.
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
 * Reconstructs a group's replica ids from one replica's name and the agents that have data. `all`
 * includes replicas that were added after the founding, since a quorum may consist mostly of those.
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
