// Durable questions between two hosts, whose link is the test.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "../store/map_store.ts";

const keyed = z.object({ key: z.int() });

const party = defineAgent({
  type: "party",
  keyedBy: "key",
  protocol: {
    begin: keyed.extend({ timeoutMs: z.int().optional() }),
    wait: keyed,
    release: keyed,
    drop: keyed,
    done: z.object({}),
  },
  strict: false,
  requests: { wait: "done" },
  asks: { wait: "done" },
  routes: ["peer"],
  record: z.string(),
  durable: () => [],
  apply: (durable, record) => void durable.push(record),
  on: {
    begin: (_state, { key, timeoutMs }, ctx) =>
      void ctx.ask("peer", { type: "wait", key }, { durable: true, timeoutMs }),
    wait: (_state, _, ctx) => ctx.append(ctx.request),
    release: ({ durable: [request] }, _, ctx) => ctx.answer({ type: "done" }, request),
    drop: (_state, _, ctx) => ctx.delete(),
  },
  onAnswer: { wait: (_state, _, ctx) => ctx.append("answered") },
  onTimeout: { wait: (_state, _, ctx) => ctx.append("late") },
  onFailure: { wait: (_state, _, ctx, why) => ctx.append(why) },
});

const count = 300;

function test(claim: string, check) {
  for (const hasStore of [false, true]) {
    Deno.test(`questions that wait ${hasStore ? "in a store" : "in memory"}: ${claim}`, () => {
      const [asker, receiver] = [0, 1].map(() =>
        new Stepper(party, {}, hasStore ? { stores: new MapStores() } : undefined)
      );
      const carry = (sent, into) =>
        sent.flatMap(({ to: _, ...message }) => into.deliver("peer", message));
      /** Returns how many copies were sent. */
      const pass = (ms: number, { losesReplies = false } = {}) => {
        let copies = 0;
        for (; ms > 0; ms -= 10) {
          const sent = asker.advance(10);
          copies += sent.length;
          const replies = carry(sent, receiver);
          if (!losesReplies) carry(replies, asker);
        }
        return copies;
      };
      for (let key = 0; key < count; key++) asker.deliver("ann", { type: "begin", key });
      pass(2000);
      check({ asker, receiver, pass, outcomes: () => Object.fromEntries(asker.durable) });
    });
  }
}

test("one of them is repeated each second", ({ pass }) => assertEquals(pass(60_000), 60));

test("a lost answer is fetched alone", ({ receiver, pass, outcomes }) => {
  receiver.deliver("ann", { type: "release", key: 150 });
  assertEquals([pass(2000), outcomes()], [3, { 150: ["answered"] }]);
});

const upsets = {
  "a lost receipt": ({ pass }) => pass(2000, { losesReplies: true }),
  "a restart of the receiver": ({ receiver }) => receiver.restart(),
  "a restart of the asker": ({ asker }) => asker.restart(),
};

for (const [upset, act] of Object.entries(upsets)) {
  test(`a lost answer is found after ${upset}`, (pair) => {
    pair.receiver.deliver("ann", { type: "release", key: 150 });
    act(pair);
    pair.pass(2000);
    assertEquals([pair.outcomes(), pair.pass(10_000)], [{ 150: ["answered"] }, 10]);
  });
}

test("all answers are found if all were lost", ({ asker, receiver, pass }) => {
  for (let key = 0; key < count; key++) receiver.deliver("ann", { type: "release", key });
  pass(5000);
  assertEquals([asker.durable.size, asker.host.timers], [count, []]);
});

test("one times out on time", ({ asker, pass, outcomes }) => {
  asker.deliver("ann", { type: "begin", key: -1, timeoutMs: 100_000 });
  assert(pass(99_990) < 115);
  assertEquals(outcomes(), {});
  pass(20);
  assertEquals(outcomes(), { "-1": ["late"] });
});

test("one times out though the clock was ahead at its start", ({ asker, pass, outcomes }) => {
  asker.wallNow += 86_400_000;
  asker.deliver("ann", { type: "begin", key: -1, timeoutMs: 30_000 });
  pass(2000);
  asker.wallNow -= 86_400_000;
  pass(32_000);
  assertEquals(outcomes(), { "-1": ["late"] });
});

test("one fails when its receiver is deleted", ({ receiver, pass, outcomes }) => {
  receiver.deliver("ann", { type: "drop", key: 150 });
  pass(2000);
  assertEquals(outcomes(), { 150: ['entity "150" was deleted while the request waited'] });
});

test("a lost receipt that names no answer costs nothing", ({ pass }) => {
  assertEquals([pass(2000, { losesReplies: true }), pass(2000)], [2, 2]);
});

test("a silent receiver gets at most 2,000 copies a second, and each question has its turn", ({ asker }) => {
  for (let key = count; key < 3000; key++) asker.deliver("ann", { type: "begin", key });
  asker.restart();
  const copies = asker.advance(4999);
  assertEquals([copies.length <= 10_000, new Set(copies.map(({ key }) => key)).size], [true, 3000]);
});
