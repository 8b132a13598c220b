// Stores the items of the arrays that `from` names as rows, by ordinary records. Handlers see them as rows before that
// (../collections/array_rows.ts), so only lists wait for it. A crash or a failover restarts the search, and loses no work.

import { indexFieldsOf } from "../../contract/index_fields.ts";
import { needsStep } from "../../contract/needs_step.ts";
import { isOwnedKey, migratedKey, reservedKey } from "../../contract/owned_keys.ts";
import type { MigratedArray } from "../../contract/rows.ts";
import { checkSearch } from "../../contract/search_text.ts";
import { pureCall, withinLimit } from "../../contract/time_limit.ts";
import { assert, messageOf, unlessThrown } from "../../error.ts";
import { requireType } from "../../schema/updates/updates.ts";
import { keyAfter, rowKeyOf, textOfRowKey } from "../../store.ts";
import { ArrayRows } from "../collections/array_rows.ts";
import { rowsOfStep } from "../collections/step_rows.ts";
import { refusesData } from "../disk/free_space.ts";
import { type ArrayItems, arraysIn } from "../records/array_items.ts";
import { dataOf, type Step } from "../step.ts";
import { type AgentData, baseOf } from "../store/overlay.ts";
import { type PacedSweep, type SweepBatch, sweepPauseMs, sweptAtOnce } from "../sweep_pace.ts";

/** `migrationTimer` begins a turn. `itemsTimer` stores some items of one entity, so that a throw affects no other. */
export const migrationTimer = "ovid.migration";
export const itemsTimer = "ovid.items";

/** An entity that keeps the migration from ending. */
export interface StuckEntity {
  readonly key: string;
  readonly why: string;
}

const nameOf = ({ collection, version }: MigratedArray): string => `${collection} ${version}`;

export class ArrayMigration {
  readonly #data: AgentData;
  readonly #arrays: readonly MigratedArray[];
  /** The collections for which some entity may still have an array. */
  #open: ReadonlySet<string>;
  /** The entities that are known to have an array, in the order in which they are migrated. */
  #found = new Set<string>();
  /** The row key at which the search goes on; undefined once it has ended. */
  #from: string | undefined = "";
  #stuck: StuckEntity | undefined;
  /**
   * Whether the search stops at the first stuck entity, since an earlier search has covered all
   * others.
   */
  #isRetry = false;
  /** How many rows and characters the current turn may still store. */
  #left = { rows: 0, length: 0 };
  /**
   * The agent's record count after the latest step. The next turn waits until those records are
   * committed.
   */
  #position = 0;
  #isSet = false;
  readonly #paced: PacedSweep = { isUrgent: true, rowsPerMs: 0 };

  constructor(data: AgentData, arrays: readonly MigratedArray[] = []) {
    this.#data = data;
    this.#arrays = arrays;
    const mark = arrays.length > 0 && data.hasOwned &&
      unlessThrown(() => data.rows.get("entity", migratedKey));
    const open = arrays.filter((array) => !mark || !mark.includes(`"${nameOf(array)}"`));
    this.#open = new Set(open.map(({ collection }) => collection));
  }

  /** Whether some entity may still have an array. */
  get isOpen(): boolean {
    return this.#open.size > 0;
  }

  /**
   * An entity that the code cannot read or index, once only such entities are left; otherwise
   * undefined.
   */
  get stuck(): StuckEntity | undefined {
    return this.#from === undefined && this.#found.size === 0 ? this.#stuck : undefined;
  }

  /** Whether {@linkcode advance} should be called, since no timer will. */
  get isDue(): boolean {
    return !this.#isSet && this.#open.size > 0 && this.stuck === undefined;
  }

