// Which fields a schema names, read from the structure of zod, valibot and arktype. Standard Schema does not tell, and a
// schema's output will not do: arktype keeps unknown fields, and an answer must leave without being transformed.

import { fieldsOf } from "../data/record.ts";
import { structureOf } from "../parse.ts";
import { anything, type Schema, validate } from "../schema.ts";

/** One level of a schema. Its parts are schemas, which are read only when a value reaches them, so they may recur. */
export type Outline =
  | { readonly kind: "scalar" | "any" }
  | ObjectOutline
  | { readonly kind: "array"; readonly elementAt: (at: number, length: number) => unknown }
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
  /** Those of `options` by which the library reads a value. */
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
  return outlines.get(schema) ?? outlines.getOrInsert(schema, readOutline(schema as Fields));
}

function readOutline(schema: Fields): Outline {
  if (schema._zod !== undefined) return ofZod(schema);
  const { vendor } = fieldsOf(schema["~standard"]);
  if (vendor === "valibot" && schema.kind === "schema") return ofValibot(schema);
  if (vendor === "arktype" && schema.inner !== undefined) return ofArktype(schema);
  if (vendor !== "ovid") return opaque(schema);
  const drop = schema["~drop"] as WrappingSchema["~drop"];
  return drop === undefined ? any : { kind: "own", drop };
}

const opaque = (schema: unknown): Outline => ({
  kind: "opaque",
  schema: schema as Schema<unknown>,
});

const listOf = (value: unknown): readonly Fields[] => Array.isArray(value) ? value : [];

const accepts = (schema: unknown, value: unknown): boolean =>
  validate(schema as Schema<unknown>, value).ok;

function objectOf(shape: unknown, rest: unknown, isStrict: boolean): Outline {
  const fields = new Map(Object.entries(fieldsOf(shape)));
  return { kind: "object", fields, restFor: () => rest, isStrict };
}

function arrayOf(items: unknown, rest: unknown): Outline {
  const first = listOf(items);
  return { kind: "array", elementAt: (at) => first[at] ?? rest };
}

/** A union whose first fitting option counts. Its field `tag`, if it has one, mostly tells that without a validation. */
function orderedUnionOf(parts: unknown, tag: unknown): Outline {
  const mayFit = (option: unknown, value: unknown): boolean => {
    const outline = outlineOf(option);
    if (typeof tag !== "string" || outline.kind !== "object") return true;
    const schema = outline.fields.get(tag) ?? anything;
    const { values } = fieldsOf(fieldsOf(schema)._zod);
    const found = fieldsOf(value)[tag];
    return values instanceof Set ? values.has(found) : accepts(schema, found);
  };
  return {
    kind: "union",
    parts: listOf(parts),
    choose(options, value) {
      const tagged = options.filter((option) => mayFit(option, value));
      const first = tagged.length > 1 ? tagged.find((option) => accepts(option, value)) : undefined;
      return first === undefined ? tagged : [first];
    },
  };
}

function ofZod(schema: Fields): Outline {
  const def = structureOf(schema);
  switch (def.type) {
    case "object": {
      const rest = structureOf(def.catchall).type ?? "any";
      const isStrict = rest !== "any" && rest !== "unknown";
      return objectOf(def.shape, rest === "never" ? undefined : def.catchall, isStrict);
    }
    case "record":
      return objectOf({}, def.valueType, true);
    case "array":
    case "tuple":
      return arrayOf(def.items, def.element ?? def.rest);
    case "union":
      return orderedUnionOf(def.options, def.discriminator);
    case "intersection":
      return { kind: "intersection", parts: [def.left, def.right] };
    case "lazy":
      return outlineOf(fieldsOf(schema._zod).innerType);
    case "pipe":
      return outlineOf(def.in) === any ? opaque(schema) : outlineOf(def.in);
    case "any":
    case "unknown":
    case "custom":
    case "transform":
      return any;
    default:
      return def.innerType === undefined ? scalar : outlineOf(def.innerType);
  }
}

function ofValibot(schema: Fields): Outline {
  switch (schema.type) {
    case "object":
      return objectOf(schema.entries, undefined, false);
    case "loose_object":
      return objectOf(schema.entries, anything, false);
    case "strict_object":
    case "object_with_rest":
    case "record":
      return objectOf(schema.entries, schema.rest ?? schema.value, true);
    case "array":
    case "tuple":
    case "loose_tuple":
    case "strict_tuple":
    case "tuple_with_rest":
      return arrayOf(schema.items, schema.item ?? schema.rest);
    case "union":
    case "variant":
      return orderedUnionOf(schema.options, schema.key);
    case "intersect":
      return { kind: "intersection", parts: listOf(schema.options) };
    case "lazy":
      return { kind: "lazy", schemaFor: schema.getter as (value: unknown) => unknown };
    case "any":
    case "unknown":
    case "custom":
      return schema.pipe === undefined ? any : opaque(schema);
    default:
      return schema.wrapped === undefined ? scalar : outlineOf(schema.wrapped);
  }
}

/** Arktype's nodes are functions, which have their parts in `inner`. */
const partsOf = (node: unknown): Fields => fieldsOf((node as Fields | undefined)?.inner);

function ofArktype(node: Fields): Outline {
  const parts = partsOf(node);
  if (node.kind === "alias") return outlineOf(node.resolution);
  if (node.kind === "morph") return outlineOf(parts.in);
  if (node.kind === "union") {
    return {
      kind: "union",
      parts: listOf(parts.branches),
      choose: (options, value) => options.filter((option) => accepts(option, value)),
    };
  }
  if (parts.structure === undefined) {
    const domain = partsOf(parts.domain).domain ?? parts.domain ?? "object";
    return node.kind === "unit" || domain !== "object" ? scalar : any;
  }
  const { required, optional, index, sequence, undeclared } = partsOf(parts.structure);
  if (sequence !== undefined) return ofArktypeSequence(partsOf(sequence));
  const named = [...listOf(required), ...listOf(optional)];
  return {
    kind: "object",
    fields: new Map(named.map(({ key, value }) => [String(key), value])),
    restFor: (name) => listOf(index).find(({ signature }) => accepts(signature, name))?.value,
    isStrict: undeclared === "reject" || index !== undefined,
  };
}

function ofArktypeSequence(
  { prefix, defaultables, optionals, variadic, postfix }: Fields,
): Outline {
  const withDefaults = listOf(defaultables).map((pair) => pair[0]);
  const [first, last] = [
    [...listOf(prefix), ...withDefaults, ...listOf(optionals)],
    listOf(postfix),
  ];
  return {
    kind: "array",
    elementAt: (at, length) => first[at] ?? last[at - length + last.length] ?? variadic,
  };
}
