// Finds the schemas whose values cannot be sent, such as z.date(). Messages, inputs and results travel as JSON, so such a
// schema refuses whatever arrives.

import { fieldsOf } from "../data/record.ts";
import { isSchema } from "../definitions/validate_definition.ts";
import { declaredSchemaOf } from "../schema/schema.ts";
import { printable } from "../text/escape.ts";
import { quote } from "../text/wording.ts";
import type { ProblemDescription } from "./field.ts";
import type { AgentShape } from "./shape.ts";
import type { SchemaMember, SchemaNode } from "../schema/node.ts";
import { nodeOf, partsOf, resolved } from "../schema/node_of.ts";
import type { Unsendable } from "../contract/definition.ts";

/** How many parts are named for one type of agent, and how many characters of each text. */
const unsendableMax = { count: 20, length: 300 } as const;

/** A lazy schema may make new parts without end. */
const searchMax = { depth: 200, parts: 20_000 } as const;

const jsonForms: ReadonlyMap<string, string> = new Map([
  ["Date", "Send a string, and read it with z.iso.datetime() or z.coerce.date()"],
  ["bigint", "Send a string, and read it with z.coerce.bigint()"],
  ["Map", "Use a record"],
  ["Set", "Use an array"],
]);

export function unsendableFindings(type: string, shape: AgentShape): ProblemDescription[] {
  return unsendableIn(shape).map(({ path, kind, isOptional }) => ({
    found: printable(`is ${quote(type)}, whose ${path} has the type ${kind}, which cannot be sent`),
    wanted: "",
    hint: jsonForms.get(kind) ?? "Use a schema of JSON values",
    // Only a required part is an error, since a program that never sends an optional part
    // works.
    ...!isOptional && { stopsCode: true },
  }));
}

export function unsendableIn(shape: AgentShape): readonly Unsendable[] {
  return shape.derived?.unsendable ?? schemasOf(shape).flatMap(([root, schema]) => {
    if (!isSchema(schema)) return [];
    return search(declaredSchemaOf(schema), new Map(), 0).map(({ path, kind, isOptional }) => ({
      path: (root + path).slice(0, unsendableMax.length),
      kind: kind.slice(0, unsendableMax.length),
      isOptional,
    }));
  }).slice(0, unsendableMax.count);
}

function schemasOf(shape: AgentShape): (readonly [path: string, schema: unknown])[] {
  const { protocol = {}, activities = {}, requests = {} } = shape;
  // Only a workflow has `input` and `output`. Its requests with declared schemas are its signals.
  const { input, output, record } = fieldsOf(shape);
  const partOf = (type: string): string =>
    input !== undefined && Object.hasOwn(requests, type) ? "signals" : "protocol";
  return [
    ...Object.entries({ input, output, record }),
    ...Object.entries(protocol).map(([type, schema]) =>
      [`${partOf(type)}.${type}`, schema] as const
    ),
    ...Object.entries(activities).flatMap(([name, declared]) =>
      ["input", "output"].map((part) =>
        [`activities.${name}.${part}`, fieldsOf(declared)[part]] as const
      )
    ),
  ];
}

/** @param known The findings for each part so far; none for a part that is still being searched. */
function search(
  part: unknown,
  known: Map<unknown, readonly Unsendable[]>,
  depth: number,
): readonly Unsendable[] {
  if (known.has(part) || depth > searchMax.depth || known.size > searchMax.parts) {
    return known.get(part) ?? [];
  }
  known.set(part, []);
  const node = nodeOf(part);
  if (node.coerces) return [];
  const found = findingsOf(node, (inner) => inner ? search(inner, known, depth + 1) : [])
    .slice(0, unsendableMax.count);
  known.set(part, found);
  return found;
}

type Search = (part: unknown) => readonly Unsendable[];

function findingsOf(node: SchemaNode, within: Search): readonly Unsendable[] {
  const isOptional = node.hasFallback || (node.kind === "wrapper" && node.extras.length > 0);
  const wanting = (kind: string) => [{ path: "", kind, isOptional }];
  const below = (step: string, parts: readonly unknown[], mayBeMissing = false) =>
    parts.flatMap(within).map((each) => ({
      ...each,
      path: step + each.path,
      isOptional: isOptional || mayBeMissing || each.isOptional,
    }));
  const inMember = (step: string, { schema, ifMissing }: SchemaMember) =>
    below(step, [schema], ifMissing !== "refuse" && ifMissing !== "parse");
  switch (node.kind) {
    case "bigint":
    case "Date":
    case "Map":
    case "Set":
      return wanting(node.kind);
    case "special":
      return wanting(node.name);
    case "literal":
      if (isNothing(node)) return [];
      return node.values.every((each) => typeof each === "bigint") ? wanting("bigint") : [];
    case "object":
      return [...node.fields].flatMap(([name, field]) => inMember(`.${String(name)}`, field))
        .concat(below("[]", node.signatures.map(({ value }) => value)));
    case "array":
      return node.items.flatMap((item, at) => inMember(`[${at}]`, item))
        .concat(below("[]", [node.element, ...node.lastItems ?? []]));
    case "union":
      return findingsOfUnion(node.options, within);
    case "lazy":
      return below("", [resolved(node.resolve)]);
    case "opaque":
      return below("", [node.findInput && resolved(node.findInput)]);
    default:
      return below("", "input" in node ? [node.input] : partsOf(node));
  }
}

function findingsOfUnion(options: readonly unknown[], within: Search): readonly Unsendable[] {
  const byOption = options.filter((each) => !isNothing(nodeOf(each))).map(within);
  const hasWay = byOption.length < options.length ||
    byOption.some((all) => all.every((each) => each.isOptional));
  // A union of a Date and a string works. A Date within one kind of object leaves that kind unusable.
  const hasOtherForm = byOption.some((all) => all.every(({ path }) => path !== ""));
  return byOption.flat().filter(({ path }) => path !== "" || !hasOtherForm)
    .map((each) => ({ ...each, isOptional: hasWay || each.isOptional }));
}

/** Whether a schema takes only null or no value. */
const isNothing = (node: SchemaNode): boolean =>
  node.kind === "literal" && node.values.every((each) => each === null || each === undefined);
