// Finds the definition whose data an entry of the grid stores. For a replica, that is the agent
// which it replicates.

import type { AgentDefinition } from "../contract/definition.ts";
import type { AgentEntry } from "../grid/grid.ts";
import { roleOf, wholeType } from "../grid/parts.ts";

/** The definition whose states and pending work an agent or a part stores; undefined if it stores none. */
export function storedAgentOf(
  { type }: AgentEntry,
  definitions: ReadonlyMap<string, AgentDefinition>,
): AgentDefinition | undefined {
  const stores = [undefined, "replica", "former"].includes(roleOf(type));
  return stores && definitions.has(type) ? definitions.get(wholeType(type)) : undefined;
}
