// What a schema takes as its input, one level at a time, for zod, valibot and arktype. Neither Standard Schema nor JSON
// Schema can say that a part wants a Date, so this reads each library's own structure.

import { fieldsOf } from "../data/record.ts";
import { structureOf } from "../parse.ts";
import type { Schema } from "../schema.ts";

type Part = readonly [step: string, part: unknown];

/** One level of a schema. It is empty for a JSON value without parts, and where nothing is known. */
export interface Outline {
  /** The kind of value that it wants, if that is not JSON. */
  readonly kind?: string | undefined;
  /** Its fields and elements, or the schema that it wraps, each with what it adds to a path. */
  readonly parts?: readonly Part[];
  /** The alternatives of a union. */
  readonly branches?: readonly unknown[];
  /** Whether it also takes null or no value. */
  readonly isOptional?: boolean;
  /** Whether it takes only null or no value. */
  readonly isNothing?: boolean;
}

export type Outliner = (part: unknown) => Outline;

/** The root of a schema's structure, and the function that reads each part of it. */
export function inputOutlineOf(schema: Schema<unknown>): readonly [root: unknown, Outliner] {
  switch (schema["~standard"].vendor) {
    case "zod":
      return [schema, "_zod" in schema ? outlineZod : outlineZod3];
    case "valibot":
      return ["kind" in schema ? schema : unwrapValibot(schema), outlineValibot];
    case "arktype":
      return [fieldsOf(fieldsOf(schema).in).json, outlineArktype];
    default:
      return [schema, () => ({})];
  }
}

/** The kinds of values that are not JSON, by the names of their schemas in zod and valibot. */
const kinds: ReadonlyMap<unknown, string> = new Map(
  ["Date", "bigint", "Map", "Set", "symbol", "function", "Promise", "File", "Blob", "NaN"]
    .map((kind) => [kind.toLowerCase(), kind]),
);

const optionalTypes =
  /^(optional|exact_optional|undefinedable|nullable|nullish|default|prefault|catch)$/;

const listOf = (value: unknown): readonly unknown[] => Array.isArray(value) ? value : [];

const partsAt = (step: string, ...parts: unknown[]): Part[] =>
  parts.flatMap((part) => part ? [[step, part]] : []);

const fieldsIn = (shape: unknown): Part[] =>
  Object.entries(fieldsOf(shape)).map(([name, part]) => [`.${name}`, part]);

const itemsIn = (items: unknown): Part[] => listOf(items).map((part, at) => [`[${at}]`, part]);

/** The result of a lazy schema's function; undefined if that needs the value. */
function resolved(getter: unknown): unknown {
  try {
    return typeof getter === "function" ? getter() : undefined;
  } catch {
    return undefined;
  }
}

const kindOfClass = (name: unknown): string | undefined =>
  typeof name === "string" && name !== "Object" && name !== "Array" ? name : undefined;

function outlineOfType(type: unknown, parts: readonly Part[], branches: unknown): Outline {
  if (kinds.has(type)) return { kind: kinds.get(type) };
  return {
    parts,
    branches: listOf(branches),
    isOptional: optionalTypes.test(String(type)),
    isNothing: type === "null" || type === "undefined" || type === "void",
  };
}

function outlineZod(schema: unknown): Outline {
  const def = structureOf(schema);
  const { Class } = fieldsOf(fieldsOf(fieldsOf(schema)._zod).bag);
  if (def.coerce) return {};
  if (def.type === "custom") return { kind: kindOfClass(fieldsOf(Class).name) };
  if (def.type === "literal" && listOf(def.values).every((each) => typeof each === "bigint")) {
    return { kind: "bigint" };
  }
  return outlineOfType(def.type, [
    ...fieldsIn(def.shape),
    ...itemsIn(def.items),
    ...partsAt("[]", def.element, def.rest, def.valueType, def.catchall),
    ...partsAt("", def.innerType, def.in, def.left, def.right, resolved(def.getter)),
  ], def.options);
}

function outlineZod3(schema: unknown): Outline {
  const def = fieldsOf(fieldsOf(schema)._def);
  const type = String(def.typeName).slice("Zod".length).toLowerCase();
  if (def.coerce || fieldsOf(def.effect).type === "preprocess") return {};
  return outlineOfType(type, [
    ...fieldsIn(resolved(def.shape)),
    ...itemsIn(def.items),
    ...partsAt(type === "branded" ? "" : "[]", def.type, def.rest, def.valueType, def.catchall),
    ...partsAt("", def.innerType, def.schema, def.in, def.left, def.right, resolved(def.getter)),
  ], def.options);
}

/** `toStandardJsonSchema` hides its schema, but shows each part to a hook, and the root last. */
function unwrapValibot(wrapper: Schema<unknown>): unknown {
  let root: unknown;
  const overrideSchema = (context: unknown): void => void (root = fieldsOf(context).valibotSchema);
  const libraryOptions = { errorMode: "ignore", overrideSchema };
  const options = { target: "draft-2020-12", libraryOptions } as const;
  return resolved(() => wrapper["~standard"].jsonSchema?.input(options)) && root;
}

function outlineValibot(schema: unknown): Outline {
  const def = fieldsOf(schema);
  if (def.type === "instance") return { kind: kindOfClass(fieldsOf(def.class).name) };
  if (typeof def.literal === "bigint") return { kind: "bigint" };
  const isUnion = def.type === "union" || def.type === "variant";
  const outline = outlineOfType(def.type, [
    ...fieldsIn(def.entries),
    ...itemsIn(def.items),
    ...partsAt("[]", def.item, def.rest, def.value),
    ...partsAt(
      "",
      def.wrapped,
      resolved(def.getter),
      ...listOf(def.type === "intersect" && def.options),
    ),
  ], isUnion && def.options);
  return "fallback" in def ? { ...outline, isOptional: true } : outline;
}

/** Reads arktype's JSON form, in which a union is an array, and a class has a capital letter. */
function outlineArktype(node: unknown): Outline {
  if (Array.isArray(node)) return { branches: node };
  const def = fieldsOf(node);
  const name = String(typeof node === "string" ? node : def.proto ?? def.domain);
  const kind = /^([A-Z]|\$ark\.)/.test(name)
    ? kindOfClass(name.replace("$ark.", ""))
    : kinds.get(name);
  if (kind !== undefined) return { kind };
  const [required = [], optional = [], index = []] = [def.required, def.optional, def.index]
    .map((fields) => listOf(fields).map(fieldsOf));
  const { prefix, variadic = def.sequence } = fieldsOf(def.sequence);
  return {
    parts: [
      ...required.map(({ key, value }): Part => [`.${key}`, value]),
      ...optional.map(({ key, value }): Part => [`.${key}`, [value, { unit: null }]]),
      ...itemsIn(prefix),
      ...partsAt("[]", variadic, ...index.map(({ value }) => value)),
    ],
    branches: listOf(def.branches),
    isNothing: def.unit === null || def.unit === "undefined",
  };
}
