import { assertEquals, assertMatch, assertNotMatch, assertObjectMatch } from "@std/assert";
import { z } from "zod";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";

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

const orders = [["fail", "delete"], ["delete", "fail"], ["fail", "delete", "note:again"]];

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

Deno.test("a compaction erases what a deleting step began, and nothing of a key that stores no data", () => {
  const agent = new Accounts(definition);
  agent.act("ann", "note:a");
  agent.act("ann", "delete", "call:secret");
  agent.act("bob", "call:kept");
  failAll(agent);
  assertEquals(agent.pass("expire").waits, []);
  const inputs = agent.inspect("failing").items.map(({ input }) => input);
  assertEquals(new Set(inputs), new Set([undefined, "kept"]));
});

Deno.test("a compaction erases many failed activities in several passes", () => {
  const agent = new Accounts(definition);
  for (let user = 0; user < 600; user++) {
    agent.act(`user ${user}`, "note:a", "other:x", ...user < 300 ? [] : ["delete"]);
    failAll(agent);
  }
  assertEquals([1, 2, 3].map(() => agent.pass("expire").waits.length), [1, 1, 0]);
  assertEquals(agent.status["ovid.pending"].givenUp, 300);
});
