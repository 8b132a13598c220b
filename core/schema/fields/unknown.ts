// Drops the fields of a value that its schema does not name, and changes nothing else. Only the objects and arrays that
// lead to such a field are copied.

import { fieldsOf } from "../../data/record.ts";
import { parseKeeping } from "../parse.ts";
import type { QuickChecks } from "../quick_check.ts";
import { type Schema, validate, type Validation } from "../schema.ts";
import { type ObjectOutline, outlineOf, type UnionOutline } from "./outline.ts";
import { isEqual } from "../trim_result.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The parts of a definition that say how its schemas read values. */
export interface FieldRules {
  readonly unknownFields?: "drop" | "keep" | undefined;
  readonly "~quick"?: QuickChecks | undefined;
}

/** The output of a schema, with or without unknown fields, as the definition says. It may share parts with `value`. */
export function parseBy(
  { unknownFields, "~quick": quick }: FieldRules,
  schema: Schema<unknown>,
  value: unknown,
): Validation<unknown> {
  if (unknownFields !== "drop") return parseKeeping(schema, value, quick);
  if (quick?.of(schema)(value)) return { ok: true, value: dropUnknown(schema, value) };
  return validateBy({ unknownFields }, schema, value);
}

/** Like `validate`. With "drop", the output has no unknown fields even if the schema's library keeps them. */
export function validateBy(
  { unknownFields }: FieldRules,
  schema: Schema<unknown>,
  value: unknown,
): Validation<unknown> {
  // The whole value is judged first, so that a strict object still refuses it.
  const verdict = validate(schema, value);
  if (!verdict.ok || unknownFields !== "drop") return verdict;
  const { vendor } = schema["~standard"];
  const known = vendor === "arktype" || vendor === "ovid" ? dropUnknown(schema, value) : value;
  return known === value ? verdict : validate(schema, known);
}

const hasParts = (value: unknown): value is Fields => typeof value === "object" && value !== null;

/** A value without its unknown fields; the value itself if it has none. It need not be valid. */
export function dropUnknown(schema: unknown, value: unknown): unknown {
  if (!hasParts(value)) return value;
  const outline = outlineOf(schema);
  switch (outline.kind) {
    case "scalar":
    case "any":
      return value;
    case "object":
      return dropFromObject(outline, value);
    case "array":
      return Array.isArray(value) ? dropFromElements(outline.element, value) : value;
    case "tuple":
      if (!Array.isArray(value)) return value;
      return mapElements(
        value,
        (each, at) => dropUnknown(outline.elementAt(at, value.length), each),
      );
    case "union":
      return dropByAll(optionsFor(outline, value), value);
    case "intersection":
      return dropByAll(outline.parts, value);
    case "lazy":
      return dropUnknown(outline.schemaFor(value), value);
    case "own":
      return outline.drop(value);
    case "opaque":
      return dropByOutput(outline.schema, value);
  }
}

/** @param spared The fields that stay although the schema does not name them. */
export function dropFromObject(
  { fields, restFor }: Pick<ObjectOutline, "fields" | "restFor">,
  value: unknown,
  spared?: readonly string[],
): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  let copy: Record<string, unknown> | undefined;
  for (const name in value) {
    const schema = fields.get(name);
    const part = (value as Fields)[name];
    if (schema === undefined ? spared?.includes(name) : typeof part !== "object") continue;
    const reader = schema ?? restFor(name);
    const known = reader === undefined ? undefined : dropUnknown(reader, part);
    if (Object.is(known, part)) continue;
    copy ??= { ...value };
    if (known === undefined) delete copy[name];
    else copy[name] = known;
  }
  return copy ?? value;
}

function dropFromElements(schema: unknown, elements: readonly unknown[]): readonly unknown[] {
  const outline = outlineOf(schema);
  if (outline.kind === "scalar") return elements;
  if (outline.kind === "object") {
    return mapElements(elements, (each) => dropFromObject(outline, each));
  }
  return mapElements(elements, (each) => dropUnknown(schema, each));
}

/** Like `map`, but returns the array itself if no element changes. */
function mapElements(
  elements: readonly unknown[],
  change: (element: unknown, at: number) => unknown,
): readonly unknown[] {
  let copy: unknown[] | undefined;
  for (let at = 0; at < elements.length; at++) {
    const changed = change(elements[at], at);
    if (!Object.is(changed, elements[at])) (copy ??= [...elements])[at] = changed;
  }
  return copy ?? elements;
}

/** A box does not validate answers. One that fits no option still loses the fields that none of them names. */
function optionsFor({ parts, choose }: UnionOutline, value: Fields): readonly unknown[] {
  const options = parts.filter((option) => mayDescribe(option, value));
  const chosen = options.length > 1 ? choose(options, value) : options;
  return chosen.length > 0 ? chosen : options;
}

function mayDescribe(schema: unknown, value: Fields): boolean {
  const outline = outlineOf(schema);
  if (outline.kind === "union") return outline.parts.some((part) => mayDescribe(part, value));
  if (outline.kind === "tuple") return Array.isArray(value);
  return outline.kind !== "scalar" && outline.kind !== (Array.isArray(value) ? "object" : "array");
}

/** Keeps the fields that any of the schemas names. */
export function dropByAll(schemas: readonly unknown[], value: unknown): unknown {
  const results = schemas.map((schema) => dropUnknown(schema, value));
  return results.length > 1 ? restricted(value, results) : results[0] ?? value;
}

/** A field that the output lacks may have been renamed. So fields are dropped only if the output stays the same. */
function dropByOutput(schema: Schema<unknown>, value: Fields): unknown {
  const before = validate(schema, value);
  const known = before.ok ? restricted(value, [before.value]) : value;
  return known === value || isEqual(before, validate(schema, known), false) ? known : value;
}

/** A value with only the fields that one of `models` has in the same place. */
function restricted(value: unknown, models: readonly unknown[]): unknown {
  if (!hasParts(value) || models.includes(value)) return value;
  const objects = models.filter(hasParts);
  if (objects.length === 0) return value;
  const partAt = (part: unknown, name: string | number): unknown =>
    restricted(part, objects.map((model) => model[name]));
  if (Array.isArray(value)) return mapElements(value, partAt);
  const all = Object.entries(value);
  const kept = all.filter(([name]) => objects.some((model) => Object.hasOwn(model, name)))
    .map(([name, part]) => [name, partAt(part, name)] as const);
  const isWhole = kept.length === all.length && kept.every(([name, part]) => part === value[name]);
  return isWhole ? value : Object.fromEntries(kept);
}

/** The path of the first field of `value` that is missing in `known`, which {@linkcode dropUnknown} has made of it. */
export function firstDropped(value: unknown, known: unknown): (string | number)[] {
  if (!hasParts(value) || known === undefined) return [];
  const kept = (name: string): unknown =>
    Object.hasOwn(fieldsOf(known), name) ? fieldsOf(known)[name] : undefined;
  const name = Object.keys(value).find((name) => value[name] !== kept(name));
  if (name === undefined) return [];
  return [Array.isArray(value) ? Number(name) : name, ...firstDropped(value[name], kept(name))];
}
