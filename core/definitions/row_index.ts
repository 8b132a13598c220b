// The options `index`, `sortable` and `search` of a collection of rows. They become those of a stand-in: an agent that never
// runs, and whose state is one row with its owner's key and its id. So all code for the index of entities serves rows too.

import type { AgentDefinition } from "../contract/definition.ts";
import type { IndexedFields } from "../contract/index_fields.ts";
import { type ListedRow, ownRowFields, type RowsDefinition } from "../contract/rows.ts";
import { isFields } from "../data/data.ts";
import { validateIndexOption } from "./index_options.ts";
import { literalFieldsOf } from "./literal_fields.ts";

const noIndex = (): IndexedFields => ({});

const reserved = (field: string): string =>
  `it has the field ${field}, which Ovid adds to each row's index. Give yours another name`;

/** Describes what is wrong with those options of a collection; undefined if nothing is. */
export function validateRowIndex(collection: RowsDefinition): string | undefined {
  const { index = noIndex, search = noIndex, sortable } = collection;
  const [wrong] = Object.entries({ index, search }).find(([, own]) => typeof own !== "function") ??
    [];
  if (wrong !== undefined) return `${wrong} is not a function`;
  const taken = literalFieldsOf(String(index))?.find((field) => ownRowFields.includes(field));
  if (taken !== undefined) return `index: ${reserved(taken)}`;
  return validateIndexOption({ index, sortable }, "sortable", ownRowFields);
}

/**
 * The stand-in of a collection; undefined if it needs no index.
 *
 * @param code The stand-in that converts its rows.
 */
export function rowIndexOf(
  collection: RowsDefinition,
  code: AgentDefinition,
): AgentDefinition | undefined {
  const { index = noIndex, search, sortable = [] } = collection;
  if ((collection.index ?? search ?? collection.sortable) === undefined) return undefined;
  const fieldsOf = ({ key, id, row }: ListedRow): unknown => {
    const fields: unknown = index.call(collection, row as never);
    // The caller describes a result that is no object.
    if (!isFields(fields)) return fields;
    const taken = ownRowFields.find((field) => field in fields);
    if (taken === undefined) return { ...fields, key, id };
    throw new TypeError(`Cannot use the result of index(): ${reserved(taken)}`);
  };
  const textOf = ({ row }: ListedRow): unknown => search?.call(collection, row as never);
  return {
    ...code,
    index: withSourceOf(index, fieldsOf),
    ...search && { search: withSourceOf(search, textOf) },
    sortable: sortable.includes("id") ? sortable : [...sortable, "id"],
  } as AgentDefinition;
}

/** A store tells by the source of the author's function whether its index is still right. */
const withSourceOf = <F extends object>(own: object, wrapper: F): F =>
  Object.defineProperty(wrapper, "toString", { value: () => String(own) });
