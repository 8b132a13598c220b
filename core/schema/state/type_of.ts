// Builds the type of a schema from its nodes. A schema that no reader understands may give any value.

import { anything, type Schema } from "../schema.ts";
import {
  type ObjectNode,
  type Parser,
  parserOf,
  type SchemaMember,
  type SchemaNode,
} from "../node.ts";
import { nodeOf, resolved } from "../node_of.ts";
import { type QuickCheck, quickCheck } from "../quick_check.ts";
import {
  anyType,
  type FieldType,
  hasSameEncoding,
  type Shape,
  type ValueType,
} from "./value_type.ts";
import { copyData } from "../../data/data.ts";

/** Gives the type of a schema within the one that is being read. */
type ReadType = (schema: unknown) => ValueType;

/** Getters may make new schemas without end. Beyond these limits, an object is read when a value reaches it. */
const eagerMax = { depth: 40, schemas: 5000 } as const;

const undeclared: SchemaNode = { kind: "opaque" };

/** @param side Whether the type is that of the values which the schema takes, or which it gives. */
export function typeOf(root: Schema<unknown>, side: "input" | "output" = "output"): ValueType {
  const known = new Map<unknown, ValueType>([[anything, anyType]]);
  let depth = 0;
  const read: ReadType = (schema) => {
    const found = known.get(schema);
    if (found !== undefined) return found;
    const node = nodeOf(schema, undeclared);
    const parse = quickParserOf(schema);
    const later: ValueType = { kind: "lazy", resolve: () => read(schema), parse, rules: [] };
    const isFar = depth > eagerMax.depth || (depth > 0 && known.size > eagerMax.schemas);
    if (node === undeclared && depth === 0) return { ...anyType, parse };
    if (node === undeclared || (isFar && node.kind === "object")) return later;
    // A recursive schema meets itself while it is being read.
    known.set(schema, later);
    depth++;
    const isPiped = side === "input" && "input" in node;
    const type = isPiped ? read(node.input) : typeOfNode(node, parse, read);
    depth--;
    known.set(schema, type);
    return type;
  };
  return read(root);
}

/** A scalar that passes the quick check is its own output. An object may still lose unknown fields. */
function quickParserOf(schema: unknown): Parser {
  const parse = parserOf(schema);
  let fits: QuickCheck | undefined;
  return (value) => {
    if (typeof value === "object" || value === undefined) return parse(value);
    fits ??= quickCheck(schema as Schema<unknown>);
    return fits(value) ? { ok: true, value } : parse(value);
  };
}

function typeOfNode(node: SchemaNode, parse: Parser, read: ReadType): ValueType {
  try {
    const rules = node.makeRules?.() ?? [];
    const shape = shapeOf(node, { parse, rules }, read);
    return { ...shape, parse, rules: [...shape.rules ?? [], ...rules] };
  } catch {
    // This version of the library cannot run the rules of a schema apart from it.
    return { ...anyType, parse };
  }
}

function shapeOf(
  node: SchemaNode,
  { parse, rules }: Pick<ValueType, "parse" | "rules">,
  read: ReadType,
): Shape & Partial<Pick<ValueType, "rules">> {
  switch (node.kind) {
    case "special":
    case "dynamic":
    case "opaque":
      return { kind: "any" };
    case "literal":
      return { kind: "literal", values: node.values };
    case "object":
      return objectOf(node, parse, read);
    case "array": {
      const items = node.items.map((item) => readField(item, read));
      const element = node.element === undefined ? undefined : read(node.element);
      return { kind: "array", items, element: node.lastItems ? anyType : element };
    }
    case "Map":
      return { kind: "Map", key: read(node.key), value: read(node.value) };
    case "Set":
      return { kind: "Set", element: read(node.element) };
    case "union":
    case "intersection":
      return { kind: node.kind, options: node.options.map(read) };
    case "wrapper": {
      if (node.extras.length === 0) return read(node.inner);
      const extras: ValueType = { ...anyType, kind: "literal", values: node.extras };
      return { kind: "union", options: [read(node.inner), extras] };
    }
    case "lazy":
      return { kind: "lazy", resolve: () => read(resolved(node.resolve)) };
    case "pipe":
      return { kind: "pipe", input: read(node.input), output: read(node.output) };
    case "codec":
      return { kind: "pipe", input: anyType, output: read(node.output) };
    case "transform": {
      const output = (value: unknown): unknown => {
        const verdict = rules[0]?.(value);
        return verdict?.ok ? verdict.value : undefined;
      };
      return {
        kind: "pipe",
        input: read(node.input),
        output,
        hasBranches: node.functions.some(hasBranches),
      };
    }
    default:
      return { kind: node.kind };
  }
}

/** Whether the source of a function has a condition. A false match only makes the check of stored values more lenient. */
const hasBranches = (code: unknown): boolean =>
  /\?|\|\||&&|\b(if|switch|catch)\b/.test(String(code));

function readField({ schema, ifMissing }: SchemaMember, read: ReadType): FieldType {
  const type = read(schema);
  const parseMissing = () => {
    if (ifMissing === "accept") return anyType.parse(undefined);
    const given = typeof ifMissing === "object" ? ifMissing.default : undefined;
    return type.parse(typeof given === "function" ? given() : given);
  };
  const first = ifMissing === "refuse" ? undefined : parseMissing();
  const isOptional = first?.ok === true && first.value === undefined;
  if (!first?.ok || isOptional) return { type, isOptional, parseMissing, makeDefault: undefined };
  let isConstant = true;
  // A default that reads the clock differs only after some time, so each use compares it again.
  const makeDefault = (): unknown => {
    const again = parseMissing();
    isConstant &&= again.ok && hasSameEncoding(again.value, first.value);
    return isConstant ? copyData(first.value) : undefined;
  };
  return { type, isOptional, parseMissing, makeDefault };
}

function objectOf(
  { fields: members, signatures, rest }: ObjectNode,
  parse: Parser,
  read: ReadType,
): Shape {
  const fields = new Map(Array.from(members, ([name, member]) => [name, readField(member, read)]));
  const [first] = signatures;
  const shape = { kind: "object", fields, rest } as const;
  if (first === undefined) return shape;
  if (signatures.length === 1 && !first.isPattern) {
    return { ...shape, rest: { key: read(first.key), value: read(first.value) } };
  }
  // With patterns, only the whole schema can parse a field.
  const output = { ...shape, rest: { key: anyType, value: anyType }, parse, rules: [] };
  return { kind: "pipe", input: anyType, output };
}
