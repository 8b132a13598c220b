// `ctx.clear` is an update that has no `Updater`, and gives its fields as undefined. So it needs no record of its own.

import type { AgentDefinition } from "../../contract/definition.ts";
import type { Fields } from "../../data/data.ts";
import { fieldsOf } from "../../data/record.ts";
import { findDropped } from "../fields/dropped.ts";

/**
 * The update that clears some fields of a state.
 *
 * @throws {TypeError} if neither the schema nor the state has one of them.
 */
export function clearingUpdate(
  { derived: { schema } = {} }: AgentDefinition,
  durable: unknown,
  names: readonly unknown[],
): Fields {
  if (schema === undefined) throw new TypeError("Cannot clear a field: durable is not a schema");
  if (names.length === 0 || !names.every((name) => typeof name === "string")) {
    throw new TypeError('Cannot clear a field without its name, as in ctx.clear("note")');
  }
  for (const name of names) {
    if (
      Object.hasOwn(fieldsOf(durable), name) || findDropped(schema, { [name]: null }).length === 0
    ) continue;
    throw new TypeError(`Cannot clear a field: durable has no field ${JSON.stringify(name)}`);
  }
  return Object.fromEntries(names.map((name) => [name, undefined]));
}
