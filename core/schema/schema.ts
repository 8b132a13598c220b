// The interface that Ovid needs of a validator: Standard Schema, which zod, valibot, arktype and others implement, so
// that a plugin may use any of them. See https://standardschema.dev.

import { messageOf } from "../error.ts";
import { fieldsOf } from "../data/record.ts";
import type { Fields } from "../data/data.ts";

/** A problem that a schema found, with the path to it. */
export interface SchemaIssue {
  /** What is wrong, in the words of the schema's library. */
  readonly message: string;
  /** The keys that lead to the problem; undefined or empty for the whole value. */
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** @internal */
type SchemaResult<T> =
  | { readonly value: T; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

/** A validator of values of type `T`: anything that speaks Standard Schema version 1. */
export interface Schema<T> {
  /** The validator, as https://standardschema.dev describes it. */
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => SchemaResult<T> | Promise<SchemaResult<T>>;
    readonly types?: { readonly input: unknown; readonly output: T } | undefined;
    readonly jsonSchema?: {
      readonly input: (options: { readonly target: "draft-2020-12" }) => Record<string, unknown>;
    };
  };
}

/** The type of the values that a schema gives. */
export type Infer<S> = S extends Schema<infer T> ? T : never;

/**
 * The type of the values that a schema takes. Unlike in {@linkcode Infer}, a field with a default is optional.
 *
 * @internal
 */
export type InferInput<S> = S extends
  { readonly "~standard": { readonly types?: { readonly input: infer I } | undefined } }
  ? unknown extends I ? Infer<S> : I
  : Infer<S>;

/** The outcome of {@linkcode validate}. */
export type Validation<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly issues: readonly SchemaIssue[] };

/**
 * Validates `value` with `schema`. Never throws: a value that the schema cannot judge is refused, with the reason. So
 * is every value if the schema is asynchronous, since a step of an agent cannot wait.
 */
export function validate<T>(schema: Schema<T>, value: unknown): Validation<T> {
  try {
    const result = firstIssuesOf(schema, value) ?? schema["~standard"].validate(value);
    if (!(result instanceof Promise)) {
      return result.issues === undefined
        ? { ok: true, value: result.value }
        : { ok: false, issues: result.issues };
    }
    result.catch(() => {}); // What it says comes too late.
    // Zod also returns a promise when its own code throws, as on a length that is an object.
    return refused("the schema gave no answer at once: it is asynchronous, or its code failed");
  } catch (error) {
    return refused(thrownPrefix + messageOf(error));
  }
}

/** How the issue begins if the code of a schema has thrown. */
export const thrownPrefix = "the schema failed: ";

/** A value with more parts than this is large. */
const partsMax = 1000;

/** How many issues a description names. */
const issuesShownMax = 10;

/** The method by which zod takes options. */
interface ZodParser<T> {
  safeParse?(
    value: unknown,
    options: { readonly abortEarly: true },
  ): { readonly data: T; readonly error?: { readonly issues: readonly SchemaIssue[] } };
}

/**
 * Judges a large value by a zod schema, and stops at its first part of a wrong type. To list the issues of a megabyte
 * takes a second and hundreds of megabytes. Undefined for other values and schemas.
 */
function firstIssuesOf<T>(
  schema: Schema<T> & ZodParser<T>,
  value: unknown,
): SchemaResult<T> | undefined {
  if (schema["~standard"].vendor !== "zod" || !isLarge(value)) return undefined;
  const result = schema.safeParse?.(value, { abortEarly: true });
  return result && (result.error ? { issues: result.error.issues } : { value: result.data });
}

/**
 * Whether a value has more than {@linkcode partsMax} fields and elements, at all depths together.
 *
 * @param wide Remembers objects with that many fields of their own, since counting them is slow.
 */
export function isLarge(value: unknown, wide?: WeakSet<object>): boolean {
  let parts = 0;
  for (const rest = [value]; rest.length > 0;) {
    const part = rest.pop();
    if (typeof part !== "object" || part === null || ArrayBuffer.isView(part)) continue;
    const hasSize = part instanceof Map || part instanceof Set;
    if (hasSize ? part.size > partsMax : wide?.has(part)) return true;
    const inner = hasSize ? [...part.values()] : Array.isArray(part) ? part : Object.values(part);
    if (inner.length > partsMax && inner !== part) wide?.add(part);
    if ((parts += inner.length) > partsMax) return true;
    rest.push(...inner);
  }
  return false;
}

function refused(message: string): { ok: false; issues: readonly SchemaIssue[] } {
  return { ok: false, issues: [{ message }] };
}

