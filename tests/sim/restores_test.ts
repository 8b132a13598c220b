// Drawn chains of causes end in charges. Each charge names its place in its chain, in a way that its
// key cannot depend on. Through a restore, places and idempotency keys must match one to one.

import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { vrClient } from "../../agents/group/client/client.ts";
import { asNew } from "../../agents/new_group.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { requestField } from "../../core/contract/tags.ts";
import { defineAgent, defineWorkflow } from "../../mod.ts";
import { formatRequest, makeAsker } from "../../sim/workload/asker.ts";
import { World } from "../../sim/world/world.ts";
import { Dice } from "../repairs/dice.ts";
import { backUp } from "../rigs/backup.ts";

const links = ["alarm", "result", "answer", "question", "run"] as const;
const activities = { charge: { input: z.any(), output: z.any() } };
const plan = z.array(z.string());

/** Charges twice with equal inputs, and goes on by the next link of its plan. */
function follow({ durable }, ctx, keys) {
  const [link, ...rest] = durable.plan;
  const place = `${ctx.self} ${ctx.key} ${rest.length}`;
  const ids = [ctx.run("charge", null), ctx.run("charge", null)];
  ids.forEach((id, at) => keys.push([`${place} ${at}`, id]));
  ctx.update({ plan: rest, awaited: link === "result" ? ids[0] : "" });
  const other = ctx.self === "a" ? "b" : "a";
  if (link === "alarm") ctx.setAlarm("due", ctx.wallNow + 100);
  if (link === "answer") ctx.ask(other, { type: "ping", key: ctx.key });
  if (link === "question") ctx.ask(other, { type: "go", key: ctx.key, plan: rest });
  if (link === "run") ctx.ask("flow", { type: "start", key: ctx.key, input: 1 });
}

const agentOf = (keys) =>
  defineAgent({
    type: "chain",
    keyedBy: "key",
    protocol: {
      order: z.object({ key: z.string(), plan }),
      go: z.object({ key: z.string(), plan }),
      ping: z.object({ key: z.string() }),
      start: z.object({ key: z.string(), input: z.int() }),
      ok: z.object({}),
      run: z.object({}),
    },
    requests: { order: "ok", go: "ok", ping: "ok" },
    asks: { go: "ok", ping: "ok", start: "run" },
    timers: ["due"],
    activities,
    durable: z.object({ plan: plan.default([]), awaited: z.string().default("") }),
    on: {
      order(_, { plan }, ctx) {
        ctx.update({ plan });
        ctx.setAlarm("due", ctx.wallNow + 2000);
        ctx.answer({ type: "ok" });
      },
      go(state, { plan }, ctx) {
        ctx.update({ plan });
        follow(state, ctx, keys);
        ctx.answer({ type: "ok" });
      },
      ping: (_, _message, ctx) => ctx.answer({ type: "ok" }),
    },
    onTimer: { due: (state, ctx) => follow(state, ctx, keys) },
    onResult: {
      charge(state, _, ctx) {
        if (ctx.completed === state.durable.awaited) follow(state, ctx, keys);
      },
    },
    onAnswer: { go() {}, start() {}, ping: (state, _, ctx) => follow(state, ctx, keys) },
  });

const child = defineWorkflow({
  type: "child",
  input: z.null(),
  output: z.any(),
  activities,
  run: (flow) => flow.run("charge", "child"),
});

/** Makes eight charges: two rounds of two equal steps and two equal children. */
const flow = defineWorkflow({
  type: "flow",
  input: z.int(),
  output: z.any(),
  activities,
  children: { child },
  *run(flow, rounds) {
    const task = function* () {
      yield* flow.run("charge", "flow");
      yield* flow.child("child", null);
    };
    yield* flow.all([task(), task()]);
    return rounds > 0 ? yield* flow.restart(rounds - 1) : null;
  },
});

const boxes = [1, 2, 3].map((port) => `127.0.0.1:${port}`);

function play(seed: number, chain: readonly string[], isReplicated: boolean) {
  const keys: [place: string, key: string][] = [];
  const placed = (type, at) => ({ type, ...isReplicated ? { boxes } : { box: boxes[at] } });
  const agents = {
    a: placed("chain", 0),
    b: placed("chain", 1),
    flow: placed("flow", 2),
    child: placed("child", 0),
    ann: { type: "asker", box: boxes[0] },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  const own = [agentOf(keys), flow, child, makeAsker("asker", ["order"], ["ok"]), vrClient];
  const definitions = withParts(new Map(own.map((each) => [each.type, each])), grid);
  const bank = new Map<string, unknown>();
  const charge = (_, input, { idempotencyKey }) => void bank.set(idempotencyKey, input);
  const standIn = { name: "bank", state: () => ({}), activities: { charge } };
  const world = new World({
    grid: asNew(grid, definitions),
    laterGrid: grid,
    definitions,
    seed: BigInt(seed),
    standIns: { a: standIn, b: standIn, flow: standIn, child: standIn },
  });
  world.start();
  world.runFor(1000);
  for (const [at, key] of ["x", "y"].entries()) {
    const tag = [at + 1, Math.floor(world.wallNow), 0];
    world.line("ann", formatRequest("a", { type: "order", key, plan: chain, [requestField]: tag }));
  }
  world.runFor(seed % 2 === 0 ? 1000 : 2000 + seed * 3);
  const restore = backUp(world, boxes);
  world.runFor(3000);
  const before = keys.length;
  restore();
  world.runFor(6000);
  return { keys, bank, isRepeated: keys.length > before };
}

for (const [isReplicated, seeds] of [[false, 20], [true, 2]] as const) {
  Deno.test(`a restore repeats each effect under its own key${isReplicated ? ", replicated" : ""}`, () => {
    const seen = new Set<string>();
    let repeated = 0;
    for (let seed = 1; seed <= seeds; seed++) {
      const dice = new Dice(seed, "chain");
      const chain = [...Array.from({ length: 5 }, () => dice.pick(links.slice(0, -1))), "run"];
      const { keys, bank, isRepeated } = play(seed, chain, isReplicated);
      const count = 2 * 2 * chain.length;
      const distinct = (part) => new Set(keys.map(part)).size;
      const counts = [distinct(([place]) => place), distinct(([, key]) => key), distinct(String)];
      assertEquals(counts, [count, count, count], `seed ${seed}: ${chain}`);
      assertEquals(bank.size, count + 2 * 8, `seed ${seed}: ${chain}`);
      assert(bank.keys().every((key) => !seen.has(key)), "two grids share no key");
      bank.forEach((_, key) => seen.add(key));
      repeated += Number(isRepeated);
    }
    assert(repeated >= seeds / 2, "the restores lose charges");
  });
}
