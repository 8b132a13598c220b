// Draws a small grid with a workload, and bounds within which to explore it. The grids count: some
// correctly, and some not if requests are repeated or go to several agents.

import { z } from "zod";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { type Random, seededRandom } from "../../core/random.ts";
import { at } from "../../sim/explore/numbered.ts";
import type { GridSimulation } from "../../sim/grid/scenario.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";

const asked = z.object({ id: z.int().optional(), amount: z.int(), text: z.string() });
const told = z.object({ id: z.int().optional(), total: z.int() });
const client = z.string();
const protocol = {
  add: asked,
  other: asked,
  total: told,
  aborted: told,
  pass: asked.extend({ client }),
  back: told.extend({ client }),
};

/** What a store does with the message `other`. One that `hangs` ignores all later messages too. */
type Other = "reads" | "aborts" | "throws" | "ignores" | "hangs";

const idOf = (id: number | undefined) => id === undefined ? {} : { id };

function storeOf(isDeclared: boolean, other: Other) {
  return defineAgent({
    type: "store",
    protocol,
    ...isDeclared && {
      strict: false,
      requests: { add: "total", other: other === "aborts" ? "aborted" : "total" },
    },
    durable: z.object({ total: z.int().default(0), log: z.array(z.string()).default([]) }),
    init: () => ({ hangs: false }),
    on: {
      add({ durable, hangs }, { id, amount, text }, ctx) {
        if (hangs) return;
        const total = durable.total + amount;
        ctx.update({ total, log: [...durable.log, text] });
        ctx.reply({ type: "total", ...idOf(id), total });
      },
      pass({ durable }, { client, id, amount, text }, ctx) {
        const total = durable.total + amount;
        ctx.update({ total, log: [...durable.log, text] });
        ctx.reply({ type: "back", client, ...idOf(id), total });
      },
      other(state, { id }, ctx) {
        const { total } = state.durable;
        state.hangs = other === "hangs";
        if (other === "throws") throw new Error("no");
        if (other === "ignores" || other === "hangs") return;
        ctx.reply({ type: other === "reads" ? "total" : "aborted", ...idOf(id), total });
      },
    },
  });
}

/** Passes requests and typed lines on to the store. */
const front = defineAgent({
  type: "front",
  protocol,
  devices: ["terminal"],
  on: {
    add: (_state, { id, amount, text }, ctx) =>
      ctx.sendTo("a", { type: "pass", client: ctx.from, ...idOf(id), amount, text }),
    back(_state, { client, id, total }, ctx) {
      if (client === "") ctx.output("terminal", { type: "print", text: `total ${total}` });
      else ctx.sendTo(client, { type: "total", ...idOf(id), total });
    },
  },
  onDevice: {
    terminal(_state, event, ctx) {
      if (event.type !== "line") return;
      const [amount, text = ""] = event.text.split(" ");
      ctx.sendTo("a", { type: "pass", client: "", amount: Number(amount), text });
    },
  },
});

const deaf = defineAgent({ type: "deaf", protocol, on: { add() {}, other() {} } });

/** The agents besides the store `a`, and those that clients ask. */
const layouts = {
  one: { others: {}, to: ["a"] },
  twoStores: { others: { b: "store" }, to: ["a", "b"] },
  oneDeaf: { others: { b: "deaf" }, to: ["a", "b"] },
  fronts: { others: { f1: "front", f2: "front" }, to: ["f1", "f2"] },
} as const;

function among<const T>(random: Random, ...all: T[]): T {
  return all[Math.floor(random() * all.length)] as T;
}

/** The seeds take these in turn, so that few cases have all of them. */
const shapes: { layout: keyof typeof layouts; other?: Other; isTerminal?: true }[] = [
  { layout: "fronts" },
  { layout: "fronts", isTerminal: true },
  { layout: "twoStores" },
  { layout: "oneDeaf" },
  { layout: "one", other: "reads" },
  { layout: "one", other: "aborts" },
  { layout: "one", other: "throws" },
  { layout: "one", other: "ignores" },
  { layout: "one", other: "hangs" },
];

