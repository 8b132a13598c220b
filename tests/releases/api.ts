// Describes what a source tree offers to programs. For a new release, add its listing to api/ and never change it again:
//
//   deno run -A tests/releases/api.ts | gzip -9n > tests/releases/api/VERSION.txt.gz

import { join, toFileUrl } from "@std/path";
import { z } from "zod";
import { ROOT } from "../../tools/files.ts";
import { formatGraph, newNode, type Node, strict } from "./api_graph.ts";
import { describeTypes } from "./api_types.ts";

function nodeOf(parts: Iterable<readonly [string, Node]>, words: Iterable<string> = []): Node {
  return { words: new Set(words), parts: new Map(parts) };
}

/** @param root The folder of a source tree. */
export async function describeApi(root: string): Promise<Node> {
  const load = (path: string) => import(toFileUrl(join(root, path)).href);
  const { builtIns } = await load("agents/registry.ts");
  const { gridSchema } = await load("core/config/schema.ts");
  const schemas = new Schemas();
  const agents = Array.from(builtIns, ([type, { attrs, protocol, on }]): [string, Node] => [
    `${type} `,
    nodeOf([
      [
        "attrs",
        attrs instanceof z.ZodType ? schemas.ofZod(attrs, true) : newNode(["object", strict]),
      ],
      ...Object.keys(on).filter((name) => name !== "text")
        .map((name) => [`takes ${name}`, schemas.ofZod(protocol[name], true)] as const),
    ]),
  ]);
  // What clients read: the messages of their agents, and the results that they parse.
  const messagesOf = (type: string, names: string[]) =>
    names.map((name) => [`${type} ${name}`, builtIns.get(type).protocol[name]]);
  // Releases have these modules in other places.
  const status = await load("box/operator/status.ts").catch(() => load("box/status.ts"));
  const backup = await load("box/operator/backup/legacy/whole_copies.ts")
    .catch(() => load("box/backup/legacy/whole_copies.ts"))
    .catch(() => load("box/backup.ts"));
  const answers = [
    ...messagesOf("gobby_client", ["master", "reply", "staleReply", "keptAlive"]),
    ...messagesOf("gobby_client", ["following", "news", "followEnded"]),
    ...messagesOf("vr_client", ["reply", "group"]),
    ["kv", (await load("agents/machine/kv.ts")).kvResult],
    ["status", status.makeStatusSchema?.()],
    ["backup", backup.makeBackupSchema?.()],
  ].flatMap(([name, schema]) => schema ? [[name, schemas.ofZod(schema, false)] as const] : []);
  return nodeOf([
    ["command ", await describeCommands(load)],
    ["grid", schemas.ofJson(gridSchema([]), true)],
    ["agent ", nodeOf(agents)],
    ["answer ", nodeOf(answers)],
    ["import ", await describeTypes(root)],
  ]);
}

// deno-lint-ignore no-explicit-any
type Loose = any;

async function describeCommands(load: (path: string) => Promise<Loose>): Promise<Node> {
  const node = newNode();
  for (const entry of (await load("cli/commands.ts")).commands) {
    const { flags, aliases = {}, words = [], operands: [least, most] } = await entry.load();
    const counts = [0, 1, 2, 3, 4, 5].filter((count) => count >= least && count <= most);
    const names = [...Object.keys(flags), ...Object.keys(aliases).map((name) => `--${name} X`)];
    node.parts.set(
      entry.name,
      newNode([
        ...names.map((flag) => flag.replace(/ .*/, "=")),
        ...counts.map((count) => `takes ${count}`),
        ...words,
      ]),
    );
  }
  const { exitCodes } = await load("cli/shell/command.ts");
  for (const [name, code] of Object.entries(exitCodes)) node.words.add(`${name} is ${code}`);
  return node;
}

/** Makes nodes of schemas; equal ones share a node. */
class Schemas {
  readonly #nodes = new Map<string, Node>();

  ofZod(schema: z.ZodType, isGiven: boolean): Node {
    return this.ofJson(z.toJSONSchema(schema, { io: "input", unrepresentable: "any" }), isGiven);
  }

  ofJson(root: Loose, isGiven: boolean): Node {
    const membersOf = (schema: Loose): Loose[] => {
      if (schema === "undefined") return [{ type: schema }];
      const { $ref, oneOf, anyOf = oneOf, then, else: other } = schema;
      if ($ref !== undefined) {
        return membersOf(
          $ref.split("/").slice(1).reduce((at: Loose, key: string) => at[key], root),
        );
      }
      const choices = anyOf ?? (other && [then, other]);
      return choices === undefined ? [schema] : choices.flatMap(membersOf);
    };
    const describe = (schemas: Loose[]): Node => {
      const members = schemas.flatMap(membersOf);
      const key = JSON.stringify([isGiven, members]);
      const known = this.#nodes.get(key);
      if (known !== undefined) return known;
      const node = newNode();
      this.#nodes.set(key, node);
      const parts = new Map<string, Loose[]>();
      const add = (name: string, ...more: Loose[]) => parts.getOrInsert(name, []).push(...more);
      for (const member of members) addSchema(member, node, add, isGiven);
      for (const [name, each] of parts) node.parts.set(name, describe(each));
      return node;
    };
    return describe([root]);
  }
}

function addSchema(
  schema: Loose,
  { words }: Node,
  add: (name: string, ...schemas: Loose[]) => void,
  isGiven: boolean,
): void {
  const { type = "unknown", items, properties = {}, required = [], additionalProperties } = schema;
  const values = schema.enum ?? (schema.const === undefined ? undefined : [schema.const]);
  const tags = Object.values<Loose>(properties).flatMap((field) => field.const ?? []);
  const variant = tags.length === 0 ? "" : `<${tags.sort().join(" ")}>`;
  for (const word of values?.map((each: unknown) => JSON.stringify(each)) ?? [type].flat()) {
    words.add(variant || word);
  }
  if (items !== undefined) add("[]", items);
  if (additionalProperties === false) words.add(variant + strict);
  else if (typeof additionalProperties === "object") add("[]", additionalProperties);
  if (isGiven && type === "object") words.add(`${variant}given`);
  for (const [name, field] of Object.entries<Loose>(properties)) {
    if (field.const !== undefined) continue;
    const isNeeded = required.includes(name);
    add(`${variant}.${name}`, field, ...isNeeded ? [] : ["undefined"]);
    if (isGiven && isNeeded) words.add(`${variant}needs ${name}`);
  }
}

if (import.meta.main) console.log(formatGraph(await describeApi(Deno.args[0] ?? ROOT)).trimEnd());
