// Checks for a sample of the steps of an agent with `apply` that a restart would give the state that the step leaves, and
// fails the step if not. It finds an `apply` or a `durable` that depends on more than its arguments.
//
// Each handler has a budget that grows with time, and a check is charged by the size of its state. So a handler that is
// seldom called is always checked, even in its rare branches, and the cost for a busy one has a limit.

import { Interruption } from "../../contract/time_limit.ts";
import { isFields } from "../../data/data.ts";
import { fieldsOf } from "../../data/record.ts";
import type { HandlerCall, Monitor } from "../../definitions/monitor.ts";
import { messageOf } from "../../error.ts";
import { unstoredEvent } from "../../messages/unstored.ts";
import { filterFields } from "../../schema/updates/state_schema.ts";
import { dataOf } from "../step.ts";
import { type ReplayedStep, StepReplay } from "./step_replay.ts";
import { type RestartLoss, StateSurvey, surveyedValuesMax } from "./survey.ts";

/** Budgets are counted in values of a state. */
const budgets = {
  /** What a handler has at first, and can save up. */
  full: 20_000,
  perMs: 1,
  /** What each check costs besides its values. */
  perCheck: 60,
  /** How many characters of records count as one value. */
  recordLength: 10,
  /** How long a handler goes unchecked after a warning, which would only be repeated. */
  pauseMs: 60_000,
};

export class ReplaySample {
  /** For each handler, the time from which it has something left to spend. */
  readonly #dueAt = new Map<string, number>();
  readonly #wideObjects = new WeakSet<object>();

  /** The check for this call of a handler; undefined if the call is not in the sample. */
  monitorOf(name: string, step: ReplayedStep): Monitor | undefined {
    // The simulator has checks of its own, and its many short runs would each begin with full budgets.
    if (step.monitor !== undefined) return undefined;
    if ((this.#dueAt.get(name) ?? -Infinity) > step.now) return undefined;
    return (call) => this.check(call, step);
  }

  /** Makes a call, and checks its step. */
  check({ name, handler, args }: HandlerCall, step: ReplayedStep): unknown {
    const { instance, scope, now } = step;
    const state = fieldsOf(args[0]);
    // A dry run has a copy of the state, and a handler that another one calls is part of that one's step.
    const isStep = state === (scope?.entity ?? instance.state) &&
      instance.durable.observer === undefined;
    if (!isStep) return handler(...args);
    const before = new StateSurvey(state.durable, this.#wideObjects);
    this.#charge(name, now, budgets.perCheck + before.values);
    const omitted = new Set(before.largeFields);
    // A rig calls `apply` no more often than its test expects. Rig.restart() finds one that cannot be trusted.
    const options = {
      partOf: (durable: unknown) => without(durable, omitted),
      trustsApply: step.checks,
      isInitial: !step.checks && isNewEntity(step),
    };
    const replay = before.loss !== undefined || before.isTooLarge
      ? undefined
      : new StepReplay(step, state, options);
    let result: unknown;
    try {
      result = handler(...args);
    } finally {
      instance.durable.observer = undefined;
    }
    // The guard's error does not depend on the sample, so it comes first.
    instance.guard.requireStored();
    const loss = replay && this.#findLoss(name, step, replay, state.durable, before);
    if (loss !== undefined) {
      // The next call is checked too, so that a retry does not get through.
      this.#dueAt.delete(name);
      throw new TypeError(
        `A restart would change ${loss.field} after ${name}: ${loss.why}. Change the state only in apply, and only from its record`,
      );
    }
    // This loss comes from an earlier step or from `durable`, so failing this step would not remove
    // it.
    if (before.loss !== undefined) {
      this.#dueAt.set(name, now + budgets.pauseMs);
      noteLoss(step, name, before.loss);
    }
    return result;
  }

  /** What a restart would change in the state that a handler has left. */
  #findLoss(
    name: string,
    step: ReplayedStep,
    replay: StepReplay,
    durable: unknown,
    before: StateSurvey,
  ): RestartLoss | undefined {
    const after = new StateSurvey(durable, this.#wideObjects);
    this.#charge(name, step.now, Math.max(0, after.values - before.values));
    if (after.loss !== undefined || after.isTooLarge) return after.loss;
    const recorded = replay.length / budgets.recordLength;
    this.#charge(name, step.now, Math.min(recorded, surveyedValuesMax));
    // The copy lacks the large fields, which `apply` may read. A field that has just grown large would cost too much.
    const isComparable = (before.largeFields.length === 0 || !replay.hasOwnRecord) &&
      after.largeFields.length <= before.largeFields.length;
    if (!isComparable || recorded > surveyedValuesMax) return undefined;
    try {
      const { difference } = replay.finish();
      return difference &&
        { field: difference.place, why: "the step's records give another value" };
    } catch (error) {
      if (error instanceof Interruption) throw error;
      return {
        field: "durable",
        why: `a replay of the step's records throws: ${messageOf(error)}`,
      };
    }
  }

  #charge(name: string, now: number, values: number): void {
    const from = Math.max(this.#dueAt.get(name) ?? -Infinity, now - budgets.full / budgets.perMs);
    this.#dueAt.set(name, from + values / budgets.perMs);
  }
}

/** Warns of what a restart would change. It names the place, and shows no values. */
export function noteLoss(step: ReplayedStep, handler: string, loss: RestartLoss): void {
  const key = step.scope?.key;
  step.note(unstoredEvent, { handler, ...loss, ...key !== undefined && { key } });
}

/** Whether the step's entity has no record yet, and so has the result of the author's `durable` function. */
function isNewEntity(step: ReplayedStep): boolean {
  const { instance, scope: { key, isQuery } = {} } = step;
  return key !== undefined && !isQuery && !instance.definition.derived?.updates &&
    !dataOf(step).entities.has(key);
}

function without(state: unknown, names: ReadonlySet<string>): unknown {
  return names.size > 0 && isFields(state)
    ? filterFields(state, (name) => !names.has(name))
    : state;
}
