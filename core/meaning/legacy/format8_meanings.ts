// Reads the meanings of format 8, which have the names of fields, but neither their defaults nor earlier shapes.

import { mapValues } from "../../data/record.ts";
import type { StoredMeaning } from "../meaning.ts";
import { stateSubject } from "../stored_types.ts";

type Fields = Readonly<Record<string, string>>;

interface Format8Meaning extends StoredMeaning {
  readonly fields?: Fields;
  readonly inputs?: Readonly<Record<string, Fields>>;
  /** The latest version that has had an `upgrade`. */
  readonly converted?: { readonly version: number };
}

/** A stored meaning of any format, in the present one. */
export function readMeaning(stored: Format8Meaning): StoredMeaning {
  const { version, keyedBy, fields, inputs, converted } = stored;
  if ((fields ?? inputs ?? converted) === undefined) return stored;
  const named = { ...fields && { [stateSubject]: fields }, ...inputs };
  return {
    version,
    ...keyedBy !== undefined && { keyedBy },
    shapes: mapValues(named, (paths) => mapValues(paths, () => ({}))),
    ...converted && { steps: [converted.version] },
  };
}
