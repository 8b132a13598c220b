// Converts a state by `upgrade` while older records are replayed, for an agent whose `durable` is a schema.
//
// An update names the fields of the version that wrote it, so it changes the old state, which is then converted again. The
// author's `apply` knows only the present shape, so its records change the converted state. The two are joined like this:
//
//   - A field that `upgrade` passes on as it is gets the changes of `apply` in the old state too.
//   - Any other field keeps those changes until an older update replaces what it is made of.

import { copyData, type Fields, isFields, setProperty } from "../../data/data.ts";
import { ownValue } from "../../data/record.ts";
import { isStackOverflow } from "../../error.ts";
import { hasSameEncoding } from "../state/value_type.ts";

/** An old state, and what `upgrade` and the later records of `apply` have made of it. */
export interface StateConversion {
  readonly old: Fields;
  readonly state: Fields;
}

/** `upgrade` from one version. It leaves its argument unchanged, and may throw. */
export type Convert = (old: Fields) => Fields;

/** Gives the old state what `apply` has changed, so that the fields which `upgrade` derives from that are right. */
export function withApplied({ old, state }: StateConversion, convert: Convert): StateConversion {
  const before = convert(old);
  let after = before;
  for (const name of changedFields(before, state)) {
    if (!Object.hasOwn(old, name) || !hasSameEncoding(old[name], ownValue(before, name))) continue;
    const trial = withFields(old, { [name]: copyData(ownValue(state, name)) });
    // The trial has a value of the new shape, which `upgrade` may refuse.
    const result = unlessRefused(() => convert(trial));
    if (result && hasSameEncoding(ownValue(result, name), ownValue(state, name))) {
      [old, after] = [trial, result];
    }
  }
  return { old, state: after === before ? state : merge(before, after, state) as Fields };
}

/**
 * The converted state after an older update.
 *
 * @param converts For the version of the old state, and for that of the update.
 */
export function afterUpdate(
  { old, state }: StateConversion,
  fields: Fields,
  converts: { readonly old: Convert; readonly update: Convert },
): Fields {
  const updated = withFields(old, fields);
  const before = converts.old(old);
  const after = converts.update(updated);
  // An update may reset a renamed field to the value that the old state still has. Then only another value shows the link.
  const isMadeOf = (name: string, source: string): boolean => {
    if (source === name) return true;
    if (Object.hasOwn(after, source) || !hasSameEncoding(fields[source], ownValue(old, source))) {
      return false;
    }
    for (const other of [state[name], [], {}, new Map(), new Set()]) {
      if (hasSameEncoding(other, fields[source])) continue;
      const result = unlessRefused(() => converts.update({ ...updated, [source]: other }));
      if (result !== undefined) return !hasSameEncoding(result[name], after[name]);
    }
    return hasSameEncoding(fields[source], after[name]);
  };
  const replaced = changedFields(before, state)
    .filter((name) => Object.keys(fields).some((source) => isMadeOf(name, source)))
    .map((name) => [name, ownValue(after, name)]);
  return withFields(merge(before, after, state) as Fields, Object.fromEntries(replaced));
}

/** How many calls must fit on the stack, for an overflow to be the fault of `upgrade`. About a third of V8's stack. */
const freeCallsLeast = 4000;

/**
 * The result of a trial conversion; undefined if `upgrade` refuses it, even by an endless recursion.
 *
 * @throws {RangeError} if a handler has left too little of the stack. A replay would have more, and get a result.
 */
function unlessRefused(trial: () => Fields): Fields | undefined {
  try {
    return trial();
  } catch (error) {
    if (isStackOverflow(error)) recurse(freeCallsLeast);
  }
}

const recurse = (calls: number): number => calls === 0 ? 0 : 1 + recurse(calls - 1);

/** A copy of a state with these fields. One that is undefined is removed. */
export function withFields(state: Fields, fields: Fields): Fields {
  const result = { ...state };
  for (const name in fields) {
    if (fields[name] === undefined) delete result[name];
    else setProperty(result, name, fields[name]);
  }
  return result;
}

export function changedFields(before: Fields, after: Fields): string[] {
  return Object.keys({ ...before, ...after })
    .filter((name) => !hasSameEncoding(ownValue(before, name), ownValue(after, name)));
}

/** A three-way merge: `own` with the changes from `before` to `after`. */
export function merge(before: unknown, after: unknown, own: unknown): unknown {
  if (!isFields(before) || !isFields(after) || !isFields(own)) return after;
  const changes = changedFields(before, after).map((
    name,
  ) => [name, merge(ownValue(before, name), ownValue(after, name), ownValue(own, name))]);
  return withFields(own, Object.fromEntries(changes));
}
