// Wraps users' handlers in their time limit, and describes each call for error reports. faults.ts
// handles what follows an interruption.

import type { DeviceEvent } from "../../contract/devices.ts";
import { answerField, optionsOf, requestField, requestTagOf } from "../../contract/tags.ts";
import {
  Interruption,
  type LimitedCall,
  type TimeLimit,
  timeLimits,
} from "../../contract/time_limit.ts";
import { hashText } from "../../data/digest.ts";
import { isInspection } from "../../messages/inspection.ts";
import type { Envelope } from "../../messages/envelope.ts";
import { type DeferredMail, deferredMs } from "../deferred_mail.ts";
import type { Work } from "../records/ledger.ts";
import { answerRepetition, failureTo } from "../requests/requests.ts";
import type { Handler, Step } from "../step.ts";
import { attemptTimer } from "../work/activities.ts";
import { parseTimerKey } from "../work/entities.ts";
import { findWork, questionId, workTimer } from "../work/work.ts";
import { entityKeyOf } from "../../contract/entity_key.ts";

/** The multiplier of Fibonacci hashing, which spreads small counters over the 32-bit call ids. */
const spread = 0x9e3779b1;

const limitOf = (step: Step): TimeLimit | undefined => timeLimits()?.ofAgent(step.self);

/**
 * Puts a message handler under the time limit. If the limit defers the call, the sender of a request
 * or a question repeats it. A plain message waits in `deferred`. A host without that defers a call
 * only after its process was suspended, and then tells a client that would not repeat it.
 */
export function limitedMail(
  step: Step,
  handler: Handler,
  envelope: Envelope,
  deferred: DeferredMail | undefined,
): Handler {
  const { from, message } = envelope;
  const limit = limitOf(step);
  if (limit === undefined || isInspection(message.type)) return handler;
  const { instance, instance: { definition: { keyedBy } } } = step;
  const key = keyedBy === undefined ? undefined : entityKeyOf(message[keyedBy]);
  const sent = message[requestField];
  const isList = Array.isArray(sent);
  const number = isList && sent[0];
  const at = isList && sent[1];
  const isTagged = typeof number === "number" && typeof at === "number";
  const id = isTagged ? Math.imul(number, spread) ^ at : undefined;
  const isPlainOfClient = !isTagged && step.isClient(from);
  const isRepeated = isPlainOfClient && typeof message.id === "number";
  const isSentOnce = isPlainOfClient && !isRepeated && !deferred;
  const call = { kind: "message", name: message.type, key, message, id, instance, isSentOnce };
  const asked = message[answerField];
  if (typeof asked === "number") {
    return limitedWork(step, limit, handler, {
      id: questionId(asked),
      outcome: message,
      otherwise: call,
      defer() {},
    });
  }
  if (!isTagged && deferred?.admit(envelope, isRepeated) === false) return () => {};
  const onInterruption = (error: Interruption) => {
    if (!error.isFinal && !isTagged) deferred?.defer(envelope);
    if (error.hasRun) throw error;
    const tag = requestTagOf(message);
    const isAwaited = tag !== undefined || isPlainOfClient;
    if (!error.isFinal || !isAwaited || answerRepetition(step, message)) return;
    const caller = { number: tag?.[0], shard: optionsOf(tag)?.shard, id: step.asked };
    step.sendUnchecked(from, failureTo(caller, error));
  };
  return limited(limit, call, handler, onInterruption);
}

/**
 * Puts a timer handler under the time limit. Among the host's own timers, only `workTimer` and
 * `attemptTimer` need that, since the others call no user's handler.
 */
export function limitedTimer(
  step: Step,
  handler: Handler,
  name: string,
  key: string | undefined,
): Handler {
  const limit = limitOf(step);
  if (limit === undefined) return handler;
  const defer = () => step.armTimer(name, deferredMs, key);
  if (name === workTimer || name === attemptTimer) {
    return limitedWork(step, limit, handler, { id: key ?? "", defer });
  }
  if (step.instance.definition.onTimer?.[name] === undefined) return handler;
  return limited(limit, callOfTimer(step, name, key), handler, (error) => {
    if (error.hasRun) throw error;
    defer();
  });
}

