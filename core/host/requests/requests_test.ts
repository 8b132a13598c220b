import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { z } from "zod";
import { fc } from "../../../tests/rigs/fast_check.ts";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { requestLimits } from "./retention.ts";

const parts = {
  type: "counter",
  protocol: {
    add: z.strictObject({ type: z.literal("add"), amount: z.int() }),
    hold: z.strictObject({ type: z.literal("hold") }),
    release: z.object({}),
    read: z.strictObject({ type: z.literal("read"), appends: z.boolean().optional() }),
    total: z.strictObject({ type: z.literal("total"), total: z.int() }),
  },
  record: z.object({ amount: z.int(), held: z.string().optional() }),
  durable: () => ({ total: 0, held: [] as string[] }),
  apply(
    durable: { total: number; held: string[] },
    { amount, held }: { amount: number; held?: string | undefined },
  ) {
    durable.total += amount;
    if (held !== undefined) durable.held.push(held);
  },
};

const counter = defineAgent({
  ...parts,
  strict: false,
  requests: { add: "total", hold: "total" },
  queries: { read: "total" },
  on: {
    add({ durable }, { amount }, ctx) {
      if (amount === 13) throw new Error("unlucky");
      if (durable.total + amount >= 0) ctx.append({ amount });
      ctx.answer({ type: "total", total: durable.total });
    },
    hold: (_state, _message, ctx) => ctx.append({ amount: 1, held: ctx.request }),
    release({ durable }, _message, ctx) {
      for (const request of durable.held) {
        ctx.answer({ type: "total", total: durable.total }, request);
      }
    },
    read({ durable }, { appends }, ctx) {
      if (appends) ctx.append({ amount: 1 });
      ctx.reply({ type: "total", total: durable.total });
    },
  },
});

const add = (amount: number) => ({ type: "add", amount });
const total = (to: string, number: number, total: number) => ({
  to,
  type: "total",
  total,
  "ovid.answer": number,
});
const codeOf = ([failure]: readonly Record<string, unknown>[]) => failure?.code;

Deno.test("a request takes effect once, and its repetition gets the same answer, also after a restart or a snapshot", () => {
  const agent = new Stepper(counter);
  assertEquals(agent.request("ann", 1, add(2)), [total("ann", 1, 2)]);
  assertEquals(agent.request("bob", 1, add(3)), [total("bob", 1, 5)]);
  for (
    const between of [() => {}, () => agent.restart(), () => (agent.compact(), agent.restart())]
  ) {
    between();
    assertEquals(agent.request("ann", 1, add(2)), [total("ann", 1, 2)]);
  }
  assertEquals(agent.durable, { total: 5, held: [] });
});

Deno.test("a request that was turned down does not take effect later", () => {
  const agent = new Stepper(counter);
  agent.request("ann", 1, add(-1));
  agent.request("bob", 1, add(5));
  assertEquals(agent.request("ann", 1, add(-1)), [total("ann", 1, 0)]);
  assertEquals(agent.durable.total, 5);
});

Deno.test("an acknowledged answer is forgotten, and a late copy of its request is refused", () => {
  const agent = new Stepper(counter);
  agent.request("ann", 1, add(1));
  agent.request("ann", 2, add(1), { acked: 1 });
  assertEquals([...agent.ledger.answers.sessions.recent.get("ann").answers.keys()], [2]);
  assertEquals(codeOf(agent.request("ann", 1, add(1))), "tooOld");
  assertEquals(agent.durable.total, 2);
});

Deno.test("a forgotten session's requests are refused, also once it has begun again, whatever its clock shows", () => {
  for (const behindMs of [0, 3_600_000]) {
    const agent = new Stepper(counter);
    const at = agent.wallNow - behindMs;
    agent.request("ann", 1, add(1), { at });
    for (const day of [1, 2]) {
      agent.advance(requestLimits.keepMs);
      agent.request("bob", day, add(0));
    }
    assertEquals(agent.ledger.answers.sessions.older.has("ann"), false);
    assertEquals(codeOf(agent.request("ann", 1, add(1), { at })), "tooOld");
    assertEquals(agent.request("ann", 2, add(1), { at: agent.wallNow - behindMs }), [
      total("ann", 2, 2),
    ]);
    assertEquals(codeOf(agent.request("ann", 1, add(1), { at })), "tooOld");
  }
});

