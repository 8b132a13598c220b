// The durable journal of a box: what its agents append is on disk once `commit` resolves. Appends that wait together
// share one write and one sync. Compaction starts a new generation, `journal-<g>`, and then writes `snapshot-<g>`, the
// state at its start. Until the snapshot has that name, recovery reads both journals in order.

import type { Append, DurableImage } from "../../core/envelope.ts";
import { messageOf } from "../../core/error.ts";
import { sinceDiscard } from "../../core/host/discard.ts";
import { isLedgerRecord } from "../../core/host/ledger.ts";
import type { AgentId } from "../../core/id.ts";
import {
  encodeGroupLines,
  encodeRecords,
  encodeSynced,
  type Snapshot,
  writeSnapshot,
} from "../../core/host/journal_format.ts";
import type { DataLock } from "./data_lock.ts";
import { type JournalFile, type JournalFiles, realFiles } from "./files.ts";
import {
  attempt,
  createJournal,
  giveName,
  isDiskFull,
  type JournalPart,
  journalPath,
  readSnapshot,
  readSynced,
  recover,
  type Recovered,
  type Repair,
  snapshotPath,
  writeAll,
} from "./recovery.ts";
import { inStretches } from "../turns.ts";

const waitingLengthDefault = 64 * 1024 * 1024;

const markBytes = encodeSynced(0).length;

/** How many microtasks pass between the end of a sync and the writes to sockets that have waited for it. */
const leavingHops = 2;

/** The file of a journal doubles its length until it grows by this much. */
const spareBytesMax = 1024 * 1024;

/** A short group is that of one message: a record of its agent, and a few of the ledger. */
const shortRecordsMax = 4;

/** How much of a snapshot is written between two syncs: one sync for all of it would delay those of records. */
const snapshotStretchBytes = 4 * 1024 * 1024;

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
   * Replaces everything appended before the call by `snapshot`, which must hold the resulting state; agents that are
   * missing in it are forgotten. Later records are kept. The snapshot is read and written in short stretches, so that
   * commits continue meanwhile. One compaction at a time.
   *
   * @throws {TypeError} if a durable state is not one line of text. Nothing is replaced then.
   * @throws {OvidError} `journal.full` if the disk has no room for the snapshot. Nothing is replaced then.
   */
  compact(snapshot: Snapshot): Promise<void>;
  /** How much a restart would have to read: when this is large, compaction is due. */
  readonly bytesSinceSnapshot: number;
  /** The size of the last snapshot; 0 before the first one. */
  readonly snapshotBytes: number;
  /** What it has done since it was opened. */
  readonly stats: JournalStats;
  /** Commits and releases the folder. After a failure it still releases the folder, and rejects with that failure. */
  close(): Promise<void>;
}

/** A file of a journal, and how much of it is on disk for certain. */
export interface SyncedFile {
  /** Where it is. */
  readonly path: string;
  /** What follows may be incomplete. */
  readonly bytes: number;
}

/** What {@linkcode openJournal} found. */
export interface OpenedJournal {
  /** The open journal. The caller must close it, unless it passes the journal to a box, which then closes it. */
  readonly journal: Journal;
  /** The data of each agent that has any. A box that starts with them clears the map, to free the memory. */
  readonly images: Map<AgentId, DurableImage>;
  /** The folder, unless the journal is in memory. */
  readonly folder?: string;
  /**
   * Runs `act`, and writes no records meanwhile. The files that `act` gets have everything that is on disk. They may be
   * removed afterwards, so it must open and lock those that it wants to read later. Absent if the journal is in memory.
   */
  readonly freeze?: (act: (files: readonly SyncedFile[]) => Promise<void>) => Promise<void>;
  /** Where single-bit errors were corrected: the disk may be failing. */
  readonly mended?: readonly string[];
  /** False if the file system cannot sync folders: a loss of power may undo the latest change of a file's name. */
  readonly syncsFolder?: boolean;
  /** Present if a crash had left a torn tail, which was cut. */
  readonly repaired?: Repair | undefined;
}

