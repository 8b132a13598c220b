// What becomes of an agent whose handler has thrown, and who is told.

import { warnsOfUnknownFields } from "../unknown_fields.ts";
import { Interruption, isDeferral } from "../../contract/time_limit.ts";
import type { Fault } from "../../messages/envelope.ts";
import { roleOf } from "../../grid/parts.ts";
import type { RecordingContext } from "./context.ts";
import { ownFailure } from "../work/durable_questions.ts";
import type { Effects } from "./effects.ts";
import { isStoreError } from "../../store.ts";
import { AgentFailure, type AgentInstance } from "./instance.ts";
import type { HostOptions } from "../options.ts";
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
  if (scope !== undefined) scope.isRefused = true;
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

/** What is known of a handler that has thrown. */
interface FaultFacts {
  /** Whom it served. `self` is also any agent, for a replica or another part: those must end if they cannot follow. */
  readonly sender: "client" | "agent" | "self";
  /** What the sender waits for an answer to. */
  readonly awaited: "request" | "question" | undefined;
  /** Set if its time limit has ended it. A `deferred` handler gets another try. */
  readonly interruption: "deferred" | "final" | undefined;
  /** Whether the store has taken back all of its changes, so that the other entities can go on. */
  readonly isRolledBack: boolean;
  readonly isOfEntity: boolean;
  /** Whether it has served pending work, which is tried again later. */
  readonly isPostponed: boolean;
  /** Whether it has called `ctx.fail`. */
  readonly isFatal: boolean;
  /** The earlier faults that count towards {@linkcode faultsMax}. */
  readonly recentFaults: number;
}

interface FaultVerdict {
  readonly blame: "sender" | "agent";
  readonly restart: "entity" | "agent" | "never";
  /** Whether the sender is told of the failure. */
  readonly reply: boolean;
}

/** A message fails alone. Otherwise any sender could stop an agent by repeating it. */
export function classifyFault(facts: FaultFacts): FaultVerdict {
  const { sender, awaited, interruption, isRolledBack, isOfEntity, isPostponed } = facts;
  const restart = facts.isFatal ? "never" : isRolledBack ? "entity" : "agent";
  if (isPostponed || interruption === "deferred") return { blame: "sender", restart, reply: false };
  // An interruption restarts all entities, but is still the trouble of one.
  if (sender !== "self" || awaited === "request" || (interruption !== undefined && isOfEntity)) {
    return { blame: "sender", restart, reply: sender === "client" || awaited !== undefined };
  }
  // What throws for no entity and no sender is the host's own work, which has not been done then.
  const mustStop = isRolledBack ? !isOfEntity : facts.recentFaults + 1 >= faultsMax;
  return { blame: "agent", restart: mustStop ? "never" : restart, reply: false };
}

/** Takes back the step of a handler that has thrown, and carries out the verdict of {@linkcode classifyFault}. */
export function takeFault(context: RecordingContext, error: unknown, effects: Effects): void {
  const { instance, from, asked, scope, self: agent, now } = context;
  // The note of an unknown field may be among those of the handler, which are taken back.
  instance.seeksUnknownField = warnsOfUnknownFields(instance.definition);
  const isOwnWork = scope?.work !== undefined || from === agent;
  const awaitsSalvage = isOwnWork && instance.ownData?.store.awaitsSalvage && isStoreError(error);
  const isInterrupted = error instanceof Interruption;
  if (isInterrupted) effects.timers.repair();
  instance.durable.rollBack(error);
  // No sender would repeat this step, so the agent waits for the salvage.
  if (awaitsSalvage) return restartFromDisk(instance, error, effects);
  const isRolledBack = instance.hasEntities && !instance.definition["~importerOf"] &&
    !isInterrupted;
  if (isRolledBack || isInterrupted) instance.recordedAttrs.isCurrent = false;
  else instance.taint();
  const entity = scope?.key;
  if (isRolledBack && entity !== undefined) context.restartEntity(entity);
  const isPostponed = postpone(context, error);
  if (isPostponed) effects.settle(instance);
  const sender = senderOf(context, effects.options);
  const faultsAt = instance.faultsAt.filter((at) => at >= now - faultWindowMs);
  const isRequest = scope?.caller?.number !== undefined;
  const { blame, restart, reply } = classifyFault({
    sender,
    awaited: isRequest ? "request" : asked === undefined ? undefined : "question",
    interruption: !isInterrupted ? undefined : error.isFinal ? "final" : "deferred",
    isRolledBack,
    isOfEntity: entity !== undefined,
    isPostponed,
    isFatal: error instanceof AgentFailure,
    recentFaults: faultsAt.length,
  });
  if (blame === "agent" && !isRolledBack) instance.faultsAt = [...faultsAt, now];
  if (reply) {
    const { caller = { id: asked, slot: undefined }, answer } = scope ?? {};
    // The first step of its request has taken effect.
    const isLater = caller.slot !== undefined && answer === undefined;
    context.sendUnchecked(from, failureTo(caller, error, isLater ? { code: "later" } : undefined));
  }
  if (isInterrupted) instance.abandon();
  const fault: Fault = {
    agent,
    error,
    then: restart === "never" ? "stopped" : "rebuild",
    ...blame === "sender" && { isOfSender: true },
    ...sender === "client" && context.checks && { client: from },
    ...restart === "entity" && entity !== undefined && { entity },
  };
  if (isRolledBack) effects.noteFault(fault, { fault });
  else effects.fault(fault);
  if (restart === "entity") return;
  effects.timers.clearAll(agent);
  instance.faultedAt = now;
  instance.status = restart === "never" ? "failed" : "faulted";
}

/** For the answer to a question, the context says whom the agent served when it asked. */
function senderOf(context: RecordingContext, { grid }: HostOptions): FaultFacts["sender"] {
  const { from, self, scope, instance: { definition, entry } } = context;
  if (!scope?.work && (context.isClient(from) || grid.agents.get(from)?.isClient)) return "client";
  const isPart = definition.replica !== undefined || roleOf(entry.type) !== undefined;
  return from === self || isPart ? "self" : "agent";
}

/** The start of the error that is stored with work whose handler has thrown. */
export const handlerThrewPrefix = "its handler threw: ";

/** Records that the pending work of a failed handler is tried again later. Returns false if it had no such work. */
function postpone(context: RecordingContext, error: unknown): boolean {
  const { work, result } = context.scope ?? {};
  if (work === undefined && isDeferral(error)) return false;
  const isInterrupted = error instanceof Interruption;
  const why = isInterrupted ? error.message : handlerThrewPrefix + messageOf(error);
  const throws = work?.[1].throws ?? 0;
  const delay = work ? postponement(context, work, why, result) : ownFailure(context, error);
  if (delay === undefined) return false;
  context.appendToLedger(delay);
  if (work === undefined) return true;
  const [id, { kind }] = work;
  // A deferral does not count as a throw, so the work keeps its wait, and its call keeps its id.
  if (isInterrupted) {
    const fields = error.isFinal ? { isHeld: true, throws: throws + 1 } as const : { throws };
    context.appendToLedger(["amended", id, fields]);
  }
  // Another attempt may still run.
  if (kind === "activity") context.commandActivity({ type: "cancel", id });
  return true;
}
