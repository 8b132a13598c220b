// Answers the calls of one backup over one link, as protocol.ts describes them.

import { basename } from "@std/path";
import { messageOf, OvidError } from "../../../core/error.ts";
import { isStoreError, isUnavailable, unlessDamaged } from "../../../core/store.ts";
import type { ClockTimer } from "../../../transport/clock.ts";
import { fileName as recordName, readGridRecord } from "../../journal/grid_record.ts";
import { fileName as manifestName, readWriters } from "../../journal/manifest_file.ts";
import type { SyncedFile } from "../../journal/journal.ts";
import type { FileStore } from "../../store/folder.ts";
import { loadModules } from "../../store/database.ts";
import type { DamagedFiles } from "./damaged_files.ts";
import { RowFinder, scanDamagedSlice } from "./damaged_scan.ts";
import { fileIn, type JournalHold, type OpenFile, openHeld } from "./hold.ts";
import type { LastPoint } from "./last_point.ts";
import {
  type CallName,
  type CallResultOf,
  type Cursor,
  type Description,
  type InputOf,
  partBytes,
} from "./protocol.ts";
import { lendRow, scanSlice, type Slice, withMoment } from "./scan.ts";
import { DeadlineTimer } from "../../../transport/deadline.ts";
import { describeBox, type DurableBox } from "./description.ts";

/**
 * How long the files of a cut stay open without a read. They take space on the disk, also after the
 * box has removed them.
 */
const unreadMsMax = 60_000;

/** Thrown when a scan must wait, since the salvage of its store may save more than the scan could read. */
export class Salvaging extends Error {}

/** What the sessions of a box share. */
export interface BackupSource extends DurableBox {
  /** An id that distinguishes this start of the box from all others. */
  readonly start: string;
  readonly hold: JournalHold<Description["replicas"]>;
  readonly lastPoint: Pick<LastPoint, "record">;
  readonly damagedFiles: DamagedFiles;
}

export type BackupHandlers = {
  readonly [Name in CallName]: (
    input: InputOf<Name>,
  ) => CallResultOf<Name> | Promise<CallResultOf<Name>>;
};

export class BackupSession implements BackupHandlers {
  readonly #source: BackupSource;
  /** A row finder for the file of each damaged store that the session scans. */
  readonly #finders = new Map<Deno.FsFile, RowFinder>();
  #scanned: Uint8Array = new Uint8Array();
  /** The timer that ends this session's part in the hold. */
  #holding: ClockTimer | undefined;
  #cut: { files: OpenFile[]; open: DisposableStack } | undefined;
  /** Closes the files of a cut that the backup has stopped reading. */
  readonly #unread: DeadlineTimer;

  constructor(source: BackupSource) {
    this.#source = source;
    this.#unread = new DeadlineTimer(() => this.close(), source.clock);
  }

