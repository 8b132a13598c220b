// Computes the changes between two states, so that a report stores each part of a state only once.

import type { Json } from "../../core/data/data.ts";
import { isShown, keysOf, nameOf, outline, partOf, wholeState } from "../../core/data/outline.ts";
import { isObject, type JsonObject } from "../../sim/checker/history.ts";

/**
 * A change at a path. A missing value deletes what was there, and a change of `length` truncates a
 * list.
 */
export type PathChange = readonly [path: readonly (string | number)[], value?: Json];

/**
 * Adds to `changes` the steps from `before` to `state`, and returns `state` as JSON. States are
 * large and change little, so the result shares all unchanged parts with `before`.
 */
export function followState(
  before: Json | undefined,
  state: unknown,
  changes: PathChange[],
  path: (string | number)[] = [],
): Json {
  if (before !== undefined && state === before) return before;
  if (typeof state === "object" && state !== null && path.length < wholeState.depthMax) {
    const isList = Array.isArray(state) || state instanceof Set;
    if (isList && Array.isArray(before)) return followList(before, state, changes, path);
    if (!isList && before !== undefined && isObject(before)) {
      return followObject(before, state, changes, path);
    }
  }
  const after = outline(state, wholeState, path.length);
  if (after !== before) changes.push([[...path], after]);
  return after;
}

function followList(
  before: readonly Json[],
  state: Iterable<unknown>,
  changes: PathChange[],
  path: (string | number)[],
): Json {
  let after: Json[] | undefined;
  let index = 0;
  for (const part of state) {
    path.push(index);
    const now = followState(before[index], part, changes, path);
    path.pop();
    if (now !== before[index]) after ??= before.slice(0, index);
    after?.push(now);
    index++;
  }
  if (index >= before.length) return after ?? before;
  changes.push([[...path, "length"], index]);
  return after ?? before.slice(0, index);
}

function followObject(
  before: JsonObject,
  state: object,
  changes: PathChange[],
  path: (string | number)[],
): Json {
  // The copy has no prototype, so that a key such as __proto__ is like any other.
  const copy = (): { [key: string]: Json | undefined } => ({ __proto__: null, ...before });
  let after: ReturnType<typeof copy> | undefined;
  let known = 0;
  for (const key of keysOf(state)) {
    const part = partOf(state, key);
    if (!isShown(part)) continue;
    const name = typeof key === "string" ? key : nameOf(key);
    const was = before[name];
    if (was !== undefined) known++;
    // Fast path: most parts are unchanged.
    if (part === was) continue;
    path.push(name);
    const now = followState(was, part, changes, path);
    path.pop();
    if (now === was) continue;
    after ??= copy();
    after[name] = now;
  }
  if (known === Object.keys(before).length) return after ?? before;
  const shown = [...keysOf(state)].filter((key) => isShown(partOf(state, key)));
  const names = new Set(shown.map(nameOf));
  after ??= copy();
  for (const name in before) {
    if (names.has(name)) continue;
    changes.push([[...path, name]]);
    delete after[name];
  }
  return after;
}
