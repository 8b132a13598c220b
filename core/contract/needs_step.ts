// Whether a state has to be converted. An agent with a schema has an `upgrade` even if its author has written none.

import type { AgentDefinition } from "./definition.ts";

/** Whether a step of `upgrade` runs for a state of version `from`. */
export function needsStep({ version, upgrade, derived }: AgentDefinition, from: number): boolean {
  return derived?.upgradeSteps?.some((to) => to > from) ??
    (upgrade !== undefined && from < version);
}
