// The usual whole value that a handler stores: JSON that its schema accepts as it is. The compiled passes recognize one in
// a fraction of the time that an update takes, which has to judge each field against the stored one.

import type { Fields } from "../../data/data.ts";
import { isEqual } from "../../data/equal.ts";
import { findLoss } from "../../data/loss.ts";
import { isObject } from "../../data/record.ts";
import { checkedCopy, validateJson } from "../quick_check.ts";
import type { Schema } from "../schema.ts";

/**
 * The JSON of a value with its defaults, in the order of the schema. Undefined at any doubt: if the schema refuses,
 * drops or changes a part, or a store would write it otherwise.
 */
export function plainJsonOf(schema: Schema<unknown>, given: Fields): string | undefined {
  const copy = checkedCopy(schema, given, 1);
  if (copy === undefined || copy.hasTrimmed) return undefined;
  const verdict = validateJson(schema, copy.value);
  if (!verdict.ok) return undefined;
  const parsed = verdict.value as Fields;
  for (const name in parsed) {
    const value = given[name];
    const isPlain = value === undefined
      ? isPlainDefault(parsed[name])
      : isObject(value)
      ? isEqual(value, parsed[name], exactly) && findLoss(value, parsed[name]) === undefined
      : value === parsed[name];
    if (!isPlain) return undefined;
  }
  for (const name in given) if (parsed[name] === undefined) return undefined;
  const json = JSON.stringify(parsed);
  // A store wraps an object that has a key with a dollar sign.
  return json.includes('"$') ? undefined : json;
}

const exactly = { countsUndefined: true };

const isPlainDefault = (value: unknown): boolean =>
  typeof value === "string" || typeof value === "boolean" || Number.isFinite(value) ||
  value === null || (Array.isArray(value) && value.length === 0);
