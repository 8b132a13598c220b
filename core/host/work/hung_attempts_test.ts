// Activities with a default timeout, against a provider that is silent for a while, or slow.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { testSeed } from "../../../tests/rigs/seed.ts";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { defineAgent } from "../../definitions/define.ts";
import { randomInteger, seededRandom } from "../../random.ts";

/** Orders, and a bank that needs `bank.secondsOf(order)` for a call that begins now. */
function shop(options: { concurrency?: number; queue?: object }) {
  const agent = rig(defineAgent({
    type: "order",
    keyedBy: "order",
    protocol: { pay: z.object({ order: z.int() }), ok: z.object({}) },
    requests: { pay: "ok" },
    activities: { charge: { input: z.int(), output: z.null(), ...options } },
    durable: z.object({}),
    on: { pay: (_, { order }, ctx) => (ctx.run("charge", order), ctx.answer({ type: "ok" })) },
  }));
  const bank = { secondsOf: (_order: number) => Infinity, charged: new Set<number>(), ordered: 0 };
  const endsAt = new Map<number, number>();
  let now = 0;
  const order = (count = 1) => {
    while (count-- > 0) agent.request("web", { type: "pay", order: bank.ordered++ });
  };
  function pass(seconds: number): void {
    for (const end = now + seconds; now < end; now += 2) {
      for (let hasEnded = true; hasEnded;) {
        assert(agent.activities.length <= (options.concurrency ?? 100));
        const due = agent.activities.filter(({ run, input }) =>
          endsAt.getOrInsert(run, now + bank.secondsOf(input)) <= now
        );
        for (const attempt of due) agent.finish(attempt, null), bank.charged.add(attempt.input);
        hasEnded = due.length > 0;
      }
      agent.advance(2000);
    }
  }
  return { bank, order, pass };
}

const limits = {
  "one slot": { concurrency: 1 },
  "two slots": { concurrency: 2 },
  "ten slots": { concurrency: 10 },
  "one queue": { queue: { by: () => "all" } },
  "three queues": { queue: { by: (order: number) => order % 3 } },
};

for (const [what, options] of Object.entries(limits)) {
  Deno.test(`new work runs within a minute of an outage's end, with ${what}`, () => {
    const random = seededRandom(BigInt(testSeed));
    for (const count of [1, 2, 12]) {
      const { bank, order, pass } = shop(options);
      order(count);
      const seconds = randomInteger(random, 100, 3000);
      pass(seconds);
      bank.secondsOf = () => 0;
      order();
      pass(60);
      assert(bank.charged.has(count), `${count} orders, ${seconds} s`);
      pass(120);
      assertEquals(bank.charged.size, bank.ordered, `${count} orders, ${seconds} s`);
    }
  });

  Deno.test(`slow work finishes among a stream of quick work, with ${what}`, () => {
    const { bank, order, pass } = shop(options);
    bank.secondsOf = (order) => order < 2 ? 200 : 0;
    order(2);
    for (let round = 0; round < 60; round++) order(), pass(44);
    assert(bank.charged.has(0) && bank.charged.has(1));
  });

  Deno.test(`a slow provider gets all work done, with ${what}`, () => {
    const { bank, order, pass } = shop(options);
    bank.secondsOf = () => 200;
    for (let round = 0; round < 6; round++) order(), pass(44);
    pass(3600);
    assertEquals(bank.charged.size, 6);
  });
}

Deno.test("hung attempts end after an outage, even without new work", () => {
  const { bank, order, pass } = shop({});
  order(30);
  pass(2400);
  bank.secondsOf = () => 0;
  pass(60);
  assertEquals(bank.charged.size, 30);
});

Deno.test("an operator's retry ends a running attempt, even the last one, and starts the next", () => {
  const call = { input: z.string(), output: z.null(), attempts: 1 };
  const agent = new Accounts(accountOf({ activities: { call, other: call } }));
  agent.act("ann", "call:a");
  const [first] = agent.started();
  agent.inspect("work", { action: "retry", work: first.id });
  agent.advance(1);
  const [second] = agent.started();
  assertEquals([second.id, second.attempt], [first.id, 2]);
  agent.end({ type: "failed", id: first.id, run: first.run, error: "aborted", isFinal: true });
  agent.end({ type: "done", id: second.id, run: second.run, value: null });
  assertEquals(agent.durable.get("ann").notes, ["a true"]);
});
