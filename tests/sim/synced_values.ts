// Follows a simulation's disks, to tell how many of them have synced the record of a value.

import type { WorldEvent } from "../../sim/world/event.ts";

/** Each value is unique, and has the form `value17`. */
export class SyncedValues {
  readonly #unsynced = new Map<string, string[]>();
  /** For each value, when each box first had it on disk. */
  readonly #syncedAtUs = new Map<string, Map<string, number>>();

  observe(event: WorldEvent): void {
    if (event.kind === "append") {
      this.#unsynced.getOrInsert(event.box, []).push(event.append.record);
    }
    // A box that is killed may keep all that it has written.
    if (event.kind !== "sync" && event.kind !== "crash") return;
    const count = event.kind === "sync" ? event.records : Infinity;
    const text = this.#unsynced.get(event.box)?.splice(0, count).join() ?? "";
    for (const [value] of text.matchAll(/value\d+/g)) {
      this.#syncedAtUs.getOrInsert(value, new Map()).getOrInsert(event.box, event.atUs);
    }
  }

  /** How many boxes had synced a value by that time. */
  copiesOf(value: string, atUs = Infinity): number {
    return [...this.#syncedAtUs.get(value)?.values() ?? []].filter((each) => each <= atUs).length;
  }
}
