// Keeps the times of the attempts of an activity whose timeout grows, for hung_attempts.ts.

import { activityDefaults, hasGrowingTimeout } from "../../contract/activity.ts";
import type { Activity } from "../records/ledger.ts";
import type { AttemptTimes, Step } from "../step.ts";

/** The timer that looks for hung attempts while a long one runs. Its key is the activity's name. */
export const hangTimer = "ovid.hang";

const checkMs = 5000;

/** The timeout of a first attempt. No attempt counts as hung before it has run for so long. */
export const firstTimeoutMs = activityDefaults.timeoutMs;

export const timesOf = ({ attempts }: Step, name: string): AttemptTimes | undefined =>
  attempts.times?.get(name);

/** Sets `hangTimer` for the next multiple of its period, so that setting it again delays nothing. */
export function armHangTimer(step: Step, name: string): void {
  step.armTimer(hangTimer, checkMs - step.now % checkMs, name);
}

/** Notes the start of an attempt. One that an agent adopts after its rebuild keeps its time. */
export function noteStart(step: Step, id: string, work: Activity, isAdopted: boolean): void {
  const { now, attempts, instance: { definition, ledger } } = step;
  if (!hasGrowingTimeout(definition, work.name)) return void attempts.times?.delete(work.name);
  const times = (attempts.times ??= new Map()).getOrInsertComputed(
    work.name,
    (): AttemptTimes => ({ running: new Map(), probedAt: now, sparesLast: false }),
  );
  const isLong = work.timeouts !== undefined;
  if (isLong) armHangTimer(step, work.name);
  if (isAdopted && times.running.has(id)) return;
  times.probedAt = now;
  times.running.set(id, {
    startedAt: now,
    isLong,
    followsSuccess: now - (times.success?.endedAt ?? -Infinity) < firstTimeoutMs,
    lastNumber: ledger?.last ?? 0,
  });
}

/** Notes that a running attempt has succeeded. Call it before {@linkcode noteEnd}. */
export function noteSuccess(step: Step, id: string, name: string): void {
  const times = timesOf(step, name);
  const startedAt = times?.running.get(id)?.startedAt;
  if (times && startedAt !== undefined) times.success = { startedAt, endedAt: step.now };
}

export function noteEnd(step: Step, id: string, name: string): void {
  const times = timesOf(step, name);
  if (times?.running.get(id)?.isLong) times.sparesLast = false;
  times?.running.delete(id);
}
