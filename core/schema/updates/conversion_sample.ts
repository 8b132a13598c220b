// Converts an older update without converting the long collections beside it, which would make a replay quadratic.
//
// `upgrade` gets a sample of the old state, with the first elements of each collection. That serves only for updates which
// change nothing that depends on the other elements. After the last of them, the whole state is converted to confirm it.

import {
  afterUpdate,
  changedFields,
  type Convert,
  merge,
  type StateConversion,
} from "./conversion.ts";
import { copyData, type Fields, isFields } from "../../data/data.ts";
import { filterFields } from "./state_schema.ts";
import { unlessThrown } from "../../error.ts";
import { mapValues, ownValue } from "../../data/record.ts";

const sampleLength = 16;

/** What is known from the last conversion of a whole state. */
export interface Sampling {
  /** The fields of the old state then, except those with a long collection. */
  readonly short: Fields;
  /** The converted fields that a sample gets wrong. */
  readonly inexact: readonly string[];
}

/**
 * Begins to sample a conversion; undefined if the state has no long collection, or `upgrade`
 * refuses a sample.
 */
export function beginSampling(
  { old, state }: StateConversion,
  convert: Convert,
): Sampling | undefined {
  if (!isLong(state)) return undefined;
  try {
    const inexact = changedFields(onSample(convert)(old), convert(old));
    return { short: copyData(filterFields(old, (name) => !isLong(old[name]))), inexact };
  } catch {
    return undefined;
  }
}

/** The converted fields that an older update changes; undefined if only the whole state can tell. */
export function sampledChanges(
  { old, state: whole }: StateConversion,
  fields: Fields,
  { inexact }: Sampling,
  convert: Convert,
): Fields | undefined {
  if (isLong(fields) || Object.keys(fields).some((name) => isLong(old[name]))) return undefined;
  const update = onSample(convert);
  // With one more element, a long collection still differs from any sample.
  const state = sampleOf(whole, sampleLength + 1) as Fields;
  const next = unlessThrown(() => afterUpdate({ old, state }, fields, { old: update, update }));
  if (next === undefined) return undefined;
  const names = Object.keys({ ...state, ...next }).filter((name) =>
    !Object.is(state[name], next[name])
  );
  if (names.some((name) => inexact.includes(name) || isLong(state[name]))) return undefined;
  return Object.fromEntries(names.map((name) => [name, ownValue(next, name)]));
}

/** The converted state, corrected wherever the whole old state gives another result than its samples did. */
export function endSampling(
  { old, state }: StateConversion,
  { short }: Sampling,
  convert: Convert,
): Fields {
  const first = { ...short, ...filterFields(old, (name) => isLong(old[name])) };
  if (changedFields(first, old).length === 0) return state;
  const assumed = merge(onSample(convert)(first), onSample(convert)(old), convert(first));
  return merge(assumed, convert(old), state) as Fields;
}

function onSample(convert: Convert): Convert {
  return (old) => convert(sampleOf(old, sampleLength) as Fields);
}

/** Whether a value is a long collection, or an object with one. */
function isLong(value: unknown): boolean {
  if (Array.isArray(value)) return value.length > sampleLength;
  if (value instanceof Map || value instanceof Set) return value.size > sampleLength;
  return isFields(value) && Object.values(value).some(isLong);
}

function sampleOf(value: unknown, length: number): unknown {
  if (!isLong(value)) return value;
  if (Array.isArray(value)) return value.slice(0, length);
  if (value instanceof Map) return new Map(value.entries().take(length));
  if (value instanceof Set) return new Set(value.values().take(length));
  return mapValues(value as Fields, (part) => sampleOf(part, length));
}
