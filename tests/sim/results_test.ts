// Results with more than their schema keeps, results that wait for repair, and schemas without a value.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { defineWorkflow } from "../../core/workflow/define.ts";
import {
  checkActivities,
  defineInvariant,
  defineStandIn,
  rig,
  simulate,
  SimulationError,
} from "../../sim/mod.ts";

const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
const receipt = z.object({ receipt: z.string() });

const order = defineWorkflow({
  type: "order",
  input: z.void(),
  output: receipt,
  activities: { charge: { input: z.void(), output: receipt, attempts: Infinity } },
  *run(flow) {
    return { ...yield* flow.run("charge", undefined), at: new Date(0) };
  },
});

const bankOf = (result: unknown) =>
  defineStandIn({ name: "bank", state: () => ({}), activities: { charge: () => result } });

Deno.test("a simulation ignores dropped fields, and fails for a result that needs repair", async () => {
  for (const place of [{ box: boxes[0] }, { boxes }]) {
    const outputs = new Set<string>();
    const seen = defineInvariant({
      doc: "Collects the outputs",
      atEnd: (view) =>
        view.entities(order).forEach(({ output }) => output && outputs.add(JSON.stringify(output))),
    });
    const run = (result: unknown) =>
      simulate({
        agents: { orders: { type: order, ...place } },
        simulation: { activities: { orders: bankOf(result) }, invariants: [seen] },
      }, { runs: 3, shrink: false });
    await run({ receipt: "r1", serial: 1n });
    assertEquals([...outputs], ['{"receipt":"r1"}']);
    for (const wrong of [1, 1n]) {
      await assertRejects(() => run({ receipt: wrong }), SimulationError, "waits for repair");
    }
  }
});

Deno.test("checkActivities() judges results by the agent's output", async () => {
  let calls = 0;
  const check = (result: () => unknown) =>
    checkActivities({
      async charge() {
        if (!(await fetch("https://bank.example/")).ok) throw new Error("down");
        return result();
      },
    }, {
      agent: order,
      inputs: { charge: [undefined] },
      state: () => ({}),
      serve: () => new Response(),
      faultsMax: 1,
    });
  await check(() => ({ receipt: "r1", at: new Date(calls++) }));
  await check(() => ({ receipt: "r1", request: calls++ }));
  for (const receipt of [1, 1n]) {
    await assertRejects(() => check(() => ({ receipt })), Error, "would wait for repair");
  }
});

const absent = {
  "z.void()": z.void(),
  "z.undefined()": z.undefined(),
  "an optional object": receipt.optional(),
  "valibot's void": v.void(),
  "arktype's undefined": type("undefined"),
};

for (const [name, none] of Object.entries(absent)) {
  Deno.test(`${name} works for inputs, outputs and signals`, () => {
    const both = { input: none, output: none };
    const job = defineWorkflow({
      type: "job",
      ...both,
      activities: { ping: both },
      signals: { go: none },
      children: { part: both },
      *run(flow, input) {
        assertEquals(input, undefined);
        assertEquals(yield* flow.run("ping", undefined), undefined);
        assertEquals(yield* flow.signal("go"), undefined);
        assert(yield* flow.signal("go", { timeoutMs: 1000 }));
        assertEquals(yield* flow.child("part", undefined), undefined);
      },
    });
    for (const nothing of [undefined, null]) {
      const agent = rig(job, { peers: ["ann", "bob"], routes: { part: ["part"] } });
      agent.request("ann", { type: "start", key: "a", input: nothing });
      agent.restart();
      agent.advance(1);
      assertEquals(agent.activities.map(({ input }) => input), [undefined]);
      agent.finish("ping", nothing);
      for (const from of ["ann", "bob"]) agent.request(from, { type: "go", key: "a" });
      agent.answer(agent.sent.find(({ to }) => to === "part"), {
        type: "workflow.run",
        status: "done",
      });
      assertEquals(agent.request("ann", { type: "status", key: "a" }).answer, {
        type: "run",
        status: "done",
      });
    }
  });
}
