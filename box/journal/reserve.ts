// Handles a disk that another program has filled. The box deletes a reserve file, which frees space
// to finish its writes and to restart. If that is not enough, its journal waits for free space.

import { basename, join } from "@std/path";
import { exhaustedBytes } from "../../core/host/disk/free_space.ts";
import { pause } from "../../transport/pause.ts";
import { isOutOfSpace, type JournalFiles, realFiles } from "./files.ts";

/** The size of the reserve: a share of the box's data, in whole units. */
const size = { share: 1 / 16, unitBytes: 1 << 20, unitsMax: 32 } as const;

/** The name of the reserve file, which is beside the journal's folder. */
export const reserveName = "reserve";

const retryMs = 100;

/**
 * The space that this user has left on the disk of a folder; Infinity if the system does not say.
 */
export async function freeBytesOf(folder: string): Promise<number> {
  try {
    // Without this check, Deno would block an embedded box with a permission prompt.
    if (Deno.permissions.querySync({ name: "sys", kind: "statfs" }).state !== "granted") {
      return Infinity;
    }
    const { promises } = Reflect.get(globalThis, "process").getBuiltinModule("node:fs");
    const found: { blocks: number; bavail: number; bsize: number; frsize?: number } = await promises
      .statfs(folder);
    const { blocks, bavail, bsize, frsize } = found;
    return blocks === 0 ? Infinity : bavail * (frsize || bsize);
  } catch {
    return Infinity;
  }
}

/**
 * The file `reserve` in the data folder of a box.
 *
 * @internal
 */
export class DiskReserve {
  /** Whether a write of the journal waits for free space. */
  isAwaited = false;
  readonly #folder: string;
  readonly #path: string;
  /** How large the file is known to be. */
  #bytes = 0;
  #isClosed = false;

  constructor(folder: string) {
    this.#folder = folder;
    this.#path = join(folder, reserveName);
  }

  /** Resolves once the disk has space for a start. */
  async awaitFreeSpace(warn: (text: string) => void): Promise<void> {
    if (await freeBytesOf(this.#folder) < size.unitBytes) await this.release();
    for (let tries = 0; await freeBytesOf(this.#folder) < exhaustedBytes / 4; tries++) {
      if (tries === 0) {
        warn(`the disk of ${this.#folder} is full: the box starts once there is room`);
      }
      await pause(retryMs);
    }
  }

  /** Grows the reserve to suit this much data. A failure is ignored; the next call retries. */
  async fill(dataBytes: number): Promise<void> {
    const { share, unitBytes, unitsMax } = size;
    const bytes = unitBytes * Math.min(unitsMax, Math.ceil(dataBytes * share / unitBytes));
    if (this.#bytes >= bytes) return;
    try {
      using file = await Deno.open(this.#path, { append: true, create: true });
      this.#bytes = (await file.stat()).size;
      // Random bytes, since a compressing file system would allocate no space for zeroes.
      const block = new Uint8Array(65_536);
      while (this.#bytes < bytes) this.#bytes += await file.write(crypto.getRandomValues(block));
    } catch {
      // The box works without a reserve.
    }
  }

  /** Deletes the reserve file to free its space. */
  async release(): Promise<void> {
    this.#bytes = 0;
    await Deno.remove(this.#path).catch(() => {});
  }

  /** Makes a write that waits for free space fail, so that the box can stop. */
  close(): void {
    this.#isClosed = true;
  }

  /**
   * Wraps `files` so that writes to a journal wait for free space. A snapshot still fails on a full
   * disk, and frees the space that it has used.
   */
  protect(files: JournalFiles = realFiles): JournalFiles {
    const open: JournalFiles["open"] = async (path, how) => {
      if (!/^journal-|-wal$/.test(basename(path))) return await files.open(path, how);
      const file = await this.#withFreeSpace(() => files.open(path, how));
      // A sync is never repeated: the system may have dropped the data when it failed.
      return {
        ...file,
        write: (bytes, offset) => this.#withFreeSpace(() => file.write(bytes, offset)),
        truncate: (bytes) => this.#withFreeSpace(() => file.truncate(bytes)),
      };
    };
    return { ...files, open };
  }

  async #withFreeSpace<T>(act: () => Promise<T>): Promise<T> {
    for (let tries = 0;; tries++) {
      try {
        const result = await act();
        this.isAwaited = false;
        return result;
      } catch (error) {
        if (!isOutOfSpace(error) || (this.#isClosed && tries > 0)) throw error;
        this.isAwaited = true;
        await (tries === 0 ? this.release() : pause(retryMs));
      }
    }
  }
}
