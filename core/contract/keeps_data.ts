// Which agents have something to lose.

import type { AgentDefinition } from "./definition.ts";

/** Answers and pending activities are data, too. */
export function keepsData(definition: AgentDefinition | undefined): boolean {
  return (definition?.durable ?? definition?.requests ?? definition?.activities) !== undefined;
}
