// Compares the index with what the present code makes of the entities: a sample before the first list, and then all of them
// in the background.

import type { IndexedFields } from "../../contract/index_fields.ts";
import { isLostRow, rowKeyOf, textOfRowKey } from "../../store.ts";
import { differingFields, endOf, parseFields } from "../index/index_rows.ts";
import type { KeyedData } from "./keyed_data.ts";
import { presentFields } from "../index/recent_index.ts";
import { sweptAtOnce } from "./rules.ts";

/** A sample has one entity for each of the first values of a field, within a total of entities and of their characters. */
const sampleMax = { values: 32, entities: 512, length: 2_000_000 };

/** Compares the next few entities with the index, and repairs the index. The running handler must not have changed any. */
export function sweepIndex(data: KeyedData): void {
  const { index, entities } = data;
  if (index.from === undefined || entities.isOutdated) return;
  const atOnce = Math.min(sweptAtOnce.rows, data.options.limits.rows);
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
    if (length >= sweptAtOnce.length) return;
    repair(rowKey, true);
    index.forgetSkipped(rowKey);
  }
  if (index.findSkipped(1).length > 0) return;
  for (const rowKey of entities.keys(index.from, atOnce)) {
    if (length >= sweptAtOnce.length) break;
    for (const field of repair(rowKey) ?? []) differing.add(field);
    index.advancePast(rowKey);
  }
  index.markStale([...differing]);
  if (index.isBuilding) data.touch();
  if (entities.keys(index.from, 1).length === 0) index.finish();
}

/**
 * Tries the present code on the entities that were unindexed, and on those whose records a start has applied. So a deploy
 * shows soon which of them it mends or breaks. Yields after each.
 */
export function* recheckEntities(data: KeyedData): Generator<void, void> {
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

/** Compares a sample once, so that a value that was renamed is noticed even if few entities have it. Changes no row. */
export function sampleIndex(data: KeyedData): void {
  const { index, entities } = data;
  if (index.isSampled || index.findSkipped(1).length > 0) return;
  const end = entities.readLength + sampleMax.length;
  for (const rowKey of sampledKeys(data).take(sampleMax.entities)) {
    if (entities.readLength >= end) break;
    if (entities.isUnwritten(textOfRowKey(rowKey))) continue;
    data.reading(() => compareEntity(data, rowKey));
  }
  index.markSampled();
}

/** The present fields of an entity whose row is written. Those that differ from the index are marked as stale. */
export function compareEntity(
  { index, entities }: KeyedData,
  rowKey: string,
): IndexedFields | undefined {
  const { fields: indexed, unindexed } = parseFields(index.textOf(rowKey));
  try {
    const fields = presentFields(entities, entities.code.definition, textOfRowKey(rowKey));
    if (fields instanceof Error) return indexed;
    if (!unindexed) index.markStale(differingFields(indexed, fields ?? {}));
    return fields;
  } catch (error) {
    if (!isLostRow(error)) throw error;
    return indexed;
  }
}

function* sampledKeys({ rows }: KeyedData): Generator<string, void> {
  const range = { below: endOf("value ") };
  let field = "";
  let values = 0;
  for (let from = "value ";;) {
    const [row = ""] = rows.keys("indexed", from, 1, range);
    const [head, ofField] = /^(value \["(?:\\.|[^"\\])*",)"(?:\\.|[^"\\])*"\] /
      .exec(textOfRowKey(row))?.map(rowKeyOf) ?? [];
    if (head === undefined || ofField === undefined) return;
    yield row.slice(head.length);
    values = ofField === field ? values + 1 : 1;
    field = ofField;
    from = endOf(values < sampleMax.values ? head : ofField);
  }
}