/** The options of {@linkcode openJournal}. */
export interface JournalOptions {
  /** Replaces the system's file operations, for tests. */
  readonly files?: JournalFiles;
  /** How many characters of records may wait for the disk, 64 Mi by default. Beyond that the journal fails. */
  readonly waitingLengthMax?: number;
}

/**
 * Opens the journal in `folder`, which is created if missing, and locks the folder until the journal is closed.
 *
 * @throws {OvidError} `journal.locked` if another process has it, `journal.corrupt` if a file has damage that no crash
 * can cause: nothing is changed then.
 *
 * @example
 * ```ts
 * import { agentId } from "ovid";
 * import { openJournal } from "ovid/grid";
 *
 * const folder = await Deno.makeTempDir();
 * const { journal } = await openJournal(folder);
 * journal.append([{ agent: agentId("kvs"), record: '{"key":"a","value":"1"}' }]);
 * await journal.commit();
 * await journal.close();
 * await Deno.remove(folder, { recursive: true });
 * ```
 */
export async function openJournal(
  folder: string,
  options: JournalOptions = {},
): Promise<OpenedJournal> {
  const { files = realFiles, waitingLengthMax = waitingLengthDefault } = options;
  await attempt("create", folder, () => files.makeFolder(folder));
  const lock = await files.lock(folder);
  try {
    const recovered = await recover(files, folder);
    const journal = new FileJournal({ files, folder, lock, recovered, waitingLengthMax });
    const { images, repaired, mended, syncsFolder } = recovered;
    return {
      journal,
      folder,
      images,
      repaired,
      mended,
      syncsFolder,
      freeze: (act) => journal.freeze(act),
    };
  } catch (error) {
    lock.release();
    throw error;
  }
}

/** Records that are written and synced together. */
interface Group {
  lines: string;
  records: number;
  /** How many of them are not of a ledger; counted only while the group is short. */
  own: number;
  /** Present once a caller waits for the group. */
  synced?: PromiseWithResolvers<void>;
}

const emptyGroup = (): Group => ({ lines: "", records: 0, own: 0 });

/** The end of a generation: `last` is its last group, and later appends belong to the next generation. */
interface Cut {
  readonly last: Group;
  readonly switched: PromiseWithResolvers<void>;
}

/** A pause between two groups. */
interface Halt {
  readonly begun: PromiseWithResolvers<void>;
  readonly over: PromiseWithResolvers<void>;
}

interface FileJournalParts {
  readonly files: JournalFiles;
  readonly folder: string;
  readonly lock: DataLock;
  readonly recovered: Recovered;
  readonly waitingLengthMax: number;
}

class FileJournal implements Journal {
  readonly #files: JournalFiles;
  readonly #folder: string;
  readonly #lock: DataLock;
  readonly #waitingLengthMax: number;
  /** The journals since the snapshot, ascending; the last one is being written. */
  readonly #chain: JournalPart[];
  readonly #stats = { records: 0, groups: 0, bytes: 0, compactions: 0 };
  #file: JournalFile;
  /** The generation of the snapshot; undefined before the first one. */
  #base: number | undefined;
  #snapshotBytes: number;
  #nextSequence: number;
  /** How long the file is, once something was written to it. */
  #room = 0;

  #filling: Group = emptyGroup();
  #cut: Cut | undefined;
  #halt: Halt | undefined;
  #writing: Group | undefined;
  /** Settles with the last group that a caller committed. */
  #newest: Promise<void> = Promise.resolve();
  #draining: Promise<void> | undefined;
  /** The generation that the running compaction creates. */
  #compactingTo: number | undefined;
  /** Settles when no snapshot is being written that could still be given up. */
  #drafting: Promise<unknown> = Promise.resolve();
  #compaction: Promise<void> = Promise.resolve();
  /** Settles when no other task reads or replaces files. */
  #exclusive: Promise<unknown> = Promise.resolve();
  #failure: Error | undefined;
  #closing: Promise<void> | undefined;

