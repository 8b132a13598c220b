import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { Accounts } from "../../tests/rigs/stored.ts";
import { defineWorkflow } from "../workflow/define.ts";

const nap = defineWorkflow({
  type: "nap",
  input: z.object({}),
  output: z.void(),
  *run(flow) {
    yield* flow.sleep(1e9);
  },
});

Deno.test("a workflow reports no counts of runs while the status of one is unknown", () => {
  let isBroken = false;
  const index = (run) => (assert(!isBroken, "a bug"), nap.index(run));
  const agent = new Accounts({ ...nap, index });
  agent.request("ann", 1, { type: "start", key: "a", input: {} });
  isBroken = true;
  for (const _place of ["journal", "store"]) {
    agent.restart();
    agent.advance(1000);
    assertEquals(agent.status["ovid.runs"], null);
    agent.checkpoint();
  }
  isBroken = false;
  agent.restart();
  agent.advance(1000);
  assertEquals(agent.status["ovid.runs"].running, 1);
});
