// Whether a request has its answer: by the ledger, or by the step that handles its first copy.

import { findSession, type KeptAnswer, type Slot } from "../records/answer_table.ts";
import type { Caller } from "../records/ledger.ts";
import type { Step } from "../step.ts";

type Reader = Pick<Step, "instance"> & Partial<Pick<Step, "scope">>;

/** What is remembered of a request; undefined if nothing is. */
export function findAnswer(step: Reader, slot: Slot): KeptAnswer | undefined {
  const { ledger } = step.instance;
  if (slot[0] !== "keys") return ledger && findSession(ledger.answers, slot)?.answers.get(slot[2]);
  const found = step.instance.data?.ledger.findKey(slot[1]);
  return found?.[0] === slot[2] ? found[1] : undefined;
}

/** Whether a request has taken effect, and has no answer. */
export function isWaiting(step: Reader, { slot }: Caller): boolean {
  return slot !== undefined &&
    (isInHand(step, slot) ? step.scope?.answer : findAnswer(step, slot)) === null;
}

/** Whether the handler is the first one of this request. */
export function isInHand({ scope }: Reader, slot: Slot): boolean {
  return scope?.answer !== undefined && isSameSlot(scope.caller?.slot, slot);
}

function isSameSlot(a: Slot | undefined, b: Slot | undefined): boolean {
  return a === b || (a?.[0] === b?.[0] && a?.[1] === b?.[1] && a?.[2] === b?.[2]);
}
