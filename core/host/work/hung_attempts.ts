// Ends attempts that an outage has left hanging. A default timeout doubles so that slow work can
// finish. But the "long" attempts that result would keep their slots, and block their queues, for
// minutes after a silent provider has returned.
//
// From outside, a hung attempt looks like a slow one. Only a newer attempt can tell them apart:
//
//   1. If no attempt has started for the time of a first timeout, one long attempt is ended, so
//      that another can probe the provider. The oldest is left to finish.
//   2. Once an attempt succeeds, the long ones that started before it, while nothing succeeded, are
//      ended and start again.
//
// An attempt that is ended here keeps its timeout, and all limits of concurrency hold.

import { activityQueues, behindQueue } from "../rows/queues.ts";
import { type AttemptTimes, dataOf, type Step, type TimedAttempt } from "../step.ts";
import { restartAttempt } from "./activities.ts";
import { isActivityStopped } from "./activity_holds.ts";
import { armHangTimer, firstTimeoutMs, timesOf } from "./attempt_times.ts";
import { findWork } from "./work.ts";

type LongAttempt = TimedAttempt & { readonly id: string };

/** Two attempts count as similar in age if one is at most this many times as old as the other. */
const similarAgeRatio = 2.5;

/** The backoff of an attempt that makes room for a probe, so that waiting work gets the slot. */
const yieldMs = 1000;

/** Handles `hangTimer`. */
export function endHungAttempts(step: Step, name: string): void {
  const times = timesOf(step, name);
  if (times === undefined) return;
  // A rebuild of the agent may have dropped an attempt.
  for (const id of times.running.keys()) if (!step.attempts.has(id)) times.running.delete(id);
  const all = [...times.running].flatMap(([id, each]) => each.isLong ? { ...each, id } : []);
  if (all.length === 0) return;
  armHangTimer(step, name);
  // Ending an attempt gains nothing while no other may start in its place.
  if (isActivityStopped(step, name) || (step.attempts.pausedUntil ?? 0) > step.now) return;
  const long = all.filter(({ id }) => {
    const work = findWork(step, id);
    return work !== undefined && work.result === undefined && !work.isHeld;
  }).sort((a, b) => b.startedAt - a.startedAt);
  const { sparesLast } = times;
  const hung = long.filter((each) => isOvertaken(each, times, step.now));
  for (const { id } of hung) restartAttempt(step, id, "it hung, while a later attempt succeeded");
  const probed = hung.length === 0 && needsProbe(times, step.now)
    ? chooseForProbe(step, name, long, sparesLast)
    : undefined;
  if (probed !== undefined) {
    restartAttempt(step, probed.id, "it seemed to hang, and made room for a new attempt", yieldMs);
    times.probedAt = step.now;
  }
  times.sparesLast = sparesLast || (probed !== undefined && long.length === 1);
}

/** How long a silence is normal: a first timeout, or twice what the latest success has taken. */
const patienceMsOf = ({ success }: AttemptTimes): number =>
  Math.max(firstTimeoutMs, success ? 2 * (success.endedAt - success.startedAt) : 0);

/** Whether an attempt began during an outage, and a later one has shown that to be over. */
const isOvertaken = (attempt: TimedAttempt, times: AttemptTimes, now: number): boolean =>
  !attempt.followsSuccess && attempt.startedAt < (times.success?.startedAt ?? -Infinity) &&
  now - attempt.startedAt >= patienceMsOf(times);

const needsProbe = (times: AttemptTimes, now: number): boolean =>
  now - times.probedAt >= firstTimeoutMs &&
  now - (times.success?.endedAt ?? -Infinity) >= patienceMsOf(times);

/**
 * The attempt that makes room for a probe, of `long`, which has the youngest first. One whose age
 * is similar to the next is preferred. So the ages spread out, and a provider of any speed gets a
 * probe that waits long enough.
 */
function chooseForProbe(
  step: Step,
  name: string,
  long: readonly LongAttempt[],
  sparesLast: boolean,
): LongAttempt | undefined {
  const ageOf = (attempt?: LongAttempt) => step.now - (attempt?.startedAt ?? -Infinity);
  const similar = long.find((each, at) => ageOf(long[at + 1]) <= similarAgeRatio * ageOf(each));
  if (similar !== undefined) return similar;
  const { queues } = dataOf(step).ledger;
  const [fresh] = activityQueues(name);
  const [youngest, older] = long;
  if (youngest === undefined || !(queues.has(fresh) || queues.has(behindQueue(name)))) return;
  if (older !== undefined) return youngest;
  // The only attempt yields to work that has begun since, but not twice in a row: slow work could
  // then never finish.
  const hasNewWork = (step.instance.ledger?.last ?? 0) > youngest.lastNumber;
  return hasNewWork && !sparesLast ? youngest : undefined;
}
