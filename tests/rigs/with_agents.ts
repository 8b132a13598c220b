// Puts broken agents into a built-in scenario, subject or cast, to check that it notices.

import { assert } from "@std/assert";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Definitions } from "../../sim/search/scenario.ts";

/** A copy in which each of `agents` replaces the definition of the same type. */
export function withAgents<T extends { readonly definitions: Definitions }>(
  whole: T | undefined,
  ...agents: AgentDefinition[]
): T {
  assert(whole !== undefined && !("definitionsFor" in whole), "its definitions are fixed");
  const byType = new Map(Array.from(whole.definitions.values(), (each) => [each.type, each]));
  for (const agent of agents) {
    assert(byType.has(agent.type), `it has an agent of type ${agent.type}`);
    byType.set(agent.type, agent);
  }
  return { ...whole, definitions: [...byType.values()] };
}
