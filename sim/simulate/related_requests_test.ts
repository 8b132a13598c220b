// Each service here throws at a place that only requests which belong together can reach.

import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { z } from "zod";
import { defineAgent, defineWorkflow } from "../../mod.ts";
import { effectMark } from "../workload/generated.ts";
import { simulate, SimulationError } from "../mod.ts";
import { slow } from "../../tests/rigs/slow.ts";

const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
const box = boxes[0];
const places = [{ box }, { boxes }, { boxes, shard: { by: "email", into: 2 } }];
const keyed = z.object({ email: z.email() });
const ok = z.object({});

function reached(): never {
  throw new Error("reached");
}

async function assertReached(agents, runs = 15) {
  const options = { runs, shrink: false, without: "all" } as const;
  const { failure } = await assertRejects(() => simulate({ agents }, options), SimulationError);
  assertStringIncludes(failure, "reached");
}

const digits = (ctx) => String(100_000 + Math.floor(ctx.random() * 900_000));

/** `tell` passes on the secret, of which the state has only the reverse. */
function account(tell, code: z.ZodType = z.string()) {
  const reverse = (text) => [...String(text)].reverse().join(" ");
  return defineAgent({
    type: "account",
    keyedBy: "email",
    protocol: { signUp: keyed, confirm: keyed.extend({ code }), ok, told: z.looseObject({}) },
    requests: { signUp: "ok", confirm: "ok" },
    activities: { mail: { input: z.looseObject({}), output: z.null() } },
    durable: z.object({ hash: z.string().default("") }),
    on: {
      signUp(_, __, ctx) {
        const secret = digits(ctx);
        ctx.update({ hash: reverse(secret) });
        tell(ctx, secret);
        ctx.answer({ type: "ok" });
      },
      confirm({ durable }, { code }, ctx) {
        if (reverse(code) === durable.hash) reached();
        ctx.answer({ type: "ok" });
      },
    },
    onResult: { mail() {} },
  });
}

slow.test("clients send back a mailed code, on one box, on three and on shards", async () => {
  const type = account((ctx, code) => ctx.run("mail", { code }));
  for (const place of places) await assertReached({ it: { type, ...place } });
});

Deno.test("clients find a code in an event, a sentence or a link, under any name", async () => {
  const tellers = [
    (ctx, pin) => ctx.publish({ type: "told", pin }),
    (ctx, code) => ctx.run("mail", { body: `Your code is ${code}. It lasts an hour.` }),
    (ctx, code) => ctx.run("mail", { link: `https://example.com/confirm?c=${code}` }),
    (ctx, code) => ctx.run("mail", { secret: Number(code) }),
  ];
  for (const tell of tellers) await assertReached({ it: { type: account(tell), box } });
  await assertReached({ it: { type: account(tellers[1], z.int()), box } });
});

Deno.test("clients use what an activity has returned", async () => {
  const type = defineAgent({
    type: "payment",
    keyedBy: "email",
    protocol: { pay: keyed, refund: keyed.extend({ chargeId: z.uuid() }), ok },
    requests: { pay: "ok", refund: "ok" },
    activities: { charge: { input: z.null(), output: z.object({ id: z.uuid() }) } },
    durable: z.object({ hash: z.string().default("") }),
    on: {
      pay: (_, __, ctx) => void ctx.run("charge", null),
      refund({ durable }, { chargeId }, ctx) {
        if ([...chargeId].join(" ") === durable.hash) reached();
        ctx.answer({ type: "ok" });
      },
    },
    onResult: {
      charge(_, result, ctx) {
        if (result.ok) ctx.update({ hash: [...result.value.id].join(" ") });
        ctx.answer({ type: "ok" });
      },
    },
  });
  await assertReached({ it: { type, box } });
});

slow.test("clients take an id to another agent, with the fields that it came with", async () => {
  const offer = { seller: z.email(), offerId: z.string(), cents: z.int().min(1000) };
  const seller = defineAgent({
    type: "seller",
    keyedBy: "seller",
    protocol: {
      ask: z.object({ seller: offer.seller }),
      offered: z.object(offer).omit({ seller: true }),
      check: z.object(offer),
      ok,
    },
    requests: { ask: "offered", check: "ok" },
    fromClients: ["ask"],
    durable: z.object({ offers: z.record(z.string(), z.int()).default({}) }),
    on: {
      ask({ durable }, _, ctx) {
        const [offerId, cents] = [`o${digits(ctx)}`, Number(digits(ctx))];
        ctx.update({ offers: { ...durable.offers, [offerId]: cents } });
        ctx.answer({ type: "offered", offerId, cents });
      },
      check({ durable }, { offerId, cents }, ctx) {
        if (durable.offers[offerId] === cents) reached();
        ctx.answer({ type: "ok" });
      },
    },
  });
  const purchase = defineWorkflow({
    type: "purchase",
    input: z.object(offer),
    output: z.null(),
    protocol: { check: z.object(offer), ok },
    asks: { check: "ok" },
    *run(flow, input) {
      yield* flow.ask("sellers", { type: "check", ...input });
      return null;
    },
  });
  await assertReached({
    sellers: { type: seller, box },
    purchases: { type: purchase, box, routes: { sellers: ["sellers"] } },
  });
});

