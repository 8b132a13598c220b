// Finds the fields that `upgrade` has omitted, so that their values would be lost unseen. A field
// that it sets to undefined is reset on purpose.

import { copyData, type Fields, isFields } from "../../data/data.ts";
import { digestOf } from "../../data/digest.ts";
import { type SchemaPath, valuesAt } from "./paths.ts";

/** A state before and after `upgrade`. */
export interface UpgradedState {
  readonly old: Fields;
  readonly next: Fields;
  /** Fills in the defaults of a state. Without it, even a value that equals its default is lost. */
  readonly complete: ((state: Fields) => unknown) | undefined;
}

/**
 * Whether a field of the schema had a value, and is not even named after `upgrade`. Elements are
 * not paired, since `upgrade` may sort or filter them.
 */
export function isOmitted(path: SchemaPath, { old, next, complete }: UpgradedState): boolean {
  // Replacing null by a missing field is a conversion.
  const before = valuesAt(old, path).filter((value) => value !== null);
  if (before.length === 0) return false;
  const holdersIn = (state: Fields): Fields[] =>
    valuesAt(state, path.slice(0, -1)).filter(isFields);
  const name = String(path.at(-1));
  const missing = holdersIn(next).filter((holder) => !Object.hasOwn(holder, name)).length;
  if (missing <= holdersIn(old).length - before.length) return false;
  if (complete === undefined) return true;
  const after = new Set(valuesAt(complete(copyData(next)), path).map(digestOf));
  return before.some((value) => !after.has(digestOf(value)));
}
