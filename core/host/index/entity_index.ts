// The index of the entities in one store: see index_rows.ts. It follows from their rows, and changes in the same transaction.
// So it has no records, and is never copied: each store makes its own.
//
// Other code may give other fields. After each start, index_sweep.ts therefore compares all entities with the index. A list
// waits for that only if it needs a field that the new code may have changed, or in which a difference was found.

import type { AgentDefinition } from "../../contract/definition.ts";
import { digestOf } from "../../data/digest.ts";
import {
  anyField,
  changedFields,
  type IndexCode,
  indexCodeOf,
} from "../../definitions/index_code.ts";
import { assert } from "../../error.ts";
import { keyAfter, keysIn, rowKeyOf } from "../../store.ts";
import {
  changeRows,
  endOf,
  fieldsPrefix,
  noFields,
  parseFields,
  skippedPrefix,
  unindexedPrefix,
} from "./index_rows.ts";
import type { Rows } from "../rows/rows.ts";

/** The index's part of a store's metadata. Release 0.1.0 wrote only the first two fields. */
export interface IndexSummary {
  /** A digest of the code that builds the index; 0 while the rows of a former index are deleted. */
  readonly fingerprint: number;
  /** The key at which an unfinished build resumes. */
  readonly from?: string;
  readonly code?: IndexCode | undefined;
  /** The fields that an unfinished build changes, and those that it makes sortable. */
  readonly stale?: readonly string[];
  readonly unsorted?: readonly string[];
}

/** How many unindexed entities are counted. */
export const unindexedCountMax = 1000;

export class EntityIndex {
  #from: string | undefined;
  #isBuilding: boolean;
  #count = 0;
  /** Whether other code may have compared the entities before `from`. */
  #isResumed = false;
  #isSampled = false;
  /** Undefined until the rows have been read. */
  #hasSkipped: boolean | undefined;
  /** Undefined until the rows have been read, and after they have changed. */
  #firstUnindexed: readonly string[] | undefined;
  #fingerprint: number;
  #code: IndexCode | undefined;
  /** See {@linkcode IndexSummary.stale}. Both are empty unless `#isBuilding`. */
  readonly #stale: Set<string>;
  readonly #unsorted: Set<string>;
  readonly #rows: Rows;

  constructor(rows: Rows, summary: IndexSummary | undefined) {
    this.#rows = rows;
    this.#fingerprint = summary?.fingerprint ?? 0;
    this.#code = summary?.code;
    this.#from = summary?.from;
    this.#isBuilding = this.#from !== undefined;
    this.#stale = new Set(summary?.stale ?? (this.#isBuilding ? [anyField] : []));
    this.#unsorted = new Set(summary?.unsorted);
  }

  /** The first key of an entity that has not been compared since the start; undefined if all have. */
  get from(): string | undefined {
    return this.#from;
  }

  /** Whether other code has made the rows of the entities from `from` on. Implies that `from` is set. */
  get isBuilding(): boolean {
    return this.#isBuilding;
  }

  /** How many entities have been compared. */
  get count(): number {
    return this.#count;
  }

  /** Whether a sample of the entities has been compared with this code, or all of them. */
  get isSampled(): boolean {
    return this.#isSampled || this.#from === undefined;
  }

  /** Whether the index has rows, or is to have some. */
  get isUsed(): boolean {
    return this.#fingerprint !== 0 || this.#isBuilding;
  }

