// One level of a schema, in the same terms for each library. Standard Schema does not show the structure of a schema, so
// each library has a reader, which node_of.ts chooses. The parts of a node are schemas that are not read yet, so they may
// recur.

import { anything, type Schema, validate, type Validation } from "./schema.ts";

export type Parser = (value: unknown) => Validation<unknown>;

export const parserOf = (schema: unknown): Parser => (value) =>
  validate(schema as Schema<unknown>, value);

export const accepts = (schema: unknown, value: unknown): boolean =>
  validate(schema as Schema<unknown>, value).ok;

/** A field of an object, or an item of a tuple. */
export interface SchemaMember {
  readonly schema: unknown;
  /** What the library does if the member is missing. `parse` runs its schema on undefined. */
  readonly ifMissing: "refuse" | "accept" | "parse" | { readonly default: unknown };
}

/** The schemas of fields that are not named one by one, as in a record. */
export interface IndexSignature {
  readonly key: unknown;
  readonly value: unknown;
  /** Whether the signature ignores a field whose name does not fit `key`. Otherwise it refuses the field. */
  readonly isPattern?: boolean;
}

export interface ObjectNode {
  readonly kind: "object";
  readonly fields: ReadonlyMap<string, SchemaMember>;
  readonly signatures: readonly IndexSignature[];
  /** What the library does with any other field. */
  readonly rest: "drop" | "keep" | "refuse";
  /** Set for a record of zod 4, also if it has `fields` because its keys are an enum. */
  readonly isRecord?: true;
}

/** An array, or a tuple. */
export interface ArrayNode {
  readonly kind: "array";
  readonly items: readonly SchemaMember[];
  /** The schema of the elements after `items`; undefined if there may be none. */
  readonly element: unknown;
  /** The schemas of the items that follow those elements. */
  readonly lastItems?: readonly unknown[] | undefined;
}

export interface UnionNode {
  readonly kind: "union";
  readonly options: readonly unknown[];
  /** The field that tells the options apart. */
  readonly tag?: unknown;
  /** Whether all options that fit a value count, and not only the first. */
  readonly isUnordered?: boolean;
}

/** A schema followed by functions, whose type only the compiler knows. The node's rules run them. */
export interface TransformNode {
  readonly kind: "transform";
  readonly input: unknown;
  /** The functions as their author wrote them. */
  readonly functions: readonly unknown[];
}

export type Form =
  | { readonly kind: "any" | "string" | "number" | "boolean" | "bigint" | "Date" }
  /** Another kind of value that JSON lacks, such as a symbol or an instance of a class. */
  | { readonly kind: "special"; readonly name: string }
  | { readonly kind: "literal"; readonly values: readonly unknown[] }
  | ObjectNode
  | ArrayNode
  | { readonly kind: "Map"; readonly key: unknown; readonly value: unknown }
  | { readonly kind: "Set"; readonly element: unknown }
  | UnionNode
  | { readonly kind: "intersection"; readonly options: readonly unknown[] }
  /** Gives the values of `inner`, and `extras` such as null. */
  | { readonly kind: "wrapper"; readonly inner: unknown; readonly extras: readonly unknown[] }
  | { readonly kind: "lazy"; readonly resolve: () => unknown }
  | { readonly kind: "dynamic"; readonly schemaFor: (value: unknown) => unknown }
  /** Two schemas in a row. In a codec a function stands between them, so neither can run alone. */
  | { readonly kind: "pipe" | "codec"; readonly input: unknown; readonly output: unknown }
  | TransformNode
  /** No reader understands the schema. `findInput` may still find one that takes the same kinds of values. */
  | { readonly kind: "opaque"; readonly findInput?: () => unknown };

export type SchemaNode = Form & {
  /** Makes what the schema runs once the parts of a value are parsed: its own checks and transforms. */
  readonly makeRules?: () => readonly Parser[];
  /** Whether the schema converts values of other kinds. */
  readonly coerces?: boolean | undefined;
  /** Whether the schema has a value of its own for a missing or wrong one. */
  readonly hasFallback?: boolean;
  /** Whether that value replaces any wrong one. Only known for zod 4. */
  readonly catches?: boolean;
  /** Whether a function makes the output, so that its parts need not be those of the input. Only known for zod 4. */
  readonly rewrites?: boolean;
};

export const wrapperOf = (inner: unknown, ...extras: readonly unknown[]): Form => (
  { kind: "wrapper", inner, extras }
);

/** A lazy schema whose getter runs once, since it may make a new schema each time. */
export function lazyOf(getter: () => unknown): Form {
  let schema: unknown;
  return { kind: "lazy", resolve: () => schema ??= getter() };
}

/** @param catchall The schema of all other fields, if there is one. */
export function objectOf<S>(
  shape: Readonly<Record<string, S>>,
  memberOf: (schema: S) => SchemaMember,
  rest: ObjectNode["rest"],
  catchall?: unknown,
): ObjectNode {
  const fields = new Map(Object.entries(shape).map(([name, each]) => [name, memberOf(each)]));
  const signatures = catchall === undefined ? [] : [{ key: anything, value: catchall }];
  return { kind: "object", fields, signatures, rest };
}

export const recordOf = (...signatures: readonly IndexSignature[]): ObjectNode => (
  { kind: "object", fields: new Map(), signatures, rest: "refuse" }
);

/** The form of a schema without parts, by the name that the libraries share for it. */
export function leafOf(type: string): Form {
  const isNamed = (name: string): boolean => name.toLowerCase() === type;
  const kind = (["any", "string", "number", "boolean", "bigint", "Date"] as const).find(isNamed);
  if (kind !== undefined) return { kind };
  const name = ["symbol", "function", "Promise", "File", "Blob", "NaN"].find(isNamed);
  if (name !== undefined) return { kind: "special", name };
  if (type === "null") return { kind: "literal", values: [null] };
  if (type === "undefined" || type === "void") return { kind: "literal", values: [undefined] };
  if (type === "never") return { kind: "literal", values: [] };
  return { kind: type === "unknown" || type === "custom" ? "any" : "opaque" };
}

/** The form of a schema that takes the instances of the class with this name. */
export function instanceOf(name: string): Form {
  switch (name) {
    case "Object":
      return { kind: "any" };
    case "Array":
      return { kind: "array", items: [], element: anything };
    case "Date":
      return { kind: "Date" };
    case "Map":
      return { kind: "Map", key: anything, value: anything };
    case "Set":
      return { kind: "Set", element: anything };
    default:
      return { kind: "special", name };
  }
}
