// Draws values that schemas accept. A JSON Schema only guides the draw: it lacks refinements, and some libraries have
// none. So the schemas themselves judge each value, and their complaints say which parts to replace.

import { withinLimit } from "../../../core/contract/time_limit.ts";
import type { Json } from "../../../core/data/data.ts";
import { bodyFor } from "../../../core/schema/fields/message.ts";
import { type Schema, toJsonSchema, validate } from "../../../core/schema/schema.ts";
import { attempts, type Fields } from "./attempts.ts";
import { findRemedies } from "./remedies.ts";
import { fieldsOfRule, type Remedy, type Rule } from "./rules.ts";
import type { Field, Supply } from "./scalars.ts";

/** Draws a value, with these fields if any are given, and so a message if they have `type`; undefined if it has found none. */
export type Drawer = (supply: Supply, fixed?: Fields) => Json | undefined;

/** Draws by the first schema what all of them accept. */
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
    // The search knows nothing of this run, so a seed does not depend on the runs before it.
    const search = () =>
      findRemedies({ root, issuesOf, fixed: type === undefined ? undefined : { type } });
    const known = () => remedies.getOrInsertComputed(type, search);
    for (const { value, issues } of attempts({ root, fixed, issuesOf }, supply, known)) {
      if (issues.length === 0) return value;
    }
    return undefined;
  };
}

/** The places of a schema for numbers and texts that it does not list. */
export function fieldsIn(schema: Schema<unknown> | undefined): Field[] {
  return fieldsOfRule(ruleOf(schema));
}

function ruleOf(schema: Schema<unknown> | undefined): Rule | undefined {
  return schema && toJsonSchema(schema);
}
