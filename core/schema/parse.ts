// What a handler gets: the output of a schema, with the fields that the schema does not name. Most libraries drop those,
// but agents rely on them, as when one passes on a message of a newer sender.

import { isPlainObject } from "../data/data.ts";
import { fieldsOf } from "../data/record.ts";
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
  return verdict.ok ? { ok: true, value: restored(schema, value, verdict.value, false) } : verdict;
}

type Fields = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && isPlainObject(value);

/** The structure of a zod schema; empty for any other. Then each field that the output lacks counts as unnamed. */
export const structureOf = (schema: unknown): Fields =>
  fieldsOf(fieldsOf(fieldsOf(schema)._zod).def);

/** @param mayDiffer Whether a function may have put other parts in place of those of the input, as by sorting them. */
function restored(schema: unknown, input: unknown, output: unknown, mayDiffer: boolean): unknown {
  if (input === output || typeof input !== "object" || input === null) return output;
  const def = structureOf(schema);
  const accepts = (each: unknown) => validate(each as Schema<unknown>, input).ok;
  if (def.type === "catch" && !accepts(def.innerType)) return output;
  mayDiffer ||= isRewritten(def);
  const inner = Array.isArray(def.options) ? def.options.find(accepts) : innerOf(def);
  if (inner !== undefined) return restored(inner, input, output, mayDiffer);
  if (isObject(input) && isObject(output)) return restoredFields(def, input, output, mayDiffer);
  if (!Array.isArray(input) || !Array.isArray(output) || input.length !== output.length) {
    return output;
  }
  const isUnsure = (mayDiffer || def.type === undefined) && input.length > 1;
  if (isUnsure && !areInOrder(input, output)) return output;
  return output.map((each, at) =>
    restored(def.element ?? fieldsOf(def.items)[at], input[at], each, mayDiffer)
  );
}

/** The schema that reads the input for one that only wraps it. */
function innerOf(def: Fields): unknown {
  if (typeof def.getter === "function") return def.getter();
  return def.innerType ?? (structureOf(def.in).type === "transform" ? def.out : def.in);
}

function areInOrder(input: readonly unknown[], output: readonly unknown[]): boolean {
  const named = new Set(output.flatMap((each) => isObject(each) ? Object.keys(each) : []));
  return input.every((sent, at) =>
    isAlike(sent, output[at]) &&
    Object.keys(fieldsOf(sent)).every((name) => !named.has(name) || name in fieldsOf(output[at]))
  );
}

/** Whether all values that both have in the same place have the same text. */
function isAlike(sent: unknown, read: unknown): boolean {
  if (typeof sent !== "object" || typeof read !== "object" || sent === null || read === null) {
    return typeof sent === "object" || typeof read === "object" || String(sent) === String(read);
  }
  return Object.entries(sent).every(([name, part]) =>
    !Object.hasOwn(read, name) || isAlike(part, Reflect.get(read, name))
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

function restoredFields(def: Fields, input: Fields, output: Fields, mayDiffer: boolean): Fields {
  const shape = shapeOf(def);
  const namesAll = shape === undefined && def.type !== undefined && def.type !== "intersection";
  // In the order in which they were sent.
  const fields = Object.entries(input).flatMap(([name, sent]) => {
    if (!Object.hasOwn(output, name)) {
      return namesAll || Object.hasOwn(shape ?? {}, name) ? [] : [[name, sent]];
    }
    const schema = shape?.[name] ?? def.valueType ?? def.catchall;
    const read = output[name];
    return [[
      name,
      mayDiffer && !isAlike(sent, read) ? read : restored(schema, sent, read, mayDiffer),
    ]];
  });
  const added = Object.entries(output).filter(([name]) => !Object.hasOwn(input, name));
  return Object.fromEntries([...fields, ...added]);
}
