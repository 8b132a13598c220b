// The index of the entities in one store. It follows from their rows, and changes in the same transaction. So it has no
// records, and is never copied: each store makes its own. Its table has:
//
//   fields KEY                the fields of an entity, as JSON
//   value [FIELD,VALUE] KEY   nothing; so the entities with one value are in the order of their keys
//
// Other code may give other fields. After each start the sweep therefore compares all entities with the index. Lists wait
// for that if `index` or the version has changed, or once a difference is found, as when a function that it calls has changed.

import { digestOf } from "../../data/digest.ts";
import { readJson } from "../../data/json.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import type { IndexFields, IndexValue } from "../../contract/index_fields.ts";
import { assert } from "../../error.ts";
import { keyAfter, rowKeyOf } from "../../store.ts";
import type { KeySource, Rows } from "./rows.ts";

/** The index's part of a store's metadata. */
export interface IndexSummary {
  /** A digest of the code that builds the index; 0 while the rows of a former index are deleted. */
  readonly fingerprint: number;
  /** The key at which an unfinished build resumes. */
  readonly from?: string;
}

/** The text of an entity that has no row in the index. */
export const noFields = "{}";

const valuePrefix = (field: string, value: IndexValue | undefined): string =>
  rowKeyOf(`value ${JSON.stringify([field, String(value)])} `);

export class EntityIndex {
  #from: string | undefined;
  #isBuilding: boolean;
  #count = 0;
  /** Whether other code may have compared the entities before `from`. */
  #isResumed = false;
  #fingerprint: number;
  readonly #rows: Rows;

  constructor(rows: Rows, summary: IndexSummary | undefined) {
    this.#rows = rows;
    this.#fingerprint = summary?.fingerprint ?? 0;
    this.#from = summary?.from;
    this.#isBuilding = this.#from !== undefined;
  }

  /** The first key of an entity that has not been compared since the start; undefined if all have. */
  get from(): string | undefined {
    return this.#from;
  }

  /** Whether the index may be incomplete or wrong. Implies that `from` is set. */
  get isBuilding(): boolean {
    return this.#isBuilding;
  }

  /** How many entities have been compared. */
  get count(): number {
    return this.#count;
  }

  /** Whether the index has rows, or is to have some. */
  get isUsed(): boolean {
    return this.#fingerprint !== 0 || this.#isBuilding;
  }

  get summary(): IndexSummary | undefined {
    if (!this.isUsed) return undefined;
    return { fingerprint: this.#fingerprint, ...this.#isBuilding && { from: this.#from ?? "" } };
  }

  /** Switches to this code, and starts a rebuild if its fingerprint differs. */
  recode({ index, version }: AgentDefinition, isEmpty: boolean): void {
    const fingerprint = index === undefined ? 0 : digestOf([String(index), version]) || 1;
    if (fingerprint !== this.#fingerprint) [this.#from, this.#isBuilding] = ["", true];
    this.#count = 0;
    this.#fingerprint = fingerprint;
    this.#isResumed = !isEmpty && (this.#from ?? "") !== "";
    if (isEmpty) this.finish();
    else if (this.isUsed) this.#from ??= "";
  }

  /** An entity differed from the index, so lists must wait until all have been compared. */
  markStale(): void {
    assert(this.#from !== undefined, "the index is being compared");
    this.#isBuilding = true;
  }

  advancePast(rowKey: string): void {
    this.#from = keyAfter(rowKey);
    this.#count++;
  }

  /** The last entity has been compared. */
  finish(): void {
    this.#from = this.#isResumed ? "" : undefined;
    this.#isBuilding = this.#isResumed = false;
  }

  textOf(rowKey: string): string {
    return this.#rows.get("indexed", `fields ${rowKey}`) ?? noFields;
  }

  /** Replaces the fields of an entity, which are given as JSON. */
  replace(rowKey: string, before: string, after: string, isFlushing: boolean): void {
    if (before === after) return;
    const rows = this.#rows;
    const set = (key: string, value: string | null) =>
      isFlushing ? rows.setFlushing("indexed", key, value) : rows.set("indexed", key, value);
    const [old, fields] = [readJson(before) as IndexFields, readJson(after) as IndexFields];
    for (const field in old) {
      if (old[field] !== fields[field]) set(valuePrefix(field, old[field]) + rowKey, null);
    }
    for (const field in fields) {
      if (old[field] !== fields[field]) set(valuePrefix(field, fields[field]) + rowKey, "");
    }
    set(`fields ${rowKey}`, after === noFields ? null : after);
  }

  /** The keys of the entities whose field has the text of this value. */
  keysWith(field: string, value: IndexValue | undefined): KeySource {
    const prefix = valuePrefix(field, value);
    return (from, limit) =>
      this.#rows.keys("indexed", prefix + from, limit).filter((key) => key.startsWith(prefix)).map((
        key,
      ) => key.slice(prefix.length));
  }

  /** Whether any entity has this field. */
  hasField(field: string): boolean {
    const prefix = rowKeyOf(`value [${JSON.stringify(field)},`);
    return this.#rows.keys("indexed", prefix, 1)[0]?.startsWith(prefix) ?? false;
  }
}
