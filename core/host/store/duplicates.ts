// Finds the entities that share a value of a `unique` field. No step can cause that, but a deploy
// can: it may add `unique`, or change what `index` returns. Only the author can tell which entity
// should keep the value, so they are reported, and go on working.

import { valuesOf } from "../../contract/index_fields.ts";
import { textOfRowKey } from "../../store.ts";
import { endOf, fieldPrefix, valueOfRow, valuePrefix } from "../index/index_rows.ts";
import { presentFields } from "../index/recent_index.ts";
import type { KeyedData, SweepFindings } from "./keyed_data.ts";
import { sweptAtOnce } from "./rules.ts";

/** The value itself may be private, and is not reported. */
type Duplicate = NonNullable<SweepFindings["duplicate"]>;

/** How many index rows one batch reads. It reads only their keys. */
const rowsAtOnce = 512;

/** How many entities with one value are loaded to confirm it. */
const holdersMax = 8;

/** The search pauses at this many shared values, until some are mended. */
const sharedMax = 100;

/** The search of one store, whose index must be complete. */
export class Duplicates {
  readonly #data: KeyedData;
  /** The fields that are left to search, and the row at which the search of the first resumes. */
  readonly #fields: string[];
  #from = "";
  /** The entities that had no current index rows when the search began. */
  #unwritten: string[] | undefined;
  readonly #shared: (readonly [field: string, value: string])[] = [];

  constructor(data: KeyedData) {
    this.#data = data;
    this.#fields = data.entities.size < 2 ? [] : [...data.entities.code.definition.unique ?? []];
  }

  get hasMore(): boolean {
    return this.#fields.length > 0 && this.#shared.length < sharedMax &&
      this.#data.fault === undefined;
  }

  /** The first duplicate that has not been mended since it was found. */
  findFirst(): Duplicate | undefined {
    for (let first; (first = this.#shared[0]) !== undefined; this.#shared.shift()) {
      const keys = this.#holdersOf(...first);
      if (keys.length > 1) return { field: first[0], keys };
    }
  }

  /** Searches one batch. Returns a duplicate if it is the only one that is known. */
  advance(): Duplicate | undefined {
    const { entities } = this.#data;
    // Writing an entity's row also indexes it.
    this.#unwritten ??= entities.unwrittenKeys;
    for (const key of this.#unwritten.splice(-sweptAtOnce.rows)) entities.rowOf(key);
    if (this.#unwritten.length > 0) return undefined;
    const [field = ""] = this.#fields;
    const prefix = fieldPrefix(field);
    const range = { below: endOf(prefix) };
    const rows = this.#data.rows.keys("indexed", this.#from || prefix, rowsAtOnce, range);
    const values = rows.map(valueOfRow);
    const value = values.find((each, at) => each === values[at + 1]);
    if (value === undefined) {
      // The last row may share its value with the next one.
      this.#from = rows[rowsAtOnce - 1] ?? "";
      if (this.#from === "") this.#fields.shift();
      return undefined;
    }
    this.#from = endOf(valuePrefix(field, value));
    return this.#shared.push([field, value]) === 1 ? this.findFirst() : undefined;
  }

  /** The keys of the first two entities that have a value now. Rows may lag behind, and null is no value. */
  #holdersOf(field: string, value: string): string[] {
    const { rows, entities } = this.#data;
    const prefix = valuePrefix(field, value);
    const holds = (key: string): boolean => {
      const fields = presentFields(entities, entities.code.definition, key);
      if (fields === undefined || fields instanceof Error) return false;
      return valuesOf(fields, field).some((each) => each !== null && String(each) === value);
    };
    return rows.keys("indexed", prefix, holdersMax, { below: endOf(prefix) }).values()
      .map((row) => textOfRowKey(row.slice(prefix.length))).filter(holds).take(2).toArray();
  }
}