  describe(): Description {
    return describeBox(this.#source);
  }

  subscribe({ store, reader }: InputOf<"subscribe">): CallResultOf<"subscribe"> {
    return this.#source.stores.changeLogs.subscribe(this.#store(store).name, reader);
  }

  async scan({ store: name, cursor }: InputOf<"scan">): Promise<CallResultOf<"scan">> {
    const store = this.#store(name);
    const [{ lines, next, damage }, moment] = withMoment(store, () => this.#slice(store, cursor));
    // The scan may have seen a transaction that the log is still to get. No cut may come before that one.
    if (next === undefined) {
      this.#source.stores.hurry();
      await store.writing;
    }
    this.#scanned = new TextEncoder().encode(lines);
    return { ...partOf(this.#scanned, 0), next, damage, moment };
  }

  scanned({ at }: InputOf<"scanned">): CallResultOf<"scanned"> {
    return { base64: partOf(this.#scanned, at).base64 };
  }

  row(input: InputOf<"row">): CallResultOf<"row"> {
    const value = unlessDamaged(() => lendRow(this.#store(input.store), input));
    return value === undefined ? {} : { found: partOf(new TextEncoder().encode(value), input.at) };
  }

  changes({ store, reader, from, to }: InputOf<"changes">): CallResultOf<"changes"> {
    const { changeLogs } = this.#source.stores;
    const length = Math.min(partBytes, to - from.at);
    return { base64: changeLogs.read(store, reader, from, length)?.toBase64() };
  }

  async hold({ ms, isAlone }: InputOf<"hold">): Promise<CallResultOf<"hold">> {
    const { hold, clock, folder, start } = this.#source;
    this.close();
    const holding = this.#holding = clock.startTimer(ms, () => this.close());
    const { files: held, synced } = await hold.acquire(holding);
    if (this.#holding !== holding) throw new Error("its disk has not synced in time");
    const { small, leftOut } = smallFilesIn(folder);
    const files = this.#open([...held, ...small]);
    this.#unread.set(unreadMsMax);
    const description = this.describe();
    // A replica's state may be ahead of its disk. So its log begins no later than it says now, and reaches at least as
    // far as it said before the sync.
    const replicas = description.replicas.flatMap((now) => {
      const before = synced.find(({ id, epoch }) => id === now.id && epoch === now.epoch);
      return before ? { ...before, base: now.base, isSound: before.isSound && now.isSound } : [];
    });
    if (isAlone) this.#endHold();
    return {
      ...description,
      ...isAlone && { heldAt: clock.wallNow() },
      replicas,
      leftOut,
      // The small files are replaced, and do not only grow.
      files: files.map(({ name, bytes }, index) => (
        { name, bytes, tag: index < held.length ? start : crypto.randomUUID() }
      )),
    };
  }

  release(): CallResultOf<"release"> {
    if (this.#holding === undefined) {
      throw new Error("it has written again before the others had stopped");
    }
    this.#endHold();
    return {};
  }

  async read({ file, at }: InputOf<"read">): Promise<CallResultOf<"read">> {
    return { base64: (await this.#readPart(file, at, Infinity)).toBase64() };
  }

  reject({ file, why }: InputOf<"reject">): never {
    throw this.#source.damagedFiles.add(file, why);
  }

  async checksum({ file, bytes }: InputOf<"checksum">): Promise<CallResultOf<"checksum">> {
    const { crc32 } = loadModules();
    let checksum = 0;
    for (let at = 0; at < bytes;) {
      const part = await this.#readPart(file, at, bytes);
      checksum = crc32(part, checksum);
      at += part.length;
    }
    return { checksum };
  }

  acknowledge({ reader, positions, point }: InputOf<"acknowledge">): CallResultOf<"acknowledge"> {
    const { stores, lastPoint } = this.#source;
    this.close();
    stores.changeLogs.acknowledge(reader, positions);
    if (point !== undefined) lastPoint.record(point);
    return {};
  }

  /** Gives up the cut, if there is one. */
  close(): void {
    this.#endHold();
    this.#unread.close();
    this.#cut?.open.dispose();
    this.#cut = undefined;
    for (const finder of this.#finders.values()) finder.close();
    this.#finders.clear();
  }

  #slice(store: FileStore, cursor: Cursor): Slice & { damage?: string } {
    try {
      return scanSlice(store, cursor);
    } catch (error) {
      if (!isStoreError(error) || isUnavailable(error)) throw error;
      const data = this.#source.host.stored.keys().find((data) => data.store.name === store.name);
      // A replica begins its repair.
      if (data?.group !== undefined && data.damage === undefined) data.damaged(error);
      if (store.awaitsSalvage && !store.hasFailedSalvage) {
        throw new Salvaging(`it is salvaging its damaged store ${store.name}`);
      }
      store.requireFile();
      const finder = this.#finders.getOrInsertComputed(store.file, (file) => new RowFinder(file));
      return { ...scanDamagedSlice(store, cursor, finder), damage: messageOf(error) };
    }
  }

  /** Opens the files of a cut, or else gives it up. */
  #open(held: readonly SyncedFile[]): OpenFile[] {
    const { damagedFiles } = this.#source;
    const { files, open } = this.#cut = { files: [] as OpenFile[], open: new DisposableStack() };
    const names = held.map(({ path }) => basename(path));
    try {
      damagedFiles.requireSound(names);
      for (const file of held) files.push(openHeld(file, open));
      return files;
    } catch (error) {
      this.close();
      if (!(error instanceof Deno.errors.NotFound)) throw error;
      throw damagedFiles.add(names[files.length] ?? "", "it is missing");
    }
  }

  #endHold(): void {
    if (this.#holding === undefined) return;
    this.#holding.stop();
    this.#source.hold.release(this.#holding);
    this.#holding = undefined;
  }

  #store(name: string): FileStore {
    const { named, stores } = this.#source;
    if (!named().has(name)) throw new Error(`it no longer has the store ${name}`);
    return stores.open(name);
  }

  async #readPart(name: string, at: number, end: number): Promise<Uint8Array> {
    const found = this.#cut?.files.find((each) => each.name === name);
    if (found === undefined) throw new Error(`it no longer has the file ${name}`);
    this.#unread.set(unreadMsMax);
    const { file, bytes } = found;
    const part = new Uint8Array(Math.min(partBytes, Math.min(bytes, end) - at));
    file.seekSync(at, Deno.SeekMode.Start);
    const count = await file.read(part).catch((error) => {
      if (error?.code === "EIO") this.reject({ file: name, why: messageOf(error) });
      throw error;
    });
    if (count === null) this.reject({ file: name, why: `it lacks its last ${bytes - at} bytes` });
    if (count === 0) throw new Error(`${name} ends at byte ${at}`);
    return part.subarray(0, count);
  }
}

function partOf(whole: Uint8Array, at: number): { base64: string; bytes: number } {
  return { base64: whole.subarray(at, at + partBytes).toBase64(), bytes: whole.length };
}

/** A restore can do without these files, but refuses a damaged one. */
function smallFilesIn(folder: string): { small: SyncedFile[]; leftOut: string[] } {
  const small: SyncedFile[] = [];
  const leftOut: string[] = [];
  for (const [name, read] of [[manifestName, readWriters], [recordName, readGridRecord]] as const) {
    try {
      read(folder);
      small.push(...fileIn(folder, name));
    } catch (error) {
      if (!(error instanceof OvidError)) throw error;
      leftOut.push(error.message);
    }
  }
  return { small, leftOut };
}
