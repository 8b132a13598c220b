// Alarms: timers that are pending work, and so survive a crash. They are set for a time of day.

import type { Intent, Work } from "../records/ledger.ts";
import type { Step } from "../step.ts";
import { beginWork, completeWork, endWork, findWork, throwMs } from "./work.ts";

export type Alarm = Work<Extract<Intent, { kind: "alarm" }>>;

/** A name has no white space. */
function idOf(name: string, key: string | undefined): string {
  return key === undefined ? `alarm ${name}` : `alarm ${name} ${key}`;
}

/** Sets or moves an alarm. `key` is the one under which the host knows it. */
export function setAlarm(
  step: Step,
  name: string,
  at: number,
  key: string | undefined,
  error?: string,
): void {
  if (!Number.isFinite(at)) {
    throw new RangeError(
      `Cannot set alarm ${name} for ${at}, expected a time such as ctx.wallNow + 1000`,
    );
  }
  // A longer wait of failing work is taken for the mistake of a clock.
  if (error !== undefined && at > step.wallNow + throwMs.most) {
    throw new RangeError(`Cannot set alarm ${name} with an error for more than ${throwMs.most} ms`);
  }
  const id = idOf(name, key);
  beginWork(step, id, { kind: "alarm", name, ...key !== undefined && { key } }, { at, error });
}

/** Returns the alarm, if it was set. */
export function clearAlarm(step: Step, name: string, key: string | undefined): Work | undefined {
  const id = idOf(name, key);
  const alarm = findWork(step, id);
  if (alarm === undefined) return undefined;
  endWork(step, id);
  return alarm;
}

/** Runs the handler of an alarm that is due. */
export function fireAlarm(step: Step, id: string, alarm: Alarm): unknown {
  const { name, key } = alarm;
  const { definition, state } = step.instance;
  completeWork(step, id, alarm);
  const handler = definition.onTimer?.[name];
  if (handler === undefined) {
    throw new TypeError(`Cannot fire alarm ${name}: onTimer does not have it`);
  }
  return handler(state, step, key);
}
