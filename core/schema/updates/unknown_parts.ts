// The unknown fields within a value of `ctx.update`. One that came from stored data stays. One of the handler's own fails
// the update, unless the schema's library keeps it.

import type { Provenance } from "../../contract/definition.ts";
import { addedBy, isArrayEdit, type ValueEdit } from "../../data/edit.ts";
import { mapValues } from "../../data/record.ts";
import { describeDropped, type DroppedField, nameOfDropped } from "../fields/dropped.ts";

export interface UnknownParts {
  /** The names of the unknown fields to keep. */
  readonly kept: ReadonlySet<string>;
  /** Why the update must fail, if it must. */
  readonly problem: string | undefined;
}

/** @param mayReset Whether undefined may give a field its default, as it may for an operator. */
export function judgeUnknown(
  found: readonly DroppedField[],
  received: Provenance,
  mayReset: boolean,
  root: string,
): UnknownParts {
  const kept = new Set<string>();
  let problem: string | undefined;
  for (const field of found) {
    if (field.fate === "keep" || (field.fate === "default" && mayReset)) continue;
    const name = nameOfDropped(field);
    const verdict = field.fate === "default" ? undefined : received.verdictOn(name, field.value);
    if (verdict === undefined) problem ??= describeDropped(field, root);
    if (verdict === "keep") kept.add(name);
  }
  return { kept, problem };
}

/** The parts of a value that an edit does not keep, in the shape of that value. */
export function newPartsOf(edit: ValueEdit): unknown {
  return isArrayEdit(edit) ? addedBy(edit) : { ...edit.set, ...mapValues(edit.edit, newPartsOf) };
}
