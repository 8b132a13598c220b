// Checks the runs of stored_repairs.ts by what clients and operators are told, and by the effects
// of activities. write.ts runs the same checks against the release.

import { assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import type { AgentClient } from "../../../client/mod.ts";
import { refusalOfRepair } from "../../../core/contract/is_workflow.ts";
import { eventually } from "../../eventually.ts";
import type { Service } from "./check.ts";
import type { StoredRepair } from "./stored_repairs.ts";

/** Checks that each run is as it was stored, and that the hold and the rate limit still apply. */
export async function checkRepairsAsStored(service: Service): Promise<void> {
  const client = service.clientOf("repairs");
  const runs = Object.entries(service.repairs);
  for (const [key, run] of runs) await checkAsStored(client, key, run);
  const { holds, limits } = await client.inspect("ovid.failing", {});
  assertEquals(holds?.map(({ name, pending }) => [name, pending]), [["mail", 1]]);
  assertEquals(limits?.map(({ name, waiting }) => [name, waiting]), [["poll", 1]]);
  for (const [key, { effects }] of runs) assertEquals(effectsOf(service, key), effects[0], key);
}

/** Drives all runs to their ends, under deploy 3 and once the sleeps are due. */
export async function checkRepairsEnd(service: Service): Promise<void> {
  const client = service.clientOf("repairs");
  const runs = Object.entries(service.repairs);
  // The other runs go on by themselves.
  for (const [key, run] of runs) if (run.after) await checkAsStored(client, key, run);
  assertEquals(effectsOf(service, "held"), []);
  const release = { action: "release", work: "mail", isAll: true } as const;
  assertEquals((await client.inspect("ovid.work", release)).wasHeld, true);

  for (const [key, { after = [], effects, end, setAside = [] }] of runs) {
    for (const message of after) {
      const answer = await client.ask({ ...message, key });
      assertEquals(refusalOfRepair(message.type, answer), undefined, `run "${key}"`);
    }
    const { status, output, error } = await eventually(`the end of run "${key}"`, async () => {
      const answer = await client.ask({ type: "status", key });
      return answer.status !== "running" && answer.status !== "stuck" && answer;
    });
    assertEquals(effectsOf(service, key), effects.flat(), `the effects of run "${key}"`);
    assertEquals<unknown>(status === "done" ? output : { status, error }, end, `run "${key}"`);
    // A sleep has no effect to count. If one ran again, its first run would stay set aside.
    const timeline = await timelineOf(client, key);
    assertEquals(timeline.filter((step) => step.includes("set aside")), setAside, `run "${key}"`);
  }
}

async function timelineOf(client: AgentClient, key: string): Promise<string[]> {
  const { timeline = [] } = await client.inspect("ovid.entity", { key });
  return timeline.map(({ name, status }) => `${name}: ${status}`);
}

async function checkAsStored(client: AgentClient, key: string, run: StoredRepair): Promise<void> {
  assertEquals((await client.ask({ type: "status", key })).status, run.status, `run "${key}"`);
  assertEquals(await timelineOf(client, key), run.timeline, key);
  if (run.attempts) {
    const { timeline = [] } = await client.inspect("ovid.entity", { key });
    assertMatch(timeline[0]?.detail ?? "", run.attempts);
  }
  for (const [id, stored] of Object.entries(run.values ?? {})) {
    const { value } = await client.inspect("ovid.entity", { key, value: id });
    assertEquals(value, stored, `${id} of run "${key}"`);
  }
}

/** The activities of a run, in order. Attempts with one idempotency key in one deploy count once. */
function effectsOf({ folder }: Service, key: string): readonly (string | undefined)[] {
  const lines = Deno.readTextFileSync(join(folder, "repair_effects.jsonl")).trimEnd().split("\n");
  return [...new Set(lines)].map((line) => JSON.parse(line))
    .filter((attempt) => attempt.key === key).map(({ effect }) => effect);
}
