// The proxy of an agent on three boxes. The test plays its executors.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../../core/definitions/define.ts";
import { shardOf } from "../../../core/grid/shard.ts";
import { type Rig, rig } from "../../../sim/rig/rig.ts";
import { proxyOf } from "./proxy.ts";

const till = defineAgent({
  type: "till",
  protocol: { add: z.object({ amount: z.int() }), total: z.object({ total: z.int() }) },
  on: { add() {} },
});

const id = "till/at/127.0.0.1:4";

function proxy(attrs: { actors: string[][]; by?: string } = { actors: [["1", "2", "3"]] }): Rig {
  return rig(proxyOf(till), { id, attrs, peers: [...attrs.actors.flat(), "ann", "bob", "eve"] });
}

/** What the proxy has sent since the last call; an amount for an addition that it has passed on. */
function told(agent: Rig): string[] {
  return agent.take().sent.map(({ to, message }) => {
    const amount = Reflect.get(Object(message["message"]), "amount");
    const what = message.type.replace("ovid.", "");
    return `${to} ${amount ?? (what === "who" ? `${what} ${message["term"]}` : what)}`;
  });
}

const add = (agent: Rig, amount: number) => agent.deliver("ann", { type: "add", amount });
const acting = (agent: Rig, executor: string, term: number) =>
  agent.deliver(executor, { type: "ovid.acting", term });
const who = (term: number) => ["1", "2", "3"].map((executor) => `${executor} who ${term}`);

Deno.test("a proxy asks who runs the agent, passes mail on in order, and asks again after 50 ms", () => {
  const agent = proxy();
  add(agent, 1);
  add(agent, 2);
  agent.advance(0);
  assertEquals(told(agent), who(0));
  agent.advance(49);
  assertEquals(told(agent), []);
  agent.advance(1);
  assertEquals(told(agent), who(0));
  acting(agent, "2", 5);
  assertEquals(told(agent), ["2 1", "2 2"]);
  agent.advance(49);
  add(agent, 3);
  assertEquals(told(agent), ["2 3"]);
  agent.advance(1);
  add(agent, 4);
  assertEquals(told(agent), []);
  agent.advance(0);
  assertEquals(told(agent), who(5));
  acting(agent, "2", 5);
  assertEquals(told(agent), ["2 4"]);
  agent.advance(1000);
  assertEquals(told(agent), []);
});

/** Has an executor send a total, and returns what the proxy sends. */
function hand(agent: Rig, executor: string, term: number, to: string): string[] {
  const message = { type: "total", total: term };
  agent.deliver(executor, { type: "ovid.hand", term, to, message });
  return told(agent);
}

Deno.test("a proxy keeps the order of terms for each receiver of a shared message", () => {
  const agent = proxy();
  hand(agent, "2", 5, "bob");
  const [first, ...more] = ["ann", "bob", "eve"]
    .map((to) => ({ to, message: { type: "total", total: 4 } }));
  agent.deliver("1", { type: "ovid.hand", term: 4, ...first, more });
  assertEquals(told(agent), ["ann total", "eve total"]);
});

Deno.test("a proxy passes mail on to the latest executor, though others say that they run the agent", () => {
  const agent = proxy();
  acting(agent, "2", 5);
  acting(agent, "1", 4);
  acting(agent, "ann", 6);
  assertEquals([hand(agent, "1", 4, "ann"), hand(agent, "ann", 6, "bob")], [["ann total"], []]);
  add(agent, 1);
  assertEquals(told(agent), ["2 1"]);
});

Deno.test("a late answer of an earlier executor reaches only those who have not heard from a later one", () => {
  const agent = proxy();
  assertEquals(hand(agent, "2", 5, "ann"), ["ann total"]);
  assertEquals(hand(agent, "1", 4, "ann"), []);
  assertEquals(hand(agent, "1", 4, "bob"), ["bob total"]);
  assertEquals(hand(agent, "1", 3, "bob"), []);
  assertEquals(hand(agent, "1", 4, "bob"), ["bob total"]);
});

Deno.test("a proxy that has forgotten who has heard from a later executor gives them nothing late", () => {
  const agent = proxy();
  hand(agent, "2", 5, "ann");
  for (let index = 1; index < 10_000; index++) hand(agent, "1", 4, `client${index}`);
  assertEquals(hand(agent, "1", 4, "bob"), ["bob total"]);
  assertEquals([hand(agent, "1", 4, "ann"), hand(agent, "1", 4, "eve")], [[], []]);
  assertEquals(hand(agent, "2", 5, "ann"), ["ann total"]);
});

