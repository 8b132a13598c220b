// The generated parts of docs/reference/grid.md and docs/reference/protocols/grid.md, and
// docs/grid.schema.json: all from the JSON Schema of grid files.

import { builtIns } from "../../agents/registry.ts";
import { gridSchema } from "../../core/config/schema.ts";
import { choicesOf, type DocumentedSchema, schemaTable, type TablePlace } from "./schema_table.ts";

/** What `ovid check --schema` prints. */
export function gridSchemaText(): string {
  return `${JSON.stringify(gridSchema([...builtIns.values()]), undefined, 2)}\n`;
}

/** Matches the row of a key that only protocols need. */
const protocolRow = /^\| `(count|routes|model|network|faults\.(disks|quorum))[`.]/;

/** The table with its head, and either the rows for protocols or the others. */
const partOf = (table: string, isForProtocols: boolean): string =>
  table.split("\n").filter((row, index) => index < 2 || protocolRow.test(row) === isForProtocols)
    .join("\n");

export function gridBlocks(): Record<string, string> {
  const { grid, agent, simulation, generated } = gridTables();
  return { grid, agent: partOf(agent, false), simulation: partOf(simulation, false), generated };
}

export function protocolGridBlocks(): Record<string, string> {
  const { agent, simulation, mail, terminal } = gridTables();
  return { agent: partOf(agent, true), simulation: partOf(simulation, true), mail, terminal };
}

type TableName = "grid" | "agent" | "simulation" | "generated" | "mail" | "terminal";

function gridTables(): Record<TableName, string> {
  const { $defs: definitions = {} }: DocumentedSchema = JSON.parse(gridSchemaText());
  const closed = ["simulation", "messages[].message"];
  const tableOf = (schema: DocumentedSchema = {}, place?: TablePlace) =>
    schemaTable(schema, { head: "key", definitions, closed, place });
  const simulation = definitions.grid?.properties?.simulation;
  const workloads = choicesOf(simulation?.properties?.workload);
  const shown = new Map<string, string>();
  const workloadTable = (type: string, ownKey: string, page = "") =>
    tableOf(workloads.find(({ properties }) => properties?.[ownKey]), {
      link: `[\`${type}\`](${page}#the-workload-${type})`,
      shown,
    });
  return {
    grid: tableOf(definitions.grid),
    agent: tableOf(definitions.agent),
    simulation: tableOf(simulation),
    generated: workloadTable("generated", "mayThrow", "../grid.md"),
    mail: workloadTable("mail", "messages"),
    terminal: workloadTable("terminal", "lines"),
  };
}