Deno.test("the table of sessions is bounded, however many clients come", () => {
  const agent = new Stepper(counter);
  const at = agent.wallNow;
  for (let client = 0; client < 40_000; client++) {
    agent.request(`c${client}`, 1, add(1), { at: ++agent.wallNow });
  }
  const { recent, older } = agent.ledger.answers.sessions;
  assertEquals([agent.durable.total, recent.size + older.size < requestLimits.weight / 5], [
    40_000,
    true,
  ]);
  assertEquals(codeOf(agent.request("c0", 1, add(1), { at: at + 1 })), "tooOld");
});

Deno.test("a caller whose clock is far ahead is refused, since its stamp would lock out all others", () => {
  const agent = new Stepper(counter);
  const at = agent.wallNow + requestLimits.aheadMs + 1;
  assertEquals(codeOf(agent.request("ann", 1, add(1), { at })), "clockAhead");
});

Deno.test("an idempotency key outlives its caller for a day, and belongs to one request", () => {
  const agent = new Stepper(counter);
  agent.request("ann", 1, add(2), { key: "k" });
  agent.advance(requestLimits.keepMs);
  agent.request("bob", 1, add(1), { key: "other" });
  assertEquals(agent.request("ann2", 7, add(2), { key: "k" }), [total("ann2", 7, 2)]);
  assertEquals(codeOf(agent.request("ann2", 8, add(3), { key: "k" })), "keyReused");
  agent.advance(requestLimits.keepMs);
  agent.request("bob", 2, add(1), { key: "third" });
  const at = agent.wallNow - 2 * requestLimits.keepMs;
  assertEquals(codeOf(agent.request("ann", 1, add(2), { key: "k", at })), "tooOld");
  assertEquals(agent.request("ann3", 1, add(2), { key: "k" }), [total("ann3", 1, 6)]);
});

Deno.test("an answer may come in a later step, after a restart, and only the first counts", () => {
  const agent = new Stepper(counter);
  const hold = { type: "hold" };
  const receipt = (to, asked) => [{ to, type: "ovid.receipt", asked }];
  assertEquals([agent.request("ann", 1, hold), agent.request("ann", 1, hold)], [
    receipt("ann", 1),
    receipt("ann", 1),
  ]);
  agent.request("bob", 1, hold, { key: "k" });
  agent.restart();
  assertEquals(agent.request("bob2", 4, hold, { key: "k" }), receipt("bob2", 4));
  assertEquals(agent.deliver("peer", { type: "release" }), [
    total("ann", 1, 2),
    total("bob", 1, 2),
    total("bob2", 4, 2),
  ]);
  agent.request("cid", 1, add(1));
  assertEquals(agent.deliver("peer", { type: "release" }), []);
  assertEquals(agent.request("ann", 1, hold), [total("ann", 1, 2)]);
});

Deno.test("a query costs no record, and fails if it appends", () => {
  const agent = new Stepper(counter);
  assertEquals(agent.request("ann", 1, { type: "read" }), [total("ann", 1, 0)]);
  const [failure] = agent.request("ann", 2, { type: "read", appends: true });
  assertStringIncludes(String(failure?.why), "Cannot append for a query");
  assertEquals([failure?.asked, agent.image.records, agent.ledger], [2, [], undefined]);
});

Deno.test("a request that throws or is invalid has no effect, and its caller is told", () => {
  const agent = new Stepper(counter);
  assertEquals(agent.request("ann", 1, add(13))[0]?.why, "unlucky");
  assertEquals(codeOf(agent.request("ann", 2, { type: "add", amount: "1" })), "invalid");
  assertEquals(agent.deliver("ann", { ...add(1), "ovid.request": [1, -1, 0] }), []);
  assertEquals(agent.image.records, []);
});

