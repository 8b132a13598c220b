// Verifies the stored index against the fields that the current code computes for each entity,
// since a deploy may change them. A sample is checked before the first list query, and then all
// entities in the background. A small store is checked in full before that query. Rows may be far
// more than entities, so of a collection whose code has not changed, only a sample is checked.

import { type IndexedFields, isOwnIndex } from "../../contract/index_fields.ts";
import { searchField } from "../../contract/search_text.ts";
import { isLostRow, rowKeyOf, textOfRowKey } from "../../store.ts";
import { allSortKeys, type StoreIndex } from "../../store_index.ts";
import {
  differingFields,
  fieldsPrefix,
  parseFields,
  projectionPrefix,
  wordsPrefix,
} from "../index/index_rows.ts";
import type { RowPlace } from "../rows/read_ahead.ts";
import type { IndexedData } from "./indexed_data.ts";
import { presentFields, presentWords } from "../index/present.ts";
import { type SweepBatch, sweptAtOnce } from "../sweep_pace.ts";
import { builtAtOnce } from "./rules.ts";

/**
 * Limits on the sample. It takes one entity for each of a field's first `values` values, up to a
 * total of `entities` entities and `length` characters.
 */
const sampleMax = { values: 32, entities: 512, length: 2_000_000 };

/** Runs {@linkcode repairIndex}, and ends the sweep after the last entity. */
export function sweepIndex(
  data: IndexedData,
  batch: SweepBatch = sweptAtOnce,
  below?: string,
): void {
  if (repairIndex(data, batch, below)) data.index.finish();
}

/** Like {@linkcode sweepIndex}, for a collection of rows. */
export function sweepCollection(data: IndexedData, batch: SweepBatch): void {
  data.reading(() => sampleIndex(data));
  if (data.index.isBuilding) sweepIndex(data, batch);
  else data.index.finish();
}

/**
 * Compares the next batch of entities with the index, and repairs the index. Returns whether it has
 * passed the last entity. If a handler is running, it must not have changed any entity yet.
 *
 * @param below A row key before which the batch ends.
 */
export function repairIndex(data: IndexedData, batch: SweepBatch, below?: string): boolean {
  const { index, entities } = data;
  if (index.from === undefined || entities.isOutdated) return false;
  const atOnce = Math.min(batch.rows, data.options.limits.rows);
  const differing = new Set<string>();
  let length = 0;
  const repair = (rowKey: string, isChanged = false) =>
    data.reading(() => {
      const key = textOfRowKey(rowKey);
      const row = entities.rowOf(key);
      length += row?.length ?? 0;
      return row === undefined ? [] : entities.reindex(key, isChanged);
    });
  for (const rowKey of index.findSkipped(atOnce)) {
    if (length >= batch.length) return false;
    repair(rowKey, true);
    index.forgetSkipped(rowKey);
  }
  if (index.findSkipped(1).length > 0) return false;
  const { from } = index;
  const starts = batch.box ? comparedRows(data, from) : [];
  data.rows.withReadAhead(starts, { rows: atOnce, length: batch.length }, () => {
    for (const rowKey of entities.keys(from, atOnce)) {
      if (length >= batch.length || (below !== undefined && rowKey >= below)) break;
      for (const field of repair(rowKey) ?? []) differing.add(field);
      index.advancePast(rowKey);
    }
  });
  index.markStale([...differing]);
  if (index.isBuilding) data.touch();
  return entities.keys(index.from, 1).length === 0;
}

/**
 * The places from which to read ahead, to compare the entities from a row key on with the index.
 */
export function comparedRows({ entities, index }: IndexedData, from: string): RowPlace[] {
  const { search, derived } = entities.code.definition;
  const starts: RowPlace[] = [["entity", from], index.placeOf(fieldsPrefix, from)];
  if (search !== undefined) starts.push(index.placeOf(wordsPrefix, from));
  if (derived?.projection !== undefined) starts.push(index.placeOf(projectionPrefix, from));
  return starts;
}

/**
 * Does the little work that lets a list or a `unique` check use the index, so that a small store
 * need not refuse them. The running handler must not have changed any entity yet.
 */
