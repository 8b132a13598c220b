// The stories of failed services. Requests and faults come at fixed times, so the seed decides only latencies.

import { assert, assertEquals, assertMatch, assertNotMatch } from "@std/assert";
import { z } from "zod";
import { builtIns } from "../../agents/registry.ts";
import { withParts } from "../../agents/replicated/definitions.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { formatRequest, makeAsker } from "../../sim/workload/asker.ts";
import { defineInvariant, type Invariant } from "../../sim/checks/invariant.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { formatFailure } from "../../sim/report/report.ts";
import { runScenario } from "../../sim/search/run.ts";
import { askerType } from "../../sim/world/plain_grid.ts";
import { defineStandIn } from "../../sim/world/devices/stand_in.ts";
import type { World } from "../../sim/world/world.ts";

const keyed = z.object({ order: z.string() });
const shelfProtocol = { take: z.object({ item: z.string() }), ok: z.object({}) };

const shelf = defineAgent({
  type: "shelf",
  keyedBy: "item",
  protocol: shelfProtocol,
  requests: { take: "ok" },
  record: z.literal("taken"),
  durable: () => ({ taken: 0 }),
  apply: (durable) => void durable.taken++,
  on: {
    take(_, __, ctx) {
      ctx.append("taken");
      ctx.answer({ type: "ok" });
    },
  },
});

/** The strict order has this call too, but never makes it. */
const setTimer = (ctx) => ctx.setTimer("close", 3000);

/** An order is open until what it waits for has happened. */
const orderOf = (strict: boolean) =>
  defineAgent({
    type: "order",
    strict,
    keyedBy: "order",
    protocol: { ...shelfProtocol, open: keyed.extend({ by: z.string() }), get: keyed },
    requests: { open: "ok" },
    queries: { get: "ok" },
    asks: { take: "ok" },
    routes: ["shelves"],
    timers: ["close"],
    activities: { charge: { input: z.int(), output: z.null(), attempts: 5, retryMs: 10 } },
    record: z.string(),
    durable: () => ({ status: "new" }),
    apply: (durable, status) => void (durable.status = status),
    on: {
      open(_, { by }, ctx) {
        ctx.append(by === "nothing" ? "closed" : "open");
        if (by === "throw") throw new Error("no\x1b[2J way");
        if (by === "timer") setTimer(ctx);
        if (by === "question") ctx.ask("shelves", { type: "take", item: "pen" });
        if (by === "name") ctx.ask("depot", { type: "take", item: "pen" }, { durable: true });
        if (by === "charge") ctx.run("charge", 5);
        ctx.answer({ type: "ok" });
      },
      get: (_, __, ctx) => ctx.answer({ type: "ok" }),
    },
    onTimer: { close: (_, ctx) => ctx.append("closed") },
    onAnswer: { take: (_, __, ctx) => ctx.append("closed") },
    onResult: { charge: (_, { ok }, ctx) => ctx.append(ok ? "closed" : "declined") },
  });

const order = orderOf(false);

const bank = defineStandIn({
  name: "bank",
  agent: order,
  state: () => new Map<string, number>(),
  activities: {
    charge(charges, cents, { idempotencyKey }): null {
      charges.set(idempotencyKey, cents);
      throw new Error("504");
    },
  },
});

/** It names no order. */
const allClosed = defineInvariant({
  doc: "All orders are closed.",
  eventually: (view) => view.entities(order).values().every(({ status }) => status === "closed"),
});

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const shelfBox = "127.0.0.1:4";
const places = { "one box": { box: boxes[0] }, "three boxes": { boxes } };

type Act = AnyMessage | ((world: World) => void);

const open = (order: string, by: string) => ({ type: "open", order, by });
const ownBoxes = (world: World) => world.grid.boxes.filter((box) => boxes.includes(box));
const restart = (world: World) => ownBoxes(world).forEach((box) => world.restart(box));

