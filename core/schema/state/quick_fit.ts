// A quick first test for the usual stored value: one that was written under the present schema, and so has its fields in
// the schema's order. If it passes, differences.ts would find no missing default and no misfit. If not, nothing is known.

import { differencesOf } from "./differences.ts";
import type { ObjectShape, ValueType } from "./value_type.ts";
import { isFields } from "../../data/data.ts";

export type Fit = (value: unknown) => boolean;

export function quickFitOf(type: ValueType): Fit {
  if (type.kind === "string") return (value) => typeof value === "string";
  if (type.kind === "number") return (value) => typeof value === "number" && !Number.isNaN(value);
  if (type.kind === "boolean") return (value) => typeof value === "boolean";
  if (type.kind === "literal") return (value) => type.values.includes(value);
  if (type.kind === "object" && typeof type.rest === "string") return objectFitOf(type);
  if (type.kind !== "array" || type.items.length > 0 || type.element === undefined) {
    return (value) => differencesOf(type, value).length === 0;
  }
  const fits = quickFitOf(type.element);
  return (value) => Array.isArray(value) && value.findIndex((each) => !fits(each)) < 0;
}

function objectFitOf({ fields }: ObjectShape): Fit {
  const parts = Array.from(
    fields,
    ([name, { type, isOptional }]) => ({ name, isOptional, fits: quickFitOf(type) }),
  );
  const leastCount = parts.findLastIndex(({ isOptional }) => !isOptional) + 1;
  return (value) => {
    if (!isFields(value)) return false;
    let count = 0;
    for (const name in value) {
      let part = parts[count++];
      while (part?.isOptional && part.name !== name) part = parts[count++];
      const stored = value[name];
      if (part?.name !== name || stored === undefined || !part.fits(stored)) return false;
    }
    return count >= leastCount;
  };
}