Deno.test("clients act as the owner, with the current version, several times over", async () => {
  const page = z.object({ page: z.uuid() });
  const type = defineAgent({
    type: "page",
    keyedBy: "page",
    protocol: {
      create: page.extend({ owner: z.email() }),
      edit: page.extend({ by: z.email(), expectedVersion: z.int() }),
      ok,
    },
    requests: { create: "ok", edit: "ok" },
    durable: z.object({ owner: z.string().optional(), version: z.int().default(500) }),
    on: {
      create({ durable }, { owner }, ctx) {
        if (durable.owner === undefined) ctx.update({ owner });
        ctx.answer({ type: "ok" });
      },
      edit({ durable: { owner, version } }, { by, expectedVersion }, ctx) {
        if (version === 504) reached();
        if (by === owner && expectedVersion === version) ctx.update({ version: version + 1 });
        ctx.answer({ type: "ok" });
      },
    },
  });
  await assertReached({ it: { type, box } });
});

Deno.test("clients spend a whole balance, and click twice while an activity runs", async () => {
  const cents = z.int().min(5000).max(900_000);
  const type = defineAgent({
    type: "wallet",
    keyedBy: "email",
    protocol: { deposit: keyed.extend({ cents }), payOut: keyed.extend({ amount: cents }), ok },
    requests: { deposit: "ok", payOut: "ok" },
    activities: { transfer: { input: z.null(), output: z.null() } },
    durable: z.object({ balance: z.int().default(1), isBusy: z.boolean().default(false) }),
    on: {
      deposit({ durable }, { cents }, ctx) {
        ctx.update({ balance: durable.balance + cents });
        ctx.answer({ type: "ok" });
      },
      payOut({ durable }, { amount }, ctx) {
        ctx.answer({ type: "ok" });
        if (amount !== durable.balance) return;
        if (durable.isBusy) reached();
        ctx.update({ isBusy: true });
        ctx.run("transfer", null);
      },
    },
    onResult: { transfer: (_, __, ctx) => ctx.update({ isBusy: false, balance: 1 }) },
  });
  await assertReached({ it: { type, box } }, 40);
});

const note = defineAgent({
  type: "note",
  keyedBy: "email",
  protocol: { write: keyed.extend({ text: z.string() }), keep: keyed, remove: keyed, ok },
  requests: { write: "ok", keep: "ok", remove: "ok" },
  durable: z.object({ text: z.string().default(""), isLocked: z.boolean().default(true) }),
  on: {
    write: (_, { text }, ctx) => (ctx.update({ text }), ctx.answer({ type: "ok" })),
    keep: (_, __, ctx) => (ctx.update({ isLocked: true }), ctx.answer({ type: "ok" })),
    remove({ durable }, _, ctx) {
      if (!durable.isLocked) ctx.delete();
      ctx.answer({ type: "ok" });
    },
  },
});

slow.test("a refusal has no effect, and nor has an update to the same value", async () => {
  for (const place of places) {
    const grid = { agents: { it: { type: note, ...place } } };
    const { reached } = await simulate(grid, { runs: 3, without: "all" });
    const has = (marks) => marks.map((mark) => mark in reached);
    const types = ["write", "keep", "remove"];
    assertEquals(has(types.map((type) => `answered.${type}`)), [true, true, true]);
    assertEquals(has(types.map((type) => effectMark("it", type))), [true, false, false]);
  }
});

slow.test("what clients have learnt in one run changes no other", async () => {
  const grid = { agents: { it: { type: note, box } } };
  const alone = await simulate(grid, { seed: 3, runs: 1 });
  await simulate(grid, { seed: 1, runs: 2 });
  assertEquals((await simulate(grid, { seed: 3, runs: 1 })).hash, alone.hash);
  assert(alone.events > 0);
});
