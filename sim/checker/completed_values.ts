// Decides which value a call of a history of events has. Knossos always takes the value of the `ok`
// event, where a client may add what it has learnt, such as a version. But many programs put only an
// acknowledgement there, which must not count as the value that was written.

import type { Json } from "../../core/data/data.ts";
import { isEqual } from "../../core/data/equal.ts";
import { type Call, isObject } from "./history.ts";
import type { FileHistory } from "./jepsen.ts";
import { inKeyOrder, isPair, verbOf } from "./known_models.ts";

/** A history of events in which each call has the value that it was completed with. */
export function withCompletedValues(history: FileHistory): FileHistory {
  const reads = [...history.lines.keys()].filter((call) => partsOf(call).verb === "read");
  const found = new Set(reads.map(({ result = null }) => textOf(result)));
  const lines = new Map<Call, number>();
  let replacedLine: number | undefined;
  for (const [call, line] of history.lines) {
    const { verb, value } = partsOf(call);
    const { operation, result = null } = call;
    const isTaken = verb === "write" || verb === "cas"
      ? replaces(value, result, found.has(textOf(result)))
      // The result of an add or an append may be the state before it or after it.
      : (verb === "add" || verb === "append") && fillsIn(value, result);
    if (isTaken) replacedLine ??= line;
    const completed = isTaken && isObject(operation) ? { ...operation, value: result } : operation;
    lines.set({ ...call, operation: completed }, line);
  }
  return { ...history, lines, replacedLine };
}

function partsOf({ operation }: Call): { verb: string; value: Json } {
  const { f, value = null } = isObject(operation) ? operation : {};
  return { verb: verbOf(String(f)), value };
}

const textOf = (value: Json): string => JSON.stringify(inKeyOrder(value));

/** Whether the invocation lacks a value, or has `[KEY nil]`, and the completion has the value. */
function fillsIn(invoked: Json, completed: Json): boolean {
  const [before, after] = withoutSharedKey(invoked, completed);
  return before === null && after !== null;
}

/**
 * Whether the completion of a write or a cas has a new value, as opposed to the same one or an
 * acknowledgement.
 *
 * @param isRead Whether some read has returned `completed`, which shows that it is a value.
 */
function replaces(invoked: Json, completed: Json, isRead: boolean): boolean {
  // A call with `[KEY V]` may be completed without its key.
  if (isPair(invoked) && (!Array.isArray(completed) || isEqual(invoked[1], completed))) {
    return false;
  }
  const [before, after] = withoutSharedKey(invoked, completed);
  if (after === null || isEqual(before, after)) return false;
  if (before === null || isRead) return true;
  return kindOf(before) === kindOf(after) && !(typeof after === "string" && /^(ok)?$/i.test(after));
}

/** The second halves of two pairs that begin alike. Any other values stay as they are. */
function withoutSharedKey(one: Json, other: Json): [Json, Json] {
  const isShared = isPair(one) && isPair(other) && isEqual(one[0], other[0]);
  return isShared ? [one[1], other[1]] : [one, other];
}

const kindOf = (value: Json): string => Array.isArray(value) ? "list" : typeof value;
