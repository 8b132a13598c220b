// The type of the values that a schema gives, apart from its rules: `z.int().max(9)` is a number.

import { encodeData } from "../../data/data.ts";
import type { Validation } from "../schema.ts";
import type { ObjectNode, Parser } from "../node.ts";

export const hasSameEncoding = (one: unknown, other: unknown): boolean =>
  one === other || encodeData(one) === encodeData(other);

export interface FieldType {
  readonly type: ValueType;
  readonly isOptional: boolean;
  /** Parses a missing value. */
  readonly parseMissing: () => Validation<unknown>;
  /** Set if the field has a default. Gives a new copy of it, or undefined if it is not constant. */
  readonly makeDefault: (() => unknown) | undefined;
}

export interface ObjectShape {
  readonly kind: "object";
  readonly fields: ReadonlyMap<string, FieldType>;
  /** The types of all other fields, as in a record; or what the schema does with such a field. */
  readonly rest: { readonly key: ValueType; readonly value: ValueType } | ObjectNode["rest"];
}

/** An array, or a tuple. */
export interface ArrayShape {
  readonly kind: "array";
  readonly items: readonly FieldType[];
  /** The type of the elements after `items`; undefined if there may be none. */
  readonly element: ValueType | undefined;
}

export type Shape =
  | { readonly kind: "any" | "string" | "number" | "boolean" | "bigint" | "Date" }
  | { readonly kind: "literal"; readonly values: readonly unknown[] }
  | ObjectShape
  | ArrayShape
  | { readonly kind: "Map"; readonly key: ValueType; readonly value: ValueType }
  | { readonly kind: "Set"; readonly element: ValueType }
  | { readonly kind: "union" | "intersection"; readonly options: readonly ValueType[] }
  | { readonly kind: "lazy"; readonly resolve: () => ValueType }
  /** What `input` gives goes through a further schema, or through a function whose type only the compiler knows. */
  | {
    readonly kind: "pipe";
    readonly input: ValueType;
    readonly output: ValueType | ((value: unknown) => unknown);
    /** Whether the function has conditions, so that one result does not show the type of all. */
    readonly hasBranches?: boolean;
  };

export type ValueType = Shape & {
  /** Runs the whole schema. */
  readonly parse: Parser;
  /** What the schema does once the parts of a value are parsed: its own checks and transforms. */
  readonly rules: readonly Parser[];
};

export const anyType: ValueType = {
  kind: "any",
  parse: (value) => ({ ok: true, value }),
  rules: [],
};
