// The simulated disk of a box: the journal and snapshot that a real box would have, byte for byte,
// in memory. A crash may lose unsynced bytes, and reads go through the decoder of real boxes.

import type { Append, DurableImage } from "../../../core/messages/envelope.ts";
import { assert } from "../../../core/error.ts";
import type { AgentId } from "../../../core/id.ts";
import {
  concat,
  decodeJournal,
  decodeSnapshot,
  encodeGroup,
  encodeJournalHeader,
  type JournalContent,
  type Snapshot,
  writeSnapshot,
} from "../../../core/host/journal/journal_format.ts";
import { MapStores } from "../../../core/host/store/map_store.ts";
import type { StoreRules } from "../../../core/host/store/rules.ts";
import type { RowChange, Store } from "../../../core/store.ts";
import { type Random, randomInteger } from "../../../core/random.ts";
import { type Delay, drawDelay, requireDelay } from "../chance.ts";
import { DiskDelay } from "./disk_delay.ts";
import { SimulatedStore, type StoreChecks } from "./simulated_store.ts";
import { imagesOf } from "../../../core/host/records/discard.ts";

/** See {@linkcode DiskOptions.compactBytes}. */
export const compactBytesDefault = 16 * 1024;

/** The shares of store transactions that are refused, and that take `lateBy` times as long. */
const transactions = { refused: 0.1, late: 0.1, lateBy: 20 };

/** How a simulated disk behaves. */
export interface DiskOptions {
  /** How long a sync takes; default 50 to 500 us. */
  readonly sync?: Delay;
  /**
   * Whether a crash may leave some, all or none of the bytes that were written and not synced;
   * default true. With false it leaves none.
   */
  readonly tornTails?: boolean;
  /**
   * A journal of at least this many bytes, and no fewer than the last snapshot, is replaced by a
   * snapshot; default 16 KiB.
   */
  readonly compactBytes?: number;
  /** Bytes written per millisecond, besides the time of each sync; default 200,000. */
  readonly bytesPerMs?: number;
  /**
   * Default true. With false every sync reports success, but makes nothing durable. A durability
   * test that passes on such a disk tests nothing.
   */
  readonly syncs?: boolean;
  /**
   * Breaks a rule of the stores, to see which checks notice.
   *
   * @internal
   */
  readonly storeRules?: Partial<StoreRules> & StoreChecks;
}

/** What a disk has done. */
export interface DiskCounters {
  /** How many syncs have ended. */
  syncs: number;
  /** How many records were written. */
  records: number;
  /** How often a snapshot has replaced the journal. */
  compactions: number;
  /** Bytes that were written and then lost in a crash. */
  droppedBytes: number;
  /** Crashes that left a partly written group of records, which the next start truncates. */
  tornTails: number;
}

/** What a box keeps through a crash. */
export class SimulatedDisk {
  readonly counters: DiskCounters = {
    syncs: 0,
    records: 0,
    compactions: 0,
    droppedBytes: 0,
    tornTails: 0,
  };
  /** Capacity of the journal in bytes. A write beyond it ends the box, as a full disk does. */
  #bytesMax = Infinity;
  /** How many times longer than normal each sync takes. */
  slowness = 1;
  /** @internal */
  readonly delay: DiskDelay = new DiskDelay();
  /** The stores of the box's agents that have `keyedBy`. */
  stores: MapStores = this.#newStores();
  /** The stores that the current snapshot refers to, and those that the next snapshot refers to. */
  #snapshotStores: ReadonlySet<string> = new Set();
  #nextSnapshotStores: ReadonlySet<string> = new Set();
  /** Whether the stores have reached the checkpoints of the snapshot that is being written. */
  #hasCheckpoints = false;
  /** The transactions that are being written. A crash keeps each, or loses it. */
  readonly #transactions = new Set<() => void>();
  readonly #options: Required<DiskOptions>;
  readonly #random: Random;
  #generation = 1;
  #sequence = 1;
  #snapshot: Uint8Array | undefined;
  /**
   * Complete and synced journals since the snapshot. There are some only while the next snapshot is
   * written.
   */
  #earlier: Uint8Array[] = [];
  /**
   * The current journal: a header, then groups of records. The first `#durable` chunks are synced.
   */
  #chunks: Uint8Array[] = [];
  #durable = 0;
  #bytes = 0;
  /** Records handed over but not yet written. Any crash loses them. */
  #waiting: Append[] = [];
  #syncing = false;
  #syncedRecords = 0;
  /** Whether the next journal begins when the current sync ends. */
  #cut = false;
  /** The snapshot that is being written. */
  #written: Uint8Array[] = [];
  #chunksLeft: Iterator<Uint8Array, void> | undefined;
  /** Whether the snapshot is fully written, and only its final rename is missing. */
  #isComplete = false;

