// Which agents have something to lose.

import type { AgentDefinition } from "./definition.ts";

/** Answers and pending activities are data, too. */
export function keepsData(definition: AgentDefinition | undefined): boolean {
  return (definition?.durable ?? definition?.requests ?? definition?.activities) !== undefined;
}

/** Whether an agent can do without its data. A group's client just opens a new session. */
export const hasDisposableData = (definition: AgentDefinition | undefined): boolean =>
  definition?.type === "vr_client";

/** Whether it would be a loss if an agent began empty. */
export const needsData = (definition: AgentDefinition | undefined): boolean =>
  keepsData(definition) && !hasDisposableData(definition);

/** Any timer may be an alarm, and any question a durable one. A gateway, which relays, has neither. */
export function mayStore(definition: AgentDefinition): boolean {
  const { timers = [], "~relay": relay } = definition;
  return keepsData(definition) || (timers.length > 0 && !relay);
}
