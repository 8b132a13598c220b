// Tells which agents store data, and whether losing those data matters.

import type { AgentDefinition } from "./definition.ts";

/** Whether an agent declares data: a durable state, the answers to requests, or pending activities. */
export function keepsData(definition: AgentDefinition | undefined): boolean {
  return (definition?.durable ?? definition?.requests ?? definition?.activities) !== undefined;
}

/** Whether an agent can do without its data. A group's client just opens a new session. */
export const hasDisposableData = (definition: AgentDefinition | undefined): boolean =>
  definition?.system?.isGroupClient === true;

/** Whether an agent stores an incarnation, by which its group tells its lives apart: a replica or a group's client. */
export const hasIncarnation = (definition: AgentDefinition | undefined): boolean =>
  definition?.replica !== undefined || definition?.system?.isGroupClient === true;

/** Whether it would be a loss if an agent began empty. */
export const needsData = (definition: AgentDefinition | undefined): boolean =>
  keepsData(definition) && !hasDisposableData(definition);

/** Whether an agent may store anything. Any timer but a gateway's may be an alarm, or belong to a durable question. */
export function mayStore(definition: AgentDefinition): boolean {
  const { timers = [], system } = definition;
  return keepsData(definition) || (timers.length > 0 && !system?.speaksForClients);
}
