// What the types of a scripted client accept and refuse. tests/long/types_test.ts runs the checker
// on this file.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent, defineWorkflow } from "ovid";
import { defineScriptedClient, defineStandIn, type ScriptedContext, simulate } from "ovid/sim";

const keyed = z.object({ id: z.string() });

const order = defineAgent({
  type: "order",
  keyedBy: "id",
  protocol: {
    place: keyed.extend({ units: z.int(), gift: z.boolean().default(false) }),
    get: keyed,
    placed: z.object({ cents: z.int() }),
    shown: z.object({ units: z.int() }),
  },
  requests: { place: "placed" },
  queries: { get: "shown" },
  durable: z.object({ units: z.int().default(0) }),
  index: ({ units }) => ({ units }),
  on: {
    place(_state, { units }, ctx) {
      ctx.update({ units });
      ctx.answer({ type: "placed", cents: 100 * units });
    },
    get: ({ durable: { units } }, _message, ctx) => ctx.answer({ type: "shown", units }),
  },
});

const expense = defineWorkflow({
  type: "expense",
  input: z.object({ cents: z.int() }),
  output: z.enum(["paid", "rejected"]),
  activities: { pay: { input: z.int(), output: z.null(), attempts: Infinity } },
  signals: { decide: z.object({ approve: z.boolean() }) },
  *run(flow, { cents }) {
    if (!(yield* flow.signal("decide")).approve) return "rejected";
    yield* flow.run("pay", cents);
    return "paid";
  },
});

const bank = defineStandIn({
  name: "bank",
  agent: expense,
  state: () => new Map<string, number>(),
  activities: { pay: (paid, cents, { key }) => (paid.set(key, cents), null) },
});

const agents = { orders: order, expenses: expense };

function* place(client: ScriptedContext<typeof agents>, id: string) {
  return (yield* client.ask("orders", { type: "place", id, units: 2 })).cents;
}

const buyer = defineScriptedClient({
  name: "buyer",
  agents,
  clients: [1, 1],
  *run(client) {
    const key = client.name;
    const cents: number = yield* place(client, key);
    const { entities } = yield* client.list("orders", {
      where: { units: 2 },
      ask: { type: "get" },
    });
    assertEquals(entities.map(({ answer }) => answer.units satisfies number), [2]);
    assertEquals((yield* client.count("orders")) satisfies number, 1);
    yield* client.ask("expenses", { type: "start", key, input: { cents } });
    yield* client.ask("expenses", { type: "decide", key, approve: true });
    assertEquals((yield* client.until(() => client.standIn(bank).get(key))) satisfies number, 200);
    const { output } = yield* client.ask("expenses", { type: "result", key });
    assertEquals(output satisfies "paid" | "rejected" | undefined, "paid");
    assertEquals((yield* client.ask("expenses", { type: "cancel", key })).status, "done");
    client.pick(["a", "b"]) satisfies "a" | "b";
  },
});

defineScriptedClient({
  name: "wrong",
  agents,
  *run(client) {
    // @ts-expect-error: no such agent
    yield* client.ask("order", { type: "get", id: "a" });
    // @ts-expect-error: an answer is no request
    yield* client.ask("orders", { type: "placed", cents: 1 });
    // @ts-expect-error: a field is missing
    yield* client.ask("orders", { type: "place", id: "a" });
    // @ts-expect-error: an unknown field
    yield* client.ask("orders", { type: "get", id: "a", units: 1 });
    // @ts-expect-error: the answer to another request has this field
    (yield* client.ask("orders", { type: "get", id: "a" })).cents;
    // @ts-expect-error: a step is not its answer
    client.ask("orders", { type: "get", id: "a" }).units;
    // @ts-expect-error: the input of the workflow
    yield* client.ask("expenses", { type: "start", key: "a", input: { cents: "1" } });
    // @ts-expect-error: the fields of the signal
    yield* client.ask("expenses", { type: "decide", key: "a" });
    // @ts-expect-error: not in the index
    yield* client.list("orders", { where: { cents: 1 } });
    // @ts-expect-error: it may time out
    (yield* client.until(() => client.standIn(bank).get("a"), { timeoutMs: 1 })) satisfies number;
  },
});

defineScriptedClient({
  name: "starless",
  agents,
  // @ts-expect-error: yield needs its star
  *run(client) {
    yield client.sleep(1);
  },
});

defineScriptedClient({
  name: "untyped",
  *run(client) {
    (yield* client.ask("any", { type: "thing", n: 1 })).field;
  },
});

Deno.test("a typed client asks an agent and a workflow, lists, and reads a stand-in", async () => {
  const box = "127.0.0.1:5001";
  const { reached } = await simulate({
    agents: { orders: { type: order, box }, expenses: { type: expense, box } },
    simulation: {
      scriptedClients: [buyer],
      activities: { expenses: bank },
      workload: { type: "generated", clients: [0, 0] },
    },
  }, { runs: 2, shrink: false });
  assertEquals(reached["scripted.buyer.ended"], 2);
});
