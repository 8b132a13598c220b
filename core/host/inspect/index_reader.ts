// Reads the index within one step: the store's, and that of the recent entities, for which the
// store's may be out of date. In the index of a collection, each row takes the place of an entity.

import {
  type Composite,
  compositesOf,
  nameOfComposite,
  sortableFieldsOf,
} from "../../contract/sortable.ts";
import {
  type IndexedFields,
  indexFieldsOf,
  indexLimits,
  indexSourceOf,
} from "../../contract/index_fields.ts";
import { searchField } from "../../contract/search_text.ts";
import { missingSortKey } from "../../data/sort_key.ts";
import { assert } from "../../error.ts";
import type { Filter } from "../../messages/list_query.ts";
import { storeError, textOfRowKey } from "../../store.ts";
import {
  allSortKeys,
  endOf,
  type IndexFilter,
  type Interval,
  type SortOrder,
  type StoreIndex,
} from "../../store_index.ts";
import { dataOf, type Step } from "../step.ts";
import { type IndexEntry, indexEntryOf, passes } from "../index/index_entry.ts";
import { type FieldsRow, parseFields } from "../index/index_rows.ts";
import type { MemoryIndex } from "../index/memory_index.ts";
import { presentFields } from "../index/present.ts";
import { compareEntity, prepareIndex, sampleIndex } from "../store/index_sweep.ts";
import type { IndexedData } from "../store/indexed_data.ts";
import { baseOf } from "../store/overlay.ts";
import { scannedAtOnce } from "../store/rules.ts";
import { type RecentIndex, recentIndexOf } from "../index/recent_index.ts";
import { isUnknownIn } from "../index/unindexed.ts";
import { type KeySource, mergeKeys } from "../rows/rows.ts";
import { missingComposite } from "./composites.ts";
import { InspectionRefusal } from "./refusal.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import type { ListedCollection } from "./listed_collection.ts";
import { literalFieldsOf } from "../../definitions/literal_fields.ts";
import { ownRowFields } from "../../contract/rows.ts";

/** The most entities that are checked to tell whether only recent ones have had a value. */
const staleMax = 16;

/** The sort keys of all values. */
const anyValue: Interval = [endOf(missingSortKey), allSortKeys[1]];

/**
 * The index that a list or a count reads: its stored data, its definition and its recent entities.
 */
export interface IndexedSource {
  readonly base: IndexedData;
  readonly definition: AgentDefinition;
  readonly recent: RecentIndex;
}

/** @throws {Refusal} if the collection has no index. */
export function sourceOf(step: Step, collection?: ListedCollection): IndexedSource {
  const data = dataOf(step);
  if (collection === undefined) {
    const base = baseOf(data);
    const recent = recentIndexOf(data.entities, base.index);
    return { base, definition: step.instance.definition, recent };
  }
  const { indexed: base, indexed: { entities, index } } = collection;
  const recent = recentIndexOf(entities.under(data.rows), index);
  return { base, definition: entities.code.definition, recent };
}

/** @throws {Refusal} while the index for this field is being built. */
export function requireReady(base: IndexedData, field: string, needsOrder = false): void {
  const { index, entities } = base;
  if (index.isReady(field, needsOrder)) return;
  const what = field === searchField ? "search" : `the field ${JSON.stringify(field)}`;
  const progress = "size" in entities ? `of ${entities.size} entities` : "rows";
  throw new InspectionRefusal(
    `its index is being built for ${what}, and has had ${index.count} ${progress}; ask again later`,
    "indexing",
  );
}

export class IndexReader {
  /** The collection whose rows are indexed; undefined for the index of the entities. */
  readonly collection: ListedCollection | undefined;
  /** The definition of the agent, or for rows that of the collection's stand-in agent. */
  readonly definition: AgentDefinition;
  readonly #step: Step;
  readonly #base: IndexedData;
  readonly #recent: RecentIndex;
  /** The fields that {@linkcode confirmMatch} has last found to meet the filter of this step. */
  #confirmed: IndexedFields | undefined;
  /** The `fields` row that was read last. A scan may check an entity just before the page shows it. */
  #lastStored: { readonly rowKey: string; readonly row: FieldsRow } | undefined;

