// Alarms: timers that are stored as pending work, and so survive a crash. They use wall-clock time.

import { atNextStart } from "../../contract/next_start.ts";
import { isWorkflow } from "../../contract/is_workflow.ts";
import type { Work, WorkIntent } from "../records/ledger.ts";
import type { Step } from "../step.ts";
import { newIdentity } from "./identity.ts";
import { beginWork, completeWork, endWork, findWork, throwMs } from "./work.ts";

export type Alarm = Work<Extract<WorkIntent, { kind: "alarm" }>>;

/** A time early in 1973. Durations of up to three years are below it, and so are times in seconds. */
const plausibleTimeMin = 1e11;

/** The work id of an alarm. It is unambiguous, since a name contains no white space. */
function idOf(name: string, key: string | undefined): string {
  return key === undefined ? `alarm ${name}` : `alarm ${name} ${key}`;
}

/**
 * Sets or moves an alarm, except for detached work (deletion.ts). `key` comes from `timerKeyOf`, and
 * so includes the entity's key.
 */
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
  // A workflow's times come from its recorded steps, which must go on as they were recorded.
  const isImplausible = at > 0 && at < plausibleTimeMin && step.wallNow >= plausibleTimeMin;
  if (isImplausible && !isWorkflow(step.instance.definition)) {
    throw new RangeError(
      `Cannot set alarm ${name} for ${at}, which looks like a duration, ctx.now or seconds. Pass milliseconds since 1970, such as ctx.wallNow + 60_000`,
    );
  }
  // For work with an error, `isDue` would blame a longer wait on a wrong clock, and fire at once.
  // Only a workflow may set an alarm for the next start, which `isDue` never fires.
  const mayAwaitStart = at === atNextStart && isWorkflow(step.instance.definition);
  if (error !== undefined && !mayAwaitStart && at > step.wallNow + throwMs.most) {
    throw new RangeError(`Cannot set alarm ${name} with an error for more than ${throwMs.most} ms`);
  }
  if (step.scope?.isDetached) return;
  const id = idOf(name, key);
  const identity = identityOfAlarm(step, id);
  const fields = { ...key !== undefined && { key }, ...identity !== undefined && { identity } };
  beginWork(step, id, { kind: "alarm", name, ...fields }, { at, error });
}

/**
 * An alarm's time is no part of its identity: after a restore, `ctx.wallNow + 1000` is another time.
 * A workflow's alarms need no identity, since its steps get theirs from their run.
 */
function identityOfAlarm(step: Step, id: string): string | undefined {
  const { definition } = step.instance;
  const mayBeCause = (definition.activities ?? definition.asks) !== undefined;
  return mayBeCause && !isWorkflow(definition) ? newIdentity(step, id) : undefined;
}

/** Clears an alarm. Returns it, or undefined if the current entity has none. */
export function clearAlarm(step: Step, name: string, key: string | undefined): Work | undefined {
  const id = idOf(name, key);
  const alarm = findWork(step, id);
  if (alarm === undefined || step.scope?.isDetached) return undefined;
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