Deno.test("without an identity, a number `id` serves as one, and a message without either runs each time", () => {
  const protocol = {
    ...parts.protocol,
    add: z.object({ amount: z.int() }),
    total: z.object({ total: z.int() }),
  };
  const agent = new Stepper(defineAgent({ ...counter, protocol } as never));
  const answer = { to: "old", type: "total", total: 1, id: 5 };
  for (const _ of [1, 2]) assertEquals(agent.deliver("old", { ...add(1), id: 5 }), [answer]);
  for (const _ of [1, 2]) agent.deliver("peer", add(1));
  assertEquals(agent.durable.total, 3);
});

Deno.test("an agent that begins to declare requests keeps its data, and an upgrade keeps its answers", () => {
  const plain = defineAgent({
    ...parts,
    on: { add: (_state, { amount }, ctx) => ctx.append({ amount }) },
  });
  const agent = new Stepper(plain);
  agent.deliver("ann", add(1));
  agent.compact();
  assertEquals(agent.image.snapshot?.durable, ['{"total":1,"held":[]}']);
  agent.restart(counter);
  agent.request("ann", 1, add(1));
  agent.compact();
  const upgrade = (old: { total: number }) => ({ total: 10 * old.total, held: [] });
  agent.restart(defineAgent({ ...counter, version: 2, upgrade } as never));
  assertEquals([agent.request("ann", 1, add(1)), agent.durable.total], [[total("ann", 1, 2)], 20]);
});

Deno.test("no order of copies, acknowledgements, restarts and days lets a request count twice", () => {
  const act = fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({ client: fc.nat(2), copy: fc.option(fc.nat(30)), acks: fc.boolean() }),
    },
    fc.constantFrom("restart", "compact", "day"),
  );
  fc.assert(fc.property(fc.array(act, { maxLength: 30, size: "max" }), (acts) => {
    const agent = new Stepper(counter);
    const made: Parameters<Stepper["request"]>[] = [];
    for (const each of acts) {
      if (each === "day") agent.advance(requestLimits.keepMs);
      else if (typeof each === "string") agent[each as "restart"]();
      else if (each.copy !== null && made.length > 0) {
        agent.request(...made[each.copy % made.length]);
      } else {
        const number = made.length + 1;
        made.push([`c${each.client}`, number, add(1), {
          at: agent.wallNow,
          acked: each.acks ? number - 1 : 0,
        }]);
        agent.request(...made[number - 1]);
      }
      assertEquals(agent.durable.total, made.length);
    }
  }));
});

Deno.test("a definition whose requests contradict it is refused", () => {
  const refused = (more: object, text: string) =>
    assertThrows(() => defineAgent({ ...counter, ...more } as never), TypeError, text);
  refused({ requests: { add: "sum" } }, "requests names sum, which is not a message in protocol");
  refused({ queries: { total: "total" } }, "queries names total, which has no handler");
  refused({ queries: { add: "total" } }, "add is in both requests and queries");
});

Deno.test("an answer that is too large fails its step, which then has no effect", () => {
  const agent = new Stepper(defineAgent({
    type: "archive",
    protocol: { export: z.object({}), file: z.object({ text: z.string() }) },
    requests: { export: "file" },
    durable: z.object({ exports: z.int().default(0) }),
    on: {
      export({ durable }, _message, ctx) {
        ctx.update({ exports: durable.exports + 1 });
        ctx.answer({ type: "file", text: "x".repeat(5_000_000) });
      },
    },
  }));
  const [failure] = agent.request("ann", 1, { type: "export" });
  assertStringIncludes(failure.why, "Cannot answer by file: the answer is too large");
  agent.restart();
  assertEquals([failure.code, agent.durable.exports], [undefined, 0]);
});
