// The disk of one box: a tmpfs whose syncs take a chosen time. It can fill up, and lose its power.

import { existsSync, readdirSync, statfsSync } from "node:fs";
import { appendFile } from "node:fs/promises";
import { join } from "@std/path";
import { execute } from "../../rigs/execute.ts";
import { SyncDelay } from "../harness/sync_delay.ts";

/** How long a sync takes on a healthy disk. */
const healthySyncMs = 2;

/** What a full disk has left. */
const spareBytes = 200_000;

export class Disk implements AsyncDisposable {
  /** The data folder of the box. */
  readonly data: string;
  /** The environment that tells the preloaded libraries about this disk. */
  readonly env: { readonly SLOW_SYNC_FILE: string; readonly SYNCED_LENGTH_FILE: string };
  readonly #path: string;
  readonly #filler: string;
  readonly #delay: SyncDelay;

  private constructor(path: string) {
    this.#path = path;
    this.#filler = join(path, "filler");
    this.data = join(path, "box");
    this.#delay = new SyncDelay(`${path}.delay`);
    this.env = { ...this.#delay.env, SYNCED_LENGTH_FILE: `${path}.synced` };
    Deno.writeTextFileSync(this.env.SYNCED_LENGTH_FILE, "");
    this.delaySyncs(healthySyncMs);
  }

  static async mount(path: string): Promise<Disk> {
    await Deno.mkdir(path);
    await execute("mount", "-t", "tmpfs", "-o", "size=400m", "tmpfs", path);
    return new Disk(path);
  }

  /** Sets the time of each sync, also of those that have begun. */
  delaySyncs(ms: number): void {
    this.#delay.set(ms);
  }

  hang(): void {
    this.delaySyncs(3_600_000);
  }

  async fill(): Promise<void> {
    const chunk = new Uint8Array(16 << 20);
    try {
      for (let bytes = this.#bytesToFill(); bytes > 0; bytes = this.#bytesToFill()) {
        await appendFile(this.#filler, chunk.subarray(0, bytes));
      }
    } catch (error) {
      // The box may take the last room first.
      if (!(error instanceof Error && "code" in error && error.code === "ENOSPC")) throw error;
    }
  }

  #bytesToFill(): number {
    const { bavail, bsize } = statfsSync(this.#path);
    return bavail * bsize - spareBytes;
  }

  /** Cuts the journal of a stopped box back to what was synced. Its store loses nothing. */
  loseUnsynced(): void {
    const syncs = Deno.readTextFileSync(this.env.SYNCED_LENGTH_FILE).matchAll(/(\d+) (\d+)\n/g);
    const last = Array.from(syncs, ([, generation, length]) => ({
      generation: Number(generation),
      length: Number(length),
    })).sort((a, b) => a.generation - b.generation || a.length - b.length).at(-1);
    if (last === undefined) throw new Error(`No sync of a journal was recorded in ${this.data}`);
    const pattern = new RegExp(`/journal-0*${last.generation}$`);
    for (const name of readdirSync(this.data, { recursive: true, encoding: "utf8" })) {
      const path = join(this.data, name);
      if (!pattern.test(path)) continue;
      Deno.truncateSync(path, Math.min(last.length, Deno.statSync(path).size));
    }
  }

  async repair(): Promise<void> {
    this.delaySyncs(healthySyncMs);
    if (existsSync(this.#filler)) await Deno.remove(this.#filler);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return execute("umount", "--lazy", this.#path);
  }
}
