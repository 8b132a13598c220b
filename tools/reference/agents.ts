// The built-in agents, from their definitions: the gateway in docs/reference/http.md, and the others in
// docs/reference/protocols/agents.md.

import { builtIns } from "../../agents/registry.ts";
import { builtInComposites } from "../../core/config/composite.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { toJsonSchema } from "../../core/schema/schema.ts";
import { type DocumentedSchema, schemaTable } from "./schema_table.ts";

/** The types that need no table, since an example or a command writes their entries. */
const isPreset = ({ type }: AgentDefinition): boolean =>
  /^(chat|dummy|vr_tty|(kvs|load)_\w+|paxos_(client|controller|replica))$/.test(type);

const definitions = [...builtIns.values(), ...builtInComposites.values()]
  .toSorted((a, b) => a.type < b.type ? -1 : 1);

const isGateway = ({ type }: AgentDefinition): boolean => type === "gateway";

export const gatewayBlocks = (shown = new Map<string, string>()): Record<string, string> => ({
  attrs: definitions.filter(isGateway).map((each) => attrsOf(each, "../http.md#attrs", shown)).join(
    "",
  ),
});

export function agentBlocks(): Record<string, string> {
  // Gobby's gateway only names the attrs that it shares with the other one.
  const shown = new Map<string, string>();
  gatewayBlocks(shown);
  const sections = definitions.filter((each) => !isPreset(each) && !isGateway(each)).map((each) =>
    [`## ${each.type}`, each.doc, attrsOf(each, `#${each.type}`, shown)].join("\n\n")
  );
  const presets = definitions.filter(isPreset).map(({ type, doc }) => `- \`${type}\`: ${doc}`);
  return { agents: sections.join("\n\n"), presets: presets.join("\n") };
}

function attrsOf(
  { type, attrs }: AgentDefinition,
  url: string,
  shown: Map<string, string>,
): string {
  const { properties = {}, ...rest }: DocumentedSchema = toJsonSchema(attrs) ?? {};
  // A grid file does not have the attrs that Ovid sets.
  const own = Object.entries(properties).filter(([, attr]) =>
    !attr.description?.startsWith("Set by ")
  );
  const schema = { ...rest, properties: Object.fromEntries(own) };
  return schemaTable(schema, { head: "attr", place: { link: `[\`${type}\`](${url})`, shown } });
}
