// What a handler gets: the output of a schema, with the fields that the schema does not name. Most libraries drop those,
// but agents rely on them, as when one passes on a message of a newer sender.

import { isPlainObject } from "./data/data.ts";
import { fieldsOf } from "./data/record.ts";
import type { QuickChecks } from "./quick_check.ts";
import { type Schema, validate, type Validation } from "./schema.ts";

/** Like `validate`, and keeps unnamed fields at every depth. The result may share parts with `value`. */
export function parseKeeping(
  schema: Schema<unknown>,
  value: unknown,
  quick?: QuickChecks,
): Validation<unknown> {
  if (quick?.of(schema)(value)) return { ok: true, value };
  const verdict = validate(schema, value);
  return verdict.ok ? { ok: true, value: restored(schema, value, verdict.value) } : verdict;
}

type Fields = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && isPlainObject(value);

/** The structure of a zod schema; empty for any other. Then each field that the output lacks counts as unnamed. */
export const structureOf = (schema: unknown): Fields =>
  fieldsOf(fieldsOf(fieldsOf(schema)._zod).def);

function restored(schema: unknown, input: unknown, output: unknown): unknown {
  if (input === output || typeof input !== "object" || input === null) return output;
  const def = structureOf(schema);
  const accepts = (each: unknown) => validate(each as Schema<unknown>, input).ok;
  if (def.type === "catch" && !accepts(def.innerType)) return output;
  if (def.innerType !== undefined) return restored(def.innerType, input, output);
  if (typeof def.getter === "function") return restored(def.getter(), input, output);
  if (Array.isArray(def.options)) return restored(def.options.find(accepts), input, output);
  if (isObject(input) && isObject(output)) return restoredFields(def, input, output);
  const isSameList = Array.isArray(input) && Array.isArray(output) &&
    input.length === output.length;
  if (!isSameList || isRewritten(def)) return output;
  return output.map((each, at) =>
    restored(def.element ?? fieldsOf(def.items)[at], input[at], each)
  );
}

/** Whether a function has made the output, so that its parts need not be those of the input. */
export function isRewritten({ type, checks }: Fields): boolean {
  return type === "pipe" || type === "transform" ||
    (Array.isArray(checks) && checks.some((check) => structureOf(check).check === "overwrite"));
}

/** The schemas of an object's fields, before any function rewrites it. */
export function shapeOf(def: Fields): Fields | undefined {
  if (def.type !== "pipe") return def.shape as Fields | undefined;
  return shapeOf(structureOf(def.in)) ?? shapeOf(structureOf(def.out));
}

function restoredFields(def: Fields, input: Fields, output: Fields): Fields {
  const shape = shapeOf(def);
  const namesAll = shape === undefined && def.type !== undefined && def.type !== "intersection";
  // In the order in which they were sent.
  const fields = Object.entries(input).flatMap(([name, sent]) => {
    if (!Object.hasOwn(output, name)) {
      return namesAll || Object.hasOwn(shape ?? {}, name) ? [] : [[name, sent]];
    }
    const schema = shape?.[name] ?? def.valueType ?? def.catchall;
    return [[name, isRewritten(def) ? output[name] : restored(schema, sent, output[name])]];
  });
  const added = Object.entries(output).filter(([name]) => !Object.hasOwn(input, name));
  return Object.fromEntries([...fields, ...added]);
}
