// Drops the fields of a value that its schema does not name, and changes nothing else. Only the objects and arrays that
// lead to such a field are copied. A schema's output will not do: arktype keeps unknown fields, and an answer must leave
// without being transformed.

import { parseKeeping } from "../parse.ts";
import { quickCheck, validateJson } from "../quick_check.ts";
import { anything, type Schema, validate, type Validation } from "../schema.ts";
import { dropping } from "../trim_result.ts";
import {
  accepts,
  type ArrayNode,
  type ObjectNode,
  type SchemaNode,
  type UnionNode,
} from "../node.ts";
import { nodeOf, resolved } from "../node_of.ts";
import { isEqual } from "../../data/equal.ts";
import type { Fields } from "../../data/data.ts";

/** The parts of a definition that say how its schemas read values. */
export interface FieldRules {
  readonly unknownFields?: "drop" | "keep" | undefined;
}

/** The output of a schema, with or without unknown fields, as the definition says. It may share parts with `value`. */
export function parseBy(
  rules: FieldRules,
  schema: Schema<unknown>,
  value: unknown,
): Validation<unknown> {
  if (rules.unknownFields !== "drop") return parseKeeping(schema, value);
  if (quickCheck(schema)(value)) return { ok: true, value: dropUnknown(schema, value) };
  return validateBy(rules, schema, value);
}

/** A value that is about to be stored or sent: without its unknown fields, if the definition drops them. */
export const knownBy = <T>({ unknownFields }: FieldRules, schema: Schema<unknown>, value: T): T =>
  unknownFields === "drop" ? dropUnknown(schema, value) as T : value;

/**
 * Like {@linkcode parseBy}, for the input of pending work. Fields are dropped before a value is
 * stored. So it has an unknown field only if the code that stored it named or kept that field, and
 * the field stays.
 *
 * @param drop Drops unknown fields, as {@linkcode dropUnknown} does.
 */
export function parseStored<T>(
  rules: FieldRules,
  schema: Schema<unknown>,
  value: T,
  drop: (schema: Schema<unknown>, value: T) => unknown = dropUnknown,
): Validation<unknown> {
  if (rules.unknownFields !== "drop" || drop(schema, value) !== value) {
    return parseKeeping(schema, value);
  }
  return quickCheck(schema)(value) ? { ok: true, value } : validateJson(schema, value);
}

/** Like `validateJson`. With "drop", the output has no unknown fields even if the schema's library keeps them. */
export function validateBy(
  { unknownFields }: FieldRules,
  schema: Schema<unknown>,
  value: unknown,
): Validation<unknown> {
  // The whole value is judged first, so that a strict object still refuses it.
  const verdict = validateJson(schema, value);
  if (!verdict.ok || unknownFields !== "drop") return verdict;
  const { vendor } = schema["~standard"];
  const known = vendor === "arktype" || vendor === "ovid" ? dropUnknown(schema, value) : value;
  return known === value ? verdict : validate(schema, known);
}

/** A schema of Ovid's own that wraps those of a user. */
export interface WrappingSchema extends Schema<unknown> {
  /** Drops the unknown fields of a value. Returns the value itself if it has none. */
  readonly "~drop"?: ((value: unknown) => unknown) | undefined;
}

/**
 * The node that describes a schema's input. A schema that shows no structure has a `drop` function
 * instead.
 */
type InputNode =
  | Exclude<SchemaNode, { kind: "opaque" }>
  | { readonly kind: "own" | "opaque"; readonly drop: (value: Fields) => unknown };

// deno-lint-ignore ovid/pure -- Schemas never change, so this cache cannot influence a result.
const inputNodes = new WeakMap<object, InputNode>();

/** The node that names the fields of a schema's input, below its wrappers and pipes. */
export function inputNodeOf(schema: unknown = anything): InputNode {
  // Clients run this on Node 20, which lacks `getOrInsert`.
  let node = inputNodes.get(schema as object);
  if (node === undefined) inputNodes.set(schema as object, node = unwrap(schema as WrappingSchema));
  return node;
}

function unwrap(schema: WrappingSchema): InputNode {
  if (schema["~standard"]?.vendor === "ovid") {
    return schema["~drop"] ? { kind: "own", drop: schema["~drop"] } : { kind: "any" };
  }
  const node = nodeOf(schema);
  if (node.kind === "opaque") return opaqueNodeOf(schema);
  if (node.kind === "lazy") {
    const inner = resolved(node.resolve);
    return inner === anything ? opaqueNodeOf(schema) : inputNodeOf(inner);
  }
  if (!("inner" in node || "input" in node)) return node;
  const inner = inputNodeOf("inner" in node ? node.inner : node.input);
  if ("input" in node && ["any", "opaque"].includes(inner.kind)) return opaqueNodeOf(schema);
  // The schema around a literal may take other values.
  return inner.kind === "literal" ? node : inner;
}

