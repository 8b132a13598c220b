// An operator's action applies only to the state that the operator has seen. Each view of a run, of
// pending work or of a correction has a stamp of that state. The action carries the stamp back, and
// the agent compares it in the step that would take the action.

import { digestOf } from "../data/digest.ts";

/**
 * The stamp of a command that names no state. The agent refuses such a command where another
 * operator may have come first. A program's request has no stamp at all.
 */
export const blankStamp = "";

/** One part of a stamp. It is the same on all replicas. */
export const stampPartOf = (state: unknown): string =>
  digestOf(state).toString(36).padStart(7, "0");

export const partsOfStamp = (stamp: string): string[] =>
  stamp === blankStamp ? [] : stamp.split("-");

/** Whether a stamp names the present state. With fewer parts, it names less of that state. */
export function isCurrent(stamp: string, present: string): boolean {
  const parts = partsOfStamp(present);
  return partsOfStamp(stamp).every((part, at) => part === parts[at]);
}
