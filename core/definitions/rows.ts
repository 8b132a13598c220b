// The option `rows`: the collections of rows that each entity owns. ../host/collections/ keeps them.

import type { AgentDefinition } from "../contract/definition.ts";
import { withDerived } from "../contract/own_parts.ts";
import type { RowsDefinition } from "../contract/rows.ts";
import { fieldsOf, isObject } from "../data/record.ts";
import { RowSchema } from "../schema/updates/row_schema.ts";
import { updateParts } from "../schema/updates/updates.ts";
import { type OptionTable, validateOptions } from "../text/option_table.ts";
import { pureParts } from "./pure_parts.ts";
import { upgradeParts, validateUpgrade } from "./upgrade_steps.ts";
import { validateFrom } from "./array_steps.ts";
import { rowIndexOf, validateRowIndex } from "./row_index.ts";

const rowsOptions: OptionTable<RowsDefinition> = {
  schema: true,
  upgrade: true,
  index: true,
  sortable: true,
  search: true,
  feed: true,
  from: true,
};

/** Describes what is wrong with `rows`; undefined if nothing is. */
export function validateRows(
  definition: AgentDefinition,
  isSchema: (value: unknown) => boolean,
): string | undefined {
  const { rows, keyedBy, durable, derived } = definition;
  if (rows === undefined) return undefined;
  if (keyedBy === undefined) return "rows needs keyedBy";
  if (!isSchema(durable) && derived?.schema === undefined) {
    return "rows needs a schema in durable. For entities without fields, write durable: z.object({})";
  }
  if (!isObject(rows)) return "rows is not an object of collections";
  for (const [name, collection] of Object.entries(rows)) {
    if (!/^[a-z]\w{0,63}$/i.test(name)) {
      return `rows names ${
        JSON.stringify(name)
      }, expected a letter and up to 63 more letters, digits or _`;
    }
    if (!isSchema(fieldsOf(collection).schema)) {
      return `rows.${name} needs the schema of a row, as in ${name}: { schema: z.object({ text: z.string() }) }`;
    }
    if (typeof (collection.feed ?? false) !== "boolean") {
      return `rows.${name}: feed is not true or false`;
    }
    const problem = validateOptions(collection, rowsOptions) ?? validateRowIndex(collection) ??
      validateFrom(definition, name) ??
      validateUpgrade(standInFor(definition, collection));
    if (problem !== undefined) return `rows.${name}: ${problem}`;
  }
}

/** An agent whose state is one row. It never runs, but converts a row by the rules for a state. */
const standInFor = ({ type, version }: AgentDefinition, { upgrade }: RowsDefinition) =>
  ({ type, version, upgrade }) as unknown as AgentDefinition;

export function rowsParts(definition: AgentDefinition): Partial<AgentDefinition> {
  if (definition.rows === undefined) return {};
  const rowIndexes = new Map<string, AgentDefinition>();
  const codecs = Object.entries(definition.rows).map(([name, collection]) => {
    const standIn = standInFor(definition, collection);
    Object.assign(standIn, upgradeParts(standIn));
    Object.assign(standIn, pureParts(standIn));
    Object.assign(standIn, updateParts(standIn, collection.schema, "row"));
    const indexed = rowIndexOf(collection, standIn);
    if (indexed !== undefined) rowIndexes.set(name, indexed);
    return [name, new RowSchema(collection.schema, standIn)] as const;
  });
  return withDerived(definition, { rowCodecs: new Map(codecs), rowIndexes });
}
