// Serves the calls of a running activity attempt to its host: emitting events, and reading the
// state. A call is a step without records, like a query. Its events and its reply wait until all
// state that it has seen is committed, so a deposed leader never sends them.

import type { ActivityCall, ActivityEvent } from "../../contract/activity.ts";
import { encodeData } from "../../data/data.ts";
import { fieldsOf } from "../../data/record.ts";
import { keepShared } from "../../data/sharing.ts";
import type { Entities } from "../../definitions/entities.ts";
import { messageOf } from "../../error.ts";
import { attemptTimer, onAttemptEnd, onAttemptInterrupted, onAttemptStart } from "./activities.ts";
import type { Step } from "../step.ts";
import { ledgerOf } from "../records/ledger.ts";
import { findWork, isDetached, traceOfWork } from "./work.ts";
import { outgoing } from "../unknown_fields.ts";
import { emittedLogOf } from "./emitted_log.ts";

/** The fields of an emitted event that are in no schema. */
const eventFields: readonly string[] = ["type", "ovid.attempt"];

/** Handles every event that the driver reports about an activity's attempt. */
export function takeAttemptEvent(_state: object, event: ActivityEvent, step: Step): unknown {
  if (event.type === "call") return onCall(step, event);
  if (event.type !== "timed" && event.type !== "started" && event.type !== "interrupted") {
    return onAttemptEnd(step, event);
  }
  if (step.attempts.get(event.id) !== event.run) return;
  if (event.type === "started") onAttemptStart(step, event.id);
  else if (event.type === "interrupted") onAttemptInterrupted(step, event.id);
  else step.disarmTimer(attemptTimer, event.id);
}

function onCall(step: Step, { id, run, number, events, wantsState }: ActivityCall): void {
  const reply = { type: "reply", id, number } as const;
  try {
    const work = step.attempts.get(id) === run ? findWork(step, id) : undefined;
    if (work === undefined || work.result) {
      return step.commandActivity({ ...reply, error: "the attempt was given up" });
    }
    step.tracing.enter(traceOfWork(step, id));
    const key = work.origin.entity;
    step.published = events.map((event) => outgoing(step.instance.definition, event, eventFields))
      .map((event) => key === undefined ? { event } : { key, event });
    for (const { key, event } of step.published) {
      if (key !== undefined) emittedLogOf(step).add(key, { id, run }, event, step);
    }
    step.commandActivity(
      wantsState ? { ...reply, state: encodeState(step.instance, id, key) } : reply,
    );
  } catch (error) {
    // The error goes to the attempt, so that an entity that cannot be loaded stops no others.
    step.commandActivity({ ...reply, error: messageOf(error) });
  }
}

/**
 * The durable state that the activity `id` reads, as `ActivityReply.state` has it: that of the entity
 * `key`, or of an agent without `keyedBy`. A detached activity (deletion.ts) reads an initial state.
 */
export function encodeState(
  agent: Pick<Step["instance"], "definition" | "attrs" | "state" | "data">,
  id: string,
  key: string | undefined,
): string {
  const { definition, attrs, state, data } = agent;
  if (key === undefined) return encodeData(keepShared({ durable: fieldsOf(state).durable }));
  const work = data ? data.ledger.findWork(id) : ledgerOf(state)?.work.get(id);
  const stored = work !== undefined && isDetached({ instance: agent }, work)
    ? undefined
    : data
    ? data.entities.peek(key)
    : (fieldsOf(state).durable as Entities).get(key);
  return encodeData(keepShared({ durable: stored ?? definition.derived?.entity?.durable(attrs) }));
}
