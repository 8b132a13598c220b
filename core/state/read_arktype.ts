// The type of a schema of arktype, which is a tree of nodes.

import {
  anyType,
  type ArrayShape,
  type Field,
  fieldOf,
  type ObjectShape,
  outputOf,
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
    /** Functions, and the schemas between them. */
    readonly morphs?: readonly Node[];
    readonly declaredOut?: Node;
  };
  readonly domain: string;
  readonly builtinName: string | null;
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

export function readArktype(given: unknown, read: ReadType): ValueType {
  const node = given as Node;
  const parse = parserOf(node);
  if (node.kind === "morph") return { ...morphOf(node, read), parse };
  const { structure, ...own } = node.inner;
  if (structure === undefined) return { ...shapeOf(node, read), parse, rules: [] };
  const shape = structure.sequence ? arrayOf(structure.sequence, read) : objectOf(structure, read);
  return { ...shape, parse, rules: [ruleOf(node, own)] };
}

/** Runs a node of the same kind that has only these parts. */
function ruleOf(node: Node, inner: object): Parser {
  let made: Node | undefined;
  return (value) => parserOf(made ??= node.$.node(node.kind, inner))(value);
}

function morphOf(node: Node, read: ReadType): Shape & Pick<ValueType, "rules"> {
  // Version 2 has the schema of the input apart, and version 3 as the first morph.
  const steps = [node.inner.in ?? [], node.inner.morphs ?? []].flat();
  const [first, last] = [steps[0], node.inner.declaredOut ?? steps.at(-1)];
  if (last?.kind) return { kind: "pipe", input: anyType, output: read(last), rules: [] };
  if (!first?.kind) return anyType;
  const rule = ruleOf(node, { morphs: steps.slice(1) });
  return { kind: "pipe", input: read(first), output: outputOf(rule), rules: [rule] };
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
