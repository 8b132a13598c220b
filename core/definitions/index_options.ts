// Checks the options of a definition that name fields of its index: `sortable` and `unique`.

import type { AgentDefinition } from "../contract/definition.ts";
import { indexLimits } from "../contract/index_fields.ts";
import { literalFieldsOf } from "./index_code.ts";

const fieldsMax = { sortable: indexLimits.sortable, unique: indexLimits.fields };

/** What is wrong with `sortable` or `unique`; undefined if nothing is. */
export function validateIndexOptions(definition: AgentDefinition): string | undefined {
  return validateOption(definition, "sortable") ?? validateOption(definition, "unique");
}

function validateOption(
  { index, ...definition }: AgentDefinition,
  option: keyof typeof fieldsMax,
): string | undefined {
  const fields = definition[option];
  if (fields === undefined) return undefined;
  if (!Array.isArray(fields) || [...fields].some((field) => typeof field !== "string")) {
    return `${option} is not an array of field names, such as ["name"]`;
  }
  if (index === undefined) return `${option} needs index and keyedBy`;
  if (fields.length > fieldsMax[option]) {
    return `${option} has ${fields.length} fields, expected at most ${fieldsMax[option]}`;
  }
  const repeated = fields.find((field, at) => fields.indexOf(field) < at);
  if (repeated !== undefined) return `${option} names ${JSON.stringify(repeated)} twice`;
  const source = String(index);
  const known = literalFieldsOf(source);
  // A regular expression or a template can hide a field from the tokenizer, and an escape can respell it.
  if (known === undefined || source.includes("\\u") || source.includes("\\x")) return undefined;
  const mayBeHidden = (field: string) => /[/`]/.test(source) && source.includes(field);
  const unknown = fields.find((field) => !known.includes(field) && !mayBeHidden(field));
  if (unknown === undefined) return undefined;
  const expected = known.length === 0 ? "" : `, expected one of ${known.join(", ")}`;
  return `${option} names ${JSON.stringify(unknown)}, which index does not return${expected}`;
}
