// Checks the history of one key. The key has one writer, who repeats each write until it is
// answered, so its states form a known sequence, and a violation can be named.

import type { Call } from "../../../sim/checker/history.ts";
import { checkLinearizable } from "../../../sim/checker/linearizable.ts";
import { kvModel, type Model } from "../../../sim/checker/model.ts";

export interface Span {
  readonly invokeUs: number;
  readonly returnUs: number;
}

/** A state is the items of a list, joined by commas. */
export interface Write extends Span {
  readonly before: string;
  readonly after: string;
}

export interface Read extends Span {
  readonly state: string;
}

export type Violation =
  /** A write found less than the write before it had left. */
  | "lost"
  /** A write found more than the write before it had left. */
  | "doubled"
  /** A read showed a state that no answered write had made. */
  | "uncommitted"
  /** A read showed an older state than a call that had ended before it began. */
  | "stale"
  /** The checker of linearizability reached its limit. */
  | "undecided";

/** A register that begins with the empty list. */
const register: Model<string> = { ...kvModel, initial: () => JSON.stringify("") };

/** The violations of a key, given its writes in order. All stale reads count as one. */
export function checkKey(writes: readonly Write[], reads: readonly Read[]): Violation[] {
  const violations: Violation[] = [];
  const earliestUs = new Map([["", 0]]);
  let left = "";
  for (const { before, after, invokeUs } of writes) {
    if (before !== left) violations.push(before.length > left.length ? "doubled" : "lost");
    if (!earliestUs.has(after)) earliestUs.set(after, invokeUs);
    left = after;
  }
  const calls = writes.map(asPut);
  for (const read of reads) {
    if ((earliestUs.get(read.state) ?? Infinity) <= read.returnUs) calls.push(asGet(read));
    else violations.push("uncommitted");
  }
  const { kind } = checkLinearizable(calls, register, { shrinkStepsMax: 0 });
  if (kind !== "linearizable") violations.push(kind === "unknown" ? "undecided" : "stale");
  return violations;
}

function asPut({ after, invokeUs, returnUs }: Write): Call {
  const operation = { kind: "put", key: "", value: after };
  return { client: "writer", operation, result: { kind: "stored" }, invokeUs, returnUs };
}

function asGet({ state, invokeUs, returnUs }: Read): Call {
  const result = { kind: "value", value: state };
  return { client: "reader", operation: { kind: "get", key: "" }, result, invokeUs, returnUs };
}
