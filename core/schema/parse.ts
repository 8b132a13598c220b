// What a handler gets: the output of a schema, with the fields that the schema does not name. Most libraries drop those,
// but agents rely on them, as when one passes on a message of a newer sender.

import { type Fields, isFields, setProperty } from "../data/data.ts";
import { fieldsOf } from "../data/record.ts";
import { quickCheck, validateJson } from "./quick_check.ts";
import type { Schema, Validation } from "./schema.ts";
import { accepts, type SchemaNode } from "./node.ts";
import { zod4NodeOf } from "./node_of.ts";

/** Like `validate`, and keeps unnamed fields at every depth. The result may share parts with `value`. */
export function parseKeeping(schema: Schema<unknown>, value: unknown): Validation<unknown> {
  if (quickCheck(schema)(value)) return { ok: true, value };
  const verdict = validateJson(schema, value);
  return verdict.ok ? { ok: true, value: restored(schema, value, verdict.value, false) } : verdict;
}

/**
 * Restores to a schema's output the input's fields that the schema does not name. Below an opaque
 * schema, each field that the output lacks counts as unnamed.
 *
 * @param mayDiffer Whether a function may have replaced the input's parts, as by sorting them.
 */
function restored(schema: unknown, input: unknown, output: unknown, mayDiffer: boolean): unknown {
  if (input === output || typeof input !== "object" || input === null) return output;
  const node = zod4NodeOf(schema);
  const inner = innerOf(node, input);
  if (node.catches && !accepts(inner, input)) return output;
  mayDiffer ||= node.rewrites === true;
  if (inner !== undefined) return restored(inner, input, output, mayDiffer);
  if (isFields(input) && isFields(output)) return restoredFields(node, input, output, mayDiffer);
  if (!Array.isArray(input) || !Array.isArray(output) || input.length !== output.length) {
    return output;
  }
  const isUnsure = (mayDiffer || node.kind === "opaque") && input.length > 1;
  if (isUnsure && !areInOrder(input, output)) return output;
  const schemaAt = (at: number): unknown =>
    node.kind === "array" && (node.items.length > 0 ? node.items[at]?.schema : node.element);
  return output.map((each, at) => restored(schemaAt(at), input[at], each, mayDiffer));
}

/** The schema that reads the input for one that only wraps it. */
function innerOf(node: SchemaNode, input: unknown): unknown {
  if (node.kind === "union") return node.options.find((option) => accepts(option, input));
  if (node.kind === "lazy") return node.resolve();
  if (node.kind === "wrapper") return node.inner;
  if (!("input" in node)) return undefined;
  const first = zod4NodeOf(node.input);
  const isPreprocess = "output" in node && first.kind === "any" && first.rewrites;
  return isPreprocess ? node.output : node.input;
}

/** Whether each element of an output of the same length seems to be made of the input's element in its place. */
export function areInOrder(input: readonly unknown[], output: readonly unknown[]): boolean {
  const named = new Set(output.flatMap((each) => isFields(each) ? Object.keys(each) : []));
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

/** Whether a schema has read a field, and so has left it out of its output on purpose. */
function isNamed(node: SchemaNode, name: string): boolean {
  if (node.kind !== "object") return node.kind !== "opaque" && node.kind !== "intersection";
  return node.isRecord || node.fields.has(name);
}

function restoredFields(
  node: SchemaNode,
  input: Fields,
  output: Fields,
  mayDiffer: boolean,
): Fields {
  const fields: Fields = {};
  // In the order in which they were sent.
  for (const name of Object.keys(input)) {
    const sent = input[name];
    if (!Object.hasOwn(output, name)) {
      if (!isNamed(node, name)) setProperty(fields, name, sent);
      continue;
    }
    const schema = node.kind === "object" &&
      (node.fields.get(name)?.schema ?? node.signatures[0]?.value);
    const read = output[name];
    const isReplaced = mayDiffer && !isAlike(sent, read);
    setProperty(fields, name, isReplaced ? read : restored(schema, sent, read, mayDiffer));
  }
  for (const name of Object.keys(output)) {
    if (!Object.hasOwn(input, name)) setProperty(fields, name, output[name]);
  }
  return fields;
}
