// Whether an `upgrade` may get its own output. During a rolling deploy the old code writes on after this check, so a
// balance of 0 that survives a multiplication proves nothing. Such empty values are also tried with others in their place.

import type { AgentDefinition } from "../../contract/definition.ts";
import { copyData, type Data, isFields } from "../../data/data.ts";
import { isEqual } from "../../data/equal.ts";
import { mapValues } from "../../data/record.ts";
import { unlessThrown } from "../../error.ts";
import type { StoredState } from "./compare.ts";

/** Each empty value, and what takes its place. */
const fillings: readonly (readonly [Data, Data])[] = [[0, 7], ["", "x"], [false, true], [[], [7]]];

/** How many states are also tried with fillings. */
const filledMax = 100;

/**
 * Whether the `upgrade` of an agent with a schema leaves all that it has made of these states unchanged.
 *
 * @param since The first version whose states it has converted.
 * @throws {Error} if `upgrade` does.
 */
export function isIdempotent(
  { derived: { updates } = {} }: AgentDefinition,
  states: Iterable<StoredState>,
  since: number,
): boolean {
  const upgrade = updates?.ownUpgrade;
  // The records of `apply` have no version, so the states that they have made are unknown.
  if (updates === undefined || upgrade === undefined || updates.hasRecord) return false;
  const upgraded = (state: unknown): unknown => upgrade(copyData(state) as Data, since);
  const completed = (state: unknown): unknown => updates.complete(copyData(state));
  const isKept = (state: unknown): boolean => isEqual(completed(upgraded(state)), completed(state));
  let count = 0;
  for (const { state, version } of states) {
    const output = version < since ? upgraded(state) : state;
    if (!isKept(output)) return false;
    for (const [empty, filling] of count++ < filledMax ? fillings : []) {
      // A filling may break the rules by which `upgrade` parses the state.
      if (unlessThrown(() => isKept(filled(completed(output), empty, filling))) === false) {
        return false;
      }
    }
  }
  return true;
}

function filled(value: unknown, empty: Data, filling: Data): unknown {
  if (isEqual(value, empty)) return filling;
  const inner = (each: unknown): unknown => filled(each, empty, filling);
  if (Array.isArray(value)) return value.map(inner);
  if (value instanceof Map) return new Map(Array.from(value, ([key, each]) => [key, inner(each)]));
  return isFields(value) ? mapValues(value, inner) : value;
}
