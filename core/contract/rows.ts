// The rows that an entity owns, as its handlers see them.

import type { Fields } from "../data/data.ts";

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

/** Converts the rows of one collection to and from the text that a store has. */
export interface RowCodec {
  /** @throws {TypeError} if the row does not fit the schema. */
  decode(text: string): Fields;
  /**
   * @param before The text of the row that it replaces.
   * @throws {TypeError} if the schema refuses the row, or would lose a part of it.
   */
  encode(row: unknown, before: string | undefined): string;
}

export const rowLimits = {
  /** The rows that one step may read or write. A range that it deletes counts as none. */
  step: 1000,
  /** The characters of an id, and of the key of an entity that has rows. */
  idLength: 1000,
  /** The deleted ranges of one entity that may wait for their purge. Only a `put` into one is refused beyond it. */
  deadRanges: 1000,
} as const;
