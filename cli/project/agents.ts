// `ovid agents`: lists the agent types, or describes one of them in full, from their definitions.

import { sortedNamesOf } from "../../core/contract/sortable.ts";
import { builtIns } from "../../agents/registry.ts";
import { type ActivityDeclaration, activityDefaults } from "../../core/contract/activity.ts";
import { inColumns } from "../../core/text/wording.ts";
import { type Schema, toJsonSchema } from "../../core/schema/schema.ts";
import {
  BadGridError,
  type Command,
  exitCodes,
  type ParsedArguments,
  unknownWord,
  UsageError,
} from "../shell/command.ts";
import { pluginsFlag, readPluginFolders } from "../grid/file.ts";
import { isFile } from "../../box/if_there.ts";
import { readSandbox, sandboxFlags } from "../grid/sandbox.ts";
import { join, resolve } from "@std/path";
import { listPlugins, loadTypes, type TypeNames } from "../../box/start/loader.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { decodeSavedJson } from "../../core/config/saved_json.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { messageOf } from "../../core/error.ts";
import { indexNamesOf } from "../../core/contract/index_fields.ts";
import { print, printError } from "../shell/output.ts";
import { asFlag } from "../shell/flag_name.ts";
import { mapValues } from "../../core/data/record.ts";

export const command: Command = {
  name: "agents",
  synopsis: "[NAME]",
  doc:
    `Lists the built-in types, and the plugins of --grid, of --plugins, and of the folder plugins/ here. Loading a plugin
runs its code: --sandbox runs that code without permissions, and --no-plugins loads no plugin.`,
  words: [...builtIns.keys()],
  operands: [0, 1],
  flags: {
    "--grid GRID": "List the plugins of this grid as well",
    "--json": "Print JSON, with the schemas of attrs and messages",
    "--no-plugins": "Loads no plugins, so that none of their code runs",
    ...pluginsFlag,
    ...sandboxFlags,
  },
  examples: {
    "ovid agents": "All types",
    "ovid agents kvs_replica": "Attrs, ports and messages of one",
  },
  async run(call) {
    const { found, failed } = await findAgents(call.value("grid"), call);
    const [name] = call.operands;
    // A grid names a plugin by its path, and the plugin has a name of its own.
    const chosen = found.filter((each) =>
      name === undefined || each.name === name || each.definition.type === name
    );
    const failure = failed.get(name ?? "");
    if (failure !== undefined) throw new Error(failure);
    if (name !== undefined && chosen.length === 0) {
      throw new UsageError(unknownWord(`agent type ${name}`, name, found));
    }
    if (call.has("json")) print(JSON.stringify(chosen.map(asJson), undefined, 2));
    else if (name === undefined) print(list(found));
    else for (const each of chosen) print(describe(each));
    for (const why of failed.values()) printError(`ovid: ${why}`);
    return failed.size === 0 ? exitCodes.fine : exitCodes.failure;
  },
};

function list(found: readonly KnownAgent[]): string {
  const rows = found.map(({ name, definition: { doc }, file }) => [
    name,
    file === undefined ? doc : `${doc}  (${file})`,
  ]);
  return inColumns(rows).join("\n");
}

function describe({ name, definition, file }: KnownAgent): string {
  const { doc, version, ports = {}, routes = [], timers = [], devices = [], protocol, on } =
    definition;
  const origin = file === undefined ? "built in" : `from ${file}`;
  const lines = [`${name}, version ${version}, ${origin}`, "", doc];
  const section = (title: string, rows: readonly string[]) => {
    if (rows.length > 0) lines.push("", ...titled(`${title}:`, rows));
  };
  section("Attrs", fieldRows(definition.attrs));
  section("Ports", Object.entries(ports).map(([port, meaning]) => `${port}  ${meaning}`));
  section("Routes", routes);
  const messages = (isTaken: boolean) =>
    Object.entries(protocol).filter(([type]) => (type in on) === isTaken)
      .flatMap(([type, schema]) => titled(type, fieldRows(schema)));
  section("Takes", messages(true));
  section("Sends only", messages(false));
  const answered = (types: Readonly<Record<string, string>> = {}) =>
    inColumns(Object.entries(types).map(([type, answer]) => [type, `answered by ${answer}`]));
  section("Requests", answered(definition.requests));
  section("Queries", answered(definition.queries));
  section("Calls", Object.keys(definition.calls ?? {}));
  section("Keyed by", definition.keyedBy === undefined ? [] : [definition.keyedBy]);
  const indexed = indexNamesOf(definition);
  const hasSearch = definition.search !== undefined;
  // The index of an agent with `search` may have no fields at all.
  const unnamed = hasSearch
    ? "(no fields, or they depend on the state)"
    : "(its fields depend on the state)";
  section("Index", indexed?.length === 0 ? [unnamed] : indexed ?? []);
  section("Sortable", sortedNamesOf(definition));
  section("Search", hasSearch ? ["a list can find its entities by words"] : []);
  section("Rows", Object.keys(definition.rows ?? {}));
  section("Unique", definition.unique ?? []);
  section(
    "Activities",
    Object.entries(definition.activities ?? {}).flatMap(([name, declared]) =>
      describeActivity(name, { ...activityDefaults, ...declared })
    ),
  );
  section("Timers", timers);
  section("Devices", devices);
  if (definition.record !== undefined) section("Durable", fieldRows(definition.record, "records"));
  return lines.join("\n");
}

const titled = (title: string, rows: readonly string[]): string[] =>
  [title].concat(rows.map((row) => `  ${row}`));

