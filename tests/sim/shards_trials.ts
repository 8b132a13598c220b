// Changes of the number of shards, for the simulator. Faults meet mostly the first change of a run, so each has its own runs.

import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import books from "../../examples/shop/books.ts";
import shopGrid from "../../examples/shop/grid.json" with { type: "json" };
import order from "../../examples/shop/order.ts";
import bank from "../../examples/shop/stand_in.ts";
import stock from "../../examples/shop/stock.ts";
import { withSmallLimits } from "../rigs/small_limits.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { defineStandIn } from "../../sim/world/devices/stand_in.ts";
import { a, b, c, counterOn, d, e, type Trial } from "../rigs/change.ts";
import { dice, listening } from "../rigs/dice.ts";

type Placing = (by: string) => object;

const oneBox: Placing = () => ({ box: a });
const noShards: Placing = () => ({ boxes: [a, b, c] });
export const shards = (into: number, boxes = [a, b, c]): Placing => (by) => ({
  boxes,
  shard: { by, into },
});

const ways: Record<string, Placing[]> = {
  "from one box to 4 shards": [oneBox, shards(4)],
  "from 4 shards to 2": [shards(4), shards(2)],
  "with its 2 shards to other boxes": [shards(2), shards(2, [d, b, e])],
  "from 2 shards to 3 on other boxes": [shards(2), shards(3, [c, d, e])],
  "from 3 shards to one box": [shards(3), oneBox],
  "from no shards to 2, and back": [noShards, shards(2), noShards],
  "from 4 shards to 2, and back": [shards(4), shards(2), shards(4)],
};

const account = z.object({ account: z.string() });

/** Pays other accounts of the same agent, which confirm after an alarm. */
const accounts = defineAgent({
  type: "account",
  keyedBy: "account",
  protocol: {
    pay: account.extend({ to: z.string(), what: z.string() }),
    credit: account.extend({ what: z.string() }),
    done: z.object({}),
  },
  requests: { pay: "done", credit: "done" },
  asks: { credit: "done" },
  timers: ["confirm"],
  record: z.string(),
  durable: (): string[] => [],
  apply: (lines, line) => void lines.push(line),
  on: {
    pay(_state, { to, what }, ctx) {
      ctx.append(`debit ${what}`);
      ctx.askTo(ctx.self, { type: "credit", account: to, what }, { durable: true });
    },
    credit(_state, { what }, ctx) {
      ctx.append(`credit ${what}`);
      ctx.setAlarm("confirm", ctx.wallNow + 200, what);
    },
  },
  onTimer: { confirm: (_state, ctx) => ctx.answer({ type: "done" }) },
  onAnswer: {
    credit(_state, [done], ctx, { what }) {
      ctx.append(`receipt ${what}`);
      ctx.answer(done);
    },
  },
});

const balanced = defineInvariant({
  doc: "Each payment has one debit, one credit and one receipt.",
  eventually(view) {
    const lines = [...view.entities(accounts).values()].flat();
    const payments = Map.groupBy(lines, (line) => line.slice(line.indexOf(" ")));
    const odd = payments.values().find((own) => own.length !== 3 || new Set(own).size !== 3);
    return odd === undefined || odd.join(", ");
  },
});

/** All documents of a shard share one queue, so each change splits or merges it. */
const documents = defineAgent({
  type: "document",
  keyedBy: "key",
  protocol: { edit: z.object({ key: z.string() }), done: z.object({}) },
  requests: { edit: "done" },
  activities: { reindex: { input: z.int(), output: z.null(), queue: { by: () => "index" } } },
  durable: z.object({ edits: z.int().default(0), indexed: z.array(z.int()).default([]) }),
  on: {
    edit({ durable: { edits } }, _message, ctx) {
      ctx.run("reindex", edits);
      ctx.update({ edits: edits + 1 });
      ctx.answer({ type: "done" });
    },
  },
  onResult: {
    reindex: ({ durable }, _result, ctx, edit) =>
      ctx.update({ indexed: [...durable.indexed, edit] }),
  },
});

const inOrder = defineInvariant({
  doc: "Each edit of a document is indexed, in order.",
  eventually: (view) =>
    view.entities(documents).values().every(({ edits, indexed }) =>
      indexed.length === edits && indexed.every((edit, index) => edit === index)
    ),
});

const search = defineStandIn({
  name: "search",
  state: () => ({}),
  activities: { reindex: () => null },
});

const shopping = shopGrid.simulation.workload;
const withAnswer = (each) => ({ ...each, answers: [`${each.message.type}.done`] });

export const trials = {
  "a counter": (way: Placing[]) => ({
    grids: way.map((placing) => ({ counter: counterOn(placing("key")) })),
  }),
  // The stock goes the opposite way at the same time.
  "the shop": (way: Placing[]) => ({
    grids: way.map((placing, index) => ({
      orders: { type: "./order.ts", ...placing("order") },
      stock: { type: "./stock.ts", attrs: { unitsOfEach: 25 }, ...way.at(-1 - index)?.("item") },
    })),
    types: { "./order.ts": withSmallLimits(order), "./stock.ts": withSmallLimits(stock) },
    simulation: { workload: { ...shopping, messages: shopping.messages.map(withAnswer) } },
    invariants: [{ name: "books", invariant: books }],
    standIns: { orders: bank },
  }),
  "an agent that asks itself": (way: Placing[]) => ({
    grids: way.map((placing) => ({ bank: { type: "./account.ts", ...placing("account") } })),
    types: { "./account.ts": withSmallLimits(accounts) },
    simulation: {
      workload: {
        type: "mail",
        to: "bank",
        messages: [
          {
            message: { type: "pay", account: "{key}", to: "to {key}", what: "{value}" },
            answers: ["done"],
          },
        ],
        keys: [3, 10],
      },
    },
    invariants: [{ name: "balanced", invariant: balanced }],
  }),
  "an agent with subscribers": (way: Placing[]) => ({
    grids: way.map((placing) => ({ dice: { type: "./dice.ts", ...placing("key") } })),
    types: { "./dice.ts": dice },
    simulation: { workload: "./events.ts" },
    workload: listening(),
  }),
  "an agent with a queue": (way: Placing[]) => ({
    grids: way.map((placing) => ({ documents: { type: "./document.ts", ...placing("key") } })),
    types: { "./document.ts": withSmallLimits(documents) },
    simulation: {
      workload: {
        type: "mail",
        to: "documents",
        messages: [{ message: { type: "edit", key: "{key}" }, answers: ["done"] }],
        keys: [3, 10],
      },
    },
    invariants: [{ name: "inOrder", invariant: inOrder }],
    standIns: { documents: search },
  }),
};

/** Each kind of agent goes each way. */
export const shardChanges = Object.entries(trials).flatMap(([who, trialOf]) =>
  Object.entries(ways).map(([how, way]) => [`${who} goes ${how}`, trialOf(way) as Trial] as const)
);
