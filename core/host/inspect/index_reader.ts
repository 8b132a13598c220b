// Reads the index within one step, merging the store's rows with in-memory rows for unflushed
// changes. A changed entity still has stale rows in the store, so its current fields decide whether
// a row is valid.

import { type IndexedFields, indexFieldsOf, indexSourceOf } from "../../contract/index_fields.ts";
import { copyJson } from "../../data/data.ts";
import { textOfRowKey } from "../../store.ts";
import { dataOf, type Step } from "../step.ts";
import {
  endOf,
  fieldPrefix,
  fieldsPrefix,
  type FieldsRow,
  parseFields,
} from "../index/index_rows.ts";
import { compareEntity, prepareIndex, sampleIndex } from "../store/index_sweep.ts";
import type { KeyedData } from "../store/keyed_data.ts";
import { baseOf } from "../store/overlay.ts";
import { presentFields, type RecentIndex, recentIndexOf } from "../index/recent_index.ts";
import { isUnknownIn } from "../index/unindexed.ts";
import { type KeySource, mergeKeys } from "../rows/rows.ts";
import type { FieldCondition } from "./conditions.ts";
import type { SortOrder } from "./order.ts";
import { InspectionRefusal } from "./refusal.ts";

export class IndexReader {
  readonly #step: Step;
  readonly #base: KeyedData;
  readonly #recent: RecentIndex;

