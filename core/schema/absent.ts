// JSON has no `undefined`. So for a schema such as z.void() or .optional(), null or an empty message means "no value".

import { type Schema, validate } from "./schema.ts";

/** Whether a schema refuses this placeholder, and accepts `undefined`. */
function meansAbsent(schema: Schema<unknown>, placeholder: unknown): boolean {
  return !validate(schema, placeholder).ok && validate(schema, undefined).ok;
}

/** The value that a schema should parse: `undefined` for a null that stands for it. */
export function nullAsAbsent<T>(schema: Schema<unknown>, value: T): T | undefined {
  return value === null && meansAbsent(schema, null) ? undefined : value;
}

/** Whether a signal has no fields, and its schema wants `undefined` for that. */
export function isAbsentSignal(schema: Schema<unknown>, fields: unknown): boolean {
  return Object.keys(fields ?? {}).length === 0 && meansAbsent(schema, {});
}

/** Like {@linkcode nullAsAbsent}, for an activity's input, where Ovid itself has stored null for `undefined`. */
export function activityInputFor<T>(schema: Schema<unknown>, stored: T): T | undefined {
  if (stored !== null) return stored;
  const asNull = validate(schema, null);
  if (asNull.ok && asNull.value === null) return stored;
  const asAbsent = validate(schema, undefined);
  // z.coerce.number().optional() would turn the null into 0.
  return asAbsent.ok && (!asNull.ok || asAbsent.value === undefined) ? undefined : stored;
}