export function prepareIndex(data: IndexedData): void {
  const { index, entities, options: { limits } } = data;
  if (index.from === undefined || entities.isOutdated) return;
  const sweepUpTo = (count: number) => {
    if (entities.hasMoreThan(Math.min(count, limits.rows, limits.builtAtOnce ?? builtAtOnce))) {
      return;
    }
    // A batch has a limited length too, so large entities cannot stall the agent.
    const batches = count / sweptAtOnce.rows + 1;
    for (let batch = 0; batch < batches && index.from !== undefined; batch++) sweepIndex(data);
  };
  if (!index.isSampled) {
    // A function that `index` calls may have read anything, such as a file.
    sweepUpTo(isOwnIndex(entities.code.definition) ? sweptAtOnce.rows : sampleMax.entities);
  }
  sampleIndex(data);
  if (index.isBuilding) sweepUpTo(builtAtOnce);
}

/**
 * Runs the current `index` function on the entities that could not be indexed before, and on those
 * changed by the journal replay at startup. So the status soon shows which of them a deploy has
 * fixed or broken. Yields after each entity.
 */
export function* recheckEntities(data: IndexedData): Generator<void, void> {
  const { index, entities } = data;
  const unindexed = index.unindexedKeys();
  for (let rowKey; (rowKey = data.reading(() => unindexed.next().value)) !== undefined;) {
    const key = textOfRowKey(rowKey);
    data.reading(() => {
      if (entities.rowOf(key) !== undefined) entities.reindex(key);
      index.dropStaleMark(rowKeyOf(key));
    });
    yield;
  }
  for (const key of entities.unwrittenKeys) {
    const fields = data.reading(() => presentFields(entities, entities.code.definition, key));
    // Writing the entity's row also indexes it.
    if (fields instanceof Error) data.reading(() => entities.rowOf(key));
    yield;
  }
}

/**
 * Compares a sample of entities with the index, once, and changes no row. The sample goes by
 * distinct values, so that a renamed value is noticed even if few entities have it.
 */
export function sampleIndex(data: IndexedData): void {
  const { index, entities } = data;
  if (index.isSampled || index.findSkipped(1).length > 0) return;
  const end = entities.readLength + sampleMax.length;
  for (const rowKey of sampledKeys(data)) {
    if (entities.readLength >= end) break;
    if (entities.isUnwritten(textOfRowKey(rowKey))) continue;
    data.reading(() => compareEntity(data, rowKey));
  }
  index.markSampled();
}

/**
 * Computes the index fields of an entity whose row is up to date, and marks those that differ from
 * the index as stale. Returns the computed fields, the error of `index`, or the stored fields
 * if a row is lost.
 *
 * @param durable Its state or projection, if the caller has that, which saves loading it.
 */
export function compareEntity(
  { index, entities }: IndexedData,
  rowKey: string,
  durable?: unknown,
): IndexedFields | Error | undefined {
  const key = textOfRowKey(rowKey);
  const { fields: indexed, unindexed } = parseFields(entities.fieldsRowOf(key));
  try {
    const { definition } = entities.code;
    let state = durable;
    const source = { peek: () => state ??= entities.peek(key) };
    const fields = presentFields(source, definition, key);
    if (fields instanceof Error || unindexed) return fields;
    index.markStale(differingFields(indexed, fields ?? {}));
    const words = definition.search && presentWords(source, definition, key);
    if (typeof words === "string" && words !== index.wordsOf(rowKey)) {
      index.markStale([searchField]);
    }
    return fields;
  } catch (error) {
    if (!isLostRow(error)) throw error;
    return indexed;
  }
}

function sampledKeys({ index, entities }: IndexedData): string[] {
  const byValue = index.read((stored) => keysByValue(stored).take(sampleMax.entities).toArray());
  // An agent may have only a text, and an index that is being migrated lacks values.
  const isPartial = byValue.length === 0 || !index.read(({ isComplete }) => isComplete);
  return isPartial ? entities.keys("", sampleMax.values).concat(byValue) : byValue;
}

function* keysByValue(stored: StoreIndex): Generator<string, void> {
  for (const field of stored.fields(sampleMax.entities)) {
    for (const [sortKey] of stored.tallies(field, allSortKeys, sampleMax.values)) {
      const rowKey = stored.keyAt({ kind: "keys", value: { field, sortKey }, from: "" }, 0);
      if (rowKey !== undefined) yield rowKey;
    }
  }
}
