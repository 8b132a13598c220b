import { assertEquals, assertMatch, assertNotMatch, assertObjectMatch } from "@std/assert";
import { z } from "zod";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { defineWorkflow } from "../../workflow/define.ts";

const activity = { input: z.string(), output: z.null() };
const definition = accountOf({
  activities: { call: activity, other: activity },
  onResult: { other() {} },
});

function failAll(agent: Accounts): void {
  agent.advance(1);
  for (const { id, run, input } of agent.started()) {
    agent.end({ type: "failed", id, run, error: `no mailbox ${input}`, isFinal: true });
  }
}

const orders = [["fail", "delete"], ["delete", "fail"], ["fail", "delete", "note:again", "delete"]];

for (const limits of [null, {}]) {
  const where = limits ? "in a store" : "in memory";
  for (const order of orders) {
    Deno.test(`a compaction erases failed activities ${where} after ${order.join(", ")}`, () => {
      const agent = new Accounts(definition, limits);
      agent.act("secret key", "note:a", "call:secret input", "other:secret too");
      agent.act("bob", "note:b", "call:kept");
      for (const act of order) act === "fail" ? failAll(agent) : agent.act("secret key", act);
      assertEquals(agent.pass("expire").waits, []);
      agent.restart();
      const { items } = agent.inspect("failing");
      assertNotMatch(JSON.stringify(items), /secret/);
      assertObjectMatch(agent.status["ovid.pending"], { givenUp: 2, unhandled: 2 });
      assertObjectMatch(items.find(({ key }) => key === "bob"), { input: "kept", canRetry: true });
      const work = items.find(({ key }) => key === "").id;
      assertMatch(agent.inspect("work", { action: "retry", work }).why, /input/);
      agent.inspect("work", { action: "cancel", work });
      assertEquals(agent.inspect("failing").items.length, 1);
    });
  }
}

const stories = {
  "what a step began before it deleted": ["outlives", ["note:a"], ["call:order", "delete"]],
  "what a step began after it deleted": ["outlives", ["note:a"], ["delete", "call:order"]],
  "an order through a second deletion": ["outlives", ["call:order", "delete"], ["note:a"], [
    "delete",
  ]],
  "the work of a key that is in use again": ["inUse", ["call:order"], ["delete"], ["note:a"]],
  "the work of a key that stores no data": ["notAbandoned", ["call:order"]],
};

for (const [what, [verdict, ...steps]] of Object.entries(stories)) {
  Deno.test(`a compaction keeps ${what}`, () => {
    const agent = new Accounts(definition);
    for (const acts of steps) agent.act("ann", ...acts);
    failAll(agent);
    assertEquals(agent.pass("expire").failures, [{
      agent: "agent",
      name: "call",
      verdict,
      count: 1,
    }]);
    assertObjectMatch(agent.inspect("failing").items[0], {
      key: "ann",
      input: "order",
      canRetry: true,
    });
  });
}

Deno.test("a cancelled failure is gone once the answer to the operator has expired", () => {
  const agent = new Accounts(definition, null);
  agent.act("secret key", "call:secret input", "delete");
  failAll(agent);
  agent.inspect("work", { action: "cancel", work: agent.inspect("failing").items[0].id });
  const { failures, kept } = agent.pass("expire");
  assertEquals(failures, []);
  agent.advance(Math.max(...kept.values()) - agent.wallNow);
  assertEquals(agent.pass("expire").kept.size, 0);
  agent.compact();
  assertNotMatch(JSON.stringify(agent.image), /secret/);
});

Deno.test("two compactions at once erase and count many failed activities in several passes", () => {
  const agent = new Accounts(definition);
  for (let user = 0; user < 600; user++) {
    agent.act(`user ${user}`, "note:a", "other:x");
    if (user >= 300) agent.act(`user ${user}`, "delete");
    failAll(agent);
  }
  const passes = [..."ababab"].map((id) => agent.pass("expire", agent.wallNow, id));
  assertEquals([passes[0].waits.length, passes[4].waits, passes[5].waits], [1, [], []]);
  const countOf = (pass: number, wanted: string) =>
    passes[pass].failures.find(({ verdict }) => verdict === wanted)?.count ?? 0;
  assertEquals(countOf(4, "erased") + countOf(5, "erased"), 300);
  assertEquals([countOf(4, "notAbandoned"), countOf(5, "notAbandoned")], [300, 300]);
  assertEquals(agent.status["ovid.pending"].givenUp, 300);
});

Deno.test("a compaction lists an ended run as kept, and not as pending work", () => {
  const agent = new Accounts(defineWorkflow({
    type: "flow",
    input: z.string(),
    output: z.null(),
    activities: { call: activity },
    run: (flow, input) => flow.run("call", input),
  }));
  const kept = () => [...agent.pass("expire").kept.keys()].join("\n");
  agent.request("ann", 1, { type: "start", key: "a", input: "secret" });
  agent.advance(1);
  assertMatch(kept(), /has pending work/);
  const [{ id, run }] = agent.started();
  agent.end({ type: "done", id, run, value: null });
  agent.advance(1);
  assertEquals([...agent.data.ledger.queues.keys()], ["alarm set"]);
  assertMatch(kept(), /keeps the input and results of each run/);
  assertNotMatch(kept(), /pending work/);
});
