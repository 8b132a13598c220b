// The checks that both the writer of an archive and today's code must pass.

import { assertEquals } from "@std/assert";
import type { AgentClient } from "../../../client/mod.ts";

type ClientOf = (agent: string) => AgentClient;

/** For each agent of probe.ts, the requests to each of its entities that 0.1.0 has served. */
const earlierRequests = { single: 1, sharded: 1, switched: 1, added: 0, pinned: 0 };

export const keys: readonly string[] = ["a", "b", "c", "d"];

/** Asks each entity once. `round` counts the checks of these data, from 1. */
export async function checkProbes(clientOf: ClientOf, round: number): Promise<void> {
  for (const [agent, earlier] of Object.entries(earlierRequests)) {
    for (const key of keys) {
      const answer = await clientOf(agent).ask({ type: "ask", key });
      assertEquals(answer.requests, earlier + round, `entity "${key}" of ${agent}`);
    }
  }
}

/** Sends a run these messages, and returns its last answer. */
export async function sendPlan(clientOf: ClientOf, key: string, ...types: string[]) {
  for (const type of types) await clientOf("plans").ask({ type, key, ...inputOf(type) });
  const { status, output } = await clientOf("plans").ask({ type: "status", key });
  return output ?? status;
}

const inputOf = (type: string) => type === "start" ? { input: 1 } : {};

/** What the writer has sent the runs of plans.ts. */
export const storedPlans = {
  begun: ["start"],
  restarted: ["start", "due"],
  cancelled: ["start", "cancel"],
};

/** Drives those runs to their ends, which they reach only under the rules of format 4. */
export async function checkPlansEnd(clientOf: ClientOf): Promise<void> {
  assertEquals(await sendPlan(clientOf, "begun", "due", "due", "due", "due", "closed"), 4, "begun");
  assertEquals(await sendPlan(clientOf, "restarted", "due", "due", "due", "closed"), 4);
  assertEquals(await sendPlan(clientOf, "cancelled", "cancel"), "running");
  assertEquals(await sendPlan(clientOf, "cancelled", "closed"), "cancelled");
}
