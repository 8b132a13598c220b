// The encoding of the fields in a record of `ctx.update`: each is either whole, or an edit of its stored value.

import { type Fields, fromJsonValue, setProperty, toJsonValue } from "../../data/data.ts";
import {
  applyEdit,
  type ArrayEdit,
  type Drafts,
  isArrayEdit,
  type ObjectEdit,
  type ValueEdit,
} from "../../data/edit.ts";
import { mapValues, ownValue } from "../../data/record.ts";

/**
 * Fields with edits begin like a kind of value that was added later (see `toJsonValue`). So a release without edits
 * refuses them, even where it has not been told the format of the data.
 */
const mark = { $object: null };

/** A {@linkcode ValueEdit} in JSON. The empty parts of an object's edit are omitted. */
type WrittenEdit = ArrayEdit | Partial<ObjectEdit>;

export const hasEdits = (written: unknown): boolean => (written as Fields)["$object"] === null;

/** @param edit The edits of further fields, if there are any. */
export function encodeFields(set: Fields, edit?: ObjectEdit["edit"]): unknown {
  if (edit === undefined) return toJsonValue(set, 0);
  return { ...mark, ...encodeEdit({ set, edit, drop: [] }, 0) };
}

/** The new values of the fields, given the state that the update was made for. */
export function decodeFields(written: unknown, state: Fields, drafts?: Drafts): Fields {
  if (!hasEdits(written)) return fromJsonValue(written, 0, {}) as Fields;
  const { set, edit } = decodeEdit(written as WrittenEdit, 0) as ObjectEdit;
  for (const [name, inner] of Object.entries(edit)) {
    setProperty(set, name, applyEdit(ownValue(state, name), inner, drafts));
  }
  return set;
}

function encodeEdit(given: ValueEdit, depth: number): WrittenEdit {
  if (isArrayEdit(given)) return withAdded(given, (add) => toJsonValue(add, depth));
  const { set, edit, drop } = given;
  return {
    ...Object.keys(set).length > 0 && { set: toJsonValue(set, depth) as Fields },
    ...Object.keys(edit).length > 0 &&
      { edit: mapValues(edit, (inner) => encodeEdit(inner, depth + 1) as ValueEdit) },
    ...drop.length > 0 && { drop },
  };
}

function decodeEdit(written: WrittenEdit, depth: number): ValueEdit {
  if ("pieces" in written) return withAdded(written, (add) => fromJsonValue(add, depth, {}));
  const { set = {}, edit = {}, drop = [] } = written;
  return {
    set: fromJsonValue(set, depth, {}) as Fields,
    edit: mapValues(edit, (inner) => decodeEdit(inner, depth + 1)),
    drop,
  };
}

function withAdded(
  { length, pieces }: ArrayEdit,
  convert: (add: readonly unknown[]) => unknown,
): ValueEdit {
  return {
    length,
    pieces: pieces.map((piece) =>
      "add" in piece ? { add: convert(piece.add) as unknown[] } : piece
    ),
  };
}
