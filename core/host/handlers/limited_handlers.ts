// Puts users' handlers under their time limit, and names each call. faults.ts has what follows an interruption.

import type { AnyMessage } from "../../contract/agent.ts";
import type { DeviceEvent } from "../../contract/devices.ts";
import { optionsOf, requestTagOf } from "../../contract/tags.ts";
import {
  Interruption,
  type LimitedCall,
  type TimeLimit,
  timeLimits,
} from "../../contract/time_limit.ts";
import { entityKeyOf } from "../../definitions/entities.ts";
import { isInspection } from "../../messages/inspection.ts";
import type { AgentId } from "../../id.ts";
import { answerRepetition, failureTo } from "../requests/requests.ts";
import type { Handler, Step } from "../step.ts";
import { attemptTimer } from "../work/activities.ts";
import { parseTimerKey } from "../work/entities.ts";
import { findWork, workTimer } from "../work/work.ts";

/** How long a timer waits if its handler may not run yet. */
const deferredMs = 250;

const limitOf = (step: Step): TimeLimit | undefined => timeLimits()?.ofAgent(step.self);

/** The handler of a message. A message that is deferred is dropped, and its sender repeats it. */
export function limitedMail(
  step: Step,
  handler: Handler,
  from: AgentId,
  message: AnyMessage,
): Handler {
  const limit = limitOf(step);
  if (limit === undefined || isInspection(message.type)) return handler;
  const { instance, instance: { definition: { keyedBy } } } = step;
  const key = keyedBy === undefined ? undefined : entityKeyOf(message[keyedBy]);
  const requestId = () => {
    const tag = requestTagOf(message);
    return tag && `${from} ${optionsOf(tag)?.session ?? ""} ${tag[0]}`;
  };
  const call = { kind: "message", name: message.type, key, message, requestId, instance };
  return limited(limit, () => call, handler, (error) => {
    const tag = requestTagOf(message);
    if (!error.isFinal || tag === undefined || answerRepetition(step, message)) return;
    step.sendUnchecked(from, failureTo({ number: tag[0], shard: optionsOf(tag)?.shard }, error));
  });
}

/** The handler of a timer. Of the host's own timers, only those of one piece of work call a user's handler. */
export function limitedTimer(
  step: Step,
  handler: Handler,
  name: string,
  key: string | undefined,
): Handler {
  const limit = limitOf(step);
  if (limit === undefined) return handler;
  const isOfWork = name === workTimer || name === attemptTimer;
  if (!isOfWork && step.instance.definition.onTimer?.[name] === undefined) return handler;
  const call = () => isOfWork ? callOfWork(step, key ?? "") : callOfTimer(step, name, key);
  return limited(limit, call, handler, () => step.armTimer(name, deferredMs, key));
}

/** The handler of a device's event, such as the result of an activity. */
export function limitedEvent(step: Step, handler: Handler, event: DeviceEvent): Handler {
  const limit = limitOf(step);
  if (limit === undefined) return handler;
  const call = () =>
    event.device === "activity"
      ? callOfWork(step, event.event.id)
      : { kind: "device", name: event.device };
  return limited(limit, call, handler);
}

/** The handler that calls `start` or `onStop`, if the agent has that. */
export function limitedHook(step: Step, handler: Handler, name: "start" | "onStop"): Handler {
  const { instance } = step;
  const limit = instance.definition[name] && limitOf(step);
  return limit ? limited(limit, () => ({ kind: "function", name, instance }), handler) : handler;
}

function callOfTimer({ instance }: Step, name: string, key?: string): LimitedCall {
  const { keyedBy } = instance.definition;
  const isOfEntity = keyedBy !== undefined && key !== undefined && key[0] === "[";
  return { kind: "timer", name, key: isOfEntity ? parseTimerKey(key)[0] : undefined, instance };
}

function callOfWork(step: Step, id: string): LimitedCall {
  const { instance } = step;
  const work = findWork(step, id);
  if (work === undefined) return { kind: "work", name: "ended", instance };
  const kind = work.kind === "alarm" ? "alarm" : "result of";
  const name = work.kind === "question" ? work.message.type : work.name;
  return { kind, name, key: work.origin.entity, instance };
}

/**
 * @param call Runs within the handler, since it may read a damaged store.
 * @param skip Takes the place of a handler that is known not to return.
 */
function limited(
  limit: TimeLimit,
  call: () => LimitedCall,
  handler: Handler,
  skip?: (error: Interruption) => void,
): Handler {
  return (state, second, third) => {
    try {
      return limit.run(call(), () => handler(state, second, third), skip !== undefined);
    } catch (error) {
      if (skip === undefined || !(error instanceof Interruption) || error.hasRun) throw error;
      skip(error);
    }
  };
}
