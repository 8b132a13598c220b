// Turns the issues of a schema into our errors: where, what was found, what is expected, and what was probably meant.

import { fieldsOf, valueAt } from "../data/record.ts";
import {
  type Schema,
  type SchemaIssue,
  stepsOf,
  toJsonSchema,
  validate,
} from "../schema/schema.ts";
import type { ProblemReporter } from "./problem.ts";
import { count, oneOf, type Path, perhaps, show } from "../text/wording.ts";
import type { ProblemDescription } from "./field.ts";
import { alternativesOf } from "./shape.ts";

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
  report: ProblemReporter,
): T | undefined {
  const verdict = validate(schema, value);
  if (verdict.ok) return verdict.value;
  for (const issue of verdict.issues.flatMap(inUnion)) {
    const steps = stepsOf(issue);
    const unknown = listIn(issue, "keys");
    if (unknown.length === 0) {
      report([...path, ...steps], findingOf(issue, valueAt(value, steps)));
      continue;
    }
    const known = [...new Set(keysAt(toJsonSchema(schema), value, steps))];
    const finding = { found: `is not known to ${owner}`, wanted: oneOf(known) };
    for (const key of unknown) {
      report([...path, ...steps, key], { ...finding, hint: perhaps(key, known) }, "key");
    }
  }
  return undefined;
}

function findingOf(issue: SchemaIssue, value: unknown): ProblemDescription {
  const options = listIn(issue, "options").concat(listIn(issue, "values"));
  const isSecret = stepsOf(issue).at(-1) === "token" && typeof value === "string";
  const shown = isSecret ? `a text of ${count(value.length, "character")}` : show(value);
  const found = value === undefined ? "is missing" : `is ${shown}`;
  if (options.length === 0) return { found, ...wantedBy(issue.message) };
  const hint = typeof value === "string" ? perhaps(value, options) : undefined;
  return { found, wanted: oneOf(options), hint };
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

/** The keys that a JSON Schema allows for the object at a path. Alternatives for another `type` do not count. */
function keysAt(schema: unknown, value: unknown, [step, ...rest]: Path): string[] {
  return alternativesOf(schema).flatMap(({ properties, additionalProperties, items }) => {
    const type = valueAt(properties, ["type", "const"]);
    if (type !== undefined && type !== valueAt(value, ["type"])) return [];
    if (step === undefined) return Object.keys(fieldsOf(properties));
    const below = typeof step === "number"
      ? items
      : valueAt(properties, [step]) ?? additionalProperties;
    return keysAt(below, valueAt(value, [step]), rest);
  });
}
