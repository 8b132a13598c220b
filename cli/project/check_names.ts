// The warnings of `ovid check` about the few names that a message or its fields cannot have.

import type { ProblemDescription } from "../../core/config/field.ts";
import type { AgentShape } from "../../core/config/shape.ts";
import { quote } from "../../core/text/wording.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { type Schema, toJsonSchema } from "../../core/schema/schema.ts";

const isReserved = (name: string): boolean => name.startsWith("ovid.");

/**
 * Checks the names in requests, queries and their answers. Other messages are skipped, since Ovid's
 * own agents use reserved names for them.
 */
export function unusableNames(type: string, shape: AgentShape): ProblemDescription[] {
  const served = Object.entries({ ...shape.requests, ...shape.queries }).flat();
  return Object.entries(shape.protocol ?? {}).filter(([name]) => served.includes(name))
    .flatMap(([name, schema]) =>
      problemsOf(name, schema).map((problem) => ({
        found: `is ${quote(type)}, whose message ${quote(name)} ${problem}`,
        wanted: "",
        hint: "Choose another name",
      }))
    );
}

function problemsOf(message: string, schema: Schema<unknown>): string[] {
  if (isReserved(message)) return ['has the reserved prefix "ovid."'];
  const { properties, required } = toJsonSchema(schema) ?? {};
  return Object.entries(fieldsOf(properties)).flatMap(([field, described]) => {
    if (isReserved(field)) return `has a field ${quote(field)} with the reserved prefix "ovid."`;
    if (field === "type" && !allows(described, message)) {
      return 'has its own field "type", where Ovid puts the name of the message';
    }
    const isInherited = field in Object.prototype && ![required].flat().includes(field);
    return isInherited ? `has an optional field ${quote(field)}, which every object inherits` : [];
  });
}

/** Whether a JSON Schema may accept this text. */
function allows(schema: unknown, text: string): boolean {
  const { type = "string", const: only = text, enum: choices } = fieldsOf(schema);
  return [type].flat().includes("string") && [choices ?? only].flat().includes(text);
}