  constructor(step: Step) {
    const data = dataOf(step);
    this.#step = step;
    this.#base = baseOf(data);
    // A claim has prepared the index before its handler changed the entity.
    if (step.scope?.isQuery) prepareIndex(this.#base);
    sampleIndex(this.#base);
    this.#recent = recentIndexOf(data.entities);
    this.#recent.update(step.instance.definition);
  }

  /** How often the store has been read. */
  get reads(): number {
    return this.#base.rows.reads;
  }

  /** The row keys of all entities, and of some that were deleted recently. */
  get allKeys(): KeySource {
    const sources: KeySource[] = [
      (from, limit) => this.#base.entities.keys(from, limit),
      within(fieldsPrefix, (from, limit, range) => this.#recent.keys(from, limit, range)),
    ];
    return (from, limit) => mergeKeys(sources, { from, limit });
  }

  /** The keys of the index rows that begin with `prefix`, with the prefix removed. */
  rowsWith(prefix: string): KeySource {
    const sources: KeySource[] = [
      (from, limit, range) => this.#base.rows.keys("indexed", from, limit, range),
      (from, limit, range) => this.#recent.keys(from, limit, range),
    ];
    return within(prefix, (from, limit, range) => mergeKeys(sources, { from, limit, range }));
  }

  hasRow(prefix: string): boolean {
    return this.rowsWith(prefix)("", 1).length > 0;
  }

  /**
   * The indexed fields of an entity's initial state with these changes. Empty if `index` throws,
   * which it may, since no stored entity need ever have that state.
   */
  initialFields(changes?: object): IndexedFields {
    const { definition, attrs } = this.#step.instance;
    try {
      const initial = definition.derived?.entity?.durable(attrs);
      return indexFieldsOf(definition, changes ? { ...initial as object, ...changes } : initial);
    } catch {
      return {};
    }
  }

  /** Whether an entity has changed recently, so that its index rows in the store may be stale. */
  isRecent(rowKey: string): boolean {
    return this.#recent.textOf(rowKey) !== undefined;
  }

  /**
   * A copy of the fields of an entity; undefined if it was deleted recently.
   *
   * @param durable Its state, if the caller has that. Calling `index` is then faster than reading a
   * row.
   */
  fieldsOf(rowKey: string, durable?: unknown): IndexedFields | undefined {
    return this.rowOf(rowKey, durable)?.fields;
  }

  /** Like {@linkcode fieldsOf}, and also says which of the fields are unknown. */
  rowOf(rowKey: string, durable?: unknown): Pick<FieldsRow, "fields" | "unindexed"> | undefined {
    const { index, entities } = this.#base;
    const text = this.#recent.textOf(rowKey);
    if (text !== undefined) return text === null ? undefined : parseFields(text);
    const isCompared = index.from === undefined || rowKey < index.from;
    if (durable === undefined && (isCompared || !index.isBuilding)) {
      return parseFields(index.textOf(rowKey));
    }
    const fields = isCompared
      ? presentFields({ peek: () => durable }, this.#step.instance.definition, textOfRowKey(rowKey))
      : compareEntity(this.#base, rowKey, durable);
    if (fields instanceof Error) return parseFields(entities.unindexedRowOf(textOfRowKey(rowKey)));
    return fields && { fields: copyJson(fields) };
  }

  /** Whether there may be an entity that the code could not load or index. */
  get hasUnindexed(): boolean {
    return this.#base.index.firstUnindexed.length > 0 || this.#recent.hasUnindexed;
  }

  /** Whether the code cannot index an entity, and its value of one of these fields is unknown. */
  isUnknown(rowKey: string, fields: readonly string[]): boolean {
    if (!this.hasUnindexed) return false;
    const text = this.#recent.textOf(rowKey);
    if (text === null) return false;
    const { unindexed } = parseFields(text ?? this.#base.index.textOf(rowKey));
    return unindexed !== undefined && fields.some((field) => isUnknownIn(unindexed, field));
  }

  /** @throws {Refusal} unless the index can serve these conditions in this order. */
  require(conditions: readonly FieldCondition[], order: SortOrder): void {
    if (this.#step.instance.definition.index === undefined) {
      throw new InspectionRefusal("the agent declares no index");
    }
    if (order !== undefined) this.#requireSortable("orderBy", order.field);
    for (const { field, intervals } of conditions) {
      if (intervals !== undefined) this.#requireSortable("where", field);
      else this.requireReady(field);
    }
  }

  /** @throws {Refusal} while the index for this field is being built. */
  requireReady(field: string, needsOrder = false): void {
    const { index, entities } = this.#base;
    if (index.isReady(field, needsOrder)) return;
    throw new InspectionRefusal(
      `its index is being built for the field ${JSON.stringify(field)}, and has had ` +
        `${index.count} of ${entities.size} entities; ask again later`,
      "indexing",
    );
  }

  /**
   * Returns an error text if the index seems to lack a field. A typo would otherwise just give an
   * empty list.
   */
  validateField(option: string, field: string): string | undefined {
    const { definition } = this.#step.instance;
    const known = Object.keys(this.initialFields());
    const isKnown = known.length === 0 || known.includes(field) ||
      this.hasRow(fieldPrefix(field)) ||
      // Only some states may have the field, so look for its name in the source of `index` too.
      indexSourceOf(definition).split(/[^\w$]+/).includes(field);
    if (isKnown) return;
    const expected = `expected one of ${known.join(", ")}`;
    return `${option}: the index has no field ${JSON.stringify(field)}, ${expected}`;
  }

  #requireSortable(option: string, field: string): void {
    const { sortable = [] } = this.#step.instance.definition;
    if (sortable.includes(field)) return this.requireReady(field, true);
    const others = sortable.length === 0 ? "" : `, or use one of ${sortable.join(", ")}`;
    const advice = `add it to the agent's sortable${others}`;
    const why = this.validateField(option, field) ??
      `${option}: ${JSON.stringify(field)} is not sortable; ${advice}`;
    throw new InspectionRefusal({ why, field: option });
  }
}

function within(prefix: string, source: KeySource): KeySource {
  return (from, limit, range) =>
    source(prefix + from, limit, {
      below: range === undefined ? endOf(prefix) : prefix + range.below,
      isDescending: range?.isDescending ?? false,
    }).map((key) => key.slice(prefix.length));
}
