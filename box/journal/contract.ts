// What a box needs of a journal, on a disk or in memory.

import type { Append, DurableImage } from "../../core/messages/envelope.ts";
import type { Snapshot, SnapshotParts } from "../../core/host/journal/journal_format.ts";
import type { AgentId } from "../../core/id.ts";
import type { RowChange, Store, Stores } from "../../core/store.ts";
import type { StoreFolder } from "../store/folder.ts";
import type { DiskReserve } from "./reserve.ts";

/** A journal's counters since it was opened. */
export interface JournalStats {
  /** The number of records written. */
  readonly records: number;
  /** The number of syncs of records. */
  readonly groups: number;
  /** The bytes written, snapshots not included. */
  readonly bytes: number;
  /** How often a snapshot has replaced the journal. */
  readonly compactions: number;
}

/** Where a box keeps what its agents append. */
export interface Journal {
  /**
   * Queues records for the next commit. After a failure it does nothing: the next commit reports the failure.
   *
   * @throws {TypeError} if a record is not one line of text; none of `records` is appended then.
   */
  append(records: readonly Append[]): void;
  /**
   * Resolves once everything appended before the call is on disk. After any disk operation has failed, every call
   * rejects with that first error.
   */
  commit(): Promise<void>;
  /** Reads an agent's data: everything appended before the call, and perhaps later appends. */
  read(agent: AgentId): Promise<DurableImage>;
  /**
   * Replaces everything appended before the call by `snapshot`, which must hold the resulting
   * state; agents that are missing in it are forgotten. Later records are kept. The snapshot is
   * read and written in short slices, so that commits continue meanwhile. Only one compaction may
   * run at a time.
   *
   * @throws {TypeError} if a durable state is not one line of text. Nothing is replaced then.
   * @throws {OvidError} `journal.full` if the disk has no space for the snapshot. Nothing is
   * replaced then.
   */
  compact(snapshot: Snapshot): Promise<void>;
  /** How much a restart would have to read: when this is large, compaction is due. */
  readonly bytesSinceSnapshot: number;
  /** The size of the last snapshot; 0 before the first one. */
  readonly snapshotBytes: number;
  /** The journal's counters since it was opened. */
  readonly stats: JournalStats;
  /**
   * The sequence number of the last group of records on the disk, which grows across restarts and
   * compactions. Undefined for a journal in memory.
   *
   * @internal
   */
  readonly sequence?: number | undefined;
  /**
   * The journal's stores. Without them, agents with `keyedBy` keep their data in memory and in
   * snapshots.
   *
   * @internal
   */
  readonly stores?: JournalStores | undefined;
  /** Commits and releases the folder. After a failure it still releases the folder, and rejects with that failure. */
  close(): Promise<void>;
}

/** A torn tail that was cut: the partly written records that a crash left. */
export interface Repair {
  /** The path of the journal's file. */
  readonly file: string;
  /** The byte offset at which the torn tail began. The file now ends there. */
  readonly offset: number;
  /** How many bytes were cut. */
  readonly bytes: number;
  /** Why the tail could not be read, for the log. */
  readonly reason: string;
}

/** A file of a journal, and how much of it is durable. */
export interface SyncedFile {
  /** The file's path. */
  readonly path: string;
  /** The durable length. Later bytes may be incomplete. */
  readonly bytes: number;
}

/** What `openJournal` found. */
export interface OpenedJournal {
  /** The open journal. The caller must close it, unless it passes the journal to a box, which then closes it. */
  readonly journal: Journal;
  /** The stored data of each agent. A box clears this map when it starts, to free the memory. */
  readonly images: Map<AgentId, DurableImage>;
  /** The journal's folder; absent if the journal is in memory. */
  readonly folder?: string;
  /**
   * Pauses the journal's writes while `act` runs. The files passed to `act` hold all durable data.
   * They may be removed afterwards, so `act` must open and lock any that it reads later. Absent if
   * the journal is in memory.
   */
  readonly freeze?: (act: (files: readonly SyncedFile[]) => Promise<void>) => Promise<void>;
  /**
   * The space that the box has set aside for a full disk.
   *
   * @internal
   */
  readonly reserve?: DiskReserve;
  /**
   * Whether the folder had no journal.
   *
   * @internal
   */
  readonly isNew?: boolean;
  /** Where single-bit errors were corrected: the disk may be failing. */
  readonly mended?: readonly string[];
  /** False if the file system cannot sync folders: a loss of power may undo the latest change of a file's name. */
  readonly syncsFolder?: boolean;
  /** Present if a crash had left a torn tail, which was cut. */
  readonly repaired?: Repair | undefined;
}

/**
 * The stores that a new snapshot depends on, and the agents whose data it must carry over.
 *
 * @internal
 */
export interface Checkpoints {
  /** The names of the stores that the checkpoints refer to. */
  readonly names: ReadonlySet<string>;
  /** Resolves to true once each store is flushed up to its checkpoint; false if that fails. */
  readonly reached: Promise<boolean>;
  /** Agents that are not in the snapshot, and whose states, records and stores stay unchanged. */
  readonly kept?: ReadonlySet<AgentId>;
}

/**
 * What a journal offers to a box whose agents keep their data in stores.
 *
 * @internal
 */
export interface JournalStores extends Stores {
  /** Set if the stores are files, which can be damaged. */
  readonly folder?: StoreFolder;
  /** The stores that the snapshot refers to. Constant while `freeze` pauses the journal. */
  readonly named: ReadonlySet<string>;
  /**
   * Writes a transaction to a store without blocking the box.
   *
   * @throws {OvidError} `store.refused` if the write may be retried, as on a full disk.
   */
  write(store: Store, changes: readonly RowChange[]): Promise<void>;
  /**
   * Like `Journal.compact`, but the snapshot takes effect only once the stores have reached its
   * checkpoints. Returns whether it took effect.
   */
  compact(snapshot: SnapshotParts, checkpoints: Checkpoints): Promise<boolean>;
  /** Syncs the journal even if it has no new records, to test the disk. Absent without a disk. */
  probe?(): Promise<void>;
  /** Passes each write and sync of later snapshots through `watch`. Absent without a disk. */
  watchSnapshots?(watch: <T>(work: Promise<T>) => Promise<T>): void;
  /** Deletes the stores that are not in use and that the snapshot does not refer to. */
  prune(inUse: () => ReadonlySet<string>): Promise<void>;
  /** Like `Journal.read`, for an image that is needed only within `use`, and need not fit in memory. */
  stream(agent: AgentId, use: (image: DurableImage) => Promise<void>): Promise<void>;
}