/** The report of a run with these acts, 100 ms apart, and its story without times, boxes and ids. */
function fail(
  place: object,
  acts: readonly Act[],
  invariant: Invariant = allClosed,
  agent = order,
) {
  const agents = {
    orders: { type: "./order.ts", ...place, routes: { shelves: ["shelves"] } },
    shelves: { type: "./shelf.ts", box: shelfBox },
    depot: { type: "./shelf.ts", box: shelfBox },
  };
  const { grid } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined);
  const scenario = gridScenario({
    name: "orders",
    grid,
    definitions: withParts(
      new Map([...builtIns, ["./order.ts", agent], ["./shelf.ts", shelf]]),
      grid,
    ),
    simulation: simulationSchema.parse({ workload: "./acts.ts", livenessMs: 15_000 }),
    invariants: [{ name: "closed", invariant }],
    standIns: { orders: bank },
    workload: {
      sizes: {},
      definitions: [makeAsker(askerType, ["open", "get"], ["ok"])],
      agents: () => ({ asker: { type: askerType, box: "ann" } }),
      play({ world }) {
        let left = acts.length;
        acts.forEach((act, index) =>
          world.at(4000 + 100 * index, () => {
            if (typeof act === "function") act(world);
            else world.line("asker", formatRequest("orders", act, index + 1));
            // A group that was restarted runs again by then.
            world.at(world.now + 4000, () => left--);
          })
        );
        return { committed: () => world.now, done: () => left === 0 };
      },
    },
  });
  const changes = { without: faultNames };
  const report = formatFailure(
    { scenario, name: "grid.json" },
    runScenario(scenario, 1n, { changes }),
    changes,
  );
  const [text = ""] = /^What happened[^]*?(?=\n\n)/m.exec(report) ?? [];
  const story = text.replaceAll(/^ +[\d.]+ +| #\w+/gm, "").replaceAll(/127\S+/g, "BOX").replaceAll(
    / +/g,
    " ",
  );
  return { report, story: story.split("\n") };
}

for (const [name, place] of Object.entries(places)) {
  Deno.test(`a story has the entity that an invariant read, and its lost timer, on ${name}`, () => {
    const { report, story } = fail(place, [open("a", "nothing"), open("b", "timer"), restart]);
    assertEquals(story, [
      "What happened to orders b:",
      'orders b ann: open {"by":"timer"} => append "open"; setTimer close in 3.0 s; answer ok',
      "BOX crashes (its power fails): orders b loses the timer close",
    ]);
    assertMatch(report, /Invariant closed stays false with all work done/);
    assertNotMatch(report, /Timed out|orders a /);
  });

  Deno.test(`a story tells the question of a strict agent as durable, on ${name}`, () => {
    const acts = [
      (world) => world.crash(shelfBox),
      open("a", "question"),
      restart,
      open("a", "throw"),
    ];
    const story = fail(place, acts, allClosed, orderOf(true)).story.join("\n");
    assertMatch(story, /ask shelves pen: take; answer ok/);
    assertNotMatch(story, /loses the question/);
  });

  Deno.test(`a story follows a question, and has one that a crash has lost, on ${name}`, () => {
    const asks = open("a", "question");
    const asked =
      'orders a ann: open {"by":"question"} => append "open"; ask shelves pen: take (not durable); answer ok';
    assertEquals(fail(place, [asks, (world) => world.crash(shelfBox), asks, restart]).story, [
      "What happened to orders a:",
      asked,
      'shelves pen orders a: take => append "taken"; answer ok',
      'orders a shelves pen answers ok => append "closed"',
      asked,
      "BOX crashes (its power fails): orders a loses the question take to shelves pen",
    ]);
  });

  Deno.test(`a story follows a question to an agent without a route, on ${name}`, () => {
    assertEquals(fail(place, [open("a", "name"), open("a", "hand")]).story.slice(1, 4), [
      'orders a ann: open {"by":"name"} => append "open"; ask depot pen: take; answer ok',
      'depot pen orders a: take => append "taken"; answer ok',
      'orders a depot pen answers ok => append "closed"',
    ]);
  });

  Deno.test(`a story folds attempts, and says what they did, on ${name}`, () => {
    assertEquals(fail(place, [open("a", "charge")]).story.slice(2), [
      "orders a charge: bank now has = 5; an attempt fails: 504 (5 times); bank changes nothing (4 times)",
      'orders a charge gives up after 5 attempts: 504 => append "declined"',
    ]);
  });

  Deno.test(`a story marks a step that a crash has undone, on ${name}`, () => {
    // The disk takes nothing more, and no other box hears of the step.
    const isolate = (world: World) => {
      for (const box of ownBoxes(world)) {
        world.limitDisk(box, 0);
        for (const other of ownBoxes(world)) if (other !== box) world.cut(box, other);
      }
    };
    const repair = (world: World) => {
      world.heal();
      for (const box of ownBoxes(world)) world.limitDisk(box, Infinity);
      for (const box of ownBoxes(world)) if (!world.isUp(box)) world.start(box);
    };
    const { story } = fail(place, [open("a", "never"), isolate, open("a", "nothing"), repair]);
    assertEquals(story.slice(2), [
      'orders a (lost) ann: open {"by":"nothing"} => append "closed"; answer ok',
      `BOX crashes (its disk is full): orders a loses a step that was not ${
        "box" in place ? "on disk" : "committed"
      }`,
    ]);
  });
}

