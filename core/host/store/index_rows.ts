// The rows of the table `indexed`. Only the first kind has a value:
//
//   fields KEY                                the fields of an entity as JSON; with `sortable`, [those names, the fields]
//   value [FIELD,VALUE] KEY                   the entities with one value, in the order of their keys
//   order [SORTABLE] SORTKEY KEY              all entities, in the order of a sortable field
//   order [SORTABLE,FIELD,VALUE] SORTKEY KEY  the entities with one value, in that order
//   skipped KEY                               an entity that has changed while its replica's code was too old to read it
//
// VALUE is text, so 7 and "7" share their rows. The `fields` row of an entity determines its `value` and `order` rows.

import { type IndexedFields, type IndexValue, valuesOf } from "../../contract/index_fields.ts";
import { readJson } from "../../data/json.ts";
import { sortKeyOf } from "../../data/sort_key.ts";
import { rowKeyOf } from "../../store.ts";

export const fieldsPrefix = "fields ";
export const skippedPrefix = "skipped ";

/** Stands for a missing `fields` row. */
export const noFields = "{}";

export function formatFields(fields: IndexedFields, sortable: readonly string[] = []): string {
  return JSON.stringify(sortable.length === 0 ? fields : [sortable, fields]);
}

export function parseFields(text: string): readonly [sortable: string[], fields: IndexedFields] {
  const value = readJson(text);
  return (Array.isArray(value) ? value : [[], value]) as [string[], IndexedFields];
}

/** How the rows of the entities with a value begin, in the order of a sortable field or else of their keys. */
export function valuePrefix(field: string, value: IndexValue, sortable?: string): string {
  return sortable === undefined
    ? rowKeyOf(`value ${JSON.stringify([field, String(value)])} `)
    : rowKeyOf(`order ${JSON.stringify([sortable, field, String(value)])} `);
}

/** How the rows of all entities begin, in the order of a sortable field. */
export const orderPrefix = (sortable: string): string =>
  rowKeyOf(`order ${JSON.stringify([sortable])} `);

/** How all `value` rows of a field begin. */
export const fieldPrefix = (field: string): string => rowKeyOf(`value [${JSON.stringify(field)},`);

/** The first text above all that begin with a prefix, whose last character must be ASCII. */
export function endOf(prefix: string): string {
  return prefix.slice(0, -1) + String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1);
}

/** The fields whose values differ. */
export function differingFields(a: IndexedFields, b: IndexedFields): string[] {
  return Object.keys({ ...a, ...b }).filter((field) =>
    a[field] !== b[field] &&
    (!Array.isArray(a[field]) || JSON.stringify(a[field]) !== JSON.stringify(b[field]))
  );
}

/** Changes the `value` and `order` rows of an entity from those of one `fields` row to those of another. */
export function changeRows(
  rowKey: string,
  [before, after]: readonly [before: string, after: string],
  set: (key: string, value: "" | null) => void,
): void {
  const [[oldOrders, old], [orders, fields]] = [parseFields(before), parseFields(after)];
  const changed = differingFields(old, fields);
  const isMoved = (order: string) =>
    changed.includes(order) || oldOrders.includes(order) !== orders.includes(order);
  const headsOf = (fields: IndexedFields, orders: readonly string[]) => {
    const heads = new Set<string>();
    for (const field of changed) {
      for (const value of valuesOf(fields, field)) heads.add(valuePrefix(field, value));
    }
    for (const order of orders) {
      const sortKey = sortKeyOf(valuesOf(fields, order)[0]);
      heads.add(orderPrefix(order) + sortKey);
      for (const field of isMoved(order) ? Object.keys(fields) : changed) {
        if (field === order) continue;
        for (const value of valuesOf(fields, field)) {
          heads.add(valuePrefix(field, value, order) + sortKey);
        }
      }
    }
    return heads;
  };
  const deleted = headsOf(old, oldOrders);
  for (const head of headsOf(fields, orders)) if (!deleted.delete(head)) set(head + rowKey, "");
  for (const head of deleted) set(head + rowKey, null);
}
