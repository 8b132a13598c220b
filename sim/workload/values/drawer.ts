// Draws values that schemas accept. A JSON Schema only guides the draw: it lacks refinements, and
// some libraries have none. So the schemas themselves validate each value, and their issues say
// which parts to replace.

import { withinLimit } from "../../../core/contract/time_limit.ts";
import type { Json } from "../../../core/data/data.ts";
import { bodyFor } from "../../../core/schema/fields/message.ts";
import { type Schema, toJsonSchema, validate } from "../../../core/schema/schema.ts";
import { attempts, type FieldValues } from "./attempts.ts";
import { findRemedies } from "./remedies.ts";
import { type DrawRule, fieldsOfRule, type Remedy } from "./rules.ts";
import type { ScalarSlot, ValueSupply } from "./scalars.ts";

/**
 * Draws a value that includes the `fixed` fields; if these have `type`, it is a message. Returns
 * undefined if no valid value was found.
 */
export type Drawer = (supply: ValueSupply, fixed?: FieldValues) => Json | undefined;

/** Makes a function that draws values by the first schema, and keeps those that all accept. */
export function drawerOf(schemas: readonly Schema<unknown>[]): Drawer {
  const root = ruleOf(schemas[0]);
  const remedies = new Map<Json | undefined, ReadonlyMap<string, Remedy>>();
  return (supply, fixed) => {
    const type = fixed?.type;
    const issuesOf = (value: Json) =>
      schemas.flatMap((schema) => {
        const verdict = withinLimit(
          {},
          { kind: "schema", name: "value" },
          () => validate(schema, type === undefined ? value : bodyFor(schema, value)),
        );
        return verdict.ok ? [] : verdict.issues;
      });
    // The search is cached across runs. It uses nothing of this run, so that the outcome of a seed
    // does not depend on earlier runs.
    const search = () =>
      findRemedies({ root, issuesOf, fixed: type === undefined ? undefined : { type } });
    const known = () => remedies.getOrInsertComputed(type, search);
    for (const { value, issues } of attempts({ root, fixed, issuesOf }, supply, known)) {
      if (issues.length === 0) return value;
    }
    return undefined;
  };
}

/** The number and text fields of a schema, except constants and enums. */
export function fieldsIn(schema: Schema<unknown> | undefined): ScalarSlot[] {
  return fieldsOfRule(ruleOf(schema));
}

function ruleOf(schema: Schema<unknown> | undefined): DrawRule | undefined {
  return schema && toJsonSchema(schema);
}
