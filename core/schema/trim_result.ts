// Reduces a result, such as a database row, to the JSON that its schema needs. A stored result is parsed again at each
// use, so the schema's output will not always do: a transform would run twice. Standard Schema does not list the fields of
// a schema, so this makes several candidates, and takes one that parses to the same output as the whole result.

import { dataDepthMax, dataLengthMax, isPlainObject } from "../data/data.ts";
import { isFarLongerWithoutStrings } from "../data/least_length.ts";
import { fieldsOf } from "../data/record.ts";
import { unlessThrown } from "../error.ts";
import { declaredSchemaOf, type Schema, validate } from "./schema.ts";
import { isEqual } from "../data/equal.ts";

/**
 * The result without the fields that the schema drops; undefined if the schema refuses it, or needs what cannot be stored.
 *
 * @param store Copies a candidate, and throws if it cannot be stored.
 */
export function trimResult<T>(
  declared: Schema<unknown>,
  result: unknown,
  store: (candidate: unknown) => T,
): { readonly value: T } | undefined {
  const schema = dropping(declaredSchemaOf(declared));
  const whole = validate(schema, result);
  if (!whole.ok) return undefined;
  // Making a candidate from a huge value could fill the memory.
  if ([whole.value, result].every((each) => isFarLongerWithoutStrings(each, dataLengthMax))) {
    return undefined;
  }
  // Arktype's output keeps the classes of the objects that it has checked field by field.
  const ignoresClasses = schema["~standard"].vendor === "arktype";
  const candidates = [
    () => fieldsInOutput(result, whole.value, 0),
    () => fieldsReadBy(schema, result),
    () => whole.value,
  ];
  for (const candidate of candidates) {
    try {
      const value = store(candidate());
      const parsed = validate(schema, store(value));
      if (parsed.ok && isEqual(parsed.value, whole.value, { ignoresClasses })) return { value };
    } catch {
      // This candidate cannot be stored.
    }
  }
}

/** Arktype keeps undeclared fields unless it is told otherwise. */
export function dropping(schema: Schema<unknown>): Schema<unknown> {
  const { onDeepUndeclaredKey: derive } = fieldsOf(schema);
  if (typeof derive !== "function") return schema;
  // Arktype refuses a union whose branches it could then not tell apart.
  return unlessThrown(() => derive.call(schema, "delete")) ?? schema;
}

/** Whether a value is an array, or an object whose content is its fields. */
function hasFields(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null && !ArrayBuffer.isView(value) &&
    !(value instanceof Date || value instanceof Map || value instanceof Set);
}

/** The text from which a schema that coerces gets a Date or a bigint back. */
function asJson(value: unknown): unknown {
  if (value instanceof Date) return value.toJSON();
  return typeof value === "bigint" ? String(value) : value;
}

function requireDepth(depth: number): void {
  if (depth > dataDepthMax) throw new RangeError("Cannot trim a result with a cycle");
}

/** The fields of the result that the output has too. */
function fieldsInOutput(result: unknown, output: unknown, depth: number): unknown {
  requireDepth(depth);
  if (!hasFields(result)) return asJson(result);
  // A schema may coerce an instance, such as a Decimal, to a string or a number.
  if (!hasFields(output)) return Array.isArray(result) || isPlainObject(result) ? result : output;
  const partAt = (key: string | number) => fieldsInOutput(result[key], output[key], depth + 1);
  if (Array.isArray(result)) return Array.from(result, (_, index) => partAt(index));
  return Object.fromEntries(Object.keys(output).map((key) => [key, partAt(key)]));
}

/** The fields that the schema looks at. They differ from those of the output if a transform renames or combines them. */
function fieldsReadBy(schema: Schema<unknown>, result: unknown): unknown {
  const { view, copy } = track(result, 0);
  // Not by `validate`, which reads every field to measure the value.
  const verdict = schema["~standard"].validate(view);
  if (verdict instanceof Promise) verdict.catch(() => {});
  // A part that the schema passes on unread, as z.unknown() does, is needed in full.
  readAll(fieldsOf(verdict).value, 0);
  return copy();
}

function readAll(value: unknown, depth: number): void {
  requireDepth(depth);
  if (hasFields(value)) Object.values(value).forEach((part) => readAll(part, depth + 1));
}

interface Tracked {
  /** Stands for the value, and records which fields are read. */
  readonly view: unknown;
  /** The fields that were read so far. */
  copy(): unknown;
}

function track(value: unknown, depth: number): Tracked {
  requireDepth(depth);
  if (!hasFields(value)) return { view: value, copy: () => asJson(value) };
  if (Array.isArray(value)) {
    const items = Array.from(value, (item) => track(item, depth + 1));
    return { view: items.map(({ view }) => view), copy: () => items.map(({ copy }) => copy()) };
  }
  const read = new Map<string, Tracked>();
  // A proxy of the value itself could not replace the fields of a frozen object.
  const view = new Proxy(Object.fromEntries(Object.keys(value).map((key) => [key, null])), {
    has: (_, key) => key in value,
    get(_, key) {
      const part: unknown = Reflect.get(value, key);
      if (typeof key === "symbol" || typeof part === "function") return part;
      return read.getOrInsertComputed(key, () => track(part, depth + 1)).view;
    },
  });
  const copy = () => Object.fromEntries(Array.from(read, ([key, part]) => [key, part.copy()]));
  return { view, copy };
}
