// The type of a schema of arktype, which is a tree of nodes.

import {
  anyType,
  type ArrayShape,
  type Field,
  fieldOf,
  type ObjectShape,
  type Parser,
  parserOf,
  plainField,
  type ReadType,
  type Shape,
  type ValueType,
} from "./value_type.ts";

/** Each kind of node has only some of these. */
interface Node {
  readonly kind: string;
  readonly $: { node(kind: string, inner: object): Node };
  readonly inner: {
    readonly structure?: Structure;
    readonly in?: Node;
    readonly declaredOut?: Node;
  };
  readonly domain: string;
  readonly builtinName: string | null;
  readonly unit: unknown;
  readonly basis: Node | null;
  readonly branches: readonly Node[];
  readonly resolution: Node;
  readonly introspectableOut?: Node;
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

export function readArktype(given: unknown, read: ReadType): ValueType {
  const node = given as Node;
  const parse = parserOf(node);
  const { structure, in: input, ...own } = node.inner;
  let withoutParts: Node | undefined;
  const rule: Parser = (value) => parserOf(withoutParts ??= node.$.node(node.kind, own))(value);
  if (node.kind === "morph") {
    const declared = own.declaredOut ?? node.introspectableOut;
    if (declared) return { kind: "pipe", input: anyType, output: read(declared), parse, rules: [] };
    const output = (value: unknown) => {
      const verdict = rule(value);
      return verdict.ok ? verdict.value : undefined;
    };
    return { kind: "pipe", input: input ? read(input) : anyType, output, parse, rules: [rule] };
  }
  if (structure === undefined) return { ...shapeOf(node, read), parse, rules: [] };
  const shape = structure.sequence ? arrayOf(structure.sequence, read) : objectOf(structure, read);
  return { ...shape, parse, rules: [rule] };
}

function shapeOf(node: Node, read: ReadType): Shape {
  switch (node.kind) {
    case "domain":
      return {
        kind: (["string", "number", "bigint"] as const).find((kind) => kind === node.domain) ??
          "any",
      };
    case "unit":
      return node.unit instanceof Date
        ? { kind: "Date" }
        : { kind: "literal", values: [node.unit] };
    case "proto":
      return classShapes.get(node.builtinName) ?? anyType;
    case "intersection":
      return node.basis ? shapeOf(node.basis, read) : anyType;
    case "union":
      return { kind: "union", options: node.branches.map(read) };
    case "alias":
      return { kind: "lazy", resolve: () => read(node.resolution) };
    default:
      return anyType;
  }
}

const classShapes: ReadonlyMap<unknown, Shape> = new Map([
  ["Date", { kind: "Date" }],
  ["Array", { kind: "array", items: [], element: anyType }],
  ["Map", { kind: "Map", key: anyType, value: anyType }],
  ["Set", { kind: "Set", element: anyType }],
]);

function defaulted(type: ValueType, given: unknown): Field {
  return fieldOf(type, () => type.parse(typeof given === "function" ? given() : given));
}

function objectOf(
  { props, index = [], undeclared = "ignore" }: Structure,
  read: ReadType,
): ObjectShape {
  const fields = new Map(props.map(({ kind, inner }) => [
    inner.key,
    "default" in inner
      ? defaulted(read(inner.value), inner.default)
      : plainField(read(inner.value), kind === "optional"),
  ]));
  const [first] = index;
  if (first === undefined) {
    return {
      kind: "object",
      fields,
      rest: ({ ignore: "keep", delete: "drop", reject: "refuse" } as const)[undeclared],
    };
  }
  // A signature with a pattern says nothing of the fields that it does not match.
  const value = index.length === 1 && first.signature.kind === "domain"
    ? read(first.value)
    : anyType;
  return { kind: "object", fields, rest: { key: anyType, value } };
}

function arrayOf(sequence: Sequence, read: ReadType): ArrayShape {
  const { prefix = [], defaultables = [], optionals = [], variadic, postfix } = sequence;
  const items = [
    ...prefix.map((node) => plainField(read(node), false)),
    ...defaultables.map(([node, given]) => defaulted(read(node), given)),
    ...optionals.map((node) => plainField(read(node), true)),
  ];
  return { kind: "array", items, element: postfix ? anyType : variadic && read(variadic) };
}