  constructor({ files, folder, lock, recovered, waitingLengthMax }: FileJournalParts) {
    this.#files = files;
    this.#folder = folder;
    this.#lock = lock;
    this.#waitingLengthMax = waitingLengthMax;
    this.#file = recovered.file;
    this.#chain = [...recovered.chain];
    this.#base = recovered.base;
    this.#snapshotBytes = recovered.snapshotBytes;
    this.#nextSequence = recovered.nextSequence;
  }

  get stats(): JournalStats {
    return { ...this.#stats };
  }

  get bytesSinceSnapshot(): number {
    const from = this.#compactingTo ?? 0;
    let bytes = 0;
    for (const part of this.#chain) if (part.generation >= from) bytes += part.bytes;
    return bytes;
  }

  get snapshotBytes(): number {
    return this.#snapshotBytes;
  }

  append(records: readonly Append[]): void {
    if (this.#closing !== undefined) throw this.#closedError("append to");
    if (this.#failure !== undefined) return;
    const lines = encodeRecords(records);
    const waiting = this.#filling.lines.length + lines.length;
    if (waiting > this.#waitingLengthMax) {
      this.#fail(
        new RangeError(
          `Cannot append to the journal in "${this.#folder}": ${waiting} characters wait for the disk, ` +
            `expected at most ${this.#waitingLengthMax}`,
        ),
      );
      return;
    }
    this.#filling.lines += lines;
    this.#filling.records += records.length;
    if (this.#filling.records > shortRecordsMax) return;
    for (const { record } of records) if (!isLedgerRecord(record)) this.#filling.own++;
  }

  commit(): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    if (this.#closing !== undefined) return Promise.reject(this.#closedError("commit"));
    if (this.#filling.records > 0) {
      this.#filling.synced ??= Promise.withResolvers();
      this.#newest = this.#filling.synced.promise;
      this.#wake();
    }
    return this.#newest;
  }

  async read(agent: AgentId): Promise<DurableImage> {
    await this.commit();
    return await this.#exclusively(async () => {
      const base = this.#base;
      // Copy the lengths: groups written from now on are not read, since they may be incomplete.
      const chain = this.#chain.map((part) => ({ ...part }));
      const snapshot = base === undefined
        ? undefined
        : (await readSnapshot(this.#files, this.#folder, base, agent)).agents.get(agent);
      const records: string[] = [];
      for (const part of chain) {
        const appends = await readSynced(this.#files, this.#folder, part, agent);
        for (const { record } of appends) records.push(record);
      }
      return sinceDiscard({ snapshot, records });
    });
  }

  async compact(snapshot: Snapshot): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#closing !== undefined) throw this.#closedError("compact");
    if (this.#compactingTo !== undefined) {
      throw new Error(
        `Cannot compact the journal in "${this.#folder}": a compaction is under way, expected one at a time`,
      );
    }
    const generation = this.#current().generation + 1;
    this.#compactingTo = generation;
    const compaction = this.#compactTo(generation, snapshot);
    this.#compaction = compaction.catch(() => {});
    await compaction;
  }

  /** See {@linkcode OpenedJournal}. */
  async freeze(act: (files: readonly SyncedFile[]) => Promise<void>): Promise<void> {
    if (this.#closing !== undefined) throw this.#closedError("copy");
    const [acted] = await this.#exclusively(async () => {
      if (this.#failure !== undefined) throw this.#failure;
      const halt = { begun: Promise.withResolvers<void>(), over: Promise.withResolvers<void>() };
      this.#halt = halt;
      this.#wake();
      await halt.begun.promise;
      const snapshots = this.#base === undefined
        ? []
        : [{ path: snapshotPath(this.#folder, this.#base), bytes: this.#snapshotBytes }];
      const journals = this.#chain.map(({ path, bytes }) => ({ path, bytes }));
      // An error of `act` is not one of the journal.
      const settled = await Promise.allSettled([act([...snapshots, ...journals])]);
      halt.over.resolve();
      return settled;
    });
    if (acted.status === "rejected") throw acted.reason;
  }

  async #compactTo(generation: number, snapshot: Snapshot): Promise<void> {
    // The callers of commit() get its error there; this call notices a failure by the cut.
    this.commit().catch(() => {});
    const cut: Cut = { last: this.#filling, switched: Promise.withResolvers() };
    this.#filling = emptyGroup();
    this.#cut = cut;
    this.#wake();
    await cut.switched.promise;
    try {
      const draft = this.#writeSnapshot(generation, snapshot);
      this.#drafting = draft.catch(() => {});
      const { file, bytes } = await draft;
      await this.#exclusively(() => this.#putSnapshot(generation, file, bytes));
      this.#stats.compactions += 1;
    } finally {
      this.#compactingTo = undefined;
    }
  }

  /** Writes a snapshot under a temporary name, which recovery ignores. */
  async #writeSnapshot(
    generation: number,
    snapshot: Snapshot,
  ): Promise<{ readonly file: JournalFile; readonly bytes: number }> {
    const path = `${snapshotPath(this.#folder, generation)}.tmp`;
    const file = await attempt("create", path, () => this.#files.open(path, "new"))
      .catch((error) => {
        throw isDiskFull(error) ? error : this.#fail(error);
      });
    try {
      let firstLine = new Uint8Array();
      let [bytes, synced] = [0, 0];
      const pause = inStretches();
      for (const chunk of writeSnapshot(generation, snapshot, (line) => firstLine = line)) {
        await writeAll(file, path, chunk, bytes);
        bytes += chunk.length;
        if (bytes - synced >= snapshotStretchBytes) {
          await attempt("sync", path, () => file.sync());
          synced = bytes;
        }
        await pause();
        if (this.#failure !== undefined) throw this.#failure;
      }
      await writeAll(file, path, firstLine, 0);
      return { file, bytes };
    } catch (error) {
      file.close();
      // The journal goes on without this snapshot. A state that cannot be encoded is the caller's fault.
      if (!isDiskFull(error) && !(error instanceof TypeError)) throw this.#fail(error);
      await attempt("remove", path, () => this.#files.remove(path)).catch((error) => {
        throw this.#fail(error);
      });
      throw error;
    }
  }

  close(): Promise<void> {
    return this.#closing ??= this.#close();
  }

  async #close(): Promise<void> {
    // Failures are stored in #failure, and thrown at the end.
    await Promise.allSettled([this.commit(), this.#compaction]);
    await Promise.allSettled([this.#draining, this.#exclusive]);
    if (this.#failure === undefined) {
      await this.#cutRoom(markBytes).catch((error) => this.#fail(error));
    }
    this.#file.close();
    this.#lock.release();
    if (this.#failure !== undefined) throw this.#failure;
  }

  #current(): JournalPart {
    const current = this.#chain.at(-1);
    if (current === undefined) throw new Error("Broken belief: a journal has a file");
    return current;
  }

  #wake(): void {
    this.#draining ??= this.#drain();
  }

  async #drain(): Promise<void> {
    // A moment later, so that all commits of this turn share a group, and early messages leave before the write.
    await undefined;
    let isMarked = true;
    try {
      while (this.#failure === undefined) {
        const cut = this.#cut;
        if (this.#halt !== undefined) {
          this.#halt.begun.resolve();
          await this.#halt.over.promise;
          this.#halt = undefined;
        } else if (cut !== undefined) {
          await this.#write(cut.last);
          await this.#startGeneration();
          isMarked = true;
          this.#cut = undefined;
          cut.switched.resolve();
        } else if (this.#filling.synced !== undefined) {
          const group = this.#filling;
          this.#filling = emptyGroup();
          await this.#write(group);
          isMarked = false;
          // What waited for the sync leaves before the next write. A turn of the event loop would cost more.
          for (let hop = 0; hop < leavingHops; hop++) await undefined;
        } else if (isMarked) break;
        else {
          await this.#markSynced();
          isMarked = true;
        }
      }
    } catch (error) {
      this.#fail(error);
    }
    this.#draining = undefined;
  }

  async #write(group: Group): Promise<void> {
    if (group.records === 0) return;
    this.#writing = group;
    const bytes = encodeGroupLines(this.#nextSequence, group.lines);
    const current = this.#current();
    try {
      await this.#put(bytes);
    } catch (error) {
      if (!isDiskFull(error)) throw error;
      // A snapshot that is being written may have taken the room. If so, it fails next, and gives it back.
      await this.#drafting;
      await this.#put(bytes);
    }
    // The next group must not be written before this sync: decodeJournal() relies on it.
    const isShort = group.own <= 1 && group.records <= shortRecordsMax;
    await attempt("sync", current.path, () => this.#file.sync(isShort));
    current.bytes += bytes.length;
    this.#nextSequence += 1;
    this.#stats.groups += 1;
    this.#stats.records += group.records;
    this.#stats.bytes += bytes.length;
    this.#writing = undefined;
    group.synced?.resolve();
  }

  /** Writes behind the last group. */
  #put(bytes: Uint8Array<ArrayBuffer>): Promise<void> {
    const { path, bytes: offset } = this.#current();
    const write = () => writeAll(this.#file, path, bytes, offset);
    const end = offset + bytes.length;
    return end <= this.#room ? write() : this.#makeRoom(end).then(write);
  }

  /** Lets the file grow ahead of its data. */
  async #makeRoom(bytes: number): Promise<void> {
    const { roomBytes = 1 } = this.#files;
    this.#room = roomBytes * Math.ceil((bytes + Math.min(bytes, spareBytesMax)) / roomBytes);
    await attempt("write", this.#current().path, () => this.#file.truncate(this.#room));
  }

  /** Ends the file `more` bytes behind its last group. */
  async #cutRoom(more: number): Promise<void> {
    if (this.#room === 0) return;
    const { path, bytes } = this.#current();
    this.#room = 0;
    await attempt("truncate", path, () => this.#file.truncate(bytes + more));
  }

  /** Marks the last group as synced, so that damage to it is not taken for the torn tail of a crash. */
  #markSynced(): Promise<void> {
    return this.#put(encodeSynced(this.#nextSequence - 1));
  }

  /** The previous journal is whole and synced by now, so the existence of a new one proves that it must be complete. */
  async #startGeneration(): Promise<void> {
    await this.#cutRoom(0);
    const header = { generation: this.#current().generation + 1, sequence: this.#nextSequence };
    const { file, bytes } = await createJournal(this.#files, this.#folder, header);
    this.#file.close();
    this.#file = file;
    const path = journalPath(this.#folder, header.generation);
    this.#chain.push({ generation: header.generation, path, bytes });
  }

  /** Once the snapshot's name is on disk, the older generations are no longer needed. */
  async #putSnapshot(generation: number, file: JournalFile, bytes: number): Promise<void> {
    try {
      await giveName(this.#files, this.#folder, file, snapshotPath(this.#folder, generation));
    } finally {
      file.close();
    }
    const stale = this.#chain.filter((part) => part.generation < generation);
    const paths = stale.map(({ path }) => path);
    if (this.#base !== undefined) paths.push(snapshotPath(this.#folder, this.#base));
    for (const path of paths) await attempt("remove", path, () => this.#files.remove(path));
    this.#chain.splice(0, stale.length);
    this.#base = generation;
    this.#snapshotBytes = bytes;
  }

  /** Runs `work` when no other exclusive work is running; if it fails, the journal fails. */
  #exclusively<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#exclusive.then(work).catch((error) => {
      throw this.#fail(error);
    });
    this.#exclusive = result.catch(() => {});
    return result;
  }

  /** Keeps the first failure, and rejects all waiting callers with it: from now on the disk's contents are unknown. */
  #fail(reason: unknown): Error {
    this.#failure ??= reason instanceof Error ? reason : new Error(messageOf(reason));
    for (const group of [this.#writing, this.#cut?.last, this.#filling]) {
      group?.synced?.reject(this.#failure);
    }
    this.#cut?.switched.reject(this.#failure);
    this.#halt?.begun.reject(this.#failure);
    // Records that are still queued will not be written.
    this.#filling = emptyGroup();
    return this.#failure;
  }

  #closedError(act: string): Error {
    return new Error(`Cannot ${act} the journal in "${this.#folder}": it is closed`);
  }
}
