// Writes the conditions of a zod schema as JavaScript expressions about the variable `v`.

import { Unsupported, type ZodDefinition, type ZodSchema } from "./zod_schema.ts";

/** Returns an expression for a value that source code cannot express, such as a predicate or a pattern. */
export type NameConstant = (value: unknown) => string;

const primitives: readonly string[] = ["string", "number", "boolean"];

/** True exactly if `v` has the type of a scalar's schema. Undefined for any other schema. */
export function typeCondition({ def, values }: ZodSchema): string | undefined {
  if (def.coerce) return undefined;
  switch (def.type) {
    case "string":
    case "boolean":
      return `typeof v === "${def.type}"`;
    case "number":
      return def.format === "safeint" ? "Number.isSafeInteger(v)" : "Number.isFinite(v)";
    case "null":
      return "v === null";
    case "literal":
    case "enum": {
      const tests = Array.from(values ?? [], (value) => `v === ${literalOf(value)}`);
      return tests.length === 0 ? "false" : `(${tests.join(" || ")})`;
    }
    default:
      return undefined;
  }
}

/**
 * The conditions of a schema beside its type. If all hold, zod accepts `v` unchanged. If one fails, zod may still accept
 * a scalar, but no array.
 *
 * @throws {Unsupported} if the schema has a format or a check that only zod knows.
 */
export function checkConditions({ def }: ZodSchema, constant: NameConstant): string[] {
  if (def.check !== undefined && def.format !== "safeint") throw new Unsupported();
  return (def.checks ?? []).map((check) => conditionOf(check._zod.def, def.type, constant));
}

function conditionOf(check: ZodDefinition, type: string, constant: NameConstant): string {
  const hasLength = type === "string" || type === "array";
  switch (check.check) {
    case "greater_than":
      return `v ${check.inclusive ? ">=" : ">"} ${numberOf(check.value)}`;
    case "less_than":
      return `v ${check.inclusive ? "<=" : "<"} ${numberOf(check.value)}`;
    case "max_length":
      if (!hasLength) break;
      return `v.length <= ${numberOf(check.maximum)}`;
    case "min_length": {
      if (!hasLength) break;
      // Zod counts code points; a string has up to twice as many UTF-16 units. Both counts are 0 for an empty string.
      const least = numberOf(check.minimum);
      return `v.length >= ${type === "array" || least <= 1 ? least : 2 * least}`;
    }
    case "string_format": {
      const { format, pattern } = check;
      if (format !== "regex" || !(pattern instanceof RegExp)) break;
      if (pattern.global || pattern.sticky) break;
      return `${constant(pattern)}.test(v)`;
    }
    case "custom":
      // A predicate of a whole object would get zod's copy of it.
      if (typeof check.fn !== "function" || !primitives.includes(type)) break;
      return `${constant(check.fn)}(v) === true`;
  }
  throw new Unsupported();
}

function numberOf(value: unknown): number {
  if (typeof value !== "number") throw new Unsupported();
  return value;
}

/** The source of a scalar of JSON. */
export function literalOf(value: unknown): string {
  const isJson = value === null || typeof value === "string" || typeof value === "boolean" ||
    Number.isFinite(value);
  if (!isJson) throw new Unsupported();
  return JSON.stringify(value);
}
