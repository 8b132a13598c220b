// Services in the simulator, the rig and an exploration: one that is right passes, and each mistake is found.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { NonRetryableError } from "../../core/contract/activity.ts";
import { activityFaults, faultNames } from "../../core/config/fault_kinds.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { gridSubject } from "../../sim/explore/grid.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import { rig } from "../../sim/rig/rig.ts";
import { firstWallMs } from "../../sim/world/clock.ts";
import { plainGrid } from "../../sim/world/plain_grid.ts";
import { defineStandIn } from "../../sim/world/devices/stand_in.ts";
import { World } from "../../sim/world/world.ts";
import { explore } from "../rigs/explore.ts";
import { verySlow } from "../rigs/slow.ts";

const day = 86_400_000;

/** An order is charged, and closed 90 days later. */
function orderWith(wait: "alarm" | "timer" | "periodic" = "alarm") {
  return defineAgent({
    type: "order",
    keyedBy: "order",
    protocol: { place: z.object({ order: z.string() }), state: z.object({ status: z.string() }) },
    strict: false,
    requests: { place: "state" },
    activities: {
      charge: { input: z.object({ cents: z.int() }), output: z.boolean(), attempts: Infinity },
    },
    timers: ["close", "tick"],
    record: z.object({ status: z.string() }),
    durable: () => ({ status: "new" }),
    apply: (durable, { status }) => void (durable.status = status),
    on: {
      place({ durable }, _, ctx) {
        if (durable.status === "new") {
          ctx.append({ status: "paying" });
          ctx.run("charge", { cents: 5 });
        }
        ctx.answer({ type: "state", status: durable.status });
      },
    },
    onResult: {
      charge(_, { ok }, ctx) {
        ctx.append({ status: ok ? "paid" : "declined" });
        if (wait === "timer") ctx.setTimer("close", 20 * day);
        else ctx.setAlarm("close", ctx.wallNow + 90 * day);
        if (wait === "periodic") ctx.setAlarm("tick", ctx.wallNow + 60_000);
      },
    },
    onTimer: {
      close: (_, ctx) => ctx.append({ status: "closed" }),
      tick: (_, ctx) => ctx.setAlarm("tick", ctx.wallNow + 60_000),
    },
  });
}

const order = orderWith();

function bankWith(flaw?: "ignoresKey" | "isDown") {
  return defineStandIn({
    name: "bank",
    agent: order,
    state: () => ({ charges: new Map<string, number>() }),
    activities: {
      charge({ charges }, { cents }, { idempotencyKey }) {
        if (flaw === "isDown") throw new Error("the bank is down");
        charges.set(flaw === "ignoresKey" ? String(charges.size) : idempotencyKey, cents);
        return true;
      },
    },
  });
}

const bank = bankWith();

const invariant = defineInvariant({
  doc: "Each order is charged once, and closed.",
  always(view) {
    const { size } = view.standIn(bank).charges;
    if (view.of(order).length > 0 && size > view.entities(order).size) throw new Error("twice");
  },
  eventually: (view) => view.entities(order).values().every(({ status }) => status === "closed"),
});

function partsOf(definition = order, standIn = bank, more = {}) {
  const message = { type: "place", order: "{key}" };
  const workload = { type: "mail", to: "o", messages: [{ message, answers: ["state"] }] };
  return {
    name: "orders",
    grid: plainGrid({ o: { type: "order", box: "b1" } }),
    definitions: new Map([["order", definition]]),
    simulation: simulationSchema.parse({ workload: { ...workload, requests: [1, 4] }, ...more }),
    invariants: [{ name: "once", invariant }],
    standIns: { o: standIn },
  };
}

function runsOf(parts: Parameters<typeof gridScenario>[0], length = 20, changes = {}) {
  const scenario = gridScenario(parts);
  return Array.from({ length }, (_, seed) => runScenario(scenario, BigInt(seed), { changes }));
}

const failuresOf = (runs: ReturnType<typeof runsOf>) => runs.flatMap((run) => run.failure ?? []);

Deno.test("a service that is right passes under every fault, and months take seconds", () => {
  const runs = runsOf(partsOf(), 40);
  assertEquals(failuresOf(runs), []);
  assert(runs.every(({ virtualMs }) => virtualMs < 60_000));
  for (const mark of [...activityFaults, "idle"].map((kind) => `fault.${kind}`)) {
    assert(runs.some(({ counters }) => mark in counters), mark);
  }
  assert(runs.some(({ counters }) => "note.request.repeated" in counters));
});