const one = places["one box"];

Deno.test("a story ends with the step that threw, and keeps its text printable", () => {
  const { story } = fail(one, [open("a", "nothing"), open("b", "throw")]);
  assertEquals(story.length, 2);
  assertMatch(story[1] ?? "", /^orders b .* => append "open"; THROWS no\\\w+\[2J way$/);
});

Deno.test("a story folds queries, and follows the entity that a failure names", () => {
  const gets = Array.from({ length: 40 }, () => ({ type: "get", order: "b" }));
  const named = { doc: "Never.", eventually: () => "something is wrong with b." };
  assertEquals(fail(one, [open("a", "never"), open("b", "never"), ...gets], named).story, [
    "What happened to orders b:",
    'orders b ann: open {"by":"never"} => append "open"; answer ok',
    "orders b ann: get => answer ok (40 times)",
  ]);
});

Deno.test("a story of a wrong sum prefers the steps that have moved the sum", () => {
  const acts = Array.from(
    { length: 80 },
    (_, at) => open(`k${at}`, at % 35 === 5 ? "never" : "nothing"),
  );
  const { report, story } = fail(one, acts, {
    doc: "None is open.",
    eventually(view) {
      const { length } = [...view.entities(order).values()].filter(({ status }) =>
        status === "open"
      );
      return length === 0 || `${length} are open`;
    },
  });
  assert(report.split("\n").length <= 30, report);
  assertEquals(story.join("\n").match(/k\d+(?=.*never)/g), ["k5", "k40", "k75"]);
});

Deno.test("a story of a wrong sum keeps the step after which it was never right again", () => {
  const acts = Array.from(
    { length: 80 },
    (_, at) => open(`k${at}`, at === 30 ? "never" : "nothing"),
  );
  const { story } = fail(one, acts, {
    doc: "None is open.",
    eventually: (view) =>
      [...view.entities(order).values()].every(({ status }) => status !== "open"),
  });
  assert(story.length <= 30);
  assertMatch(
    story.join("\n"),
    /^What happened \(\d+ more changes not shown\):\n.*last time\norders k30 /,
  );
});

Deno.test("a story shows a short skip of time, which its own times leave out", () => {
  const acts = [open("a", "timer"), (world) => world.skip(200), restart];
  assertMatch(fail(places["one box"], acts).story.join("\n"), /\(200.0 ms pass\) BOX crashes/);
});
