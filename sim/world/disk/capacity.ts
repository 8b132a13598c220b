// The size of a simulated disk. A box judges its free space by the rules of real boxes, and crashes
// if it writes more than fits.

import { type SpaceLevel, spaceLevelOf } from "../../../core/host/disk/free_space.ts";
import { isStoreError, rowsIn, type Store } from "../../../core/store.ts";
import type { SimulatedDisk } from "./disk.ts";

/** The free space on the disk of a box, from one start until the box goes down. */
export class Capacity {
  readonly #disk: Pick<SimulatedDisk, "bytesSinceSnapshot" | "snapshotBytes">;
  readonly #sizeOf: () => number;
  #storeBytes = 0;
  #level: SpaceLevel = "enough";

  constructor(
    disk: Pick<SimulatedDisk, "bytesSinceSnapshot" | "snapshotBytes">,
    sizeOf: () => number,
  ) {
    this.#disk = disk;
    this.#sizeOf = sizeOf;
  }

  /** Counts the rows of the box's stores again. */
  measure(stored: Iterable<{ readonly store: Store }>): void {
    this.#storeBytes = 0;
    for (const { store } of stored) {
      try {
        for (const [, key, value] of rowsIn(store)) {
          this.#storeBytes += key.length + (value?.length ?? 0);
        }
      } catch (error) {
        // Ignore a damaged store here: the box must find the damage by its own reads.
        if (!isStoreError(error)) throw error;
      }
    }
  }

  get freeBytes(): number {
    return this.#sizeOf() - this.#journalBytes - this.#storeBytes;
  }

  get room(): SpaceLevel {
    const freeBytes = this.freeBytes;
    const owedBytes = this.#journalBytes;
    const dataBytes = owedBytes + this.#storeBytes;
    return this.#level = spaceLevelOf({ freeBytes, owedBytes, dataBytes }, this.#level);
  }

  get #journalBytes(): number {
    return this.#disk.bytesSinceSnapshot + this.#disk.snapshotBytes;
  }
}
