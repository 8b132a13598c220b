// Says what has changed in a state, such as that of a stand-in.

import { fieldsOf } from "../../../core/data/record.ts";
import { entriesIn } from "../../../core/text/difference.ts";
import { formatValue } from "./entry.ts";

/** A copy of a state for comparison: the copies of its parts by name, or the text of a leaf. */
export interface StateCopy {
  readonly value: unknown;
  readonly content: Map<string, StateCopy> | string;
}

const depthMax = 8;
const changesMax = 3;
const wholeUpdateLengthMax = 90;

export function snapshotOf(value: unknown, depth = 0): StateCopy {
  const isPlain = typeof value !== "object" || value === null || value instanceof Date;
  if (isPlain || depth === depthMax) {
    return {
      value,
      content: typeof value === "string" ? JSON.stringify(value) : formatValue(value),
    };
  }
  const content = new Map<string, StateCopy>();
  for (const [name, part] of entriesIn(value)) content.set(`${name}`, snapshotOf(part, depth + 1));
  return { value, content };
}

/**
 * Describes the differences, as `charges.a = 5`; undefined if nothing differs. The state must not
 * have changed since `after` was taken.
 */
export function describeChange(
  before: StateCopy,
  after: StateCopy,
  rename = (name: string): string => name,
): string | undefined {
  const changes = changesOf(before, after, []).map(([path, now]) =>
    formatChange(path.map(rename), now)
  );
  if (changes.length > changesMax) changes.splice(changesMax, Infinity, "…");
  return changes.join(", ") || undefined;
}

/** The paths at which two copies differ. */
export const changedPaths = (before: StateCopy, after: StateCopy): (readonly string[])[] =>
  changesOf(before, after, []).map(([path]) => path);

/**
 * Describes the fields of an update. A long one shows only what it changes, since most of a
 * collection usually stays the same.
 */
export function describeUpdate(fields: unknown, before: StateCopy, durable: unknown): string {
  const whole = formatValue(fields);
  if (whole.length <= wholeUpdateLengthMax) return whole;
  const changes = changesOf(before, snapshotOf(durable), [])
    .filter(([[name = ""]]) => Object.hasOwn(fieldsOf(fields), name));
  const text = changes.map(([path, now]) =>
    now === undefined ? `${path.join(".")} is removed` : formatChange(path, now)
  ).join(", ");
  const isWithinField = changes.some(([path]) => path.length > 1);
  return isWithinField && text.length < whole.length ? text : whole;
}

function formatChange(path: readonly string[], now: StateCopy | undefined): string {
  const place = path.join(".");
  return now === undefined ? `no ${place}` : `${place} = ${formatValue(now.value)}`;
}

function changesOf(
  before: StateCopy | undefined,
  after: StateCopy | undefined,
  path: readonly string[],
): (readonly [path: readonly string[], now: StateCopy | undefined])[] {
  const was = before?.content;
  const is = after?.content;
  if (typeof was !== "object" || typeof is !== "object") return was === is ? [] : [[path, after]];
  return [...new Set([...is.keys(), ...was.keys()])].flatMap((name) =>
    changesOf(was.get(name), is.get(name), [...path, name])
  );
}
