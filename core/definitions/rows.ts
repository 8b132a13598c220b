// The option `rows`: the collections of rows that each entity owns. ../host/collections/ keeps them.

import type { AgentDefinition } from "../contract/definition.ts";
import { withDerived } from "../contract/own_parts.ts";
import { fieldsOf, isObject } from "../data/record.ts";
import type { Schema } from "../schema/schema.ts";
import { RowSchema } from "../schema/updates/row_schema.ts";

/** One entry of `rows`. */
export interface RowsDefinition {
  readonly schema: Schema<unknown>;
}

// deno-lint-ignore ovid/pure -- It only recognizes the results of defineRows.
const defined = new WeakSet<object>();

/** Declares a collection of rows. `mod.ts` does not export it until lists, dumps and the rules of deploys cover rows. */
export function defineRows({ schema }: RowsDefinition): RowsDefinition {
  if (!("~standard" in fieldsOf(schema))) {
    throw new TypeError(
      "Cannot define rows: schema is not a schema, such as z.object({ text: z.string() })",
    );
  }
  const rows = Object.freeze({ schema });
  defined.add(rows);
  return rows;
}

/** Describes what is wrong with `rows`; undefined if nothing is. */
export function validateRows(
  { rows, keyedBy, durable, derived }: AgentDefinition,
): string | undefined {
  if (rows === undefined) return undefined;
  if (keyedBy === undefined) return "rows needs keyedBy";
  if (typeof durable === "function" && !("~standard" in durable) && !derived?.schema) {
    return "rows needs a schema in durable. For entities without fields, write durable: z.object({})";
  }
  if (!isObject(rows)) return "rows is not an object of collections";
  for (const [name, each] of Object.entries(rows)) {
    if (!/^[a-z]\w{0,63}$/i.test(name)) {
      return `rows names ${
        JSON.stringify(name)
      }, expected a letter and up to 63 more letters, digits or _`;
    }
    if (!defined.has(each)) return `rows.${name} is not a result of defineRows`;
  }
}

export function rowsParts(definition: AgentDefinition): Partial<AgentDefinition> {
  const { rows, version } = definition;
  if (rows === undefined) return {};
  const codecs = Object.entries(rows).map(([name, { schema }]) =>
    [name, new RowSchema(schema, version)] as const
  );
  return withDerived(definition, { rowCodecs: new Map(codecs) });
}