/** The choices that make a case. Those that multiply the states do not come together. */
export function drawTraits(seed: number) {
  const random = seededRandom(BigInt(seed));
  const { layout, other, isTerminal = false } = at(shapes, seed % shapes.length);
  const isPlain = random() < 0.75;
  const hole = isPlain ? "{value}" : among(random, "{key}", "{key}-{otherKey}", "{amount}");
  const fault = isPlain ? among(random, undefined, undefined, "loss", "kill") : undefined;
  const retryMs = isPlain && !isTerminal ? among(random, undefined, undefined, 1, 1, 5) : undefined;
  const mayDeclare = layout === "twoStores" ||
    (layout === "one" && other !== "ignores" && other !== "hangs");
  const isDeclared = mayDeclare && random() < 0.5;
  const isCostly = hole === "{amount}" || (isDeclared && (fault === "kill" || !isPlain)) ||
    (retryMs === 1 && (fault !== undefined || layout === "fronts"));
  const [clients, requests] = isCostly ? [1, 1] : among(random, [1, 2], [1, 2], [2, 1]);
  return {
    layout,
    other,
    isTerminal,
    hole,
    fault,
    retryMs,
    isDeclared,
    clients,
    requests,
    hasIds: random() < 0.6,
    /** Whether the workload judges a read, or expects a handler to throw. */
    allowsOther: random() < 0.5,
    keys: among(random, [1, 1], [1, 2], [2, 2]),
  };
}

export type Traits = ReturnType<typeof drawTraits>;

function workloadOf(traits: Traits) {
  const { layout, hole, hasIds, other, allowsOther, retryMs } = traits;
  const { to } = layouts[layout];
  const amount = hole === "{amount}" ? hole : 1;
  const text = hole === "{amount}" ? "" : hole;
  const operation = { kind: "add", amount };
  const sizes = { requests: [traits.requests, traits.requests], keys: traits.keys };
  if (traits.isTerminal) {
    const answers = { "total {number}": { kind: "total", total: "{number}" } };
    const lines = [{ line: `${amount} ${text}`, operation, answers }];
    return { type: "terminal", agents: to, lines, ...sizes };
  }
  const body = { ...hasIds && { id: "{id}" }, amount, text };
  const answers = { total: { kind: "total", total: "{reply.total}" } };
  const others = {
    reads: { operation: { kind: "read" }, answers, judged: allowsOther },
    aborts: { operation, answers: { aborted: "ovid.failed" } },
    throws: { operation, answers: { ...answers, ...allowsOther && { "ovid.failed": null } } },
    ignores: { operation, answers },
    hangs: { operation, answers },
  };
  return {
    type: "mail",
    to,
    messages: [
      { message: { type: "add", ...body }, operation, answers },
      ...other === undefined ? [] : [{ message: { type: "other", ...body }, ...others[other] }],
    ],
    clients: [traits.clients, traits.clients],
    ...sizes,
    // A message takes 0.1 to 1 ms, so clients repeat and give up even without faults.
    patienceMs: layout === "fronts" ? 2 : 1,
    retryMs,
  };
}

/** The grid and the "simulation" of a case. */
export function partsOf(traits: Traits): GridSimulation {
  const agents = Object.entries({ a: "store", ...layouts[traits.layout].others });
  const store = storeOf(traits.isDeclared, traits.other ?? "reads");
  return {
    name: "drawn",
    grid: plainGrid(Object.fromEntries(agents.map(([id, type]) => [id, { type, box: `${id}0` }]))),
    definitions: new Map([store, front, deaf].map((each) => [each.type, each])),
    simulation: simulationSchema.parse({
      workload: workloadOf(traits),
      model: "counter",
      livenessMs: 3000,
    }),
    invariants: [],
  };
}
