// The rows that an entity owns, as its handlers see them.

import type { Data, DeepReadonly } from "../data/data.ts";
import type { Infer, InferInput, Schema } from "../schema/schema.ts";
import type { IndexedFields } from "./index_fields.ts";
import { type SortableEntry, sortableFieldsOf } from "./sortable.ts";
import type { SearchText } from "./search_text.ts";
import { ownValue } from "../data/record.ts";

/** One collection in an agent's `rows`. */
export interface RowsDefinition {
  /** The schema of a row, which is an object. */
  readonly schema: Schema<unknown>;
  /** The steps that convert a stored row, by the agent's `version`, as `upgrade` does for the state. */
  readonly upgrade?: { readonly [version: number]: { step(old: Data): object }["step"] };
  /** The fields by which a list finds a row, beside `key` and `id`. The rules are those of an agent's `index`. */
  index?(row: never): IndexedFields;
  /** The fields that a list can order by, and filter by a range. `id` always is. An entry may name `key` and `id`. */
  readonly sortable?: readonly SortableEntry[];
  /** The text of a row that a list can search. */
  search?(row: never): SearchText;
  /** Whether clients can subscribe to its changes. Each entity then keeps the ids of its last 10,000; default false. */
  readonly feed?: boolean;
  /**
   * The array in the state whose items become the rows of this collection, with the ids 1, 2, 3 and so on. `version` is
   * the first version of the agent that has the collection in place of that field.
   */
  readonly from?: { readonly field: string; readonly version: number };
}

/**
 * The `from` of a collection.
 *
 * @internal
 */
export type MigratedArray = NonNullable<RowsDefinition["from"]> & { readonly collection: string };

/** @internal */
export const migratedArraysOf = (rows: RowsDefinitions = {}): MigratedArray[] =>
  Object.entries(rows).flatMap(([collection, { from }]) => from ? [{ ...from, collection }] : []);

/** The fields that the index of each row has: the key of its entity, and its id. */
export const ownRowFields: readonly string[] = ["key", "id"];

/** What an agent declares of its lists. */
export interface ListedAgent {
  readonly sortable?: readonly SortableEntry[] | undefined;
  readonly index?: unknown;
  readonly search?: unknown;
  readonly rows?: { readonly [name: string]: Omit<ListedAgent, "rows"> } | undefined;
}

/** By what a list of an agent's entities, or of one of its collections, can order and search. */
export function listOptionsOf(
  agent: ListedAgent,
  collection: string | undefined,
): { readonly sortable: string[]; readonly hasSearch: boolean } {
  const listed = collection === undefined ? agent : ownValue(agent.rows ?? {}, collection) ?? {};
  const sortable = new Set([...sortableFieldsOf(listed), ...listed === agent ? [] : ["id"]]);
  return { sortable: [...sortable], hasSearch: listed.search !== undefined };
}

/** The name under which `fromClients` lets clients list a collection. */
export const clientNameOfRows = (collection: string): string => `rows.${collection}`;

/** Whether an agent's `fromClients` lets clients read a collection. */
export const clientsMayList = (
  { fromClients }: { readonly fromClients?: readonly string[] | undefined },
  collection: string,
): boolean => fromClients?.includes(clientNameOfRows(collection)) ?? true;

/** A row with the key of its entity, and its id. */
export type ListedRow<Row = Record<string, unknown>> = {
  readonly key: string;
  readonly id: RowId;
  readonly row: Row;
};

/** @internal */
export type RowsDefinitions = { readonly [name: string]: RowsDefinition };

/**
 * The option `rows`, in which the schema of each collection types its functions.
 *
 * @internal
 */
export type RowsOption<Schemas> = {
  readonly [Name in keyof Schemas]:
    & { readonly schema: Schemas[Name] }
    & Omit<RowsDefinition, "schema" | "index" | "sortable" | "search">
    & {
      index?(row: RowOfSchema<Schemas[Name]>): IndexedFields;
      search?(row: RowOfSchema<Schemas[Name]>): SearchText;
      readonly sortable?: readonly (FieldName | readonly [FieldName, ...FieldName[]])[];
    };
};

