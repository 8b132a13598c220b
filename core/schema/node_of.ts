// Reads one level of a schema by the reader for its library. The readers rely on internals, which any version of a library
// may change. So a schema that a reader fails on is opaque, like one of an unknown library, and still validates.

import { fieldsOf } from "../data/record.ts";
import { unlessThrown } from "../error.ts";
import { anything } from "./schema.ts";
import type { SchemaNode } from "./node.ts";
import { readArktype } from "./read_arktype.ts";
import { readValibot } from "./read_valibot.ts";
import { readZod } from "./read_zod.ts";
import { readZod3 } from "./read_zod_3.ts";

const opaque: SchemaNode = { kind: "opaque" };

// deno-lint-ignore ovid/pure -- Schemas never change, so this cache cannot influence a result.
const nodes = new WeakMap<object, SchemaNode>();

/** @param ifEarly The result if a getter names a schema that its module has not declared yet. */
export function nodeOf(schema: unknown, ifEarly: SchemaNode = opaque): SchemaNode {
  const known = nodes.get(schema as object);
  if (known !== undefined) return known;
  try {
    const node = read(schema);
    if (!partsOf(node).every(hasStandard)) return opaque;
    nodes.set(schema as object, node);
    return node;
  } catch (error) {
    return error instanceof ReferenceError ? ifEarly : opaque;
  }
}

/** For released rules that look only into zod 4. With more libraries, they would treat existing programs differently. */
export const zod4NodeOf = (schema: unknown): SchemaNode =>
  fieldsOf(schema)._zod === undefined ? opaque : nodeOf(schema);

/** The schema that a getter gives; one for any value if the getter fails. */
export function resolved(getter: () => unknown): unknown {
  return unlessThrown(() => getter()) ?? anything;
}

function read(schema: unknown): SchemaNode {
  if (schema === anything) return { kind: "any" };
  switch (fieldsOf(fieldsOf(schema)["~standard"]).vendor) {
    case "zod":
      return fieldsOf(schema)._zod === undefined ? readZod3(schema) : readZod(schema);
    case "valibot":
      return readValibot(schema);
    case "arktype":
      return readArktype(schema);
    default:
      return opaque;
  }
}

const hasStandard = (part: unknown): boolean => "~standard" in fieldsOf(part);

/** The schemas by which a node reads a value or its parts. */
export function partsOf(node: SchemaNode): readonly unknown[] {
  switch (node.kind) {
    case "object":
      return [
        ...Array.from(node.fields.values(), ({ schema }) => schema),
        ...node.signatures.flatMap(({ key, value }) => [key, value]),
      ];
    case "array":
      // Without items, a missing element more likely has a new name than the tuple is empty.
      return node.items.length > 0 ? node.items.map(({ schema }) => schema) : [node.element];
    case "Map":
      return [node.key, node.value];
    case "Set":
      return [node.element];
    case "union":
    case "intersection":
      return node.options;
    case "wrapper":
      return [node.inner];
    case "pipe":
    case "codec":
      return [node.input, node.output];
    case "transform":
      return [node.input];
    default:
      return [];
  }
}