  /**
   * Why the stored rows of a collection may be incomplete; undefined if they are complete.
   *
   * @param owners The entities whose rows matter; default: all. They are migrated next.
   */
  whyIncomplete(step: Step, collection: string, owners?: readonly string[]): string | undefined {
    if (!this.#open.has(collection)) return undefined;
    const waits = `an array is still becoming the rows ${collection}; ask again later`;
    const fails = ({ key, why }: StuckEntity) =>
      `entity ${JSON.stringify(key)} may have an array that cannot become rows: ${why}`;
    if (owners === undefined) {
      const { stuck } = this;
      if (stuck !== undefined) this.#retryFrom(stuck.key);
      return stuck === undefined ? waits : fails(stuck);
    }
    const waiting: string[] = [];
    for (const key of owners) {
      try {
        if (arraysToStore(step, key).some((each) => each.collection === collection)) {
          waiting.push(key);
        }
      } catch (error) {
        return fails({ key, why: messageOf(error) });
      }
    }
    if (waiting.length === 0) return undefined;
    this.#found = new Set([...waiting, ...this.#found]);
    return waits;
  }

  /** The handler of {@linkcode migrationTimer}. */
  advance(step: Step): void {
    const { load, position, isArriving, damage } = baseOf(this.#data);
    const pace = step.budget?.sweeps;
    let waitMs = sweepPauseMs(pace !== undefined);
    const isBehind = load >= 1 || position < this.#position;
    if (isArriving || damage !== undefined || refusesData(step.spaceLevel)) {
      waitMs = sweepPauseMs(false);
    } else if (isBehind) waitMs = 1;
    else if (pace === undefined || !this.#isSet) this.#turn(step, sweptAtOnce);
    else waitMs = pace.run(step.now, this.#paced, (batch) => this.#turn(step, batch));
    this.#isSet = this.isOpen && this.stuck === undefined;
    if (this.#isSet) step.armTimer(migrationTimer, waitMs);
  }

  /** The handler of {@linkcode itemsTimer}. */
  storeItems(step: Step, key: string): void {
    const left = this.#left;
    if (left.rows <= 0 || left.length <= 0 || !this.#found.delete(key)) return;
    if (!this.#hasArray(step, key)) return;
    try {
      const entity: { durable?: unknown } = step.enterEntity(key);
      const { rows } = rowsOfStep(step);
      assert(rows instanceof ArrayRows, "an entity with an array has its items among its rows");
      left.rows -= Math.max(1, rows.migrate(left, (items, id) => rowOf(step, key, items, id)));
      left.length -= rows.growth;
      step.leaveEntity(undefined);
      if (arraysIn(step.instance.definition, entity.durable).length > 0) this.#found.add(key);
      this.#position = this.#data.position;
    } catch (error) {
      this.#noteStuck(key, error);
      throw error;
    }
  }

  #turn(step: Step, batch: SweepBatch): void {
    if (this.#found.size === 0) this.#search(step, batch);
    this.#left = { rows: batch.rows, length: batch.length };
    for (const key of this.#found.values().take(batch.rows)) step.armTimer(itemsTimer, 0, key);
    if (this.#from !== undefined || this.#found.size > 0) return;
    if (this.#stuck !== undefined) {
      return this.#isRetry ? undefined : step.note("array.stuck", { ...this.#stuck });
    }
    if (!this.isOpen) return;
    step.appendOwned([migratedKey, JSON.stringify(this.#arrays.map(nameOf))]);
    this.#open = new Set();
  }

  /**
   * Searches the next batch of entities for arrays. No handler creates such an array, so
   * uncommitted entities need not be searched.
   */
  #search(step: Step, { rows, length }: SweepBatch): void {
    const base = baseOf(this.#data);
    const from = this.#from;
    const keys = from === undefined ? [] : base.reading(() => base.entities.keys(from, rows));
    const end = base.entities.readLength + length;
    for (const rowKey of keys ?? []) {
      this.#from = keyAfter(rowKey);
      if (this.#hasArray(step, textOfRowKey(rowKey))) this.#found.add(textOfRowKey(rowKey));
      if (this.#from === undefined || base.entities.readLength >= end) return;
    }
    if (keys !== undefined && keys.length < rows) this.#from = undefined;
  }

  #hasArray(step: Step, key: string): boolean {
    try {
      return arraysToStore(step, key).length > 0;
    } catch (error) {
      this.#noteStuck(key, error);
      return false;
    }
  }

  #noteStuck(key: string, error: unknown): void {
    const isFirst = this.#stuck === undefined || rowKeyOf(key) < rowKeyOf(this.#stuck.key);
    if (isFirst) this.#stuck = { key, why: messageOf(error) };
    if (this.#isRetry) this.#from = undefined;
  }

  /** Restarts the search at a stuck entity, since a request may have repaired or deleted it. */
  #retryFrom(key: string): void {
    this.#from = rowKeyOf(key);
    this.#stuck = undefined;
    this.#isRetry = true;
  }
}

/** @throws {Error} if the entity cannot be loaded, or has an array and can take no update. */
function arraysToStore(step: Step, key: string): MigratedArray[] {
  const { definition } = step.instance;
  if (isOwnedKey(key)) throw new TypeError(reservedKey);
  const state = dataOf(step).entities.peek(key);
  const arrays = arraysIn(definition, state);
  if (arrays.length === 0) return arrays;
  requireType(definition, state, key);
  if (definition.index !== undefined) indexFieldsOf(definition, state, key);
  checkSearch(definition, state, key);
  return arrays;
}

/**
 * Encodes an item as an upgraded row. If `upgrade` fails, the item is stored as it is, and only
 * reads of that row fail.
 */
function rowOf({ instance: { definition } }: Step, key: string, items: ArrayItems, id: number) {
  const { collection, version } = items.array;
  const codec = definition.derived?.rowCodecs?.get(collection);
  assert(codec !== undefined, "an array becomes a collection that the agent has");
  if (!needsStep(codec.code, version - 1)) return items.rowOf(id, definition.version);
  const text = items.rowOf(id);
  const upgraded = () => codec.upgraded(text);
  return unlessThrown(() => withinLimit(definition, pureCall("upgrade", key), upgraded)) ?? text;
}
