// The generated parts of docs/reference/grid.md, and docs/grid.schema.json: both from the JSON Schema of grid files.

import { builtIns } from "../../agents/registry.ts";
import { gridSchema } from "../../core/config/schema.ts";
import { choicesOf, type DocumentedSchema, schemaTable } from "./schema_table.ts";

/** What `ovid check --schema` prints. */
export function gridSchemaText(): string {
  return `${JSON.stringify(gridSchema([...builtIns.values()]), undefined, 2)}\n`;
}

export function gridBlocks(): Record<string, string> {
  const { $defs: definitions = {} }: DocumentedSchema = JSON.parse(gridSchemaText());
  const tableOf = (schema: DocumentedSchema = {}) =>
    schemaTable(schema, { head: "key", definitions, closed: ["simulation", "messages[].message"] });
  const simulation = definitions.grid?.properties?.simulation;
  const workloads = choicesOf(simulation?.properties?.workload);
  return {
    grid: tableOf(definitions.grid),
    agent: tableOf(definitions.agent),
    simulation: tableOf(simulation),
    generated: tableOf(workloads.find(({ properties }) => properties?.mayThrow)),
    mail: tableOf(workloads.find(({ properties }) => properties?.messages)),
    terminal: tableOf(workloads.find(({ properties }) => properties?.lines)),
  };
}
