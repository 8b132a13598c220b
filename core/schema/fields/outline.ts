// Which fields a schema names, in a form that is quick to use for each message. A schema's output will not do:
// arktype keeps unknown fields, and an answer must leave without being transformed.

import { fieldsOf } from "../../data/record.ts";
import { anything, type Schema, validate } from "../schema.ts";
import type { ObjectNode, UnionNode } from "../node.ts";
import { nodeOf, resolved } from "../node_of.ts";
import { dropping } from "../trim_result.ts";

/** One level of a schema. Its parts are schemas, which are read only when a value reaches them, so they may recur. */
export type Outline =
  | { readonly kind: "any" }
  | { readonly kind: "scalar"; readonly values?: readonly unknown[] }
  | ObjectOutline
  | { readonly kind: "array"; readonly element: unknown }
  | { readonly kind: "tuple"; readonly elementAt: (at: number, length: number) => unknown }
  | UnionOutline
  | { readonly kind: "intersection"; readonly parts: readonly unknown[] }
  | { readonly kind: "lazy"; readonly schemaFor: (value: unknown) => unknown }
  | { readonly kind: "own"; readonly drop: (value: unknown) => unknown }
  /** Only the output of such a schema shows which fields it names. */
  | { readonly kind: "opaque"; readonly schema: Schema<unknown> };

export interface ObjectOutline {
  readonly kind: "object";
  readonly fields: ReadonlyMap<string, unknown>;
  /** The schema of a further field, as in a record; undefined if the field is unknown. */
  readonly restFor: (name: string) => unknown;
  /** Whether the schema may refuse a value for a further field. */
  readonly isStrict: boolean;
}

export interface UnionOutline {
  readonly kind: "union";
  readonly parts: readonly unknown[];
  /** The options by which the library reads a value. */
  readonly choose: (options: readonly unknown[], value: unknown) => readonly unknown[];
}

/** A schema of Ovid's own that wraps those of a user. */
export interface WrappingSchema extends Schema<unknown> {
  /** Drops the unknown fields of a value. Returns the value itself if it has none. */
  readonly "~drop"?: ((value: unknown) => unknown) | undefined;
}

type Fields = Readonly<Record<string, unknown>>;

const scalar: Outline = { kind: "scalar" };
const any: Outline = { kind: "any" };

// deno-lint-ignore ovid/pure -- Schemas never change, so this cache cannot influence a result.
const outlines = new WeakMap<object, Outline>();

/** The outline of a schema, or of a part that another outline names. */
export function outlineOf(schema: unknown): Outline {
  if (schema === undefined || schema === null) return any;
  // Clients run this on Node 20, which lacks `getOrInsert`.
  let outline = outlines.get(schema);
  if (outline === undefined) outlines.set(schema, outline = readOutline(schema as Fields));
  return outline;
}

function readOutline(schema: Fields): Outline {
  if (fieldsOf(schema["~standard"]).vendor === "ovid") {
    const drop = schema["~drop"] as WrappingSchema["~drop"];
    return drop === undefined ? any : { kind: "own", drop };
  }
  const node = nodeOf(schema);
  switch (node.kind) {
    case "any":
      return any;
    case "literal":
      return node.hasFallback ? scalar : { kind: "scalar", values: node.values };
    case "object":
      return objectOf(node);
    case "array": {
      const { items, element, lastItems = [] } = node;
      if (items.length + lastItems.length === 0) return { kind: "array", element };
      const elementAt = (at: number, length: number): unknown =>
        items[at]?.schema ?? (length - at > lastItems.length ? element : lastItems.at(at - length));
      return { kind: "tuple", elementAt };
    }
    case "union":
      return unionOf(node);
    case "intersection":
      return { kind: "intersection", parts: node.options };
    case "wrapper":
      return outlineAround(node.inner);
    case "lazy": {
      const inner = resolved(node.resolve);
      return inner === anything ? opaque(schema) : outlineOf(inner);
    }
    case "dynamic":
      return { kind: "lazy", schemaFor: node.schemaFor };
    case "pipe":
    case "codec":
    case "transform": {
      const input = outlineAround(node.input);
      return input === any || input.kind === "opaque" ? opaque(schema) : input;
    }
    case "opaque":
      return opaque(schema);
    default:
      return scalar;
  }
}

/** The outline of a schema that wraps `inner`, and so may take other literal values. */
function outlineAround(inner: unknown): Outline {
  const outline = outlineOf(inner);
  return outline.kind === "scalar" ? scalar : outline;
}

const opaque = (schema: unknown): Outline => ({
  kind: "opaque",
  schema: dropping(schema as Schema<unknown>),
});

const accepts = (schema: unknown, value: unknown): boolean =>
  validate(schema as Schema<unknown>, value).ok;

function objectOf({ fields, signatures, rest }: ObjectNode): Outline {
  const [first] = signatures;
  const isOpen = first?.key === anything && nodeOf(first.value).kind === "any";
  return {
    kind: "object",
    fields: new Map(Array.from(fields, ([name, { schema }]) => [name, schema])),
    restFor: first?.isPattern
      ? (name) => signatures.find(({ key }) => accepts(key, name))?.value
      : () => first?.value,
    isStrict: first === undefined ? rest === "refuse" : !isOpen,
  };
}

/** The tag of a union, if it has one, mostly tells the option without a validation. */
function unionOf({ options: parts, tag, isUnordered }: UnionNode): Outline {
  const mayFit = (option: unknown, value: unknown): boolean => {
    const outline = outlineOf(option);
    if (typeof tag !== "string" || outline.kind !== "object") return true;
    const [schema, found] = [outline.fields.get(tag) ?? anything, fieldsOf(value)[tag]];
    const field = outlineOf(schema);
    return field.kind === "scalar" && field.values
      ? field.values.includes(found)
      : accepts(schema, found);
  };
  return {
    kind: "union",
    parts,
    choose(options, value) {
      if (isUnordered) return options.filter((option) => accepts(option, value));
      const tagged = options.filter((option) => mayFit(option, value));
      const first = tagged.length > 1 ? tagged.find((option) => accepts(option, value)) : undefined;
      return first === undefined ? tagged : [first];
    },
  };
}
