// Decides which work bypasses the backlogs of a busy box. Protocol agents do, since their silence
// would cause an election. Proxies and gateways do too, since they only forward messages. An
// executor has both kinds of work: the protocol's, and its agent's handlers.

import type { AnyMessage } from "../../contract/agent.ts";
import type { AgentDefinition, FlushPressure } from "../../contract/definition.ts";
import { fieldsOf } from "../../data/record.ts";
import type { AgentId } from "../../id.ts";
import type { Envelope, Input } from "../../messages/envelope.ts";
import type { AgentInstance } from "../handlers/instance.ts";
import type { HostOptions } from "../options.ts";

/**
 * How much of an agent's work waits for a turn in a busy box: none (`protocol`), some (`executor`)
 * or all (`agent`).
 *
 * @internal
 */
export type Priority = "protocol" | "executor" | "agent";

export function priorityOf({ system, replica }: AgentDefinition): Priority {
  if (system?.hosts !== undefined) return "executor";
  return system?.skipsTurns || replica !== undefined ? "protocol" : "agent";
}

export function timerTakesTurns(
  priority: Priority,
  { system }: AgentDefinition,
  name: string,
): boolean {
  return system?.innerTimers?.includes(name) ?? priority === "agent";
}

export function inputTakesTurns(priority: Priority, input: Input): boolean {
  if (priority !== "executor") return priority === "agent";
  return input.kind === "mail"
    ? input.envelope.message.type === "ovid.mail"
    : input.kind === "device";
}

/** Whether an agent's messages must wait until its store has caught up with flushing. */
export function awaitsStore({ data, status }: AgentInstance): boolean {
  return status === "running" && data?.isBehind === true;
}

/**
 * Whether callers' messages must wait because of backpressure: from the agent's store, or for an
 * executor, from its store or its replica group.
 */
export function isBlocked(priority: Priority, instance: AgentInstance): boolean {
  if (priority !== "executor") return awaitsStore(instance);
  const { status, definition: { system }, state } = instance;
  return status === "running" && system?.hosts?.(state).isBlocked === true;
}

/** The pressure on an agent's store, or on that of an executor's agent. */
export function pressureOn(priority: Priority, instance: AgentInstance): FlushPressure | undefined {
  const { status, data, definition: { system }, state } = instance;
  if (status !== "running") return undefined;
  return priority === "executor" ? system?.hosts?.(state).pressure : data?.pressure;
}

/**
 * Whether a sender gets a queue of its own, as clients and gateways do. Agents on single boxes
 * share one queue, which keeps their messages in causal order.
 */
export function isCaller(
  sender: AgentId,
  { grid, definitions }: Pick<HostOptions, "grid" | "definitions">,
): boolean {
  const type = grid.agents.get(sender)?.type;
  return type === undefined || definitions.get(type)?.system?.speaksForClients === true;
}

/** The original sender and message in an envelope. Proxies wrap the messages for an executor. */
export function unwrap(priority: Priority, envelope: Envelope): Omit<Envelope, "to"> {
  if (priority !== "executor") return envelope;
  // The wrapper has not been validated yet, so `message` may be anything.
  const { from, message } = envelope.message;
  return { from: from as AgentId, message: fieldsOf(message) as AnyMessage };
}

/** Wraps an executor's reply to `mail`, so that the proxy forwards it to the original sender. */
export function wrapReply(priority: Priority, mail: Envelope, message: AnyMessage): AnyMessage {
  if (priority !== "executor") return message;
  const { from: to, term = 0 } = mail.message;
  return { type: "ovid.hand", term, to, message };
}
