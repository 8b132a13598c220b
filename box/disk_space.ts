// Measures the free space on the disk of a box, and judges it by core/host/disk/free_space.ts. The
// system is asked in another thread, since a disk may hang. Between two answers the box counts what
// it appends.

import { join } from "@std/path";
import { keepsData } from "../core/contract/keeps_data.ts";
import { isConfigAgent } from "../core/grid/change.ts";
import { agentsOf } from "../core/grid/grid.ts";
import {
  type DiskUsage,
  exhaustedBytes,
  refusesData,
  reservedBytesOf,
  type SpaceLevel,
  spaceLevelOf,
} from "../core/host/disk/free_space.ts";
import type { DiskCondition } from "../core/host/disk/disk_condition.ts";
import type { HostOptions } from "../core/host/options.ts";
import type { KeyedData } from "../core/host/store/keyed_data.ts";
import { storeLimits } from "../core/host/store/rules.ts";
import { OvidError } from "../core/error.ts";
import type { Append } from "../core/messages/envelope.ts";
import { fullCause, type RowChange } from "../core/store.ts";
import type { Clock } from "../transport/clock.ts";
import type { OpenedJournal } from "./journal/contract.ts";
import { freeBytesOf } from "./journal/reserve.ts";
import { storeOfFile } from "./store/folder.ts";

/** How often an idle box measures. */
const measureMs = 500;

/** The write amplification of a flush: a change goes to SQLite's log, then to the store, with keys and checksums. */
const flushFactor = 3;

/** The interval between snapshots that free deleted data on a full disk. It grows with the size of the snapshot. */
const reclaim = { leastMs: 2000, bytesPerMs: 10_000 } as const;

/**
 * What a {@linkcode DiskSpace} needs of its box.
 *
 * @internal
 */
export interface DiskSpaceOptions {
  readonly opened: Pick<OpenedJournal, "journal" | "folder" | "reserve">;
  readonly clock: Pick<Clock, "now">;
  readonly log: { warn(text: string): void; info(text: string): void };
  readonly disk: DiskCondition;
  stored(): Iterable<Pick<KeyedData, "load">>;
  /** Makes a snapshot soon. */
  compact(): void;
}

const inMegabytes = (bytes: number): string => `${(Math.max(0, bytes) / 1e6).toFixed(1)} MB`;

/**
 * The free space on the disk of a running box.
 *
 * @internal
 */
export class DiskSpace {
  level: SpaceLevel = "enough";
  /** The free space at the last measurement; Infinity if unknown. */
  freeBytes = Infinity;
  storeBytes = 0;
  readonly #options: DiskSpaceOptions;
  /** The bytes written so far of the next snapshot. */
  #draftBytes = 0;
  /** The bytes of the records since the last measurement began. */
  #appendedBytes = 0;
  #flushingBytes = 0;
  #measuredAt = -Infinity;
  #measuring: Promise<void> | undefined;
  #reclaimed = { at: -Infinity, records: 0 };
  #isClosed = false;

  constructor(options: DiskSpaceOptions) {
    this.#options = options;
  }