  constructor(step: Step, collection?: ListedCollection) {
    const { base, definition, recent } = sourceOf(step, collection);
    this.collection = collection;
    this.definition = definition;
    this.#step = step;
    this.#base = base;
    this.#recent = recent;
    // A check of `unique` has already prepared the index, before its handler changed the entity.
    if (step.scope?.isQuery) prepareIndex(base);
    sampleIndex(base);
    recent.update(definition);
  }

  /** How often the store has been read. */
  get reads(): number {
    return this.#base.rows.reads;
  }

  /** How many entities exist. */
  get size(): number {
    if (this.collection === undefined) return dataOf(this.#step).entities.size;
    // No store counts the rows of a collection, but its index has each of them.
    const stored = this.readStored((index) => index.count({ kind: "keys", from: "" }, Infinity));
    return stored - this.staleEntries.size + this.present.size;
  }

  /** How many entities a step may look up in the index. */
  get scannedMax(): number {
    return this.#base.options.limits.scanned ?? scannedAtOnce;
  }

  /** False while the store's index is being migrated. */
  get isComplete(): boolean {
    return this.readStored(({ isComplete }) => isComplete);
  }

  /** See `EntityIndex.hasOldWords`. */
  get hasOldWords(): boolean {
    return this.#base.index.hasOldWords;
  }

  /** The composite entries of `sortable` that the index has for all entities. */
  get composites(): Composite[] {
    return compositesOf(this.definition)
      .filter((composite) => this.#base.index.isReady(nameOfComposite(composite), true));
  }

  /** Logs the composite entry of `sortable` that would speed up a slow list, if any would. */
  noteSlowList({ conditions }: IndexFilter, [first]: SortOrder, passed: number): void {
    const declared = compositesOf(this.definition);
    const missing = first && missingComposite(first.field, conditions, declared);
    if (missing === undefined) return;
    const rows = this.collection && { rows: this.collection.name };
    this.#step.note("list.slow", { ...rows, passed, sortable: missing });
  }

  /** The recent entities, as they are now. */
  get present(): MemoryIndex {
    return this.#recent.present;
  }

  /** The recent entities, as the store's index has them. */
  get staleEntries(): MemoryIndex {
    const entries = this.#recent.readStored();
    assert(entries !== undefined, "a read without a limit is complete");
    return entries;
  }

  /** The row keys of the recent entities that the code cannot index. */
  get recentUnindexed(): Iterable<string> {
    return this.#recent.unindexed;
  }

  readStored<T>(read: (index: StoreIndex) => T): T {
    return this.#base.index.read(read);
  }

  /** The row keys of all entities, and of some that were deleted recently. */
  get allKeys(): KeySource {
    const sources: KeySource[] = [
      (from, limit) => this.#base.entities.keys(from, limit),
      (from, limit) => this.present.keys(from, limit),
    ];
    return (from, limit) => mergeKeys(sources, { from, limit });
  }

  /** The keys of the rows of the table `indexed` that begin with `prefix`, with the prefix removed. */
  rowsWith(prefix: string): KeySource {
    return this.#base.index.keysOf(prefix);
  }

  /**
   * Whether some entity has a value of a field in an interval. With more than `staleMax` stored
   * matches this is true, even if all of them are stale.
   */
  hasValue(field: string, interval: Interval = anyValue): boolean {
    if (this.present.tallies(field, interval, 1).length > 0) return true;
    return this.readStored((stored) => {
      const tallies = stored.tallies(field, interval, staleMax + 1);
      if (tallies.reduce((sum, [, count]) => sum + count, 0) > staleMax) return true;
      const candidates = { kind: "values", field, intervals: [interval] } as const;
      const scan = { candidates, conditions: [], terms: [], order: [], from: "" };
      return tallies.length > 0 && stored.places(scan, staleMax).some((key) => !this.isRecent(key));
    });
  }

  /**
   * The indexed fields of an entity's initial state with these changes. Empty if `index` throws,
   * which it may, since no stored entity need ever have that state.
   */
  initialFields(changes?: object): IndexedFields {
    const { definition } = this;
    const { attrs } = this.#step.instance;
    try {
      const initial = definition.derived?.entity?.durable(attrs);
      return indexFieldsOf(definition, changes ? { ...initial as object, ...changes } : initial);
    } catch {
      return {};
    }
  }

  /** Whether the store's index may be out of date for an entity. */
  isRecent(rowKey: string): boolean {
    return this.#recent.has(rowKey);
  }

  /** The values of an entity, but not its words; undefined if it was deleted recently. */
  entryOf(rowKey: string): IndexEntry | undefined {
    if (this.isRecent(rowKey)) return this.present.get(rowKey);
    const row = this.rowOf(rowKey);
    return row && indexEntryOf(row);
  }

  /**
   * The fields of an entity, and which of them are unknown; undefined if it was deleted recently.
   * They may be part of its state, so they are valid only in this step.
   *
   * @param durable Its state, if the caller has that. Calling `index` is then faster than reading a
   * row.
   */
  rowOf(rowKey: string, durable?: unknown): FieldsRow | undefined {
    const { index, entities } = this.#base;
    const { definition, definition: { sortable = [] } } = this;
    const isCompared = index.from === undefined || rowKey < index.from;
    if (this.isRecent(rowKey)) {
      const row = this.present.get(rowKey)?.row;
      if (row === undefined) return undefined;
      // Before a reload, other code may have written the rows that wait for a flush.
      if (isCompared || this.#recent.isUnwritten(textOfRowKey(rowKey))) return row;
    }
    if (durable === undefined && (isCompared || !index.isBuilding)) {
      return this.#storedRowOf(rowKey);
    }
    const fields = isCompared
      ? presentFields({ peek: () => durable }, definition, textOfRowKey(rowKey))
      : compareEntity(this.#base, rowKey, durable);
    if (fields instanceof Error) return parseFields(entities.unindexedRowOf(textOfRowKey(rowKey)));
    return fields && { sortable, fields };
  }

  /**
   * Checks an entity that the store's index has found. That index has no checksums, but the
   * `fields` row has.
   *
   * @throws {OvidError} `store.corrupt` unless the entity meets the conditions.
   */
  confirmMatch({ conditions }: IndexFilter, rowKey: string, row: FieldsRow): void {
    // Skip the check if the filtered fields equal those of the last confirmed entity, as most do.
    let isKnown = true;
    for (const { field } of conditions) {
      isKnown &&= this.#confirmed !== undefined && row.fields[field] === this.#confirmed[field];
    }
    if (isKnown || this.isRecent(rowKey)) return;
    const filter = { conditions, terms: [] };
    const fields = Object.fromEntries(conditions.map(({ field }) => [field, row.fields[field]]));
    if (passes(indexEntryOf({ sortable: [], fields }), filter)) {
      this.#confirmed = fields;
      return;
    }
    const { index, store } = this.#base;
    index.read(({ isComplete }) => {
      if (!isComplete || passes(indexEntryOf(parseFields(index.textOf(rowKey))), filter)) return;
      const key = JSON.stringify(rowKey.slice(0, 1000));
      throw storeError(store.name, `its index disagrees with the fields of the entity ${key}`);
    });
  }

  /** Whether there may be an entity that the code could not load or index. */
  get hasUnindexed(): boolean {
    return this.#base.index.firstUnindexed.length > 0 || this.#recent.unindexed.size > 0;
  }

  /** Whether the code cannot index an entity, and its value of one of these fields is unknown. */
  isUnknown(rowKey: string, fields: readonly string[]): boolean {
    if (!this.hasUnindexed) return false;
    const { unindexed } = this.isRecent(rowKey)
      ? this.present.get(rowKey)?.row ?? {}
      : this.#storedRowOf(rowKey);
    return unindexed !== undefined && fields.some((field) => isUnknownIn(unindexed, field));
  }

  /** @throws {Refusal} unless the index can serve a question, which has this filter and order. */
  require({ search }: Filter, { conditions, terms }: IndexFilter, order: SortOrder): void {
    const { definition } = this;
    if (search !== undefined && definition.search === undefined) {
      const why =
        `search: the ${this.#subject} declares no text to search; give it the option search`;
      throw new InspectionRefusal({ why, field: "search" });
    }
    if (definition.index === undefined) throw new InspectionRefusal("the agent declares no index");
    // Even a list of all rows finds them in the index.
    if (this.collection !== undefined) this.requireReady("key");
    for (const { field, intervals } of conditions) {
      if (intervals !== undefined) this.#requireSortable("where", field);
      else this.requireReady(field);
    }
    for (const { field } of order) this.#requireSortable("orderBy", field);
    if (terms.length > 0) this.requireReady(searchField);
    if (order.length <= 1 || this.isComplete) return;
    const why = "its index is being migrated, and cannot sort by several fields yet";
    throw new InspectionRefusal(`${why}; ask again later`, "indexing");
  }

  /** @throws {Refusal} while the index for this field is being built. */
  requireReady(field: string, needsOrder = false): void {
    requireReady(this.#base, field, needsOrder);
  }

  /**
   * Returns an error text if the index seems to lack a field. A typo would otherwise just give an
   * empty list.
   */
  validateField(option: string, field: string): string | undefined {
    const source = indexSourceOf(this.definition);
    const all = this.collection && literalFieldsOf(source)?.concat(ownRowFields);
    const known = all ?? this.#someFields;
    const mayHave = () =>
      known.length === 0 || this.hasValue(field) || !this.isComplete ||
      // Only some states may have the field, so look for its name in the source of `index` too.
      source.split(/[^\w$]+/).includes(field);
    const isKnown = known.includes(field) || (all === undefined && mayHave());
    if (isKnown) return;
    const expected = `expected one of ${known.join(", ")}`;
    return `${option}: the index has no field ${JSON.stringify(field)}, ${expected}`;
  }

  /**
   * Some fields that the index certainly has. Rows have no initial state, so their fields are read
   * from the index.
   */
  get #someFields(): string[] {
    if (this.collection === undefined) return Object.keys(this.initialFields());
    const fields = this.readStored((stored) => stored.fields(4 * indexLimits.fields));
    return [...new Set([...fields, ...this.present.fields(Infinity)])]
      .filter((field) => !field.startsWith("["));
  }

  get #subject(): string {
    return this.collection === undefined ? "agent" : "collection";
  }

  /** The `fields` row of an entity. The store is read only if the cache lacks it. */
  #storedRowOf(rowKey: string): FieldsRow {
    if (this.#lastStored?.rowKey === rowKey) return this.#lastStored.row;
    const row = parseFields(this.#base.entities.fieldsRowOf(textOfRowKey(rowKey)));
    this.#lastStored = { rowKey, row };
    return row;
  }

  #requireSortable(option: string, field: string): void {
    const sortable = sortableFieldsOf(this.definition);
    if (sortable.includes(field)) return this.requireReady(field, true);
    const others = sortable.length === 0 ? "" : `, or use one of ${sortable.join(", ")}`;
    const advice = `add it to the ${this.#subject}'s sortable${others}`;
    const why = this.validateField(option, field) ??
      `${option}: ${JSON.stringify(field)} is not sortable; ${advice}`;
    throw new InspectionRefusal({ why, field: option });
  }
}
