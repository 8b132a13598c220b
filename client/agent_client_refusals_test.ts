// Calls that no agent will take fail without waiting for their deadline.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../agents/group/client/client.ts";
import { asNew } from "../agents/new_group.ts";
import { withParts } from "../agents/replicated/definitions.ts";
import { Box } from "../box/box.ts";
import { parseGrid } from "../core/config/parse.ts";
import { defineAgent } from "../core/definitions/define.ts";
import { OperationError } from "../core/messages/operation_error.ts";
import { defineWorkflow } from "../core/workflow/define.ts";
import { type TestClock, virtualTimeTest } from "../tests/rigs/clock.ts";
import { MemoryNetwork } from "../transport/memory.ts";
import { AgentClient } from "./agent_client.ts";

const payout = defineWorkflow({
  type: "payout",
  fromClients: ["approve", "veto"],
  awaited: ["veto"],
  input: z.null(),
  output: z.unknown(),
  signals: {
    approve: z.object({ cents: z.int(), "paid by": z.string().optional() }),
    veto: z.object({}),
  },
  run: (flow) => flow.signal("approve"),
});

const echo = defineAgent({
  type: "echo",
  protocol: { say: z.object({ id: z.int(), key: z.string() }) },
  on: { say: (_state, message, ctx) => ctx.reply(message) },
});

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];

async function start(clock: TestClock, stack: AsyncDisposableStack, agents: object) {
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const types = new Map([payout, echo, vrClient].map((each) => [each.type, each]));
  const definitions = withParts(types, grid);
  const shared = { transport: new MemoryNetwork(), clock };
  await Promise.all(grid.boxes.map(async (box) => {
    const started = await Box.start({
      box,
      grid: asNew(grid, definitions),
      definitions,
      ...shared,
    });
    stack.defer(() => started.close());
  }));
  return (agent: string, boxes: readonly string[] = grid.boxes) =>
    stack.use(new AgentClient({ agent, boxes, ...shared }));
}

async function refusal(call: Promise<unknown>, text = ""): Promise<string> {
  const { certain, code, field } = await assertRejects(() => call, OperationError, text);
  return [certain ? "certain" : "uncertain", code, field].join(" ").trim();
}

for (const place of [{ box: boxes[0] }, { boxes }, { boxes, shard: { by: "key", into: 2 } }]) {
  virtualTimeTest(`AgentClient is told of refusals with ${Object.keys(place)}`, async (clock) => {
    await using stack = new AsyncDisposableStack();
    const agents = { payouts: { type: "payout", ...place }, echo: { type: "echo", ...place } };
    const connect = await start(clock, stack, agents);
    const payouts = connect("payouts");
    const approve = { type: "approve", key: "a", cents: 1 };
    assertEquals(await refusal(payouts.ask(approve)), "certain notStarted");
    assertEquals(await refusal(payouts.ask({ type: "veto", key: "a" })), "certain unexpected");
    assertEquals(await refusal(payouts.ask({ ...approve, cents: "1" })), "certain invalid cents");
    const spaced = payouts.ask({ ...approve, "paid by": 1 });
    assertEquals(await refusal(spaced), "certain invalid paid by");
    for (const type of ["start", "cancel", "status", "workflow.repair", "aprove"]) {
      assertEquals(await refusal(payouts.ask({ type, key: "a" })), "certain forbidden");
    }
    const keyed = payouts.ask({ type: "cancel", key: "a" }, { idempotencyKey: "k" });
    assertEquals(await refusal(keyed), "uncertain forbidden");
    assertEquals(await refusal(connect("echo").ask({ type: "sya" })), "certain invalid");
    assertEquals(await refusal(connect("echo").ask({ type: "say" })), "certain invalid key");
    const misspelt = connect("payuots");
    const hint = 'has no agent payuots (Did you mean "payouts"?)';
    assertEquals(await refusal(misspelt.ask(approve), hint), "certain");
    assertEquals(await refusal(misspelt.list(), hint), "certain");
    assertEquals(await refusal(misspelt.subscribe().started(), hint), "certain");
  });
}

virtualTimeTest("AgentClient gives an agent up only if all its boxes lack it", async (clock) => {
  await using stack = new AsyncDisposableStack();
  const agents = { a: { type: "echo", box: boxes[0] }, b: { type: "echo", box: boxes[1] } };
  const connect = await start(clock, stack, agents);
  const say = { type: "say", key: "k" };
  assertEquals((await connect("b").ask(say)).key, "k");
  assertEquals(await refusal(connect("b", [boxes[0]]).ask(say), `is on ${boxes[1]}`), "certain");
  assertEquals(await refusal(connect("c", boxes).ask(say, { deadlineMs: 50 })), "certain timeout");
});
