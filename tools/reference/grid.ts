// The generated parts of docs/reference/grid.md, and docs/grid.schema.json: both from the JSON Schema of grid files.

import { builtIns } from "../../agents/registry.ts";
import { gridSchema } from "../../core/config/schema.ts";
import { choicesOf, type DocumentedSchema, schemaTable, type TablePlace } from "./schema_table.ts";

/** What `ovid check --schema` prints. */
export function gridSchemaText(): string {
  return `${JSON.stringify(gridSchema([...builtIns.values()]), undefined, 2)}\n`;
}

export function gridBlocks(): Record<string, string> {
  const { $defs: definitions = {} }: DocumentedSchema = JSON.parse(gridSchemaText());
  const closed = ["simulation", "messages[].message"];
  const tableOf = (schema: DocumentedSchema = {}, place?: TablePlace) =>
    schemaTable(schema, { head: "key", definitions, closed, place });
  const simulation = definitions.grid?.properties?.simulation;
  const workloads = choicesOf(simulation?.properties?.workload);
  const shown = new Map<string, string>();
  const workloadTable = (type: string, ownKey: string) =>
    tableOf(workloads.find(({ properties }) => properties?.[ownKey]), {
      link: `[\`${type}\`](#the-workload-${type})`,
      shown,
    });
  return {
    grid: tableOf(definitions.grid),
    agent: tableOf(definitions.agent),
    simulation: tableOf(simulation),
    generated: workloadTable("generated", "mayThrow"),
    mail: workloadTable("mail", "messages"),
    terminal: workloadTable("terminal", "lines"),
  };
}
