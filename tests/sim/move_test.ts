// An agent moves with its data while clients ask it, in the simulator: see core/grid/handover.ts.

import { assertEquals, assertMatch } from "@std/assert";
import { z } from "zod";
import { withParts } from "../../agents/replicated/definitions.ts";
import { proxyRules } from "../../agents/replicated/proxy/proxy.ts";
import { type ExecutorRules, executorRules } from "../../agents/replicated/rules.ts";
import type { ChangePlan } from "../../core/config/change/plan.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import order from "../../examples/shop/order.ts";
import books from "../../examples/shop/books.ts";
import bank from "../../examples/shop/stand_in.ts";
import stock from "../../examples/shop/stock.ts";
import type { Invariant } from "../../sim/checks/invariant.ts";
import { a, b, c, counterOn, d, failChange, passChange, type Trial } from "../rigs/change.ts";
import { dice, listening } from "../rigs/dice.ts";
import { moves } from "./move_trials.ts";

for (const [way, grids] of Object.entries(moves)) {
  Deno.test(`an agent moves ${way}`, async () => {
    await passChange({ grids }, 3);
  });
}

const shopOn = (orders: object, goods: object) => ({
  orders: { type: "order", ...orders },
  stock: { type: "stock", attrs: { unitsOfEach: 25 }, ...goods },
});

Deno.test("the books of the shop agree while its alarms, questions and activities move", async () => {
  const messages = [
    {
      message: { type: "place", order: "{key}", item: "tea", units: "{amount}" },
      answers: ["place.done"],
    },
    { message: { type: "pay", order: "{key}" }, answers: ["pay.done"] },
  ];
  await passChange({
    grids: [
      shopOn({ box: a }, { box: a }),
      shopOn({ boxes: [a, b, c] }, { box: b }),
      shopOn({ box: c }, { boxes: [a, b, c] }),
    ],
    types: { order, stock },
    simulation: { workload: { type: "mail", to: "orders", messages, keys: [2, 10] } },
    standIns: { orders: bank },
    invariants: [{ name: "books", invariant: books as Invariant }],
  }, 3);
});

Deno.test("subscribers of an agent that moves get every event, or are told that they may not", async () => {
  const places = [{ box: a }, { box: b }, { boxes: [a, b, c] }, { box: c }];
  await passChange({
    grids: places.map((place) => ({ dice: { type: "./dice.ts", ...place } })),
    types: { "./dice.ts": dice },
    simulation: { workload: "./events.ts" },
    workload: listening(),
  }, 2);
});

const protocol = { drawn: z.object({ number: z.int(), lot: z.number() }) };

/** Writes all the time, without being asked, and says what it has written. */
const lottery = defineAgent({
  type: "lottery",
  protocol,
  routes: ["notary"],
  timers: ["draw"],
  record: z.number(),
  durable: () => ({ count: 0 }),
  apply: (durable) => void durable.count++,
  start: (_state, ctx) => ctx.setTimer("draw", 0),
  on: {},
  onTimer: {
    draw({ durable }, ctx) {
      if (durable.count === 200) return;
      const lot = ctx.random();
      ctx.append(lot);
      ctx.send("notary", { type: "drawn", number: durable.count, lot });
      ctx.setTimer("draw", 10);
    },
  },
});

/** Throws if a write that it was told of is lost. */
const notary = defineAgent({
  type: "notary",
  protocol,
  init: () => ({ lots: new Map<number, number>() }),
  on: {
    drawn({ lots }, { number, lot }) {
      if (lots.getOrInsert(number, lot) !== lot) throw new Error(`lot ${number} was drawn twice`);
    },
  },
});

function lotteryOn(...places: object[]): Trial {
  const others = { counter: counterOn({ box: d }), notary: { type: "notary", box: d } };
  const entry = { type: "lottery", routes: { notary: ["notary"] } };
  const grids = places.map((place) => ({ ...others, lottery: { ...entry, ...place } }));
  return { grids, types: { lottery, notary } };
}

Deno.test("an agent that writes by itself loses nothing that it has told of", async () => {
  await passChange(
    lotteryOn({ boxes: [a, b, c] }, { box: b }, { box: a }, { boxes: [a, b, c] }),
    2,
  );
});

function broken(trial: Trial, rules: Partial<ExecutorRules>): Trial {
  const all = { ...executorRules, ...proxyRules, ...rules };
  return { ...trial, broken: { withParts: (types, grid) => withParts(types, grid, all) } };
}

Deno.test("canary: the new place opens first", () => {
  const grids = moves["from one box to three others"];
  const { verdict } = failChange(broken({ grids }, { mayOpen: () => true }), 100);
  assertEquals(verdict, "safety");
});

/** The closed group stays for some more stages, as it does when its boxes are slow to follow. */
function lingering({ stages: [first, copy, close, last], ...plan }: ChangePlan): ChangePlan {
  const waits = Array.from({ length: 10 }, () => ({ ...close, tasks: first.tasks }));
  return { ...plan, stages: [first, copy, close, ...waits, last] };
}

Deno.test("canary: a late write of the old place is accepted", async () => {
  const trial = lotteryOn({ boxes: [a, b, c] }, { box: b });
  const { withParts } = broken(trial, { mayWrite: () => true }).broken ?? {};
  const { failure = "", seed } = failChange(
    { ...trial, broken: { withParts, plan: lingering } },
    100,
  );
  assertMatch(failure, /was drawn twice/);
  await passChange({ ...trial, broken: { plan: lingering } }, Number(seed));
});

Deno.test("an agent on several boxes finds an agent that moves by its name, in every stage", async () => {
  const finder = defineAgent({
    type: "finder",
    protocol: {},
    timers: ["find"],
    start: (_, ctx) => ctx.setTimer("find", 0),
    on: {},
    onTimer: {
      find(_, ctx) {
        assertEquals(ctx.receivers("counter"), ["counter"]);
        ctx.setTimer("find", 5);
      },
    },
  });
  const grids = [a, b].map((box) => (
    { counter: counterOn({ box }), finder: { type: "finder", boxes: [a, b, c] } }
  ));
  await passChange({ grids, types: { finder }, broken: { plan: lingering } }, 3);
});
