// Mistakes of a handler fail its step on a host without the checks of a rig, as a box has it.

import { assertEquals, assertMatch } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";

/** Runs an agent whose request `go` stores `n: 1` and then calls `act`, as its query `get` does. */
function hosted(done: z.ZodType, act: (ctx) => unknown) {
  const key = z.object({ key: z.string() });
  const agent = new Stepper(defineAgent({
    type: "it",
    keyedBy: "key",
    protocol: { go: key, get: key, done },
    requests: { go: "done" },
    queries: { get: "done" },
    timers: ["ring"],
    durable: z.object({ n: z.int().default(0) }),
    on: {
      go: (_state, _, ctx) => void (ctx.update({ n: 1 }), act(ctx)),
      get: (_state, _, ctx) => void act(ctx),
    },
    onTimer: { ring() {} },
  }));
  agent.options = { checks: false };
  agent.restart();
  return { agent, ask: (type: string) => agent.request("ann", 1, { type, key: "k" }) };
}

const counted = z.object({ n: z.int() });

Deno.test("an invalid answer fails its step, which sends and stores nothing", () => {
  for (const done of [counted, z.preprocess((each) => each, counted)]) {
    for (const type of ["go", "get"]) {
      const { agent, ask } = hosted(done, (ctx) => ctx.answer({ type: "done", n: "7", pin: 1 }));
      const [failure, ...others] = ask(type);
      assertMatch(`${failure.why}`, /Cannot send done: the protocol of it refuses it: .*n: /);
      assertEquals([failure.pin, others, agent.image.records], [undefined, [], []]);
    }
  }
});

Deno.test("a handler that catches the error of an invalid answer can answer again", () => {
  const { ask } = hosted(counted, (ctx) => {
    try {
      ctx.answer({ type: "done", n: "7" });
    } catch {
      ctx.answer({ type: "done", n: 7 });
    }
  });
  assertEquals([...ask("go"), ...ask("go")].map(({ n }) => n), [7, 7]);
});

Deno.test("an invalid answer to a plain message with an id fails its step", () => {
  const agent = new Stepper(defineAgent({
    type: "it",
    protocol: { go: z.object({ id: z.int(), n: z.any() }), done: counted.extend({ id: z.int() }) },
    on: { go: (_state, { n }, ctx) => ctx.answer({ type: "done", n }) },
  }));
  agent.options = { checks: false };
  agent.restart();
  const answers = [7, "7"].flatMap((n) => agent.deliver("ann", { type: "go", id: 1, n }));
  assertEquals(answers.filter(({ type }) => type === "done").map(({ n }) => n), [7]);
  assertMatch(agent.errors.join(), /Cannot send done: the protocol of it refuses it/);
});

Deno.test("an alarm for a duration or a time in seconds fails its step, unless the clock is there", () => {
  const whyAt = (at: number, wallNow = 1_800_000_000_000) => {
    const { agent, ask } = hosted(z.object({}), (ctx) => {
      ctx.setAlarm("ring", at);
      ctx.answer({ type: "done" });
    });
    agent.wallNow = wallNow;
    return ask("go")[0].why;
  };
  for (const at of [0.5, 60_000, 1_800_000_060, 1e11 - 1]) {
    assertMatch(`${whyAt(at)}`, /looks like a duration, ctx.now or seconds/);
  }
  for (const at of [-1, 0, 1e11, 1_700_000_000_000]) assertEquals(whyAt(at), undefined);
  assertEquals(whyAt(60_000, 1000), undefined);
});

/** Stores what `update` returns for each message. Returns the last failure and the state. */
function updating(durable: z.ZodType, update: (durable, message) => object, ...messages: object[]) {
  const agent = new Stepper(defineAgent({
    type: "it",
    protocol: { go: z.looseObject({}), done: z.object({}) },
    requests: { go: "done" },
    unknownFields: "keep",
    durable,
    on: {
      go({ durable }, message, ctx) {
        ctx.update(update(durable, message));
        ctx.answer({ type: "done" });
      },
    },
  }));
  const answers = messages.map((each, at) => agent.request("ann", at + 1, { type: "go", ...each }));
  return { why: answers.at(-1)?.[0].why, durable: agent.durable };
}

const cents = z.number().transform((euros) => 100 * euros);
const price = z.object({ cents, note: z.string().optional() });
const priced = z.object({
  cents: cents.default(0),
  price: price.optional(),
  prices: z.array(price).default([]),
  amounts: z.array(cents).default([]),
});

Deno.test("new input that equals the stored output of its transform fails its step", () => {
  const updates = [
    (euros) => ({ cents: euros }),
    (euros) => ({ cents: euros, amounts: [] }),
    (euros) => ({ price: { cents: euros, note: "new" } }),
    (euros) => ({ prices: [{ cents: euros }] }),
    (euros) => ({ amounts: [euros] }),
  ];
  for (const update of updates) {
    const after = (euros: number) =>
      updating(priced, (_, message) => update(message.euros), { euros: 5 }, { euros });
    assertMatch(`${after(500).why}`, /equals the stored one, so its transform would be skipped/);
    assertEquals([after(5).why, after(501).why], [undefined, undefined]);
  }
});

Deno.test("a handler may write back the state's own objects, even if its message has the same", () => {
  const first = { cents: 5, price: { cents: 5 }, prices: [{ cents: 5 }], amounts: [5] };
  const stored = { cents: 500, price: { cents: 500 }, prices: [{ cents: 500 }], amounts: [500] };
  const cases = [
    [(old) => ({ ...old }), {}],
    [(old) => ({ cents: old.cents }), {}, { euros: 7 }],
    [(old) => ({ prices: [...old.prices, { cents: 500 }] }), {
      prices: [{ cents: 500 }, { cents: 50_000 }],
    }],
  ];
  for (const [update, changes, message = { euros: 500 }] of cases) {
    const { why, durable } = updating(
      priced,
      (old, { euros }) => euros === 5 ? first : update(old),
      { euros: 5 },
      message,
    );
    assertEquals([why, durable], [
      undefined,
      JSON.parse(JSON.stringify({ ...stored, ...changes })),
    ]);
  }
});

Deno.test("a copy of a transformed value fails its step, since it may be new input", () => {
  const update = (old, { euros }) => ({ price: euros === 5 ? { cents: 5 } : { ...old.price } });
  const { why, durable } = updating(priced, update, { euros: 5 }, { euros: 7 });
  assertMatch(`${why}`, /durable.price equals the stored one/);
  assertEquals(durable.price, { cents: 500 });
});
