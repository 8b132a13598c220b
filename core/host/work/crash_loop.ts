// Detects an activity that keeps crashing its box, for example by running out of memory. A crash
// leaves no record, so the start of an attempt is recorded instead. That is done only for
// activities older than the agent's latest start, so the others cost nothing.
//
// Harmless attempts die in the same crashes. Randomized backoff separates them from the culprit.

import type { Activity } from "../records/ledger.ts";
import type { Step } from "../step.ts";

/**
 * The range of the backoff before the next attempt, indexed by how many recorded attempts were cut
 * short. Null means no backoff. Past the end, the activity is held for an operator.
 */
const waitsMs = [null, null, [0, 2000], [30_000, 60_000], [120_000, 240_000], [
  300_000,
  600_000,
]] as const;

/**
 * Records the start of an attempt, or delays or holds an activity that may be crashing its box.
 * Returns whether the attempt may start.
 */
export function admitAttempt(step: Step, id: string, work: Activity): boolean {
  const { name, starts = 0, waitedAfter, origin: { entity } } = work;
  const range = waitsMs[starts];
  if (range === null || waitedAfter === starts) {
    step.appendToLedger(["amended", id, { starts: starts + 1 }]);
    return true;
  }
  const error = `its box ended or lost the agent during ${starts} attempts in a row`;
  const [leastMs, mostMs] = range ?? [0, 0];
  const waitMs = range && Math.floor(leastMs + step.random() * (mostMs - leastMs));
  const at = Math.floor(step.wallNow) + (waitMs ?? 0);
  const fields = waitMs === undefined ? { isHeld: true } as const : { at };
  step.appendToLedger(["amended", id, { waitedAfter: starts, error, ...fields }]);
  step.note("activity.set_aside", {
    name,
    id,
    ...entity !== undefined && { key: entity },
    error,
    waitMs: waitMs ?? null,
  });
  return false;
}

/** Takes back the recorded start of an attempt that was cut short, but not by a crash of its box. */
export function excuseStart(step: Step, id: string, { starts }: Activity): void {
  if (starts) step.appendToLedger(["amended", id, { starts: starts - 1 }]);
}
