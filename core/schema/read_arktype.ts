// Reads a schema of arktype, which is a tree of nodes.

import { anything } from "./schema.ts";
import {
  type ArrayNode,
  instanceOf,
  lazyOf,
  leafOf,
  type ObjectNode,
  type Parser,
  parserOf,
  type SchemaMember,
  type SchemaNode,
} from "./node.ts";

/** Each kind of node has only some of these. */
interface Node {
  readonly kind: string;
  readonly $: { node(kind: string, inner: object): Node };
  readonly inner: {
    readonly structure?: Structure;
    readonly in?: Node;
    /** Functions, and the schemas between them. */
    readonly morphs?: readonly Node[];
    readonly declaredOut?: Node;
  };
  readonly domain: string;
  readonly proto: { readonly name: string };
  readonly unit: unknown;
  readonly basis: Node | null;
  readonly branches: readonly Node[];
  readonly resolution: Node;
}

interface Property {
  readonly kind: "required" | "optional";
  readonly inner: { readonly key: string; readonly value: Node; readonly default?: unknown };
}

interface Structure {
  readonly props: readonly Property[];
  readonly index?: readonly { readonly signature: Node; readonly value: Node }[];
  readonly undeclared?: "ignore" | "delete" | "reject";
  readonly sequence?: Sequence;
}

interface Sequence {
  readonly prefix?: readonly Node[];
  readonly defaultables?: readonly (readonly [Node, unknown])[];
  readonly optionals?: readonly Node[];
  readonly variadic?: Node;
  readonly postfix?: readonly Node[];
}

export function readArktype(given: unknown): SchemaNode {
  const node = given as Node;
  const { structure, ...own } = node.inner;
  if (structure === undefined) return formOf(node);
  const form = structure.sequence ? arrayOf(structure.sequence) : objectOf(structure);
  return { ...form, makeRules: () => [ruleOf(node, own)] };
}

/** Runs a node of the same kind that has only these parts. */
const ruleOf = (node: Node, inner: object): Parser => parserOf(node.$.node(node.kind, inner));

function formOf(node: Node): SchemaNode {
  switch (node.kind) {
    case "domain":
      return node.domain === "object" ? { kind: "any" } : leafOf(node.domain);
    case "unit":
      return node.unit instanceof Date
        ? { kind: "Date" }
        : { kind: "literal", values: [node.unit] };
    case "proto":
      return instanceOf(node.proto.name);
    case "intersection":
      return node.basis
        ? { ...formOf(node.basis), makeRules: () => [parserOf(node)] }
        : { kind: "any" };
    case "union":
      return { kind: "union", options: node.branches, isUnordered: true };
    case "alias":
      return lazyOf(() => node.resolution);
    case "morph":
      return morphOf(node);
    default:
      return { kind: "opaque" };
  }
}

function morphOf(node: Node): SchemaNode {
  // Version 2 has the schema of the input apart, and version 3 as the first morph.
  const steps = [node.inner.in ?? [], node.inner.morphs ?? []].flat();
  const [first, ...morphs] = steps;
  const last = node.inner.declaredOut ?? steps.at(-1);
  if (last?.kind) return { kind: "codec", input: first?.kind ? first : anything, output: last };
  if (!first?.kind) return { kind: "opaque" };
  return {
    kind: "transform",
    input: first,
    functions: morphs,
    makeRules: () => [ruleOf(node, { morphs })],
  };
}

function memberOf({ kind, inner }: Property): SchemaMember {
  if ("default" in inner) return { schema: inner.value, ifMissing: { default: inner.default } };
  return { schema: inner.value, ifMissing: kind === "optional" ? "accept" : "refuse" };
}

function objectOf({ props, index = [], undeclared = "ignore" }: Structure): ObjectNode {
  return {
    kind: "object",
    fields: new Map(props.map((property) => [property.inner.key, memberOf(property)])),
    signatures: index.map(({ signature, value }) =>
      signature.kind === "domain" && signature.domain === "string"
        ? { key: anything, value }
        : { key: signature, value, isPattern: true }
    ),
    rest: ({ ignore: "keep", delete: "drop", reject: "refuse" } as const)[undeclared],
  };
}

function arrayOf(sequence: Sequence): ArrayNode {
  const { prefix = [], defaultables = [], optionals = [], variadic, postfix } = sequence;
  const items = [
    ...prefix.map((schema): SchemaMember => ({ schema, ifMissing: "refuse" })),
    ...defaultables.map(([schema, given]): SchemaMember => ({
      schema,
      ifMissing: { default: given },
    })),
    ...optionals.map((schema): SchemaMember => ({ schema, ifMissing: "accept" })),
  ];
  return { kind: "array", items, element: variadic, lastItems: postfix };
}
