// The generated part of docs/reference/agents.md: the built-in agents, from their definitions.

import { builtIns } from "../../agents/registry.ts";
import { builtInComposites } from "../../core/config/composite.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { toJsonSchema } from "../../core/schema/schema.ts";
import { type DocumentedSchema, schemaTable } from "./schema_table.ts";

/** The types that need no table, since an example or a command writes their entries. */
const isPreset = ({ type }: AgentDefinition): boolean =>
  /^(chat|dummy|vr_tty|(kvs|load)_\w+|paxos_(client|controller|replica))$/.test(type);

export function agentBlocks(): Record<string, string> {
  const definitions = [...builtIns.values(), ...builtInComposites.values()];
  const sorted = definitions.toSorted((a, b) => a.type < b.type ? -1 : 1);
  const shown = new Map<string, string>();
  const sections = sorted.filter((each) => !isPreset(each)).map((each) => sectionOf(each, shown));
  const presets = sorted.filter(isPreset).map(({ type, doc }) => `- \`${type}\`: ${doc}`);
  return { agents: sections.join("\n\n"), presets: presets.join("\n") };
}

function sectionOf({ type, doc, attrs }: AgentDefinition, shown: Map<string, string>): string {
  const { properties = {}, ...rest }: DocumentedSchema = toJsonSchema(attrs) ?? {};
  // A grid file does not have the attrs that Ovid sets.
  const own = Object.entries(properties).filter(([, attr]) =>
    !attr.description?.startsWith("Set by ")
  );
  const schema = { ...rest, properties: Object.fromEntries(own) };
  const place = { link: `[\`${type}\`](#${type})`, shown };
  return [`## ${type}`, doc, schemaTable(schema, { head: "attr", place })].join("\n\n");
}
