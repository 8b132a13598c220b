// One collection in `ctx.rows`. It checks what a handler gives, and converts rows to and from text. Each read returns new
// objects, so a handler that changes one changes nothing that is stored.

import {
  type RowCollection,
  type RowId,
  rowLimits,
  type RowListOptions,
  type RowRange,
} from "../../contract/rows.ts";
import { type Fields, isFields, kindName } from "../../data/data.ts";
import { validateValueBytes } from "../../data/lengths.ts";
import { sortKeyOf, valueOfSortKey } from "../../data/sort_key.ts";
import { assert, messageOf } from "../../error.ts";
import { isStoreError } from "../../store.ts";
import { endOf, type Interval } from "../../store_index.ts";
import { allPositions, type EntityRows } from "../collections/entity_rows.ts";
import { rowsOfStep } from "../collections/step_rows.ts";
import { dataOf, type Step } from "../step.ts";
import { type EffectTracker, trackEffects } from "./effect_tracker.ts";
import type { RowCodec } from "../../contract/definition.ts";
import { type OptionTable, validateOptions } from "../../text/option_table.ts";
import { checkIndexable } from "../index/row_check.ts";

interface RowStep extends Step {
  readonly tracker: EffectTracker;
  plainValueOf(given: unknown): unknown;
  requireOpen(): void;
  requireWritable(act: string): void;
}

const rangeOptions: OptionTable<RowRange> = { gt: true, gte: true, lt: true, lte: true };
const listOptions: OptionTable<RowListOptions> = { ...rangeOptions, order: true, limit: true };

export class RowAccess implements RowCollection<Fields, unknown> {
  readonly tracker: EffectTracker;
  readonly #step: RowStep;
  readonly #name: string;
  readonly #codec: RowCodec;

  static {
    trackEffects(this.prototype, ["add", "put", "delete"]);
  }

  constructor(step: RowStep, name: string, codec: RowCodec) {
    this.tracker = step.tracker;
    this.#step = step;
    this.#name = name;
    this.#codec = codec;
  }

  add(row: unknown): number {
    return this.#change("add a row to", (rows) => {
      const id = rows.lastId(this.#name) + 1;
      if (!Number.isSafeInteger(id)) {
        throw new RangeError("its ids have reached the largest number");
      }
      this.#store(rows, id, row, undefined);
      return id;
    });
  }

  put(id: RowId, row: unknown): void {
    this.#change("put a row into", (rows) => {
      this.#store(rows, id, row, rows.get(this.#name, positionOf(id)));
    });
  }

  delete(which: RowId | RowRange): number {
    return this.#change(
      "delete from",
      (rows) =>
        isFields(which)
          ? rows.deleteRange(this.#name, rangeOf(which, rangeOptions))
          : Number(rows.delete(this.#name, this.#touch(positionOf(which)))),
    );
  }

  get(id: RowId): Fields | undefined {
    return this.#read("get a row of", (rows) => this.#rowAt(rows, positionOf(id)));
  }

  list(options: RowListOptions = {}): { id: RowId; row: Fields }[] {
    return this.#read("list", (rows) => {
      const range = rangeOf(options, listOptions);
      const { order = "asc", limit = 100 } = options;
      if (order !== "asc" && order !== "desc") {
        throw new TypeError(`order is ${JSON.stringify(order)}, expected "asc" or "desc"`);
      }
      if (!Number.isInteger(limit) || limit < 1 || limit > rowLimits.step) {
        throw new RangeError(`limit is ${limit}, expected 1 to ${rowLimits.step}`);
      }
      return rows.entries(this.#name, range, limit, order === "desc").map(([position, text]) => {
        const row = this.#rowAt(rows, position, text);
        assert(row !== undefined, "a listed row exists");
        return { id: valueOfSortKey(position) as RowId, row };
      });
    });
  }

  count(): number {
    return this.#read("count", (rows) => rows.count(this.#name));
  }

  #rowAt(rows: EntityRows, position: string, listed?: string): Fields | undefined {
    this.#touch(position);
    const text = listed ?? rows.get(this.#name, position);
    try {
      return text === undefined ? undefined : this.#codec.decode(text);
    } catch (error) {
      const id = JSON.stringify(valueOfSortKey(position));
      throw new TypeError(`the stored row ${id} cannot be read: ${messageOf(error)}`);
    }
  }

  #store(rows: EntityRows, id: RowId, row: unknown, before: string | undefined): void {
    const step = this.#step;
    const { key = "", isDetached } = step.scope ?? {};
    if (key.length > rowLimits.idLength) {
      throw new RangeError(
        `the key of its entity has ${key.length} characters, expected at most ${rowLimits.idLength}`,
      );
    }
    this.#touch(positionOf(id));
    const text = this.#codec.encode(step.plainValueOf(row), before);
    const problem = validateValueBytes(text);
    if (problem !== undefined) throw new RangeError(`it is ${problem}`);
    checkIndexable(step.instance.definition, this.#name, { key, id, text, before });
    // An empty update creates the entity, so that no row is without its owner.
    if (!isDetached && !dataOf(step).entities.has(key)) step.correct({});
    rows.put(this.#name, id, text, before);
  }

  /** Counts a row towards the limit of the step, and returns its position. */
  #touch(position: string): string {
    const { touched } = rowsOfStep(this.#step);
    if (touched.add(`${this.#name} ${position}`).size <= rowLimits.step) return position;
    throw new RangeError(
      `a step may touch at most ${rowLimits.step} rows. Spread them over several steps, as with an alarm`,
    );
  }

  #change<T>(act: string, change: (rows: EntityRows) => T): T {
    this.#step.requireWritable(`${act} ${this.#name}`);
    return this.#read(act, change);
  }

  /** Names the act in the message of an error. A store's error must reach the host unchanged. */
  #read<T>(act: string, read: (rows: EntityRows) => T): T {
    this.#step.requireOpen();
    try {
      return read(rowsOfStep(this.#step).rows);
    } catch (error) {
      if (!isStoreError(error) && (error instanceof TypeError || error instanceof RangeError)) {
        error.message = `Cannot ${act} ${this.#name}: ${error.message}`;
      }
      throw error;
    }
  }
}

function positionOf(id: unknown): string {
  if (typeof id === "string" && id.length > rowLimits.idLength) {
    throw new RangeError(
      `the id has ${id.length} characters, expected at most ${rowLimits.idLength}`,
    );
  }
  if (typeof id === "string" || (typeof id === "number" && Number.isFinite(id))) {
    return sortKeyOf(id);
  }
  throw new TypeError(`the id is ${kindName(id)}, expected a number or a string`);
}

/** Only a list takes a bound that is undefined, since that would widen a deletion by mistake. */
function rangeOf(options: RowRange, known: typeof rangeOptions): Interval {
  const problem = validateOptions(options, known);
  if (problem !== undefined) throw new TypeError(problem);
  let [low, high] = allPositions;
  for (const [name, id] of Object.entries(options)) {
    if (name === "order" || name === "limit" || (id === undefined && known === listOptions)) {
      continue;
    }
    const position = positionOf(id);
    const bound = name === "gt" || name === "lte" ? endOf(position) : position;
    if (name.startsWith("gt")) low = bound > low ? bound : low;
    else high = bound < high ? bound : high;
  }
  return [low, high];
}
