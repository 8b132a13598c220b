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
import { sortKeyOf, sortTags, valueOfSortKey } from "../../data/sort_key.ts";
import { assert, messageOf } from "../../error.ts";
import { isStoreError } from "../../store.ts";
import { endOf, type Interval } from "../../store_index.ts";
import type { HandlerRows } from "../collections/array_rows.ts";
import { allPositions } from "../collections/entity_rows.ts";
import { rowsOfStep } from "../collections/step_rows.ts";
import { dataOf, type Step } from "../step.ts";
import { type EffectTracker, trackEffects } from "./effect_tracker.ts";
import type { RowCodec } from "../../contract/definition.ts";
import { type OptionTable, validateOptions } from "../../text/option_table.ts";
import { checkIndexable } from "../index/row_check.ts";
import { logging } from "../collections/step_changes.ts";
import type { LoggedChange } from "../collections/change_log.ts";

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
      this.#store(rows, id, row);
      return id;
    });
  }

  put(id: RowId, row: unknown): void {
    this.#change("put a row into", (rows) => this.#store(rows, id, row));
  }

  delete(which: RowId | RowRange): number {
    return this.#change("delete from", (rows) => {
      const target = isFields(which) ? rangeOf(which, rangeOptions) : positionOf(which);
      if (typeof target === "string") rows.touched.add(this.#name, which as RowId);
      let count = 0;
      this.#logging(target, () => {
        count = typeof target === "string"
          ? Number(rows.delete(this.#name, target))
          : rows.deleteRange(this.#name, target);
        return count > 0;
      });
      return count;
    });
  }

  get(id: RowId): Fields | undefined {
    return this.#read(
      "get a row of",
      (rows) => this.#decode(rows, id, this.#textOf(rows, id, positionOf(id))),
    );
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
        const id = valueOfSortKey(position) as RowId;
        const row = this.#decode(rows, id, text ?? rows.get(this.#name, position));
        assert(row !== undefined, "a listed row exists");
        return { id, row };
      });
    });
  }

  count(...given: unknown[]): number {
    return this.#read("count", (rows) => {
      if (given.length > 0) throw new TypeError("count takes no range, and counts all rows");
      return rows.count(this.#name);
    });
  }

  #textOf(rows: HandlerRows, id: RowId, position: string): string | undefined {
    if (typeof id === "number" && Math.floor(id) > rows.lastId(this.#name)) return undefined;
    return rows.touched.textOf(this.#name, id) ?? rows.get(this.#name, position);
  }

  /** Counts a row as touched, whether it exists or not. */
  #decode(rows: HandlerRows, id: RowId, text: string | undefined): Fields | undefined {
    rows.touched.add(this.#name, id, text);
    try {
      return text === undefined ? undefined : this.#codec.decode(text);
    } catch (error) {
      throw new TypeError(
        `the stored row ${JSON.stringify(id)} cannot be read: ${messageOf(error)}`,
      );
    }
  }

  #store(rows: HandlerRows, id: RowId, row: unknown): void {
    const step = this.#step;
    const { key = "", isDetached } = step.scope ?? {};
    if (key.length > rowLimits.idLength) {
      throw new RangeError(
        `the key of its entity has ${key.length} characters, expected at most ${rowLimits.idLength}`,
      );
    }
    const position = positionOf(id);
    const before = this.#textOf(rows, id, position);
    rows.touched.add(this.#name, id, before);
    const text = this.#codec.encode(step.plainValueOf(row), before);
    const problem = validateValueBytes(text);
    if (problem !== undefined) throw new RangeError(`it is ${problem}`);
    checkIndexable(step.instance.definition, this.#name, { key, id, text, before });
    // An empty update creates the entity, so that no row is without its owner.
    if (!isDetached && !dataOf(step).entities.has(key)) step.correct({});
    this.#logging(position, () => {
      rows.put(this.#name, id, text, before, position);
      return text !== before;
    });
    rows.touched.add(this.#name, id, text);
  }

  #logging(change: LoggedChange, act: () => boolean): void {
    logging(this.#step, rowsOfStep(this.#step), [this.#name, change], act);
  }

  #change<T>(act: string, change: (rows: HandlerRows) => T): T {
    this.#step.requireWritable(`${act} ${this.#name}`);
    return this.#read(act, change);
  }

  /**
   * Runs `read` on the entity's rows, and names `act` in the message of its error. A store's error
   * must reach the host unchanged.
   */
  #read<T>(act: string, read: (rows: HandlerRows) => T): T {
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

const positionsByType = {
  number: [sortTags.number, sortTags.string],
  string: [sortTags.string, allPositions[1]],
} as const;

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

/**
 * A bound admits only ids of its own type, as in the `where` of a client's list. Only a list takes a bound that is
 * undefined, since that would widen a deletion by mistake.
 */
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
    const [first, end] = positionsByType[typeof id === "string" ? "string" : "number"];
    const [from, to] = name.startsWith("gt") ? [bound, end] : [first, bound];
    if (from > low) low = from;
    if (to < high) high = to;
  }
  return [low, high];
}
