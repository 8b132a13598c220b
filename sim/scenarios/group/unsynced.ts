// Tracks whether what a judge saw in a box's memory survives, if the box had unsynced records then.
// For example, a primary counts itself into a quorum before its own disk has the entry. Nothing of
// such a step leaves its box before the sync, and a crash undoes it.

import type { WorldEvent } from "../../world/event.ts";
import { addCount } from "../../../agents/maps.ts";

/** Callbacks for an observation on a box. Exactly one of the two is called, once. */
export interface SyncCallbacks {
  /** The records before the observation are on disk, so other boxes may hear of it. */
  kept?(): void;
  /** The box has crashed before those records were synced. */
  undone?(): void;
}

interface Held {
  /** How many records must still be synced. */
  records: number;
  readonly outcome: SyncCallbacks;
}

export class Unsynced {
  /** By box, how many records a crash could still lose. */
  readonly #records = new Map<string, number>();
  readonly #held = new Map<string, Held[]>();

  /**
   * Calls back once the box's records that `see` has counted so far are synced or lost. A step's
   * messages need not wait for that step's own appends.
   */
  follow(box: string, outcome: SyncCallbacks): void {
    const records = this.#records.get(box) ?? 0;
    if (records === 0) outcome.kept?.();
    else this.#held.getOrInsertComputed(box, () => []).push({ records, outcome });
  }

  /** Whether a crash of the box would lose records. */
  has(box: string): boolean {
    return (this.#records.get(box) ?? 0) > 0;
  }

  /** Tracks appends, syncs and crashes. Call it with every event. */
  see(event: WorldEvent): void {
    if (event.kind === "append") addCount(this.#records, event.box, 1);
    else if (event.kind === "sync") {
      addCount(this.#records, event.box, -event.records);
      const held = this.#held.get(event.box) ?? [];
      for (const each of held) each.records -= event.records;
      while (held[0] !== undefined && held[0].records <= 0) held.shift()?.outcome.kept?.();
    } else if (event.kind === "crash") {
      this.#records.delete(event.box);
      for (const { outcome } of this.#held.get(event.box)?.splice(0) ?? []) outcome.undone?.();
    }
  }
}
