// Decides when the rows that a sweep (sweep.ts) has changed are flushed. The usual limits would let
// tens of thousands pile up, since index rows are short. The next list must then index all of them in
// memory, in steps of many milliseconds, and each call waits behind those steps.

import type { SweepBatch } from "../sweep_pace.ts";
import { hurryLoad } from "./flushes.ts";
import type { KeyedData } from "./keyed_data.ts";
import { builtAtOnce } from "./rules.ts";

/**
 * How many rows an idle box changes for each flush, as a share of the entities. The index rows of a
 * flush are scattered, so a larger store needs more of them to share its pages.
 */
const idleRows = { share: 1 / 32, least: 4096, most: 32_768 };

/** How many rows a busy box changes for each flush, unless its calls change more entities. */
export const busyRows = 2048;

/**
 * The load at which a sweep on a busy box waits for the running flush. More would end the pacing of
 * that flush, and the journal's syncs would wait behind the store's.
 */
const pacedLoadMax = hurryLoad / 2;

export class SweepFlushes {
  readonly #data: KeyedData;
  /** How many rows were changed on an idle box and on a busy one, since flush number `begun` began. */
  #counts = { begun: 0, idle: 0, busy: 0 };
  /** The number of the flush that a build of the index waits for, once it has passed the last entity. */
  #lastFlush: number | undefined;

  constructor(data: KeyedData) {
    this.#data = data;
  }

  /** Whether a batch may run, or must wait for a flush. */
  admits({ box }: SweepBatch): boolean {
    const { load } = this.#data;
    if (box !== "busy" || !this.#isFlushing) return load < 1;
    return load < pacedLoadMax && !this.#hasEnoughBusyRows;
  }

  /**
   * Counts the rows that a batch has changed, and makes a flush due once they are enough. On an idle
   * box, the writer's thread then works beside the sweep at full speed.
   */
  noteBatch({ box }: SweepBatch, changed: number): void {
    const data = this.#data;
    if (!data.index.isBuilding) this.#lastFlush = undefined;
    if (box === "busy") {
      this.#unflushed.busy += changed;
      data.hurriedFlush = 0;
      if (this.#hasEnoughBusyRows) this.#requestPacedFlush();
    } else if (box === "idle" && changed > 0) {
      const { least, most, share } = idleRows;
      const enough = Math.min(Math.max(share * data.entities.size, least), most);
      data.hurriedFlush = data.begun + 1;
      if ((this.#unflushed.idle += changed) >= enough) data.touch(true);
    }
  }

  /**
   * Whether a build that has passed the last entity on a busy box may end. It first has its rows
   * flushed, so that the lists which wait for it need not index them in memory.
   */
  mayEndBuild(): boolean {
    const { begun, flushed, refusal, entities, options: { limits } } = this.#data;
    if (entities.size <= (limits.builtAtOnce ?? builtAtOnce) || refusal !== undefined) return true;
    this.#lastFlush ??= begun + 1;
    if (begun < this.#lastFlush) this.#requestPacedFlush();
    return flushed >= this.#lastFlush;
  }

  /** A flush that is due would end the pacing of the running one, so a later batch asks again. */
  #requestPacedFlush(): void {
    if (!this.#isFlushing) this.#data.touch(true);
  }

  get #isFlushing(): boolean {
    return this.#data.begun > this.#data.flushed;
  }

  /**
   * Whether a sweep on a busy box has changed enough rows for a flush. Under many updates, smaller
   * flushes would cost throughput, and save a list little.
   */
  get #hasEnoughBusyRows(): boolean {
    const { refusal, entities } = this.#data;
    return refusal === undefined && this.#unflushed.busy >= Math.max(busyRows, entities.changes);
  }

  get #unflushed(): { idle: number; busy: number } {
    const { begun } = this.#data;
    if (this.#counts.begun !== begun) this.#counts = { begun, idle: 0, busy: 0 };
    return this.#counts;
  }
}
