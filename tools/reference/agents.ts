// The generated part of docs/reference/agents.md: the built-in agents, from their definitions.

import { builtIns } from "../../agents/registry.ts";
import { builtInComposites } from "../../core/config/composite.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { toJsonSchema } from "../../core/schema/schema.ts";
import { type DocumentedSchema, schemaTable } from "./schema_table.ts";

export function agentBlocks(): Record<string, string> {
  const definitions = [...builtIns.values(), ...builtInComposites.values()];
  const sorted = definitions.toSorted((a, b) => a.type < b.type ? -1 : 1);
  return { agents: sorted.map(sectionOf).join("\n\n") };
}

function sectionOf({ type, doc, attrs }: AgentDefinition): string {
  const schema: DocumentedSchema = toJsonSchema(attrs) ?? {};
  const hasAttrs = Object.keys(schema.properties ?? {}).length > 0;
  const body = hasAttrs ? schemaTable(schema, { head: "attr" }) : "It has no attrs.";
  return [`## ${type}`, doc, body].join("\n\n");
}
