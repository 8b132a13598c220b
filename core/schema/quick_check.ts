// Checks, parses or copies a value in one pass, which ./compiler/ makes from its schema at first use. A pass accepts only
// what zod certainly accepts, in a fraction of zod's time, and hardly any value is wrong. For other libraries, and at any
// doubt, the schema itself decides.

import { unmeasuredLengthMax } from "../data/data.ts";
import { fieldsOf } from "../data/record.ts";
import {
  compilePass,
  misfit,
  type Pass,
  type PassKind,
  type PassReport,
} from "./compiler/compiler.ts";
import { testedZodOf } from "./compiler/zod_schema.ts";
import { describeIssues, type Schema, validate, type Validation } from "./schema.ts";

/** True if a value, which is plain data, certainly fits a plain schema, which changes none of its fields; otherwise false. */
export type QuickCheck = (value: unknown) => boolean;

/** The passes that have been compiled for one schema. Null if the schema has none of that kind. */
type Passes = { [Kind in PassKind]?: Pass | null };

// deno-lint-ignore ovid/pure -- Schemas never change, so this cache cannot influence a result.
const compiled = new WeakMap<Schema<unknown>, Passes>();

// deno-lint-ignore ovid/pure -- As above.
const checks = new WeakMap<Schema<unknown>, QuickCheck>();

function passOf(schema: Schema<unknown>, kind: PassKind): Pass | null {
  // Clients run this on Node 20, which lacks `getOrInsert`.
  let passes = compiled.get(schema);
  if (passes === undefined) compiled.set(schema, passes = {});
  const known = passes[kind];
  return known === undefined ? passes[kind] = compile(schema, kind) : known;
}

function compile(schema: Schema<unknown>, kind: PassKind): Pass | null {
  const zod = testedZodOf(schema);
  try {
    return zod === undefined ? null : compilePass(zod, kind);
  } catch {
    // The schema is unsupported, or the runtime forbids code from strings (EvalError).
    return null;
  }
}

const newReport = (): PassReport => ({ length: 0, hasTrimmed: false, isUnsure: false });

/** The quick check of a schema. It accepts nothing unless the schema is Ovid's, or a plain one of zod's. */
export function quickCheck(schema: Schema<unknown>): QuickCheck {
  let check = checks.get(schema);
  if (check === undefined) checks.set(schema, check = makeCheck(schema));
  return check;
}

function makeCheck(schema: Schema<unknown>): QuickCheck {
  const make = fieldsOf(schema)["~quickCheck"];
  if (typeof make === "function") return make();
  return compile(schema, "check") as QuickCheck | null ?? (() => false);
}

/** Gives a schema of Ovid's own a quick check, which is made on first use. */
export function withQuickCheck<T>(schema: Schema<T>, make: () => QuickCheck): Schema<T> {
  return Object.assign(schema, { "~quickCheck": make });
}

/** Whether the schema of a check is known to have no pattern and no code of its author, and so always returns. */
export const isBounded = (check: QuickCheck): boolean => Reflect.get(check, "isBounded") === true;

/** A quick check that also refuses unknown fields, except those that are `spared` at the top of a message. */
export type ExactCheck = (value: unknown, spared?: readonly string[]) => boolean;

/** The {@linkcode ExactCheck} of a schema; undefined unless it is a plain zod schema. */
export function exactCheck(schema: Schema<unknown>): ExactCheck | undefined {
  const pass = passOf(schema, "exact");
  if (pass === null) return undefined;
  return (value, spared) => pass(value, newReport(), 0, spared) === true;
}

/** Like `validate`, with the same result, for a value that is known to be JSON. */
export function validateJson<T>(schema: Schema<T>, value: unknown): Validation<T> {
  const pass = passOf(schema, "parse");
  const output = pass === null ? misfit : pass(value, newReport(), 0);
  return output === misfit ? validate(schema, value) : { ok: true, value: output as T };
}

/** Like `describeMismatch`, for a value that is known to be JSON. */
export function describeJsonMismatch(
  schema: Schema<unknown>,
  value: unknown,
  root = "",
): string | undefined {
  if (quickCheck(schema)(value)) return undefined;
  const verdict = validateJson(schema, value);
  return verdict.ok ? undefined : describeIssues(verdict.issues, root);
}

/**
 * Parses values like `schema.parse`, with its errors. Most values pass the quick check, and are returned as they are.
 */
export function quickParse<T>(schema: { parse(value: unknown): T } & Schema<T>) {
  const isCertain = quickCheck(schema);
  return (value: unknown): T => isCertain(value) ? value as T : schema.parse(value);
}

/** A copy of a value that fits its schema, as JSON and without unknown fields. */
export interface CheckedCopy<T> {
  readonly value: T;
  /** Its rough length, as `copyJsonAt` counts it. */
  readonly length: number;
  /** False if the original had no unknown field. */
  readonly hasTrimmed: boolean;
}

/**
 * Checks, trims and copies any value. Undefined if it is wrong, or at any doubt.
 *
 * @param depth The levels in which the copy will be nested.
 * @param spared Given for a message: its own fields, which stay.
 */
export function checkedCopy<T>(
  schema: Schema<unknown>,
  original: T,
  depth = 0,
  spared?: readonly string[],
): CheckedCopy<T> | undefined {
  const pass = passOf(schema, "copy");
  if (pass === null) return undefined;
  const report = newReport();
  const value = pass(original, report, depth, spared);
  // The caller must measure a huge value before it encodes it.
  if (value === misfit || report.length > unmeasuredLengthMax) return undefined;
  return { value: value as T, length: report.length, hasTrimmed: report.hasTrimmed };
}
