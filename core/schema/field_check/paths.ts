// Paths such as `lines[].units`. A path stands for a field in every element of the collections on its way.

import { ownField } from "../state/value_type.ts";
import { isFields } from "../../data/data.ts";

/** The step to each element of an array or a Set, and to each value of a Map or a record. */
export const each: unique symbol = Symbol("each");

export type Step = string | typeof each;
export type Path = readonly Step[];

export function formatPath(path: Path): string {
  return path.map((step, at) => step === each ? "[]" : at === 0 ? step : `.${step}`).join("");
}

export function parsePath(text: string): Path {
  return (text.match(/\[\]|[^.[\]]+/g) ?? []).map((step) => step === "[]" ? each : step);
}

/** Whether `path` is `outer`, or a path into it. */
export const isWithin = (path: string, outer: string): boolean =>
  path === outer || path.startsWith(`${outer}.`) || path.startsWith(`${outer}[`);

export const isCollection = (
  value: unknown,
): value is unknown[] | Set<unknown> | Map<unknown, unknown> =>
  Array.isArray(value) || value instanceof Set || value instanceof Map;

/** The defined values one step below `values`. */
export function valuesBelow(values: readonly unknown[], step: Step): unknown[] {
  return values.flatMap((value) => {
    if (isFields(value)) return step === each ? Object.values(value) : [ownField(value, step)];
    if (Array.isArray(value) && step !== each) return [value[Number(step)]];
    return step === each && isCollection(value) ? [...value.values()] : [];
  }).filter((value) => value !== undefined);
}

export const valuesAt = (state: unknown, path: Path): unknown[] =>
  path.reduce<unknown[]>(valuesBelow, [state]);
