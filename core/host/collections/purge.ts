// Frees the rows that a large deletion has only marked as dead. The purge deletes them by ordinary
// records, so all replicas, copies and backups lose the same keys, and it resumes after a crash or
// a failover. An entity with dead rows has a "mark": a key with `purgePrefix`.

import { ownerOf, purgeKeyOf, purgePrefix } from "../../contract/owned_keys.ts";
import { unlessThrown } from "../../error.ts";
import { boundOf, keyAfter, textOfRowKey } from "../../store.ts";
import type { Step } from "../step.ts";
import { type AgentData, baseOf } from "../store/overlay.ts";
import { storedRowsOf } from "./step_rows.ts";

export const purgeTimer = "ovid.purge";

/**
 * The pause before a step of a purge. It is longer while the store or the group is behind. The first one lets the
 * deletion be synced and answered before the purge takes the thread and the disk.
 */
const pauseMs = { first: 20, usual: 1, behind: 10 };

/** Whether some entity has rows to purge. */
export const awaitsPurge = ({ hasOwned, rows }: AgentData): boolean =>
  hasOwned && rows.keys("entity", purgePrefix, 1, boundOf(purgePrefix)).length > 0;

export class Purge {
  readonly #data: AgentData;
  #mayHaveWork: boolean;
  #isSet = false;
  #isFirst = false;
  /**
   * The key at which to look for the next mark. Entities take turns, so a huge one starves no
   * other.
   */
  #from = purgePrefix;
  /** The marks of the entities whose heads cannot be read. The next start tries them again. */
  readonly #damaged = new Set<string>();
  /**
   * The agent's record count after the last purge step. The next step waits until those records are
   * committed.
   */
  #position = 0;

  constructor(data: AgentData) {
    this.#data = data;
    this.#mayHaveWork = data.hasOwned;
  }

  /** Whether {@linkcode arm} should be called. */
  get isDue(): boolean {
    return this.#mayHaveWork && !this.#isSet;
  }

  /** Schedules the purge. Call this when an entity has been marked for it. */
  wake(): void {
    this.#isFirst ||= !this.#mayHaveWork;
    this.#mayHaveWork = true;
  }

  arm(step: Step): void {
    this.#isSet = true;
    step.armTimer(
      purgeTimer,
      pauseMs[this.#isFirst ? "first" : this.#isBehind ? "behind" : "usual"],
    );
    this.#isFirst = false;
  }

  /** The handler of {@linkcode purgeTimer}. */
  advance(step: Step): void {
    this.#isSet = false;
    if (this.#isBehind) return;
    const mark = this.#nextMark(this.#from) ?? this.#nextMark(purgePrefix);
    if (mark === undefined) return void (this.#mayHaveWork = false);
    this.#from = keyAfter(mark);
    const owner = ownerOf(textOfRowKey(mark));
    const rows = unlessThrown(() => baseOf(this.#data).reading(() => storedRowsOf(step, owner)));
    if (rows === undefined) return void this.#damaged.add(mark);
    rows.purge();
    rows.finish();
    if (!rows.hasDead) step.appendOwned([purgeKeyOf(owner), null]);
    this.#position = this.#data.position;
  }

  #nextMark(from: string): string | undefined {
    const { rows } = this.#data;
    const read = () => rows.keys("entity", from, this.#damaged.size + 1, boundOf(purgePrefix));
    return baseOf(this.#data).reading(read)?.find((mark) => !this.#damaged.has(mark));
  }

  get #isBehind(): boolean {
    const { load, position, isArriving } = baseOf(this.#data);
    return load >= 1 || position < this.#position || isArriving;
  }
}
