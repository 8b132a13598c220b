// The option `from` of a collection, and what it adds to the agent's `upgrade`.
// The array stays in the state until the host has stored its items as rows
// (../host/work/array_migration.ts). The step of its own version may still reshape it, and no later step sees it.

import type { AgentDefinition } from "../contract/definition.ts";
import type { Schema } from "../schema/schema.ts";
import type { MigratedArray } from "../contract/rows.ts";
import { type Fields, isFields, kindName } from "../data/data.ts";
import { fieldsOf, ownValue } from "../data/record.ts";
import { omissionAdvice } from "../schema/updates/upgrade_errors.ts";
import { fieldPathsOf } from "../schema/state/field_paths.ts";
import { typeOf } from "../schema/state/type_of.ts";
import { validateOptions } from "../text/option_table.ts";

/** Describes what is wrong with the `from` of a collection; undefined if nothing is. */
export function validateFrom(definition: AgentDefinition, name: string): string | undefined {
  const { rows = {}, durable, derived, version: present } = definition;
  const from: unknown = rows[name]?.from;
  if (from === undefined) return undefined;
  const { field, version } = fieldsOf(from);
  if (typeof field !== "string" || typeof version !== "number" || !Number.isInteger(version)) {
    const named = JSON.stringify(typeof from === "string" ? from : name);
    return "from needs the field of the array, and the first version without it, as in " +
      `from: { field: ${named}, version: ${Math.max(present, 2)} }`;
  }
  const unknown = validateOptions(fieldsOf(from), { field: true, version: true });
  if (unknown !== undefined) return `from: ${unknown}`;
  if (!/^[a-z]\w*$/i.test(field)) {
    return `from.field is ${JSON.stringify(field)}, expected the name of a field at the top of ` +
      "the state, with letters, digits and _. Move the array there in a step of upgrade";
  }
  if (version < 2) return `from.version is ${version}, expected a version from 2`;
  if (version > present) {
    return `from.version is ${version}, but version is ${present}. Write version: ${version}`;
  }
  const other = Object.keys(rows)
    .find((each) => each !== name && fieldsOf(fieldsOf(rows[each]).from).field === field);
  if (other !== undefined) return `from names the same field as that of rows.${other}`;
  const type = typeOf(derived?.schema ?? durable as unknown as Schema<unknown>);
  if (!Object.hasOwn(fieldPathsOf(type), field)) return undefined;
  return `from names the field ${field}, which durable still has. Remove it there`;
}

/**
 * Takes a state through the author's `step` to version `to`.
 *
 * @throws {TypeError} if an array is lost, or cannot become rows.
 */
export function stepWithArrays(
  arrays: readonly MigratedArray[],
  to: number,
  state: unknown,
  step: (old: unknown) => unknown,
): unknown {
  const stored = { ...fieldsOf(state) };
  const old = { ...stored };
  for (const { field, version } of arrays) if (version < to) delete old[field];
  const result = step(old);
  if (!isFields(result)) return result;
  const next = { ...result };
  for (const array of arrays) {
    const { field, version, collection } = array;
    if (version === to) requireItems(array, ownValue(stored, field), next);
    if (version >= to) continue;
    if (ownValue(next, field) !== undefined) {
      throw new TypeError(
        `the step to version ${to} returns durable.${field}, which has become rows.${collection}`,
      );
    }
    if (Object.hasOwn(stored, field)) next[field] = stored[field];
  }
  return next;
}

/** Removes the field from `next` if it has no array. */
function requireItems({ field, version, collection }: MigratedArray, old: unknown, next: Fields) {
  if (!Object.hasOwn(next, field) && Array.isArray(old) && old.length > 0) {
    throw new TypeError(
      `upgrade() omits durable.${field}, which becomes rows.${collection}. ${omissionAdvice}`,
    );
  }
  const items = ownValue(next, field);
  if (items === undefined || items === null) return void delete next[field];
  const at = Array.isArray(items) ? items.findIndex((item) => !isFields(item)) : undefined;
  if (at === -1) return;
  const found = Array.isArray(items)
    ? `durable.${field}[${at}] is ${kindName(items[at ?? 0])}`
    : `durable.${field} is ${kindName(items)}`;
  throw new TypeError(
    `${found}, but rows.${collection} needs an array of objects. Convert it in the agent's step to version ${version}`,
  );
}
