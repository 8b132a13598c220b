// Paths such as `lines[].units`. A path stands for a field in every element of the collections on its way.

import { isFields } from "../../data/data.ts";
import { ownValue } from "../../data/record.ts";

/** The step to each element of an array or a Set, and to each value of a Map or a record. */
export const anyElement: unique symbol = Symbol("anyElement");

export type PathSegment = string | typeof anyElement;
export type SchemaPath = readonly PathSegment[];

export function formatPath(path: SchemaPath): string {
  return path.map((step, at) => step === anyElement ? "[]" : at === 0 ? step : `.${step}`).join("");
}

export function parsePath(text: string): SchemaPath {
  return (text.match(/\[\]|[^.[\]]+/g) ?? []).map((step) => step === "[]" ? anyElement : step);
}

/** Whether `path` is `outer`, or a path into it. */
export const isWithin = (path: string, outer: string): boolean =>
  path === outer || path.startsWith(`${outer}.`) || path.startsWith(`${outer}[`);

export const isCollection = (
  value: unknown,
): value is unknown[] | Set<unknown> | Map<unknown, unknown> =>
  Array.isArray(value) || value instanceof Set || value instanceof Map;

/** The defined values one step below `values`. */
export function valuesBelow(values: readonly unknown[], step: PathSegment): unknown[] {
  return values.flatMap((value) => {
    if (isFields(value)) {
      return step === anyElement ? Object.values(value) : [ownValue(value, step)];
    }
    if (Array.isArray(value) && step !== anyElement) return [value[Number(step)]];
    return step === anyElement && isCollection(value) ? [...value.values()] : [];
  }).filter((value) => value !== undefined);
}

export const valuesAt = (state: unknown, path: SchemaPath): unknown[] =>
  path.reduce<unknown[]>(valuesBelow, [state]);
