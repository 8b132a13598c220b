// Notices an activity that keeps ending its box, as by a lack of memory. A crash leaves no record, so the start of an
// attempt is recorded instead, but only for an activity that is older than the agent's latest start. The others cost nothing.
//
// Harmless attempts die with it. Random waits part them from the one that is to blame.

import type { Activity } from "../records/ledger.ts";
import type { Step } from "../step.ts";

/** The range of the wait before the next attempt, by how many recorded ones were cut short. Beyond it, the activity is held. */
const waitsMs = [null, null, [0, 2000], [30_000, 60_000], [120_000, 240_000], [
  300_000,
  600_000,
]] as const;

/** Records that an attempt starts, or else sets its activity aside. Returns whether it may start. */
export function admitAttempt(step: Step, id: string, work: Activity): boolean {
  const { name, starts = 0, waitedAfter, origin: { entity } } = work;
  const range = waitsMs[starts];
  if (range === null || waitedAfter === starts) {
    step.appendToLedger(["amended", id, { starts: starts + 1 }]);
    return true;
  }
  const error = `its box ended or lost the agent during ${starts} attempts in a row`;
  const waitMs = range && Math.floor(range[0] + step.random() * (range[1] - range[0]));
  const at = Math.floor(step.wallNow) + (waitMs ?? 0);
  const fate = waitMs === undefined ? { isHeld: true } as const : { at };
  step.appendToLedger(["amended", id, { waitedAfter: starts, error, ...fate }]);
  step.note("activity.set_aside", {
    name,
    id,
    ...entity !== undefined && { key: entity },
    error,
    waitMs: waitMs ?? null,
  });
  return false;
}