Deno.test("a proxy keeps mail that an executor returns until another one runs the agent", () => {
  const agent = proxy();
  acting(agent, "1", 4);
  const message = { type: "add", amount: 1 };
  agent.deliver("ann", { type: "ovid.back", from: "ann", message, number: 0, term: 4 });
  agent.deliver("1", { type: "ovid.back", from: "ann", message, number: 0, term: 4 });
  add(agent, 2);
  assertEquals(told(agent), who(4));
  acting(agent, "3", 5);
  assertEquals(told(agent), ["3 1", "3 2"]);
});

Deno.test("a proxy keeps each sender's mail in order, and drops what comes back too late", () => {
  const agent = proxy();
  acting(agent, "1", 4);
  add(agent, 1);
  add(agent, 2);
  const passed = agent.take().sent.map(({ message }) => message);
  const giveBack = () => {
    for (const mail of passed) agent.deliver("1", { ...mail, type: "ovid.back" });
  };
  agent.advance(50);
  add(agent, 3);
  giveBack();
  agent.take();
  acting(agent, "2", 5);
  assertEquals(told(agent), ["2 1", "2 2", "2 3"]);
  giveBack();
  agent.advance(50);
  acting(agent, "3", 6);
  assertEquals(told(agent), []);
});

Deno.test("a proxy whose boxes do not run the agent asks the others in turn to do it, ever less often", () => {
  const agent = proxy();
  const asked = (untilMs: number) => {
    const found: [number, string][] = [];
    for (; agent.now <= untilMs; agent.advance(50)) {
      for (const each of told(agent)) if (each.endsWith("lead")) found.push([agent.now, each]);
    }
    return found;
  };
  add(agent, 1);
  agent.advance(0);
  assertEquals(asked(4000), [[300, "1 lead"], [900, "2 lead"], [2100, "3 lead"]]);
  acting(agent, "2", 1);
  const begin = agent.now + 50;
  agent.advance(50);
  add(agent, 2);
  agent.advance(0);
  assertEquals(asked(begin + 1000), [[begin + 300, "1 lead"], [begin + 900, "3 lead"]]);
  // An executor that the proxy cannot reach may have taken over from 2.
  assertEquals(asked(begin + 2200), [[begin + 2100, "2 lead"]]);
});

Deno.test("a proxy asks no other executor while the latest one is taking over a large state", () => {
  const agent = proxy();
  acting(agent, "1", 4);
  agent.advance(50);
  add(agent, 1);
  const leadsDespite = (term: number) => {
    for (let ms = 0; ms < 1000; ms += 100) {
      agent.deliver("2", { type: "ovid.busy", term });
      agent.advance(100);
    }
    return told(agent).some((each) => each.endsWith("lead"));
  };
  assertEquals([leadsDespite(5), leadsDespite(3)], [false, true]);
});

Deno.test("a proxy asks no other box to run an agent that has a single one", () => {
  const agent = proxy({ actors: [["1"]] });
  acting(agent, "1", 1);
  agent.advance(50);
  add(agent, 1);
  agent.advance(500);
  assertEquals(new Set(told(agent)), new Set(["1 who 1"]));
});

Deno.test("a proxy keeps 20,000 messages, and fewer if they are long", () => {
  for (const [padding, kept] of [["", 20_000], ["x".repeat(1 << 16), 1255]] as const) {
    const agent = proxy();
    for (let amount = 1; amount <= kept + 1; amount++) {
      agent.deliver("ann", { type: "add", amount, padding });
    }
    agent.take();
    acting(agent, "1", 1);
    const passed = told(agent);
    assertEquals([passed.length, passed.at(-1)], [kept, `1 ${kept}`]);
  }
});

Deno.test("a message that a proxy drops for its length leaves space for a shorter one", () => {
  const agent = proxy();
  for (const [amount, mebibytes] of [3.5, 3.5, 3.5, 3.5, 3.5, 1.5].entries()) {
    agent.deliver("ann", { type: "add", amount, padding: "x".repeat(mebibytes * 2 ** 20) });
  }
  agent.take();
  acting(agent, "1", 1);
  assertEquals(told(agent), ["1 0", "1 1", "1 2", "1 3", "1 5"]);
});

Deno.test("a proxy passes each message to the shard that it belongs to", () => {
  const agent = proxy({ actors: [["a1", "a2"], ["b1", "b2"]], by: "amount" });
  const amounts = [1, 2, 3, 4, 5, 6];
  const belongs = (shard: number) => amounts.filter((amount) => shardOf(amount, 2) === shard);
  for (const amount of belongs(1)) add(agent, amount);
  agent.advance(0);
  assertEquals(told(agent), ["b1 who 0", "b2 who 0"]);
  acting(agent, "a2", 3);
  assertEquals(told(agent), []);
  for (const amount of belongs(0)) add(agent, amount);
  acting(agent, "b1", 1);
  assertEquals(told(agent), [
    ...belongs(0).map((amount) => `a2 ${amount}`),
    ...belongs(1).map((amount) => `b1 ${amount}`),
  ]);
});