Deno.test("a charge that ignores its key is found, and its story is in words", () => {
  const failed = runsOf(partsOf(order, bankWith("ignoresKey"))).find((run) => run.failure);
  assertMatch(failed?.failure ?? "", /twice/);
  const story = failed?.story?.join("\n") ?? "";
  assertMatch(story, /charge #\w+ acts/);
  assert(!/ovid\.(ledger|request|answer)/.test(story), story);
});

verySlow.test("a long timer fires, unless a crash has lost it", () => {
  const parts = partsOf(orderWith("timer"), bank, { livenessMs: 30_000 });
  assertEquals(failuresOf(runsOf(parts, 3, { without: faultNames })), []);
  assertMatch(failuresOf(runsOf(parts)).join(), /Invariant once stays false with all work done/);
});

Deno.test("a periodic alarm neither hides a later one nor keeps a run going", () => {
  assertEquals(failuresOf(runsOf(partsOf(orderWith("periodic")), 3)), []);
});

verySlow.test("a run whose activity never ends says which, and why", () => {
  const [failure] = failuresOf(
    runsOf(partsOf(order, bankWith("isDown"), { livenessMs: 30_000 }), 1),
  );
  assertMatch(failure ?? "", /pending work .* o has activity charge .* last: the bank is down/);
});

Deno.test("World: boxes share a time of day, which survives restarts; activities need stand-ins", () => {
  const grid = plainGrid({ a: { type: "order", box: "b1" }, b: { type: "order", box: "b2" } });
  const options = { grid, definitions: [order], seed: 1n };
  assertThrows(() => new World(options), TypeError, "no stand-in plays charge");
  const world = new World({ ...options, standIns: { a: bank, b: bank } });
  const wallOf = (box: string) => world.clock(box).wallNow(world.nowUs);
  world.start();
  world.skip(day);
  const before = wallOf("b1");
  world.restart("b1");
  assertEquals([wallOf("b1"), world.wallNow], [before, firstWallMs + day]);
  for (const box of grid.boxes) assert(Math.abs(wallOf(box) - world.wallNow) <= 50);
});

Deno.test("explore: each attempt may succeed or fail, and a second charge is found", () => {
  const search = (standIn: typeof bank, bounds: object) =>
    explore(gridSubject(partsOf(order, standIn), { clients: 1, requests: 1 }), bounds);
  const whole = search(bank, {});
  assertEquals([whole.complete, whole.violation], [true, undefined]);
  const storyOf = (bounds: object) =>
    search(bankWith("ignoresKey"), bounds).violation?.story.join("\n") ?? "";
  assertMatch(storyOf({ crashes: 0 }), /failed after it acted/);
  assertMatch(storyOf({ timers: 0 }), /b1 crashes/);
});

const place = { type: "place", order: "a" };

Deno.test("rig: requests count once, attempts are ended by hand, and an alarm is months ahead", () => {
  const agent = rig(order, { peers: ["alice"], wallNow: firstWallMs });
  const placed = agent.request("alice", place, { key: "k" });
  const [first] = agent.activities;
  agent.fail("charge", "busy");
  agent.restart();
  agent.advance(1000);
  assertEquals(agent.activities.map(({ id, attempt }) => [id, attempt]), [[first?.id, 2]]);
  agent.finish("charge", true);
  assertThrows(() => agent.finish("charge", true), RangeError, "runs no activity");
  placed.repeat();
  const paying = { type: "state", status: "paying" };
  assertEquals([placed.answer, agent.request("alice", place, { key: "k" }).answer], [
    paying,
    paying,
  ]);
  assertEquals(agent.request("alice", place).answer?.status, "paid");
  assertEquals(agent.sent[0], { to: "alice", message: paying });
  assertEquals(agent.nextTimerMs, 90 * day);
  agent.advance(90 * day - 1);
  assertEquals(agent.take().appended, [["a", { status: "paying" }], ["a", { status: "paid" }]]);
  agent.advance(1);
  assertEquals(agent.state, { durable: new Map([["a", { status: "closed" }]]) });
});

Deno.test("rig: a stand-in plays attempts at once, and a final error ends an activity", () => {
  const played = rig(order, { peers: ["alice"], standIn: bank });
  played.request("alice", place);
  assertEquals(played.appended.at(-1), ["a", { status: "paid" }]);
  const refused = rig(order, { peers: ["alice"] });
  refused.request("alice", place);
  refused.fail("charge", new NonRetryableError("no"));
  assertEquals(refused.appended.at(-1), ["a", { status: "declined" }]);
});

/** Asks for a number when it is told to, durably, and keeps it. */
const asker = defineAgent({
  type: "asker",
  protocol: { go: z.object({}), get: z.object({}), got: z.object({ value: z.int() }) },
  routes: ["other"],
  asks: { get: "got" },
  record: z.int(),
  durable: () => ({ values: [] as number[] }),
  apply: (durable, value) => void durable.values.push(value),
  on: { go: (_state, _, ctx) => void ctx.ask("other", { type: "get" }, { durable: true }) },
  onAnswer: { get: (_state, [{ value }], ctx) => ctx.append(value) },
});

Deno.test("rig: a durable question is answered, once", () => {
  const agent = rig(asker, { routes: { other: ["bob"] } });
  agent.deliver("bob", { type: "go" });
  agent.restart();
  agent.advance(0);
  assertEquals(agent.sent.map(({ message }) => message), [{ type: "get" }, { type: "get" }]);
  for (const question of agent.sent) agent.answer(question, { type: "got", value: 7 });
  assertEquals(agent.appended, [7]);
  assertThrows(() => agent.answer(undefined, { type: "got" }), TypeError, "expected a question");
});
