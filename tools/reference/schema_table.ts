// Describes the keys of a JSON Schema as a table.

import { typeOf } from "../../cli/project/agents.ts";
import { table } from "./markdown.ts";

/** The parts of a JSON Schema that the table shows. */
export type DocumentedSchema = {
  readonly type?: string;
  readonly description?: string;
  readonly default?: unknown;
  readonly minimum?: number;
  readonly maximum?: number;
  readonly properties?: Readonly<Record<string, DocumentedSchema>>;
  readonly required?: readonly string[];
  readonly items?: DocumentedSchema;
  readonly prefixItems?: readonly DocumentedSchema[];
  readonly anyOf?: readonly DocumentedSchema[];
  readonly oneOf?: readonly DocumentedSchema[];
  readonly $ref?: string;
  readonly $defs?: Readonly<Record<string, DocumentedSchema>>;
};

/** Where a table stands among those of a page that repeat no row. */
export interface TablePlace {
  /** A link to this table, in Markdown. */
  readonly link: string;
  /** The rows of the earlier tables, each with its table's link. This table adds its own. */
  readonly shown: Map<string, string>;
}

/** What a table needs besides its schema. */
export interface TableOptions {
  /** The heading of the first column. */
  readonly head: string;
  /** The schemas that `$ref` may name. */
  readonly definitions?: DocumentedSchema["$defs"];
  /** Keys whose own keys have another table. */
  readonly closed?: readonly string[];
  /** With a place, a key that an earlier table describes alike is only named. */
  readonly place?: TablePlace | undefined;
}

/**
 * A row for each key, including those of nested objects: `batch.operations`.
 *
 * @throws {Error} if a key has no description.
 */
export function schemaTable(schema: DocumentedSchema, options: TableOptions): string {
  const { head, place } = options;
  const byLink = Map.groupBy(rowsOf(schema, options, ""), (row) => place?.shown.get(row.join()));
  const own = byLink.get(undefined) ?? [];
  for (const row of own) place?.shown.set(row.join(), place.link);
  const references = [...byLink].filter(([link]) => link !== undefined).map(([link, rows]) => {
    const keys = rows.map(([key, , preset]) => preset === "required" ? `${key} (required)` : key);
    return `As in ${link}: ${keys.join(", ")}.`;
  });
  const tables = own.length > 0 ? [table([head, "type", "default", "meaning"], own)] : [];
  return [...tables, ...references].join("\n\n");
}

function rowsOf(parent: DocumentedSchema, options: TableOptions, prefix: string): string[][] {
  return Object.entries(parent.properties ?? {}).flatMap(([name, given]) => {
    const schema = { ...options.definitions?.[given.$ref?.split("/").at(-1) ?? ""], ...given };
    const path = `${prefix}${name}`;
    const inner = options.closed?.includes(path) ? [] : [
      ...rowsOf(schema, options, `${path}.`),
      ...rowsOf(
        choicesOf(schema.items).find((each) => each.properties) ?? {},
        options,
        `${path}[].`,
      ),
    ];
    // Such a key has one value, which the text above its table names.
    if ("const" in schema) return [];
    if (schema.description === undefined) {
      if (inner.length > 0) return inner;
      throw new Error(`Cannot document ${path}: its schema has no description`);
    }
    const preset = "default" in schema && inner.length === 0
      ? `\`${JSON.stringify(schema.default)}\``
      : "";
    const row = [
      `\`${path}\``,
      typeName(schema),
      parent.required?.includes(name) ? "required" : preset,
      schema.description.replace(/\.$/, ""),
    ];
    return [row, ...inner];
  });
}

/** The alternatives of a union, also of nested ones; for another schema, that one alone. */
export function choicesOf(schema: DocumentedSchema | undefined): DocumentedSchema[] {
  if (schema === undefined) return [];
  return (schema.anyOf ?? schema.oneOf)?.flatMap(choicesOf) ?? [schema];
}

function typeName(schema: DocumentedSchema): string {
  const { type, minimum, maximum, items, prefixItems, $ref } = schema;
  if (prefixItems !== undefined) return `two of: ${typeName(prefixItems[0] ?? {})}`;
  if (type === "integer" && maximum !== undefined && maximum !== Number.MAX_SAFE_INTEGER) {
    return `integer, ${minimum} to ${maximum}`;
  }
  if (type === undefined && $ref !== undefined) return "string";
  // A list of choices is long, and has a page of its own.
  if (items !== undefined && "enum" in items) return "string[]";
  const choices = choicesOf(schema);
  // Names that an editor offers, beside any other text.
  if (choices.length > 5) return "string";
  const name = [...new Set(choices.map(typeOf))].join(" | ").replace(/integer \| string/, "id");
  return choicesOf(items).length > 1 ? name.replace(/^(.* \| .*)\[\]$/, "($1)[]") : name;
}
