// Draws values until a schema accepts one: first whole values, and then repairs of the last one, in
// which the refused parts are replaced.

import type { Json } from "../../../core/data/data.ts";
import { pick } from "../../../core/random.ts";
import { type SchemaIssue, stepsOf } from "../../../core/schema/schema.ts";
import type { Path } from "../../../core/text/wording.ts";
import { drawByRule, type DrawRule, type Leaf, type Remedy } from "./rules.ts";
import { drawNumber, drawText, type ValueSupply } from "./scalars.ts";

export type FieldValues = { readonly [field: string]: Json };

/** The schema for which values are drawn. */
export interface DrawTarget {
  /** The JSON Schema; undefined if the schema's library cannot produce one. */
  readonly root: DrawRule | undefined;
  /** The fields that every drawn value must have. */
  readonly fixed: FieldValues | undefined;
  issuesOf(value: Json): readonly SchemaIssue[];
}

export interface DrawnValue {
  readonly value: Json;
  readonly issues: readonly SchemaIssue[];
  /** The leaves of the last value that was drawn whole. */
  readonly leaves: readonly Leaf[];
}

/** How many values are drawn whole, and how often the last one is then repaired. */
const tries = { whole: 20, repairs: 40 };

/**
 * Yields each value that is tried, and ends after the first that the schema accepts.
 *
 * @param remedies Called only once the first value has been refused.
 */
export function* attempts(
  target: DrawTarget,
  supply: ValueSupply,
  remedies: () => ReadonlyMap<string, Remedy>,
): Generator<DrawnValue> {
  const { root } = target;
  let value: Json = null;
  let issues: readonly SchemaIssue[] = [];
  let leaves: Leaf[] = [];
  for (let turn = 0; turn < tries.whole + tries.repairs; turn++) {
    const known = turn > 0 && remedies().size > 0 ? remedies() : undefined;
    if (turn === 0 || ((root ?? known) !== undefined && turn < tries.whole)) {
      value = drawByRule(root ?? {}, supply, { remedies: known, leaves: leaves = [] });
    } else for (const issue of issues) value = repaired(value, stepsOf(issue), supply);
    value = withFixed(target, value);
    issues = target.issuesOf(value);
    yield { value, issues, leaves };
    if (issues.length === 0) return;
  }
}

export const withFixed = ({ fixed }: DrawTarget, value: Json): Json =>
  fixed === undefined ? value : { ...fixed, ...objectIn(value), ...fixed };

const objectIn = (value: Json | undefined) =>
  (typeof value === "object" && !Array.isArray(value) ? value ?? {} : {}) as FieldValues;

/** A copy of `value` with a random value of any type at `path`. */
function repaired(value: Json, path: Path, supply: ValueSupply): Json {
  return replaced(value, path, (name) => {
    const scalars = [
      drawText({ name, type: "string", rule: {} }, supply),
      drawNumber({ name, type: "integer", rule: {} }, supply),
    ];
    return pick<Json>(supply.random, [...scalars, supply.random() < 0.5, [], {}, null]) ?? null;
  });
}

/** A copy of `value` with the result of `partOf` at `path`. `partOf` gets the field's name. */
export function replaced(
  value: Json | undefined,
  [step, ...rest]: Path,
  partOf: (field: string) => Json,
  field = "",
): Json {
  if (step === undefined) return partOf(field);
  if (Array.isArray(value)) {
    return value.map((each, index) => index === step ? replaced(each, rest, partOf, field) : each);
  }
  const fields = objectIn(value);
  return { ...fields, [step]: replaced(fields[step], rest, partOf, String(step)) };
}