/** The node of a schema that shows no structure. Only its output shows which fields it names. */
function opaqueNodeOf(schema: Schema<unknown>): InputNode {
  const dropper = dropping(schema);
  return { kind: "opaque", drop: (value) => dropByOutput(dropper, value) };
}

const hasParts = (value: unknown): value is Fields => typeof value === "object" && value !== null;

/** A value without its unknown fields; the value itself if it has none. It need not be valid. */
export function dropUnknown(schema: unknown, value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const node = inputNodeOf(schema);
  switch (node.kind) {
    case "object":
      return dropFromObject(node, value);
    case "array":
      return Array.isArray(value) ? dropFromArray(node, value) : value;
    case "union":
      return dropByAll(optionsFor(node, value as Fields), value);
    case "intersection":
      return dropByAll(node.options, value);
    case "dynamic":
      return dropUnknown(node.schemaFor(value), value);
    default:
      return "drop" in node ? node.drop(value as Fields) : value;
  }
}

/** The schema of a field that an object does not name, as in a record; undefined if the field is unknown. */
export function restSchemaOf({ signatures }: ObjectNode, name: string): unknown {
  const first = signatures[0];
  return (first?.isPattern ? signatures.find(({ key }) => accepts(key, name)) : first)?.value;
}

/** @param spared The fields that stay although the schema does not name them. */
export function dropFromObject(
  node: ObjectNode,
  value: unknown,
  spared?: readonly string[],
): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  let copy: Record<string, unknown> | undefined;
  for (const name in value) {
    const schema = node.fields.get(name)?.schema;
    const part = (value as Fields)[name];
    if (schema === undefined ? spared?.includes(name) : typeof part !== "object") continue;
    const reader = schema ?? restSchemaOf(node, name);
    const known = reader === undefined ? undefined : dropUnknown(reader, part);
    if (Object.is(known, part)) continue;
    copy ??= { ...value };
    if (known === undefined) delete copy[name];
    else copy[name] = known;
  }
  return copy ?? value;
}

function dropFromArray(node: ArrayNode, array: readonly unknown[]): readonly unknown[] {
  const { items, element, lastItems = [] } = node;
  const shared = items.length + lastItems.length === 0 ? inputNodeOf(element) : undefined;
  if (shared !== undefined && !kindsWithParts.includes(shared.kind)) return array;
  let copy: unknown[] | undefined;
  for (let at = 0; at < array.length; at++) {
    const known = shared?.kind === "object"
      ? dropFromObject(shared, array[at])
      : dropUnknown(items[at]?.schema ?? lastItems.at(at - array.length) ?? element, array[at]);
    if (!Object.is(known, array[at])) (copy ??= [...array])[at] = known;
  }
  return copy ?? array;
}

const kindsWithParts = ["object", "array", "union", "intersection", "dynamic", "own", "opaque"];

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

/**
 * The options of a union that may describe a value. A box does not validate questions and plain
 * messages, so one that fits no option still loses the fields that none of them names.
 */
export function optionsFor(union: UnionNode, value: Fields): readonly unknown[] {
  const options = union.options.filter((option) => mayDescribe(option, value));
  if (options.length <= 1) return options;
  const fits = (option: unknown) => accepts(option, value);
  const chosen = options.filter(union.isUnordered ? fits : (each) => hasTagOf(each, union, value));
  const first = chosen.length > 1 && !union.isUnordered ? chosen.find(fits) : undefined;
  if (first !== undefined) return [first];
  return chosen.length > 0 ? chosen : options;
}

/** The tag of a union, if it has one, mostly tells the option without a validation. */
function hasTagOf(option: unknown, { tag }: UnionNode, value: Fields): boolean {
  const node = inputNodeOf(option);
  if (typeof tag !== "string" || node.kind !== "object") return true;
  const schema = node.fields.get(tag)?.schema ?? anything;
  const field = inputNodeOf(schema);
  const isExact = field.kind === "literal" && !field.hasFallback;
  return isExact ? field.values.includes(value[tag]) : accepts(schema, value[tag]);
}

function mayDescribe(schema: unknown, value: Fields): boolean {
  const node = inputNodeOf(schema);
  if (node.kind === "union") return node.options.some((option) => mayDescribe(option, value));
  if (node.kind === (Array.isArray(value) ? "object" : "array")) return false;
  return node.kind === "any" || kindsWithParts.includes(node.kind);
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
  return known === value || isEqual(before, validate(schema, known)) ? known : value;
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
