// Chooses the simulated boxes that take their inputs in batches. A protocol with one agent on each box gains little by
// them, and its stories are easier to read without.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import { priorityOf } from "../../core/host/scheduling/priority.ts";
import type { World } from "../world/world.ts";

/** Gives batches to all boxes of a service, and to any other box whose agents can send each other mail. */
export function enableBatches(
  world: World,
  agents: readonly (readonly [string, AgentDefinition])[],
): void {
  const isService = agents.some(([, { requests, queries, activities }]) =>
    requests ?? queries ?? activities
  );
  const plain = [...world.grid.agents.values()].filter(({ id }) =>
    agents.some(([name, definition]) => name === id && priorityOf(id, definition) === "agent")
  );
  for (const box of world.grid.boxes) {
    world.inboxOf(box).takesBatches = isService ||
      plain.filter((each) => each.box === box).length > 1;
  }
}
