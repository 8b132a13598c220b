// What becomes of an agent whose handler has thrown, and who is told.

import { warnsOfUnknownFields } from "../unknown_fields.ts";
import { Interruption } from "../../contract/time_limit.ts";
import type { Fault } from "../../messages/envelope.ts";
import { roleOf } from "../../grid/parts.ts";
import type { RecordingContext } from "./context.ts";
import { ownFailure } from "../work/durable_questions.ts";
import type { Effects } from "./effects.ts";
import { isStoreError } from "../../store.ts";
import { AgentFailure, type AgentInstance } from "./instance.ts";
import { failureTo } from "../requests/requests.ts";
import type { Handler } from "../step.ts";
import { answerRefusal, ClaimRefusal } from "./unique.ts";
import { answerNoRoom, RoomRefusal } from "./new_data.ts";
import { postponement } from "../work/work.ts";
import { assert, messageOf } from "../../error.ts";

/** An agent that throws this often within {@linkcode faultWindowMs} is stopped for good. What it throws for others does not count. */
export const faultsMax = 5;

/** See {@linkcode faultsMax}. */
export const faultWindowMs = 10_000;

/** Whether an error refuses a step, for a `unique` value or a full disk. */
export function isRefusal(error: unknown): error is ClaimRefusal | RoomRefusal {
  return error instanceof ClaimRefusal || error instanceof RoomRefusal;
}

/** Takes back a refused step. Returns the handler of the next step, which tells the caller. */
export function takeRefusal(
  context: RecordingContext,
  refusal: ClaimRefusal | RoomRefusal,
): Handler {
  const { instance, asked, completed, scope } = context;
  const { key, claims } = scope ?? {};
  assert(key === undefined || claims !== undefined, "the refused step of an entity has claims");
  instance.durable.rollBack(refusal);
  // The record of the attrs may have been among those that were taken back.
  instance.recordedAttrs.isCurrent = false;
  for (const undo of claims?.undoes.toReversed() ?? []) undo();
  if (key !== undefined && !claims?.restoreVolatile()) context.restartEntity(key);
  return () => {
    Object.assign(context, { asked, completed, scope });
    if (refusal instanceof ClaimRefusal) answerRefusal(context, refusal);
    else answerNoRoom(context);
  };
}

/** Has an agent rebuilt from its store and its journal. That does not count against it. */
export function restartFromDisk(instance: AgentInstance, error: unknown, effects: Effects): void {
  const agent = instance.entry.id;
  instance.abandon();
  effects.fault({ agent, error, then: "rebuild" });
  effects.timers.clearAll(agent);
  instance.faultedAt = effects.now;
  if (instance.status === "running") instance.status = "faulted";
}

/**
 * A message fails alone. Otherwise any sender could stop an agent by repeating it. The context says whom the agent
 * served: for the answer to a question, that is whom it served when it asked.
 */
export function takeFault(context: RecordingContext, error: unknown, effects: Effects): void {
  const { isGuest, grid, checks } = effects.options;
  const { instance, from, asked, scope } = context;
  const { durable, definition } = instance;
  // The note of an unknown field may be among those of the handler, which are taken back.
  instance.seeksUnknownField = warnsOfUnknownFields(instance.definition);
  const isOwnWork = scope?.work !== undefined || from === instance.entry.id;
  if (isOwnWork && instance.ownData?.store.awaitsSalvage && isStoreError(error)) {
    // No sender would repeat this step, so the agent waits for the salvage.
    durable.rollBack(error);
    return restartFromDisk(instance, error, effects);
  }
  const isInterrupted = error instanceof Interruption;
  const isDeferred = isInterrupted && !error.isFinal;
  if (isInterrupted) effects.timers.repair();
  // With a store, all that the handler has changed is taken back, and the other entities go on.
  durable.rollBack(error);
  const goesOn = instance.hasEntities && definition["~importerOf"] === undefined &&
    !isInterrupted;
  if (goesOn || isInterrupted) instance.recordedAttrs.isCurrent = false;
  else instance.taint();
  const entity = goesOn ? scope?.key : undefined;
  if (entity !== undefined) context.restartEntity(entity);
  const agent = instance.entry.id;
  const { now } = effects;
  const isOfClient = scope?.work === undefined &&
    (isGuest?.(from) === true || grid.agents.get(from)?.isClient === true);
  // A replica that cannot follow its group must end, so that its operator hears of it.
  const isPart = instance.definition.replica !== undefined ||
    roleOf(instance.entry.type) !== undefined;
  const why = isInterrupted ? error.message : `its handler threw: ${messageOf(error)}`;
  const delay = scope?.work !== undefined
    ? postponement(context, scope.work, why, scope.result)
    : isDeferred
    ? undefined
    : ownFailure(context, error);
  // An interruption restarts all entities, but is still the trouble of one.
  const isExcused = isDeferred || (isInterrupted && scope?.key !== undefined);
  const isOfSender = isOfClient || isExcused || (delay ?? scope?.caller?.number) !== undefined ||
    (from !== agent && !isPart);
  if (!isOfSender) {
    if (!goesOn) {
      instance.faultsAt = [...instance.faultsAt.filter((at) => at >= now - faultWindowMs), now];
    }
  } else if (delay !== undefined) {
    context.appendToLedger(delay);
    if (isInterrupted && !isDeferred && scope?.work !== undefined) {
      context.appendToLedger(["amended", scope.work[0], { isHeld: true }]);
    }
    // Another attempt may still run.
    if (scope?.work?.[1].kind === "activity") {
      context.commandActivity({ type: "cancel", id: scope.work[0] });
    }
    effects.settle(instance);
  } else if (!isDeferred && (isOfClient || (asked ?? scope?.caller?.number) !== undefined)) {
    const { caller = { id: asked, slot: undefined }, answer } = scope ?? {};
    // The first step of its request has taken effect.
    const isLater = caller.slot !== undefined && answer === undefined;
    const failure = failureTo(caller, error, isLater ? { code: "later" } : undefined);
    effects.mail(agent, from, failure, undefined);
  }
  if (isInterrupted) instance.abandon();
  // What throws for no entity and no sender is the host's own work, which has not been done then.
  const stopped = error instanceof AgentFailure || instance.faultsAt.length >= faultsMax ||
    (goesOn && !isOfSender && entity === undefined);
  const fault: Fault = {
    agent,
    error,
    then: stopped ? "stopped" : "rebuild",
    ...isOfSender && { isOfSender },
    ...isOfClient && checks && { client: from },
    ...!stopped && entity !== undefined && { entity },
  };
  if (goesOn) effects.noteFault(fault, { fault });
  else effects.fault(fault);
  if (goesOn && !stopped) return;
  effects.timers.clearAll(agent);
  instance.faultedAt = now;
  instance.status = stopped ? "failed" : "faulted";
}