  /** The state of the disk, as a phrase that follows "has a disk that". */
  get description(): string {
    const [free, kept] = [this.freeBytes, reservedBytesOf(this.#usage)].map(inMegabytes);
    return {
      enough: "has enough room",
      low: `is nearly full: ${free} are free, and the box will refuse new data below ${kept}`,
      full:
        `is full: ${free} are free, and the box refuses new data. Delete data, or free room on the disk`,
      exhausted: "is full: the box refuses all changes, also deletes. Free room on the disk",
    }[this.level];
  }

  /** The first measurement loads Node's library. A box whose agents keep no data starts without waiting for that. */
  async start(
    { grid, box, definitions }: Pick<HostOptions, "grid" | "box" | "definitions">,
  ): Promise<void> {
    const agents = agentsOf(grid, box).filter(({ id }) => !isConfigAgent(id));
    if (agents.some(({ type }) => keepsData(definitions.get(type)))) await this.measure();
    else this.#measuredAt = this.#options.clock.now();
  }

  tick(): void {
    if (this.#options.clock.now() >= this.#measuredAt + measureMs) void this.measure();
  }

  /** Counts records that the journal is about to write. */
  count(records: readonly Append[]): void {
    // A character takes up to three bytes.
    for (const { record } of records) this.#appendedBytes += 3 * record.length;
    if (this.#appendedBytes < this.freeBytes / 32) return;
    this.#judge();
    void this.measure();
  }

  /**
   * Runs the `write` of a transaction, unless that would leave no space for the journal.
   *
   * @throws {OvidError} `store.refused` if it would.
   */
  async flush(changes: readonly RowChange[], write: () => Promise<void>): Promise<void> {
    let bytes = 0;
    for (const [, key, value] of changes) bytes += key.length + (value?.length ?? 0);
    if (this.freeBytes - bytes < exhaustedBytes) {
      throw new OvidError("store.refused", "Cannot write to the store: the disk is full", {
        cause: fullCause,
      });
    }
    this.#flushingBytes += bytes;
    try {
      await write();
    } finally {
      this.#flushingBytes -= bytes;
      if (this.level !== "enough") void this.measure();
    }
  }

  /** Measures the free space, or joins the measurement under way, and updates `level`. */
  async measure(): Promise<void> {
    const { opened: { folder }, clock } = this.#options;
    if (folder === undefined || this.#isClosed) return;
    this.#measuredAt = clock.now();
    await (this.#measuring ??= this.#measure(folder).finally(() => this.#measuring = undefined));
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#options.opened.reserve?.close();
    await this.#measuring;
  }

  async #measure(folder: string): Promise<void> {
    const { reserve } = this.#options.opened;
    const counted = this.#appendedBytes;
    let [freeBytes, sizes] = await Promise.all([freeBytesOf(folder), sizesIn(folder)]);
    if (freeBytes < 2 * exhaustedBytes && reserve !== undefined) {
      await reserve.release();
      freeBytes = await freeBytesOf(folder);
    }
    if (this.#isClosed) return;
    [this.freeBytes, this.storeBytes, this.#draftBytes] = [freeBytes, sizes.stores, sizes.draft];
    this.#appendedBytes -= counted;
    this.#judge();
    if (refusesData(this.level)) this.#reclaim();
    else await reserve?.fill(this.#usage.dataBytes);
  }

  get #usage(): DiskUsage {
    const { opened: { journal, reserve }, stored } = this.#options;
    const journalBytes = journal.snapshotBytes + journal.bytesSinceSnapshot;
    let unflushedBytes = this.#flushingBytes;
    for (const { load } of stored()) {
      // A load of exactly 1 marks an urgent flush, however small it is.
      if (load !== 1) unflushedBytes += load * storeLimits.recordsLength;
    }
    const snapshotBytes = Math.max(0, journalBytes - this.#draftBytes);
    return {
      freeBytes: reserve?.isAwaited ? 0 : this.freeBytes,
      dataBytes: journalBytes + this.storeBytes,
      owedBytes: this.#appendedBytes + snapshotBytes + flushFactor * unflushedBytes,
    };
  }

  #judge(): void {
    const before = this.level;
    this.level = spaceLevelOf(this.#usage, before);
    const { log, disk } = this.#options;
    // A box with a full disk stays ready, since reads and deletes must reach it.
    const trouble = { name: "full", description: this.description, isGrave: false };
    disk.set("room", refusesData(this.level) ? trouble : undefined);
    if (this.level === before) return;
    if (refusesData(before) && !refusesData(this.level)) log.info("this box takes new data again");
    else if (this.level === "enough") log.info("the disk has enough room again");
    else log.warn(`the disk ${this.description}`);
  }

  #reclaim(): void {
    const { opened: { journal: { snapshotBytes, stats: { records } } }, clock } = this.#options;
    const dueAt = this.#reclaimed.at + reclaim.leastMs + snapshotBytes / reclaim.bytesPerMs;
    if (records === this.#reclaimed.records || clock.now() < dueAt) return;
    if (this.freeBytes < snapshotBytes + exhaustedBytes) return;
    this.#reclaimed = { at: clock.now(), records };
    this.#options.compact();
  }
}

/** The bytes of the stores in a folder, and of an unfinished snapshot. A file that has gone meanwhile counts as empty. */
async function sizesIn(folder: string): Promise<{ stores: number; draft: number }> {
  const sizes = { stores: 0, draft: 0 };
  const entries = await Array.fromAsync(Deno.readDir(folder)).catch(() => []);
  await Promise.all(entries.map(async ({ name }) => {
    const kind = storeOfFile(name) ? "stores" : /^snapshot-.*\.tmp$/.test(name) && "draft";
    if (!kind) return;
    const found = await Deno.stat(join(folder, name)).catch(() => undefined);
    sizes[kind] += found?.size ?? 0;
  }));
  return sizes;
}
