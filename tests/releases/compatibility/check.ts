// The check that both the writer of an archive and today's code must pass.

import { assertEquals } from "@std/assert";
import type { AgentClient } from "../../../client/mod.ts";

/** The rules of each agent, and the requests to each of its entities that 0.1.0 has served. */
const expected = {
  single: { rules: "0.1", earlierRequests: 1 },
  sharded: { rules: "0.1", earlierRequests: 1 },
  switched: { rules: "0.2", earlierRequests: 1 },
  added: { rules: "0.2", earlierRequests: 0 },
  pinned: { rules: "0.1", earlierRequests: 0 },
};

export const keys: readonly string[] = ["a", "b", "c", "d"];

/** Asks each entity once. `round` counts the checks of these data, from 1. */
export async function checkRules(
  clientOf: (agent: string) => AgentClient,
  round: number,
): Promise<void> {
  for (const [agent, { rules, earlierRequests }] of Object.entries(expected)) {
    for (const key of keys) {
      const answer = await clientOf(agent).ask({ type: "ask", key });
      assertEquals(answer.rules, rules, `the rules of ${agent}`);
      assertEquals(answer.requests, earlierRequests + round, `entity "${key}" of ${agent}`);
    }
  }
}