  /** @throws {RangeError} if an option is out of range. */
  constructor(random: Random, options: DiskOptions = {}) {
    this.#options = {
      sync: { minUs: 50, maxUs: 500 },
      tornTails: true,
      compactBytes: compactBytesDefault,
      bytesPerMs: 200_000,
      syncs: true,
      storeRules: {},
      ...options,
    };
    requireDelay(this.#options.sync, "disk.sync");
    for (const name of ["compactBytes", "bytesPerMs"] as const) {
      const found = this.#options[name];
      if (found > 0) continue;
      throw new RangeError(`Cannot simulate: disk.${name} is ${found}, expected more than 0`);
    }
    this.#random = random;
    this.#startJournal();
  }

  /** Adds records for the next sync. */
  append(records: readonly Append[]): void {
    for (const record of records) this.#waiting.push(record);
  }

  /**
   * Writes the pending records and begins to sync them. Returns how long that takes; undefined if
   * the disk is full.
   */
  startSync(): number | undefined {
    assert(!this.#syncing && this.#waiting.length > 0, "a sync has something to do, alone");
    const group = encodeGroup(this.#sequence, this.#waiting);
    if (this.#bytes + group.length > this.#bytesMax) return undefined;
    this.#sequence++;
    this.#chunks.push(group);
    this.#bytes += group.length;
    this.#syncedRecords = this.#waiting.length;
    this.counters.records += this.#syncedRecords;
    this.#waiting = [];
    this.#syncing = true;
    return this.timeOf(group.length);
  }

  /** Ends the current sync. Returns how many records it has made durable. */
  endSync(): number {
    assert(this.#syncing, "a sync is under way");
    this.#syncing = false;
    this.counters.syncs++;
    if (this.#options.syncs) this.#durable = this.#chunks.length;
    if (this.#cut) this.#startNext();
    return this.#syncedRecords;
  }

  /**
   * The length of the journal that the next snapshot would replace. It is 0 with `syncs: false`,
   * since such a journal needs no snapshot.
   */
  get bytesSinceSnapshot(): number {
    if (!this.#options.syncs) return 0;
    return this.#earlier.reduce((bytes, { length }) => bytes + length, this.#bytes);
  }

  get snapshotBytes(): number {
    return this.#snapshot?.length ?? 0;
  }

  /**
   * Begins to replace the current journal by a snapshot, in chunks of about `length` characters.
   */
  startSnapshot(agents: Snapshot, length: number, named: ReadonlySet<string> = new Set()): void {
    [this.#nextSnapshotStores, this.#hasCheckpoints] = [named, named.size === 0];
    assert(this.#waiting.length === 0, "all that was appended is in the journal");
    if (this.#syncing) this.#cut = true;
    else this.#startNext();
    const generation = this.#generation + (this.#cut ? 1 : 0);
    this.#written = [];
    const fill = (firstLine: Uint8Array) => void this.#written.splice(0, 1, firstLine);
    this.#chunksLeft = writeSnapshot(generation, agents, fill, length);
  }

  /**
   * Writes the next chunk of the snapshot, or finally renames it into place. Returns whether the
   * snapshot has replaced the journal.
   */
  writeOn(): boolean {
    const { done, value } = this.#chunksLeft?.next() ?? {};
    if (value !== undefined) this.#written.push(value);
    // The previous journal may not be complete yet.
    if (done !== true || this.#cut || !this.#hasCheckpoints) return false;
    if (this.#isComplete) return this.#installSnapshot();
    this.#isComplete = true;
    return false;
  }

  /** Records that the stores have reached the checkpoints of the snapshot that is being written. */
  reachCheckpoints(): void {
    this.#hasCheckpoints = true;
  }

  /** Deletes the stores that are not in use and that the snapshot does not refer to. */
  prune(inUse: ReadonlySet<string>): void {
    this.stores.keepOnly(this.#snapshotStores.union(inUse));
  }

  /**
   * Begins a store transaction. Some are slow, and some are refused. Returns its duration, and a
   * function that ends it and returns whether it was written.
   */
  startTransaction(
    store: Store,
    changes: readonly RowChange[],
  ): [durationUs: number, end: () => boolean] {
    const chance = this.#random();
    const durationUs = this.timeOf(0) * (chance < transactions.late ? transactions.lateBy : 1);
    if (chance > 1 - transactions.refused) return [durationUs, () => false];
    const commit = () => store.commit(changes);
    this.#transactions.add(commit);
    return [durationUs, () => (commit(), this.#transactions.delete(commit))];
  }

  get bytesMax(): number {
    return this.#bytesMax;
  }

  /**
   * Leaves room for this many more bytes, Infinity for no limit. Returns the new capacity of the
   * journal.
   */
  limit(moreBytes: number): number {
    this.#bytesMax = this.#bytes + moreBytes;
    return this.#bytesMax;
  }

  /**
   * Loses unsynced bytes, or some of them, as in a power failure; or only unwritten ones, as when
   * the box is killed but its operating system is not.
   */
  crash(kept: "synced" | "written" = "synced"): void {
    this.delay.detach();
    this.#waiting = [];
    this.#syncing = false;
    // The rename of a snapshot is atomic: a crash leaves it either done, though unreported, or
    // undone.
    if (this.#isComplete && this.#options.tornTails && this.#random() < 0.5) {
      this.#installSnapshot();
    }
    for (const commit of this.#transactions) if (this.#random() < 0.5) commit();
    this.#transactions.clear();
    this.#isComplete = this.#cut = false;
    this.#chunksLeft = undefined;
    const tail = concat(this.#chunks.splice(this.#durable));
    const length = kept === "written" ? tail.length : this.#keptBytes(tail.length);
    if (length > 0) this.#chunks.push(tail.subarray(0, length));
    this.counters.droppedBytes += tail.length - length;
    this.#bytes -= tail.length - length;
    this.#durable = this.#chunks.length;
  }

  /** Replaces the disk by a new, empty one. */
  lose(): void {
    this.#waiting = [];
    this.#syncing = false;
    this.#snapshot = undefined;
    [this.stores, this.#snapshotStores] = [this.#newStores(), new Set()];
    this.#earlier = [];
    this.#generation = 1;
    this.#sequence = 1;
    this.#bytesMax = Infinity;
    this.#startJournal();
  }

  /** Copies what is written. Returns a function that puts the copy back, once the box is down. */
  backUp(): () => void {
    const files = [this.#snapshot, this.#snapshotStores, this.#generation] as const;
    const earlier = [...this.#earlier];
    const journal = concat(this.#chunks);
    const restoreStores = this.stores.backUp();
    return () => {
      [this.#snapshot, this.#snapshotStores, this.#generation] = files;
      this.#earlier = [...earlier];
      this.#chunks = [journal];
      restoreStores();
    };
  }

  /** Reads everything, as a box does when it starts, and cuts a torn tail. */
  open() {
    const journal = concat(this.#chunks);
    const content = decode(journal);
    const { validBytes, nextSequence } = content;
    const tornBytes = journal.length - validBytes;
    if (tornBytes > 0) this.counters.tornTails++;
    this.#chunks = [journal.subarray(0, validBytes)];
    this.#durable = 1;
    this.#bytes = validBytes;
    this.#sequence = nextSequence;
    this.prune(new Set());
    return { ...this.#read(), tornBytes };
  }

  /** The durable image of each agent, as a running box reads it: unsynced writes are included. */
  images(): ReadonlyMap<AgentId, DurableImage> {
    return this.#read().images;
  }

  /** The durable image of each agent, and the number of records in the journals. */
  #read(): { readonly images: ReadonlyMap<AgentId, DurableImage>; readonly records: number } {
    const journals = [...this.#earlier, concat(this.#chunks)];
    const records = journals.flatMap((journal) => decode(journal).records);
    const content = this.#snapshot && decodeSnapshot(this.#snapshot);
    if (content?.corrupt !== undefined) {
      throw new Error(`Cannot read the simulated snapshot: ${content.corrupt.reason}`);
    }
    return {
      images: imagesOf(content?.agents ?? new Map(), records, this.stores),
      records: records.length,
    };
  }

  /** How long it takes to write and sync this many bytes. */
  timeOf(bytes: number): number {
    const writeUs = Math.round(1000 * bytes / this.#options.bytesPerMs);
    return this.slowness * (drawDelay(this.#random, this.#options.sync) + writeUs);
  }

  #newStores(): MapStores {
    return new MapStores((name) => new SimulatedStore(name, this.#options.storeRules));
  }

  #keptBytes(length: number): number {
    if (!this.#options.tornTails) return 0;
    // A uniform draw alone would hardly ever leave nothing or everything.
    switch (randomInteger(this.#random, 0, 3)) {
      case 0:
        return 0;
      case 1:
        return length;
      default:
        return randomInteger(this.#random, 0, length);
    }
  }

  #installSnapshot(): true {
    this.#snapshot = concat(this.#written);
    this.#snapshotStores = this.#nextSnapshotStores;
    this.#isComplete = false;
    this.#chunksLeft = undefined;
    this.#earlier = [];
    this.counters.compactions++;
    return true;
  }

  /** Begins the journal of the next generation. The previous one is complete. */
  #startNext(): void {
    this.#cut = false;
    this.#earlier.push(concat(this.#chunks));
    this.#generation++;
    this.#startJournal();
  }

  #startJournal(): void {
    const header = { generation: this.#generation, sequence: this.#sequence };
    this.#chunks = [encodeJournalHeader(header)];
    this.#durable = 1;
    this.#bytes = this.#chunks[0]?.length ?? 0;
  }
}

function decode(journal: Uint8Array): JournalContent {
  const content = decodeJournal(journal);
  if (content.corrupt !== undefined) {
    throw new Error(`Cannot read the simulated journal: ${content.corrupt.reason}`);
  }
  return content;
}
