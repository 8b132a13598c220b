// Which work of a box never waits for a turn: that of the protocols, whose silence would cause an election, and that of
// proxies and gateways, which only pass messages on. An executor does both that and the work of its agent.

import type { AnyMessage } from "../../contract/agent.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { fieldsOf } from "../../data/record.ts";
import { isConfigAgent } from "../../grid/change.ts";
import { gatewayType } from "../../grid/gateway.ts";
import type { Grid } from "../../grid/grid.ts";
import { roleOf } from "../../grid/parts.ts";
import type { AgentId } from "../../id.ts";
import type { Envelope, Input } from "../../messages/envelope.ts";
import type { AgentInstance } from "../handlers/instance.ts";

/** Whether none, some or all of an agent's work takes turns. @internal */
export type Priority = "protocol" | "executor" | "agent";

const protocolTypes: ReadonlySet<string> = new Set([
  gatewayType,
  "vr_client",
  "lease_node",
  "gobby_server",
  "gobby_client",
]);

export function priorityOf(agent: AgentId, { type, replica }: AgentDefinition): Priority {
  const role = roleOf(type);
  if (role === "executor") return role;
  const isProtocol = (role ?? replica) !== undefined || protocolTypes.has(type) ||
    isConfigAgent(agent);
  return isProtocol ? "protocol" : "agent";
}

const relayTypes: ReadonlySet<string> = new Set([gatewayType, "gobby_gateway", "gobby_client"]);

/** Whether an agent stores nothing, and passes requests on to whichever box can serve them. See unsynced_mail.ts. */
export function isRelay({ type }: AgentDefinition): boolean {
  return relayTypes.has(type) || roleOf(type) === "proxy";
}

export function timerTakesTurns(priority: Priority, name: string): boolean {
  return priority === "executor" ? name === "wake" || name === "resume" : priority === "agent";
}

export function inputTakesTurns(priority: Priority, input: Input): boolean {
  if (priority !== "executor") return priority === "agent";
  return input.kind === "mail"
    ? input.envelope.message.type === "ovid.mail"
    : input.kind === "device";
}

/** Whether an agent takes no mail until its store has caught up. */
export function awaitsStore({ data, status }: AgentInstance): boolean {
  return status === "running" && data?.isBehind === true;
}

/** Whether the mail of callers must wait: for the agent's store, or for the store or the group of an executor. */
export function isBlocked(priority: Priority, instance: AgentInstance): boolean {
  if (priority !== "executor") return awaitsStore(instance);
  return instance.status === "running" && fieldsOf(instance.state).waiting !== undefined;
}

/** Whether a sender has a queue of its own. Agents on single boxes share one, which keeps the causal order of their mail. */
export function isCaller(sender: AgentId, { agents }: Grid): boolean {
  return (agents.get(sender)?.type ?? gatewayType) === gatewayType;
}

/** The original sender and message of mail, which a proxy has wrapped if it is for an executor. */
export function unwrap(priority: Priority, envelope: Envelope): Omit<Envelope, "to"> {
  if (priority !== "executor") return envelope;
  // No schema has checked it yet.
  const { from, message } = envelope.message;
  return { from: from as AgentId, message: fieldsOf(message) as AnyMessage };
}

/** A message for the original sender of mail, as it goes back the same way. */
export function wrapReply(priority: Priority, mail: Envelope, message: AnyMessage): AnyMessage {
  if (priority !== "executor") return message;
  const { from: to, term = 0 } = mail.message;
  return { type: "ovid.hand", term, to, message };
}
