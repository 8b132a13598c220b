// Finds out whether `upgrade` uses a field of an old state. Its result does not tell: `{ ...old, cents }` still has
// `euros`, whether or not `cents` was computed from that. So `upgrade` runs again, on copies in which the field differs.

import {
  copyData,
  dateAt,
  encodeData,
  type Fields,
  isFields,
  setProperty,
} from "../../data/data.ts";
import { mapValues } from "../../data/record.ts";
import { type SchemaPath, valuesAt } from "../state/paths.ts";

/**
 * - `converted`: the result depends on the value.
 * - `read`: the code reads the field, to no visible effect. It may parse it, drop it, or compare it with a constant.
 * - `ignored`: at most, the code copies it with all other fields.
 */
export type FieldUse = "converted" | "read" | "ignored";

export interface ProbedUpgrade {
  readonly old: Fields;
  /** Runs `upgrade`, which may change its argument. Returns a digest of the part of its result that the schema names. */
  readonly run: (old: Fields) => number;
  /** What `run` returns for `old`. */
  readonly result: number;
}

/** One near value, which most rules accept, and two far ones, which cross most thresholds. */
const variations = [
  { offset: 1, text: (text: string): string => `${text}x` },
  { offset: 1e9, text: (text: string): string => `1${text}` },
  { offset: -1e9, text: (): string => "" },
] as const;

/** How `upgrade` uses the field `name` of the objects at `parent`. */
export function useOf(
  { old, run, result }: ProbedUpgrade,
  parent: SchemaPath,
  name: string,
): FieldUse {
  const outcomeOf = (edit: (holder: Fields) => void): "same" | "differs" | "throws" => {
    const copy = copyData(old);
    for (const holder of new Set(valuesAt(copy, parent))) {
      if (isFields(holder) && Object.hasOwn(holder, name)) edit(holder);
    }
    try {
      return run(copy) === result ? "same" : "differs";
    } catch {
      return "throws";
    }
  };
  const without = outcomeOf((holder) => delete holder[name]);
  if (without === "differs") return "converted";
  const values = valuesAt(old, [...parent, name]);
  let hasRun = false;
  for (const variation of variations) {
    const others = values.map((value) => varied(value, variation));
    if (encodeData(others) === encodeData(values)) continue;
    const outcome = outcomeOf((holder) =>
      setProperty(holder, name, varied(holder[name], variation))
    );
    if (outcome === "differs") return "converted";
    hasRun ||= outcome === "same";
  }
  // Code that accepts no other value, as for an enum, cannot be shown to ignore this one.
  if (without === "throws") return hasRun ? "read" : "converted";
  let isRead = false;
  outcomeOf((holder) => {
    const value = holder[name];
    // A spread skips a field that is not enumerable.
    Object.defineProperty(holder, name, {
      enumerable: false,
      get(): unknown {
        isRead = true;
        return value;
      },
    });
  });
  return isRead ? "read" : "ignored";
}

/** A value of the same shape, with other simple values in it. */
function varied(value: unknown, variation: typeof variations[number]): unknown {
  const { offset, text } = variation;
  const vary = (part: unknown): unknown => varied(part, variation);
  if (typeof value === "string") return text(value);
  if (typeof value === "number") return value + offset;
  if (typeof value === "bigint") return value + BigInt(offset);
  if (typeof value === "boolean") return !value;
  if (value === null) return offset > 1 ? offset : text("");
  if (value instanceof Date) return dateAt(value.getTime() + 1000 * offset);
  if (value instanceof Uint8Array) return value.map((byte) => byte ^ 1);
  if (value instanceof Set) return new Set(Array.from(value, vary));
  if (value instanceof Map) return new Map(Array.from(value, ([key, part]) => [key, vary(part)]));
  if (Array.isArray(value)) return offset < 0 ? [] : value.map(vary);
  if (isFields(value)) return offset < 0 ? {} : mapValues(value, vary);
  return value;
}
