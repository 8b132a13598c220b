// Updates of a state that may still have an array which becomes rows. The ids of those rows are places in the array, so only
// the host may touch its field, and only to clear it.

import type { MigratedArray } from "../../contract/rows.ts";
import { type Fields, isFields } from "../../data/data.ts";
import { ownValue } from "../../data/record.ts";
import { filterFields } from "./state_schema.ts";

const byHost = Symbol("byHost");

/** The host's update that clears these arrays, or none. It changes nothing that the schema has, so no rule can refuse it. */
export const arrayUpdate = (...cleared: string[]): object => ({ [byHost]: cleared });

/**
 * The fields that an update changes.
 *
 * @param changesOf Gives them for an update without such arrays.
 * @throws {TypeError} if anyone but the host changes an array.
 */
export function changesBeside(
  arrays: readonly MigratedArray[],
  state: Fields,
  update: unknown,
  changesOf: (update: unknown) => Fields,
): Fields {
  if (!isFields(update)) return changesOf(update);
  const cleared: string[] | undefined = Reflect.get(update, byHost) as string[] | undefined;
  if (cleared !== undefined) return Object.fromEntries(cleared.map((field) => [field, undefined]));
  const named = arrays.filter(({ field }) => Object.hasOwn(update, field));
  if (named.length === 0) return changesOf(update);
  for (const { field, collection } of named) {
    // A spread of the state has the array itself.
    if (update[field] !== undefined && update[field] === ownValue(state, field)) continue;
    throw new TypeError(`durable.${field} has become rows. Use ctx.rows.${collection}`);
  }
  return changesOf(filterFields(update, (name) => !named.some(({ field }) => field === name)));
}
