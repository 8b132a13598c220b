// The deploy rules for `from`, which turns an array of the state into rows. misreading.ts has all
// other rules.
//
// 1. `from` comes with a new version, so that no earlier code changes the array again, and with a
//    new collection.
// 2. The items follow the rules of their collection, as if they had always been its rows.
// 3. `from` must not change while some entity still has items.

import { fieldAt } from "../schema/state/field_paths.ts";
import { quote } from "../text/wording.ts";
import type { Meaning, StoredMeaning } from "./meaning.ts";
import { collectionIn, stateSubject } from "./stored_types.ts";

type From = NonNullable<Meaning["arrays"]>[string];

const textOf = ({ field, version }: From): string =>
  `from: { field: ${quote(field)}, version: ${version} }`;

/** Describes a `from` in the new code that is wrong whatever the data are; undefined if none is. */
export function findWrongArray(before: Meaning, code: Meaning): string | undefined {
  for (const [subject, from] of Object.entries(code.arrays ?? {})) {
    const name = `rows.${collectionIn(subject)}`;
    const earlier = before.arrays?.[subject];
    if (earlier !== undefined) {
      if (textOf(earlier) === textOf(from)) continue;
      return `the from of ${name} has changed. Keep it as it was: ${textOf(earlier)}`;
    }
    const state = before.shapes?.[stateSubject];
    const isNew = from.version > before.version;
    // A `from` that was removed may come back, as an older backup needs it.
    if (!isNew && state !== undefined && fieldAt(state, from.field) === undefined) continue;
    if (before.shapes?.[subject] !== undefined) {
      return `${name} is not new, so its ids may be taken. Give the array a collection of its own`;
    }
    if (isNew) continue;
    const version = Math.max(code.version, before.version + 1);
    return `version ${before.version} has run with the array ${quote(from.field)} in its state. ` +
      `Write: version: ${version}, and in ${name}, ${textOf({ ...from, version })}`;
  }
}

/** The earlier meaning, in which each new collection has the fields that the items of its array had. */
export function withItemsAsRows(before: StoredMeaning, code: Meaning): StoredMeaning {
  const shapes = { ...before.shapes };
  const state = Object.entries(shapes[stateSubject] ?? {});
  for (const [subject, { field }] of Object.entries(code.arrays ?? {})) {
    const start = `${field}[].`;
    shapes[subject] ??= Object.fromEntries(
      state.flatMap(([path, named]) =>
        path.startsWith(start) ? [[path.slice(start.length), named]] : []
      ),
    );
  }
  return code.arrays === undefined ? before : { ...before, shapes };
}

/** The fields whose `from` the new code has removed, each with the advice to keep that `from`. */
export const droppedArrays = (before: Meaning, code: Meaning): [field: string, advice: string][] =>
  Object.entries(before.arrays ?? {})
    .filter(([subject]) => code.arrays?.[subject] === undefined)
    .map((
      [subject, from],
    ) => [from.field, `In rows.${collectionIn(subject)}, keep ${textOf(from)}`]);
