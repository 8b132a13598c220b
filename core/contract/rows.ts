// The rows that an entity owns, as its handlers see them.

import type { Data } from "../data/data.ts";
import type { Infer, InferInput, Schema } from "../schema/schema.ts";

/** One collection in an agent's `rows`. */
export interface RowsDefinition {
  /** The schema of a row, which is an object. */
  readonly schema: Schema<unknown>;
  /** The steps that convert a stored row, by the agent's `version`, as `upgrade` does for the state. */
  readonly upgrade?: { readonly [version: number]: { step(old: Data): object }["step"] };
}

/** @internal */
export type RowsDefinitions = { readonly [name: string]: RowsDefinition };

/**
 * What `rows` adds to a handler's context.
 *
 * @internal
 */
export type RowsContext<Rows extends RowsDefinitions> = [keyof Rows] extends [never] ? unknown : {
  /** The collections of the handler's entity. */
  readonly rows: {
    readonly [Name in keyof Rows]: RowCollection<
      Infer<Rows[Name]["schema"]>,
      InferInput<Rows[Name]["schema"]>
    >;
  };
};

/**
 * Carries the types of a definition's collections. No value has this field.
 *
 * @internal
 */
export type WithRows<Rows> = [keyof Rows] extends [never] ? unknown : { readonly "~rows"?: Rows };

/** @internal */
type RowsOf<G> = "~rows" extends keyof G ? NonNullable<G["~rows"]> : RowsDefinitions;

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
export type RowOf<G, Name> = "~rows" extends keyof G
  ? RowsOf<G>[Name & keyof RowsOf<G>] extends { readonly schema: infer S extends Schema<unknown> }
    ? Infer<S>
  : never
  : Record<string, unknown>;

/** Numbers sort before strings. */
export type RowId = number | string;

/** The bounds of some ids; default: all. */
export interface RowRange {
  readonly gt?: RowId | undefined;
  readonly gte?: RowId | undefined;
  readonly lt?: RowId | undefined;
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
  /** The rows that one step may read or write. A range that it deletes counts as none. */
  step: 1000,
  /** The characters of an id, and of the key of an entity that has rows. */
  idLength: 1000,
  /** The deleted ranges of one entity that may wait for their purge. Only a `put` into one is refused beyond it. */
  deadRanges: 1000,
} as const;
