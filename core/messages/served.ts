// What a box tells a client in its hello about the agent that the client follows: the types of messages that need the
// identity of a request (see ../contract/tags.ts). A box that says nothing has an agent without such types.

import type { AgentDefinition, Served } from "../contract/definition.ts";
import { fieldsOf } from "../data/record.ts";
import { type Schema, stepsOf, validate } from "../schema/schema.ts";
import { bodyFor } from "../schema/fields/message.ts";

/** What an agent of this type serves. */
export function servedBy(
  definition: Pick<AgentDefinition, "protocol" | "requests" | "queries" | "derived">,
): Served {
  if (definition.derived?.served !== undefined) return definition.derived.served;
  const requests = Object.keys(definition.requests ?? {});
  const queries = Object.keys(definition.queries ?? {});
  const numbered = [...requests, ...queries].filter((type) => {
    const schema = definition.protocol[type];
    return schema !== undefined && refusesId(schema, { type }) &&
      !refusesId(schema, { type, id: 1 });
  });
  return { requests, queries, numbered };
}

function refusesId(schema: Schema<unknown>, message: object): boolean {
  const result = validate(schema, bodyFor(schema, message));
  return !result.ok && result.issues.some((issue) => stepsOf(issue)[0] === "id");
}

/** Reads the field `serves` of a hello. What is missing or malformed counts as empty. */
export function readServed(value: unknown): Served {
  const names = (list: unknown) =>
    Array.isArray(list) ? list.filter((name) => typeof name === "string") : [];
  const { requests, queries, numbered } = fieldsOf(value);
  return { requests: names(requests), queries: names(queries), numbered: names(numbered) };
}