/** The keys and indices that lead to a problem. */
export function stepsOf({ path = [] }: SchemaIssue): (string | number)[] {
  return path.map((step) => {
    const key = typeof step === "object" ? step.key : step;
    return typeof key === "number" ? key : String(key);
  });
}

/** The path of an issue as it is written in messages: `attrs.contacts[1]`. */
export function issuePath(issue: SchemaIssue, root = ""): string {
  return stepsOf(issue).reduce<string>((path, step) => {
    return path + (typeof step === "number" ? `[${step}]` : path === "" ? step : `.${step}`);
  }, root);
}

/** The first issues on one line, each with its path. */
export function describeIssues(issues: readonly SchemaIssue[], root = ""): string {
  const shown = issues.slice(0, issuesShownMax).map((issue) => {
    const path = issuePath(issue, root);
    return path === "" ? issue.message : `${path}: ${issue.message}`;
  });
  if (issues.length > shown.length) shown.push(`and ${issues.length - shown.length} more`);
  return shown.join("; ");
}

/** Describes what is wrong with `value`, on one line; undefined if it is valid. */
export function describeMismatch(
  schema: Schema<unknown>,
  value: unknown,
  root = "",
): string | undefined {
  const verdict = validate(schema, value);
  return verdict.ok ? undefined : describeIssues(verdict.issues, root);
}

/** By vendor, the options with which a part that JSON Schema cannot express accepts anything, and does not throw. */
const lenientOptions: Readonly<Record<string, object>> = {
  zod: { unrepresentable: "any", override: describeCoerced },
  valibot: { errorMode: "ignore" },
  arktype: { fallback: ({ base }: { readonly base: unknown }) => base },
};

/** Says what to send for z.coerce.date() and z.coerce.bigint(). */
function describeCoerced(part: { readonly zodSchema: unknown; readonly jsonSchema: object }): void {
  const { type, coerce } = fieldsOf(fieldsOf(fieldsOf(part.zodSchema)._zod).def);
  if (coerce !== true || "type" in part.jsonSchema) return;
  const dates = ["date-time", "date"].map((format) => ({ type: "string", format }));
  const texts = type === "date" ? dates : [{ type: "string", pattern: "^-?[0-9]+$" }];
  Object.assign(part.jsonSchema, { anyOf: [...texts, { type: "integer" }] });
}

/** The JSON Schema of `schema`; undefined if its library cannot produce one. A part that it cannot express is left open. */
export function toJsonSchema(schema: Schema<unknown>): Record<string, unknown> | undefined {
  try {
    const { vendor, jsonSchema } = schema["~standard"];
    const options = { target: "draft-2020-12", libraryOptions: lenientOptions[vendor] } as const;
    return jsonSchema?.input(options);
  } catch {
    // It may validate what JSON Schema cannot express.
    return undefined;
  }
}

/** Marks a schema of Ovid's own as a wrapper of one that a definition has declared. */
export function wrapping(declared: Schema<unknown>, wrapper: Schema<unknown>): Schema<unknown> {
  return Object.assign(wrapper, { "~declared": declared });
}

/** The schema that a wrapper stands for, or else the schema itself. */
export function declaredSchemaOf(schema: Schema<unknown>): Schema<unknown> {
  return fieldsOf(schema)["~declared"] as Schema<unknown> | undefined ?? schema;
}

/** A schema written by hand, so that a box need not load a library for it. */
export function plainSchema<T>(
  validate: (value: unknown) => SchemaResult<T>,
  jsonSchema: Record<string, unknown>,
): Schema<T> {
  const input = () => jsonSchema;
  return { "~standard": { version: 1, vendor: "ovid", validate, jsonSchema: { input } } };
}

/** A schema of objects, by a test of their fields. It refuses all others with this message. */
export function testedSchema<T>(message: string, fits: (fields: Fields) => boolean): Schema<T> {
  const issues = [{ message }];
  return plainSchema<T>((value) => fits(fieldsOf(value)) ? { value: value as T } : { issues }, {
    type: "object",
  });
}

/** Accepts every value, and has no JSON Schema. */
export const anything: Schema<unknown> = {
  "~standard": { version: 1, vendor: "ovid", validate: (value) => ({ value }) },
};

/** Accepts only an object without fields. */
export const noFields: Schema<Readonly<Record<never, never>>> = plainSchema<
  Readonly<Record<never, never>>
>((value) => {
  if (typeof value !== "object" || value === null) {
    return { issues: [{ message: "want an object" }] };
  }
  const keys = Object.keys(value);
  // In zod's format, so that errors show the place of each key.
  const issue = { message: `unknown keys: ${keys.join(", ")}`, keys };
  return keys.length === 0 ? { value } : { issues: [issue] };
}, { type: "object", properties: {}, additionalProperties: false });
