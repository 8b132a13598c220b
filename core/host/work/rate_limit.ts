// The option `perSecond` of an activity. Attempts start evenly spaced, as in a leaky bucket, so time
// without attempts earns no burst.
//
// The time of the latest start is in memory, and survives a rebuild of the agent. After a restart or
// a failover, a fast rate simply waits one interval. That would starve a slow rate whose boxes fail
// more often, so a slow rate also stores the time, as a marker in the ledger.
//
// The command to start waits for its step's commit, and then for the process that runs the code.
// Such delays bunch the calls. So the driver confirms when the code has begun, only a few starts may
// be unconfirmed, and the confirmed ones count in a sliding window too.

import { declarationOf } from "../../contract/activity.ts";
import { timerMsMax } from "../../contract/agent.ts";
import { Queue } from "../queue.ts";
import { rateName } from "../records/ledger.ts";
import type { RateLimitState, Step } from "../step.ts";
import { markersIn, removeMarker, setMarker } from "./markers.ts";

/** The timer for the next start that `perSecond` allows. Its key is the activity's name. */
export const rateTimer = "ovid.rate";

/**
 * How much lateness of a timer is made up for, so that rates above the timers' resolution are
 * reached. Each second is stretched by as much, so that no second has too many starts.
 */
const catchUpMs = 20;

/**
 * A timer that is later than this counts as an outage. As many starts as fit in this time may be
 * unconfirmed.
 */
const stallMs = 250;

/** Rates below this store the time of their latest start. */
const storedBelow = 10;

/** An activity's `perSecond`; Infinity if it has no limit. */
export const perSecondOf = ({ instance }: Pick<Step, "instance">, name: string): number =>
  declarationOf(instance.definition, name)?.perSecond ?? Infinity;

function intervalMsOf(step: Step, name: string): number {
  const perSecond = perSecondOf(step, name);
  return 1000 / perSecond + catchUpMs / Math.max(1, perSecond);
}

/** The state of an activity's rate limit; undefined if it has none. */
export const paceOf = ({ attempts }: Step, name: string): RateLimitState | undefined =>
  attempts.paces?.get(name);

/** At an agent's start, works out when each activity with `perSecond` has last started. */
export function resumePaces(step: Step): void {
  const { attempts, now, wallNow, instance: { definition, ledger } } = step;
  const stored = markersIn(step, rateName);
  const earlier = attempts.paces;
  delete attempts.paces;
  for (const name of stored.keys()) {
    if (perSecondOf(step, name) >= storedBelow) removeMarker(step, rateName, name);
  }
  for (const name of Object.keys(definition.activities ?? {})) {
    const perSecond = perSecondOf(step, name);
    if (perSecond === Infinity) continue;
    const ageMs = wallNow - (stored.get(name) ?? -Infinity);
    const isUnknown = perSecond >= storedBelow && (ledger?.last ?? 0) > 0;
    // The confirmed starts are not stored, and the code of each has begun after its stored time.
    const lastAt = isUnknown ? now : now - Math.max(0, ageMs - catchUpMs);
    const pace = earlier?.get(name) ??
      { lastAt, isWaiting: false, unconfirmed: new Set(), confirmed: new Queue() };
    (attempts.paces ??= new Map()).set(name, pace);
    // A confirmation may have been lost while the agent was rebuilt.
    for (const id of pace.unconfirmed) confirmStart(step, name, id);
    // A time in the future is from a clock that was ahead. A rollback may have discarded a marker.
    if (ageMs < 0 || now - pace.lastAt < ageMs - stallMs) storeLastStart(step, name, pace);
  }
}

/** The time that a start at this moment counts for. It is in the future if none is allowed yet. */
function nextStartAt(step: Step, name: string, { lastAt }: RateLimitState): number {
  const dueAt = lastAt === -Infinity ? lastAt : lastAt + intervalMsOf(step, name);
  return step.now - dueAt > stallMs ? step.now : Math.max(dueAt, step.now - catchUpMs);
}

/** How many attempts the rate allows now. If none, `rateTimer` or a confirmation will follow. */
export function allowedStarts(step: Step, name: string): number {
  const pace = paceOf(step, name);
  if (pace === undefined) return Infinity;
  const { now } = step;
  const { confirmed, unconfirmed } = pace;
  const perSecond = perSecondOf(step, name);
  const intervalMs = intervalMsOf(step, name);
  const perWindow = Math.ceil(perSecond);
  const windowEndOf = (at = Infinity) => at + perWindow * intervalMs;
  while (windowEndOf(confirmed.first) <= now) confirmed.shift();
  const nextAt = nextStartAt(step, name, pace);
  const due = nextAt > now ? 0 : 1 + Math.floor((now - nextAt) / intervalMs);
  const unconfirmedMax = Math.min(
    Math.ceil(perSecond * stallMs / 1000),
    perWindow - confirmed.size,
  );
  const allowed = Math.min(due, unconfirmedMax - unconfirmed.size);
  pace.isWaiting = allowed <= 0;
  const wakeAt = due === 0 ? nextAt : windowEndOf(confirmed.first);
  if (pace.isWaiting && (due === 0 || confirmed.size > 0)) {
    step.armTimer(rateTimer, Math.min(Math.ceil(wakeAt - now), timerMsMax), name);
  }
  return allowed;
}

/** Counts the start of an attempt. Returns whether its driver is to confirm the start. */
export function countStart(step: Step, name: string, id: string): boolean {
  const pace = paceOf(step, name);
  if (pace === undefined) return false;
  pace.lastAt = nextStartAt(step, name, pace);
  storeLastStart(step, name, pace);
  if (step.confirmsStarts) pace.unconfirmed.add(id);
  return step.confirmsStarts;
}

/** Notes that the code of an attempt has begun by now, if it ever will. */
export function confirmStart(step: Step, name: string, id: string): void {
  const pace = paceOf(step, name);
  if (pace?.unconfirmed.delete(id)) pace.confirmed.push(step.now);
}

function storeLastStart(step: Step, name: string, { lastAt }: RateLimitState): void {
  if (perSecondOf(step, name) >= storedBelow) return;
  setMarker(step, rateName, name, step.wallNow - (step.now - lastAt));
}
