// Finds a schema that would change a key, as `z.string().toLowerCase()` does. A message goes to its entity and its shard by
// the key that was sent, so "Ann" and "ann" stay two entities, against the author's wish.

import { fieldsOf } from "../data/record.ts";
import { type Schema, validate } from "../schema/schema.ts";
import type { AgentShape } from "./shape.ts";
import type { ObjectNode, SchemaNode } from "../schema/node.ts";
import { partsOf, zod4NodeOf } from "../schema/node_of.ts";
import { entityKeyOf } from "../contract/entity_key.ts";

const samples = [
  " Ann ",
  "Ann",
  "A-b_c.d e/E\u0301",
  "Ann@Example.com",
  "0A1B2C3D-4e5f-4a6b-8c7d-9e0f1a2b3c4d",
  "007",
  7,
  -1.5,
  "x".repeat(300),
  undefined,
];

/** What the first such schema of an agent with `keyedBy` does; undefined if none is found. */
export function keyChangeOf(
  { keyedBy, on = {}, protocol = {}, asks = {}, derived: { keyChange: known } = {} }: AgentShape,
): string | undefined {
  if (keyedBy === undefined || known !== undefined) return known;
  for (const type of Object.keys(on).filter((type) => !Object.values(asks).includes(type))) {
    const [change] = schemasOfField(protocol[type], keyedBy).flatMap((schema) =>
      changeBy(schema) ?? []
    );
    if (change !== undefined) return `protocol.${type} ${change}`;
  }
}

/** Valibot has the fields of an object in `entries`, and zod 3 in `shape`. */
function schemasOfField(schema: unknown, field: string): Schema<unknown>[] {
  const node = zod4NodeOf(schema);
  if ("options" in node || "inner" in node) {
    return partsOf(node).flatMap((part) => schemasOfField(part, field));
  }
  const { entries, shape } = fieldsOf(schema);
  const found = objectIn(node)?.fields.get(field)?.schema ?? fieldsOf(entries ?? shape)[field];
  return found === undefined ? [] : [found as Schema<unknown>];
}

/** The first object of a pipe. */
function objectIn(node: SchemaNode): ObjectNode | undefined {
  if ("input" in node) return partsOf(node).map(zod4NodeOf).map(objectIn).find(Boolean);
  return node.kind === "object" && !node.isRecord ? node : undefined;
}

function changeBy(schema: Schema<unknown>): string | undefined {
  let isTried = false;
  for (const sample of samples) {
    const verdict = validate(schema, sample);
    isTried ||= verdict.ok;
    if (!verdict.ok || entityKeyOf(verdict.value) === entityKeyOf(sample)) continue;
    // To coerce a missing key is not to give it a default.
    if (sample === undefined && zod4NodeOf(schema).coerces) continue;
    if (sample === undefined) return "has a default for the key";
    const [from, to] = [sample, verdict.value].map((key) =>
      JSON.stringify(String(key).slice(0, 40))
    );
    return `would turn the key ${from} into ${to}`;
  }
  return !isTried && zod4NodeOf(schema).rewrites ? "transforms the key" : undefined;
}