  /** The fields that some lists wait for; `["*"]` for all. */
  get waiting(): string[] {
    return this.isReady(anyField) ? [...new Set([...this.#stale, ...this.#unsorted])] : [anyField];
  }

  /** The fields that the build under way may change. */
  get stale(): string[] {
    return [...this.#stale];
  }

  /** The first {@linkcode unindexedCountMax} of {@linkcode unindexedKeys}. They are read once. */
  get firstUnindexed(): readonly string[] {
    if (!this.isUsed) return [];
    return this.#firstUnindexed ??= this.unindexedKeys().take(unindexedCountMax).toArray();
  }

  /** The row keys of the entities that the code could not index. */
  unindexedKeys(): IteratorObject<string, void> {
    return keysIn(this.#rows, "indexed", unindexedPrefix)
      .map((row) => row.slice(unindexedPrefix.length));
  }

  get summary(): IndexSummary | undefined {
    if (!this.isUsed) return undefined;
    assert(this.#isBuilding || this.#stale.size === 0, "lists wait only for a build");
    const build = {
      from: this.#from ?? "",
      stale: [...this.#stale],
      unsorted: [...this.#unsorted],
    };
    return { fingerprint: this.#fingerprint, code: this.#code, ...this.#isBuilding && build };
  }

  /** Whether a list can use the values of a field, and with `needsOrder` also their order. */
  isReady(field: string, needsOrder = false): boolean {
    if (this.#hasSkipped || this.#stale.has(anyField) || this.#stale.has(field)) return false;
    return !needsOrder || !this.#unsorted.has(field);
  }

  /** Switches to this code, and starts a rebuild if its fingerprint differs. */
  recode(definition: AgentDefinition, isEmpty: boolean): void {
    const { index, version, sortable = [] } = definition;
    const fingerprint = index ? digestOf([String(index), version, ...sortable]) || 1 : 0;
    if (fingerprint !== this.#fingerprint) {
      [this.#from, this.#isBuilding] = ["", true];
      for (const field of changedFields(this.#code, definition)) this.#stale.add(field);
      for (const field of sortable) {
        if (!this.#code?.sortable.includes(field)) this.#unsorted.add(field);
      }
      this.#code = undefined;
    }
    this.#code ??= index && indexCodeOf(definition);
    this.#count = 0;
    this.#fingerprint = fingerprint;
    this.#isSampled = false;
    this.#hasSkipped = undefined;
    this.#isResumed = !isEmpty && (this.#from ?? "") !== "";
    if (isEmpty) this.finish();
    else if (this.isUsed) this.#from ??= "";
  }

  /** An entity differed from the index in these fields, so their lists must wait until all have been compared. */
  markStale(fields: readonly string[]): void {
    assert(this.#from !== undefined, "the index is being compared");
    for (const field of fields.filter((each) => this.isReady(each))) {
      this.#stale.add(field);
      this.#build();
    }
  }

  markSampled(): void {
    this.#isSampled = true;
  }

  advancePast(rowKey: string): void {
    assert(this.#from !== undefined, "the index is being compared");
    this.#from = keyAfter(rowKey);
    this.#count++;
  }

  /** The last entity has been compared. */
  finish(): void {
    this.#from = this.#isResumed ? "" : undefined;
    this.#isBuilding = this.#isResumed = false;
    this.#stale.clear();
    this.#unsorted.clear();
  }

  /** The `fields` row of an entity. */
  textOf(rowKey: string): string {
    return this.#rows.get("indexed", fieldsPrefix + rowKey) ?? noFields;
  }

  /** Replaces the `fields` row of an entity, and the rows that follow from it. */
  replace(rowKey: string, before: string, after: string, isFlushing: boolean): void {
    if (before === after) return;
    changeRows(rowKey, [before, after], (key, value) => this.#set(key, value, isFlushing));
    this.#set(fieldsPrefix + rowKey, after === noFields ? null : after, isFlushing);
  }

  /** Removes a lost entity that has changed since it was indexed, so that no list shows its former fields. */
  remove(key: string): void {
    const rowKey = rowKeyOf(key);
    this.replace(rowKey, this.textOf(rowKey), noFields, false);
  }

  /** Stops counting an entity as unindexed that is not. Release 0.2.0 changes `fields` rows, and leaves that mark. */
  dropStaleMark(rowKey: string): void {
    if (!parseFields(this.textOf(rowKey)).unindexed) {
      this.#set(unindexedPrefix + rowKey, null, false);
    }
  }

  /** Leaves an entity to newer code, which indexes it before any other. */
  skip(rowKey: string, isFlushing: boolean): void {
    this.#set(skippedPrefix + rowKey, "", isFlushing);
  }

  /** The row keys of the first skipped entities. All fields wait until this finds none. */
  findSkipped(limit: number): string[] {
    if (this.#hasSkipped === false) return [];
    const keys = this.#rows.keys("indexed", skippedPrefix, limit, { below: endOf(skippedPrefix) });
    this.#hasSkipped = keys.length > 0;
    if (this.#hasSkipped) this.#build();
    return keys.map((key) => key.slice(skippedPrefix.length));
  }

  forgetSkipped(rowKey: string): void {
    this.#set(skippedPrefix + rowKey, null, false);
  }

  #build(): void {
    if (this.#isResumed) [this.#from, this.#count, this.#isResumed] = ["", 0, false];
    this.#isBuilding = true;
  }

  #set(key: string, value: string | null, isFlushing: boolean): void {
    if (key.startsWith(unindexedPrefix)) this.#firstUnindexed = undefined;
    if (isFlushing) this.#rows.setFlushing("indexed", key, value);
    else this.#rows.set("indexed", key, value);
  }
}
