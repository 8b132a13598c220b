// The index of an agent with `keyedBy`: a few fields of each entity, by which a list finds it.

import { pureCall, withinLimit } from "./time_limit.ts";
import { isPlainObject } from "../data/data.ts";

/** A value that an entity can be found by. */
export type IndexValue = string | number | boolean | null;

/** What `index` returns for an entity. A field that is undefined is left out. */
export type IndexFields = { readonly [field: string]: IndexValue | undefined };

/** How many fields an entity may have in the index, and how many characters a name or a value. */
export const indexLimits = { fields: 16, length: 1024 } as const;

/** What is wrong with the fields of an entity, or with those that a list asks for; undefined if nothing is. */
export function validateIndexFields(fields: unknown): string | undefined {
  if (typeof fields !== "object" || fields === null || !isPlainObject(fields)) {
    return "found no object, expected one such as { status }";
  }
  let count = 0;
  for (const field in fields) {
    const value = fields[field];
    if (++count > indexLimits.fields) return `it has more than ${indexLimits.fields} fields`;
    const length = Math.max(field.length, typeof value === "string" ? value.length : 0);
    if (length > indexLimits.length) {
      return `${
        field.slice(0, 100)
      } has ${length} characters, expected at most ${indexLimits.length}`;
    }
    if (typeof value === "string" || typeof value === "boolean" || Number.isFinite(value ?? 0)) {
      continue;
    }
    const found = typeof value === "number" ? value : `of type ${typeof value}`;
    return `${field} is ${found}, expected a string, a number, a boolean or null`;
  }
}

/** @throws {Error} if `index` throws for this state, or returns what no index can hold. */
export function indexFieldsOf(
  agent: { readonly type?: string; index?(durable: unknown): IndexFields },
  durable: unknown,
  key?: string,
): IndexFields {
  const fields = withinLimit(
    agent,
    pureCall("index", key),
    () => agent.index ? agent.index(durable) : {},
  );
  const problem = validateIndexFields(fields);
  if (problem === undefined) return fields;
  throw new TypeError(`Cannot use the result of index(): ${problem}`);
}

/** The fields that a new entity has in the index, as far as that can be told without attrs; undefined without an index. */
export function indexNamesOf(agent: {
  index?(durable: unknown): IndexFields;
  readonly "~entity"?: { durable(attrs: unknown): unknown };
}): string[] | undefined {
  try {
    return agent.index && Object.keys(indexFieldsOf(agent, agent["~entity"]?.durable({})));
  } catch {
    // No entity need ever have the initial state.
    return [];
  }
}
