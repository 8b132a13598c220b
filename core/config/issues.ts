// Turns the issues of a schema into our errors: where, what was found, what is expected, and what was probably meant.

import { fieldsOf } from "../data/record.ts";
import {
  type Schema,
  type SchemaIssue,
  stepsOf,
  toJsonSchema,
  validate,
} from "../schema/schema.ts";
import type { Report } from "./problem.ts";
import { count, oneOf, type Path, perhaps, show } from "./wording.ts";
import type { Finding } from "./field.ts";

/** A value or key that a schema refuses. */
interface Refusal extends Finding {
  /** The path below the checked value. */
  readonly steps: Path;
  /** Whether a key or a value is wrong. */
  readonly part: "key" | "value";
}

/**
 * The value at `path` of a grid, as `schema` reads it; undefined if the schema refuses it, which is reported.
 *
 * @param owner What errors name in "is not known to ...", such as `chat`.
 */
export function readBy<T>(
  schema: Schema<T>,
  value: unknown,
  owner: string,
  path: Path,
  report: Report,
): T | undefined {
  const verdict = validate(schema, value);
  if (verdict.ok) return verdict.value;
  for (const issue of verdict.issues.flatMap(inUnion)) {
    for (const { steps, part, ...problem } of describe(issue, value, schema, owner)) {
      report([...path, ...steps], problem, part);
    }
  }
  return undefined;
}

function describe(
  issue: SchemaIssue,
  whole: unknown,
  schema: Schema<unknown>,
  owner: string,
): Refusal[] {
  const steps = stepsOf(issue);
  const value = valueAt(whole, steps);
  const unknown = listIn(issue, "keys");
  if (unknown.length === 0) {
    const options = listIn(issue, "options").concat(listIn(issue, "values"));
    const isSecret = steps.at(-1) === "token" && typeof value === "string";
    const shown = isSecret ? `a text of ${count(value.length, "character")}` : show(value);
    const found = value === undefined ? "is missing" : `is ${shown}`;
    if (options.length === 0) return [{ steps, part: "value", found, ...wantedBy(issue.message) }];
    const hint = typeof value === "string" ? perhaps(value, options) : undefined;
    return [{ steps, part: "value", found, wanted: oneOf(options), hint }];
  }
  const known = keysAt(toJsonSchema(schema) ?? {}, whole, steps);
  const found = `is not known to ${owner}`;
  const wanted = oneOf(known);
  return unknown.map((key) => ({
    steps: [...steps, key],
    part: "key",
    found,
    wanted,
    hint: perhaps(key, known),
  }));
}

function valueAt(value: unknown, path: Path): unknown {
  let found = value;
  for (const step of path) {
    if (typeof found !== "object" || found === null || !Object.hasOwn(found, step)) {
      return undefined;
    }
    found = Reflect.get(found, step);
  }
  return found;
}

/** Fields that zod adds to the standard's: the unknown keys, or the allowed values. */
function listIn(issue: SchemaIssue, field: "keys" | "options" | "values"): string[] {
  const list: unknown = Reflect.get(issue, field);
  return Array.isArray(list) ? list.filter((each) => typeof each === "string") : [];
}

/**
 * For an issue of a union, returns the issues of the alternative that was meant: the only one of the right kind. If
 * several alternatives have the right kind, or all have the wrong one, returns one issue that lists them.
 */
function inUnion(issue: SchemaIssue): SchemaIssue[] {
  const alternatives: unknown = Reflect.get(issue, "errors");
  if (!Array.isArray(alternatives) || alternatives.length === 0) return [issue];
  const below = alternatives.map((issues: readonly SchemaIssue[]) => issues.flatMap(inUnion));
  const meant = below.filter((issues) => !issues.some(isOfOtherKind));
  const [only] = meant;
  if (meant.length === 1 && only !== undefined) {
    return only.map((each) => ({ ...each, path: [...issue.path ?? [], ...each.path ?? []] }));
  }
  const wants = (meant.length > 0 ? meant : below).flatMap(([first]) =>
    first === undefined ? [] : [wantIn(first)]
  );
  return [{ path: issue.path, message: `expected ${[...new Set(wants)].join(" or ")}` }];
}

function isOfOtherKind(issue: SchemaIssue): boolean {
  return (issue.path ?? []).length === 0 && Reflect.get(issue, "code") === "invalid_type";
}

function wantIn(issue: SchemaIssue): string {
  const options = listIn(issue, "options").concat(listIn(issue, "values"));
  return options.length > 0 ? options.join(" or ") : wantedBy(issue.message).wanted;
}

// Our names for zod's kinds of JSON.
const kinds: { readonly [kind: string]: string } = {
  string: "a string",
  number: "a number",
  int: "a whole number",
  boolean: "a boolean",
  object: "an object",
  record: "an object",
  array: "an array",
  tuple: "an array",
};

/** Rewords a schema's message. A message in an unknown format becomes the hint. */
function wantedBy(message: string): { wanted: string; hint?: string } {
  const expected = /\bexpected (.+?)(?:, received .*)?$/is.exec(message)?.[1];
  if (expected === undefined) return { wanted: "a valid value", hint: message };
  return { wanted: kinds[expected] ?? expected };
}

type Rule = Readonly<Record<string, unknown>>;

/** The keys that a JSON Schema allows for the object at `path`. */
function keysAt(schema: Rule, value: unknown, path: Path): string[] {
  let rules = alternativesOf(schema, value);
  let found = value;
  for (const step of path) {
    found = valueAt(found, [step]);
    rules = rules.flatMap((rule) => {
      const below = typeof step === "number"
        ? rule.items
        : fieldsOf(rule.properties)[step] ?? rule.additionalProperties;
      return isRule(below) ? alternativesOf(below, found) : [];
    });
  }
  return [...new Set(rules.flatMap((rule) => Object.keys(fieldsOf(rule.properties))))];
}

/** The alternatives of a rule, without those for another `type` than that of `value`. */
function alternativesOf(rule: Rule, value: unknown): Rule[] {
  const alternatives = [rule.anyOf, rule.oneOf].find(Array.isArray);
  if (alternatives !== undefined) {
    return alternatives.filter(isRule).flatMap((each) => alternativesOf(each, value));
  }
  const type = fieldsOf(fieldsOf(rule.properties).type).const;
  return type === undefined || type === valueAt(value, ["type"]) ? [rule] : [];
}

function isRule(value: unknown): value is Rule {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