function describeActivity(name: string, declared: ActivityDeclaration): string[] {
  const { input, output, queue, ...options } = declared;
  const parts = [...titled("input", fieldRows(input)), ...titled("output", fieldRows(output))];
  const limits = Object.entries(options).map(([option, value]) => `${option} ${value}`);
  if (queue !== undefined) limits.push(`queue.concurrency ${queue.concurrency ?? 1}`);
  return titled(`${name}  ${limits.join(", ")}`, parts);
}

// One row for each property of an object schema; for any other schema, one row with its type.
function fieldRows(schema: Schema<unknown>, fallback = "nothing"): string[] {
  const json = toJsonSchema(schema);
  if (json === undefined) return ["(its validator gives no JSON Schema)"];
  const { properties, required } = json;
  if (typeof properties !== "object" || properties === null) return [typeOf(json) || fallback];
  const names = Array.isArray(required) ? required : [];
  return Object.entries(properties).map(([name, property]) => {
    const { description } = property as { description?: string };
    const optional = names.includes(name) ? "" : "?";
    const meaning = description === undefined ? "" : `  ${description}`;
    return `${name}${optional}: ${typeOf(property)}${meaning}`;
  });
}

/** Describes the type of a JSON Schema in words. */
export function typeOf(schema: Record<string, unknown>): string {
  const { type, items, anyOf, oneOf, enum: choices, const: only } = schema;
  if (only !== undefined) return JSON.stringify(only);
  if (Array.isArray(choices)) return choices.map((choice) => JSON.stringify(choice)).join(" | ");
  const union = anyOf ?? oneOf;
  if (Array.isArray(union)) return union.map((each) => typeOf(each)).join(" | ");
  if (type === "array") {
    const item = typeOf((items ?? {}) as Record<string, unknown>);
    return item.includes(" | ") ? `(${item})[]` : `${item}[]`;
  }
  return typeof type === "string" ? type : "any";
}

function asJson({ name, definition, file }: KnownAgent) {
  const { version, doc, ports = {}, routes = [], timers = [], devices = [], protocol, on, attrs } =
    definition;
  const jsonOf = (schema: Schema<unknown>) => toJsonSchema(schema) ?? null;
  return {
    name,
    file: file ?? null,
    version,
    doc,
    attrs: jsonOf(attrs),
    ports,
    routes,
    timers,
    devices,
    requests: definition.requests ?? {},
    queries: definition.queries ?? {},
    calls: Object.keys(definition.calls ?? {}),
    keyedBy: definition.keyedBy ?? null,
    index: indexNamesOf(definition) ?? null,
    sortable: definition.sortable ?? [],
    search: definition.search !== undefined,
    unique: definition.unique ?? [],
    activities: mapValues(definition.activities ?? {}, ({ input, output, ...options }) => ({
      input: jsonOf(input),
      output: jsonOf(output),
      ...activityDefaults,
      ...options,
      ...options.queue && { queue: { concurrency: options.queue.concurrency ?? 1 } },
    })),
    messages: mapValues(protocol, (schema, type) => ({ taken: type in on, body: jsonOf(schema) })),
  };
}

/** An agent type, by the name that a grid uses for it. */
export interface KnownAgent {
  readonly name: string;
  readonly definition: AgentDefinition;
  /** The plugin's file; undefined for a built-in. */
  readonly file: string | undefined;
}

/**
 * Finds all types, and why some cannot be used. This runs the code of plugins, unless --no-plugins
 * is given.
 *
 * @param grid The grid file whose plugins to include; without one, the folder plugins/ in the
 * current folder is used.
 * @throws {BadGridError} if the grid cannot be read.
 */
export async function findAgents(
  grid: string | undefined,
  call: Pick<ParsedArguments, "has" | "value" | "integer">,
) {
  const found = new Map<string, KnownAgent>();
  for (const [name, definition] of builtIns) found.set(name, { name, definition, file: undefined });
  const failed = new Map<string, string>();
  if (call.has("no-plugins")) return { found: [...found.values()], failed };
  const options = { builtIns, sandbox: readSandbox(call), pluginFolders: readPluginFolders(call) };
  const names = await namesOf(grid);
  // First the types that the grid uses, some of them by path, then those that it could use.
  const listed = [...(await listPlugins(names, options)).keys()]
    .filter((type) =>
      !found.has(type) && !names.agents.values().some((each) => each.type === type)
    );
  const agents = new Map([...names.agents.values(), ...listed.map((type) => ({ type }))].entries());
  const { types, errors } = await loadTypes({ ...names, agents }, {
    ...options,
    nameOption: asFlag,
  });
  for (const [name, { definition, file }] of types) found.set(name, { name, definition, file });
  for (const [name, why] of errors) failed.set(name, why);
  return { found: [...found.values()], failed };
}

async function namesOf(path: string | undefined): Promise<TypeNames> {
  if (path === undefined) {
    // The folder plugins/ belongs to the grid beside it, whose sandboxes hold here too.
    const file = join(Deno.cwd(), "grid.json");
    const beside = isFile(file) ? await namesOf(file) : undefined;
    const hasSandbox = beside?.agents.values().some(({ sandbox }) => sandbox);
    return beside && hasSandbox ? beside : { file, agents: new Map(), plugins: new Map() };
  }
  try {
    const text = decodeSavedJson(await Deno.readFile(path), path, { onGuess() {} });
    const { draft } = parseGrid(text, path);
    return { file: resolve(path), agents: draft.agents, plugins: draft.plugins };
  } catch (error) {
    throw new BadGridError(`Cannot read grid ${JSON.stringify(path)}: ${messageOf(error)}`);
  }
}
