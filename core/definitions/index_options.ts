// Checks `sortable` and `unique` against `index`, when an agent is defined.

import { indexLimits } from "../contract/index_fields.ts";
import { nameOfComposite, type SortableEntry } from "../contract/sortable.ts";
import { literalFieldsOf } from "./literal_fields.ts";

interface IndexOptions {
  readonly index?: unknown;
  readonly sortable?: readonly SortableEntry[] | undefined;
  readonly unique?: readonly string[] | undefined;
}

const fieldsMax = { sortable: indexLimits.sortable, unique: indexLimits.fields };

const repeatedIn = (names: readonly string[]): string | undefined =>
  names.find((name, at) => names.indexOf(name) < at);

function validateComposite(entry: SortableEntry): string | undefined {
  if (typeof entry === "string") return undefined;
  const what = `the entry ${nameOfComposite(entry)} of sortable`;
  if (entry.length < 2 || entry.length > indexLimits.sortable) {
    return `${what} must have 2 to ${indexLimits.sortable} fields: those to filter by, and last the one to order by`;
  }
  const repeated = repeatedIn(entry);
  return repeated === undefined ? undefined : `${what} names ${JSON.stringify(repeated)} twice`;
}

/**
 * Checks an option that names fields of the index.
 *
 * @param added The fields that Ovid adds to those of `index`.
 */
export function validateIndexOption(
  { index, ...definition }: IndexOptions,
  option: keyof typeof fieldsMax,
  added: readonly string[] = [],
): string | undefined {
  const entries = definition[option];
  if (entries === undefined) return undefined;
  const isEntry = (entry: unknown): boolean =>
    typeof entry === "string" ||
    (option === "sortable" && Array.isArray(entry) &&
      [...entry].every((each) => typeof each === "string"));
  if (!Array.isArray(entries) || ![...entries].every(isEntry)) {
    return `${option} is not an array of field names, such as ["name"]`;
  }
  if (index === undefined) return `${option} needs index and keyedBy`;
  if (entries.length > fieldsMax[option]) {
    return `${option} has ${entries.length} fields, expected at most ${fieldsMax[option]}`;
  }
  const repeated = repeatedIn(entries.map((entry) => JSON.stringify(entry)));
  if (repeated !== undefined) return `${option} names ${repeated} twice`;
  const problem = entries.map(validateComposite).find((each) => each !== undefined);
  if (problem !== undefined) return problem;
  const fields: string[] = entries.flat();
  const source = String(index);
  const known = literalFieldsOf(source)?.concat(added);
  // An escape can respell a field's name.
  if (known === undefined || source.includes("\\u") || source.includes("\\x")) return undefined;
  const unknown = fields.find((field) => !known.includes(field));
  if (unknown === undefined) return undefined;
  const expected = known.length === 0 ? "" : `, expected one of ${known.join(", ")}`;
  return `${option} names ${JSON.stringify(unknown)}, which index does not return${expected}`;
}