/** Puts the handler of a device event, such as an activity's result, under the time limit. */
export function limitedEvent(step: Step, handler: Handler, event: DeviceEvent): Handler {
  const limit = limitOf(step);
  if (limit === undefined) return handler;
  return event.device === "activity"
    ? limitedWork(step, limit, handler, { id: event.event.id, outcome: event.event })
    : limited(limit, { kind: "device", name: event.device }, handler);
}

/** Tells an agent's time limit that the agent starts. */
export function noteStart(step: Step): void {
  limitOf(step)?.noteStart?.(step.instance);
}

/**
 * Puts the call of the `start` or `onStop` hook under the time limit, if the agent has the hook.
 */
export function limitedHook(step: Step, handler: Handler, name: "start" | "onStop"): Handler {
  const { instance } = step;
  const limit = instance.definition[name] && limitOf(step);
  return limit ? limited(limit, { kind: "function", name, instance }, handler) : handler;
}

function callOfTimer({ instance }: Step, name: string, key?: string): LimitedCall {
  const { keyedBy } = instance.definition;
  const isOfEntity = keyedBy !== undefined && key !== undefined && key[0] === "[";
  return { kind: "timer", name, key: isOfEntity ? parseTimerKey(key)[0] : undefined, instance };
}

interface WorkOptions {
  readonly id: string;
  /** The answer or the result that has arrived for the work. */
  readonly outcome?: unknown;
  /** Describes the call to the time limit if no pending work has this id. */
  readonly otherwise?: LimitedCall;
  /** Runs instead of the handler if the time limit defers the call. */
  readonly defer?: () => void;
}

/**
 * Puts a handler of pending work under the time limit. The work is looked up inside the returned
 * handler, so that an error from a damaged store is handled like any other fault.
 */
function limitedWork(
  step: Step,
  limit: TimeLimit,
  handler: Handler,
  options: WorkOptions,
): Handler {
  const { instance } = step;
  const { id, otherwise = { kind: "work", name: "ended", instance }, defer } = options;
  return (state, arg1, arg2) => {
    const work = findWork(step, id);
    const call = work === undefined ? otherwise : callOfWork(step, id, work, options.outcome);
    try {
      return limit.run(call, () => handler(state, arg1, arg2), defer !== undefined);
    } catch (error) {
      if (!(error instanceof Interruption) || error.hasRun) throw error;
      if (!error.isFinal) return defer?.();
      // The handler was skipped for good. With the work in the scope, faults.ts holds it for an
      // operator, as if the handler had run and been interrupted.
      if (work !== undefined) step.scope = { key: work.origin.entity, work: [id, work] };
      throw error;
    }
  };
}

function callOfWork({ instance }: Step, workId: string, work: Work, outcome: unknown): LimitedCall {
  const kind = work.kind === "alarm" ? "alarm" : "result of";
  const name = work.kind === "question" ? work.message.type : work.name;
  // The id depends on `throws`, which an interruption increments. So an operator's retry counts as
  // a new call, and gets the full time limit.
  const id = hashText(Math.imul(work.throws ?? 0, spread) ^ work.since, workId);
  return { kind, name, key: work.origin.entity, id, instance, values: [work, outcome] };
}

/**
 * Wraps a handler in a time limit.
 *
 * @param onInterruption Gets each interruption, and must rethrow one whose handler has run. With
 * it, a handler that is already known to take too long is skipped.
 */
function limited(
  limit: TimeLimit,
  call: LimitedCall,
  handler: Handler,
  onInterruption?: (error: Interruption) => void,
): Handler {
  return (state, arg1, arg2) => {
    try {
      return limit.run(call, () => handler(state, arg1, arg2), onInterruption !== undefined);
    } catch (error) {
      if (onInterruption === undefined || !(error instanceof Interruption)) throw error;
      onInterruption(error);
    }
  };
}
