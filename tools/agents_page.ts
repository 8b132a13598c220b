// Writes docs/agents.md, the page on the built-in agents, from their definitions.
//
//   deno run -A tools/agents_page.ts

import { join } from "@std/path";
import { builtIns } from "../agents/registry.ts";
import { typeOf } from "../cli/project/agents.ts";
import type { AgentDefinition } from "../core/define.ts";
import { toJsonSchema } from "../core/schema.ts";
import { ROOT, runDeno } from "./files.ts";

export const agentsPagePath: string = join(ROOT, "docs/agents.md");

type JsonSchema = Record<string, unknown>;

const head = `# Built-in agents

Each agent of a grid has a \`type\`: one of those below, or [an agent of your own](../examples/own_agent).
The tables list what its \`attrs\` may say. Names that end in \`Ms\` are times in milliseconds. An id is a
whole number or a word, as the grid names its agents. \`ovid agents NAME\` also prints the messages, ports
and routes of a type.
`;

/** The page, formatted like `deno fmt`. */
export function agentsPage(): Promise<string> {
  const sections = Array.from(builtIns.values(), sectionOf);
  return runDeno(["fmt", "--ext=md", "-"], [head, ...sections].join("\n"));
}

function sectionOf({ type, doc, attrs }: AgentDefinition): string {
  const rows = rowsOf(toJsonSchema(attrs) ?? {});
  const table = rows.length === 0
    ? ["It has no attrs."]
    : ["| attr | type | default | meaning |", "| --- | --- | --- | --- |", ...rows];
  return [`## ${type}`, "", doc, "", ...table, ""].join("\n");
}

/** One row for each property, including those of nested objects: `batch.operations`. */
function rowsOf({ properties, required }: JsonSchema, prefix = ""): string[] {
  return Object.entries(Object(properties)).flatMap(([name, value]) => {
    const schema = value as JsonSchema;
    const path = `${prefix}${name}`;
    if (schema.properties !== undefined) return rowsOf(schema, `${path}.`);
    const isRequired = Array.isArray(required) && required.includes(name);
    const preset = "default" in schema ? `\`${JSON.stringify(schema.default)}\`` : "";
    const cells = [
      `\`${path}\``,
      typeOf(schema).replace(/integer \| string/, "id").replaceAll("|", "\\|") + rangeOf(schema),
      isRequired ? "required" : preset,
      schema.description ?? "",
    ];
    return `| ${cells.join(" | ")} |`;
  });
}

function rangeOf({ type, minimum, maximum }: JsonSchema): string {
  const isBounded = type === "integer" && maximum !== Number.MAX_SAFE_INTEGER;
  return isBounded ? `, ${minimum} to ${maximum}` : "";
}

if (import.meta.main) await Deno.writeTextFile(agentsPagePath, await agentsPage());