/** @internal */
type RowOfSchema<S> = S extends Schema<unknown> ? DeepReadonly<Infer<S>> : never;

/**
 * Any string. The literals make the compiler keep those that an author writes.
 *
 * @internal
 */
type FieldName = "key" | "id" | (string & Record<never, never>);

/** @internal */
export type RowSchemas = { readonly [name: string]: Schema<unknown> };

/**
 * What `rows` adds to a handler's context.
 *
 * @internal
 */
export type RowsContext<Schemas extends RowSchemas> = [keyof Schemas] extends [never] ? unknown : {
  /** The collections of the handler's entity. */
  readonly rows: {
    readonly [Name in keyof Schemas]: RowCollection<
      Infer<Schemas[Name]>,
      DeepReadonly<InferInput<Schemas[Name]>>
    >;
  };
};

/** @internal */
export type SchemasOf<Rows extends RowsDefinitions> = {
  readonly [Name in keyof Rows]: Rows[Name]["schema"];
};

/**
 * Carries the types of a definition's collections. No value has this field.
 *
 * @internal
 */
export type WithRows<Written> = Written extends { readonly rows: infer Rows }
  ? { readonly "~rows"?: Rows }
  : unknown;

/** @internal */
export type RowsOf<G> = string extends keyof G ? RowsDefinitions
  : "~rows" extends keyof G ? NonNullable<G["~rows"]>
  : RowsDefinitions;

/**
 * The names of the collections of the definition `G`.
 *
 * @internal
 */
export type CollectionOf<G> = keyof RowsOf<G> & string;

/**
 * A row in a collection of the definition `G`.
 *
 * @internal
 */
export type RowOf<G, Name> = string extends keyof G ? Record<string, unknown>
  : "~rows" extends keyof G
    ? RowsOf<G>[Name & keyof RowsOf<G>] extends { readonly schema: infer S extends Schema<unknown> }
      ? Infer<S>
    : never
  : Record<string, unknown>;

/** Numbers sort before strings. */
export type RowId = number | string;

/** The bounds of some ids; default: all. A number bounds only numbers, and a string only strings. */
export interface RowRange {
  /** Only ids above this one. */
  readonly gt?: RowId | undefined;
  /** Only this id and those above it. */
  readonly gte?: RowId | undefined;
  /** Only ids below this one. */
  readonly lt?: RowId | undefined;
  /** Only this id and those below it. */
  readonly lte?: RowId | undefined;
}

export interface RowListOptions extends RowRange {
  /** Default: "asc". */
  readonly order?: "asc" | "desc" | undefined;
  /** Default: 100. */
  readonly limit?: number | undefined;
}

/** One collection of the handler's entity. Its changes are committed with the step, and its reads see them at once. */
export interface RowCollection<Row, Given = Row> {
  /** Stores a row under the next whole number above every numeric id so far, from 1, and returns that id. */
  add(row: Given): number;
  get(id: RowId): Row | undefined;
  /** Stores a row, in place of any that has this id. */
  put(id: RowId, row: Given): void;
  /** Deletes one row, or a range of any size. Returns how many rows that were. */
  delete(which: RowId | RowRange): number;
  /** The rows in the order of their ids. */
  list(options?: RowListOptions): { readonly id: RowId; readonly row: Row }[];
  count(): number;
}

export const rowLimits = {
  /** The most rows that one step may read or write. A deleted range does not count. */
  step: 1000,
  /** The most characters in an id, and in the key of an entity that has rows. */
  idLength: 1000,
  /**
   * The most deleted ranges of one entity that may wait for their purge. Beyond that, only a `put`
   * into such a range is refused.
   */
  deadRanges: 1000,
} as const;
