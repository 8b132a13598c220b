// Finds the messages of an agent with `keyedBy` whose schemas do not describe the key. A caller that
// follows such a schema is refused, and the compiler does not notice.

import { isWorkflow } from "../contract/is_workflow.ts";
import { ownFields } from "../schema/fields/message.ts";
import { inputNodeOf, restSchemaOf } from "../schema/fields/unknown.ts";
import { nodeOf } from "../schema/node_of.ts";
import type { AgentShape } from "./shape.ts";
import type { Keyless } from "../contract/definition.ts";

/** How many messages are named for one type of agent. */
const keylessMax = 20;

/** A lazy union may contain itself. */
const depthMax = 4;

/**
 * The messages of a type whose schemas lack a usable key. A schema that cannot be read is skipped.
 */
export function keylessIn(shape: AgentShape): readonly Keyless[] {
  const { keyedBy, on = {}, protocol = {}, asks = {}, derived: { keyless: known } = {} } = shape;
  if (known !== undefined) return known;
  // Ovid itself adds the key to a workflow's signals.
  if (keyedBy === undefined || ownFields.includes(keyedBy) || isWorkflow(shape)) return [];
  // An answer needs no key, since it goes to the entity that asked.
  const answers = Object.values(asks);
  return Object.keys(on).filter((type) => !answers.includes(type)).flatMap((type) => {
    const fault = faultOf(protocol[type], keyedBy, 0);
    return fault === undefined ? [] : [{ type, fault }];
  }).slice(0, keylessMax);
}

function faultOf(schema: unknown, field: string, depth: number): Keyless["fault"] | undefined {
  const node = inputNodeOf(schema);
  if (node.kind === "object") {
    const key = node.fields.get(field)?.schema ?? restSchemaOf(node, field);
    return key === undefined ? "missing" : isUnfit(key) ? "unfit" : undefined;
  }
  if ((node.kind !== "union" && node.kind !== "intersection") || depth === depthMax) {
    return undefined;
  }
  const faults = node.options.map((option) => faultOf(option, field, depth + 1));
  // Each option of a union needs the key, but only one part of an intersection.
  if (node.kind === "intersection" && faults.includes(undefined)) return undefined;
  return faults.includes("unfit") ? "unfit" : faults.find((fault) => fault !== undefined);
}

function isUnfit(key: unknown): boolean {
  const { kind, coerces, hasFallback } = nodeOf(key);
  return ["object", "array", "boolean"].includes(kind) && !coerces && !hasFallback;
}
