// Nodes keep a sum, and clients add to it at any of them. In the end each node must have the whole
// sum.

import { randomInteger } from "../../../core/random.ts";
import { byAnswer, type Call } from "../../../sim/checker/history.ts";
import {
  answered,
  asked,
  fateOf,
  finding,
  type MaelstromWorkload,
  nodeOf,
  type WorkloadViolation,
} from "../workload.ts";
import { addsAndReads } from "./gathering.ts";

export const gCounter: MaelstromWorkload = counter(
  "Keep a sum to which numbers are added at any node",
  0,
);
export const pnCounter: MaelstromWorkload = counter("The same, with negative numbers, too", -5);

function counter(doc: string, deltaMin: number): MaelstromWorkload {
  return {
    doc,
    answers: { add: {}, read: { value: "integer" } },
    start: ({ random }) => ({
      ...addsAndReads(random, () => ({ type: "add", delta: randomInteger(random, deltaMin, 4) })),
      check: (calls, finals) => findImpossible(calls) ?? findWrongSum(calls, finals),
    }),
  };
}

const deltaOf = (call: Call) => Number(asked(call, "delta"));
const valueOf = (call: Call) => Number(answered(call, "value"));

/** Finds a read outside the range of sums that the additions so far could give. */
function findImpossible(calls: readonly Call[]): WorkloadViolation | undefined {
  const adds = calls.filter((call) => asked(call, "type") === "add" && fateOf(call) !== "refused");
  const reads = calls.filter((call) => asked(call, "type") === "read" && fateOf(call) === "done");
  let least = 0;
  let most = 0;
  let next = 0;
  for (const read of byAnswer(reads)) {
    for (let add = adds[next]; add !== undefined; add = adds[++next]) {
      if (add.invokeUs > (read.returnUs ?? 0)) break;
      least += Math.min(0, deltaOf(add));
      most += Math.max(0, deltaOf(add));
    }
    const value = valueOf(read);
    if (value >= least && value <= most) continue;
    const range = `all numbers so far give ${least} to ${most}`;
    return finding("safety", `${nodeOf(read)} has the sum ${value}, but ${range}`, [read]);
  }
  return undefined;
}

/**
 * Finds a final read that is not the sum of all additions. An unanswered addition may or may not be
 * included.
 */
function findWrongSum(
  calls: readonly Call[],
  finals: readonly Call[],
): WorkloadViolation | undefined {
  const adds = calls.filter((call) => asked(call, "type") === "add");
  let sums = new Set([0]);
  let known = 0;
  for (const add of adds) {
    if (fateOf(add) === "done") known += deltaOf(add);
    if (fateOf(add) === "unknown") {
      sums = new Set([...sums].flatMap((sum) => [sum, sum + deltaOf(add)]));
    }
  }
  const wrong = finals.find((read) => !sums.has(valueOf(read) - known));
  if (wrong === undefined) return undefined;
  const least = Math.min(...sums) + known;
  const most = Math.max(...sums) + known;
  const expected = least === most ? `${least}` : `${least} to ${most}`;
  const what = `the sum ${valueOf(wrong)}, expected ${expected}`;
  return finding("liveness", `${nodeOf(wrong)} has ${what}`, [wrong]);
}
