// The simulator's verdict on protocols of a user's own: slow timers, peers, survivors and aborts.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { defineAgent } from "ovid";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { simulationSchema } from "../../core/config/simulation.ts";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { Summary } from "../../sim/report/summary.ts";
import { makePlan } from "../../sim/search/plan.ts";
import { runScenario } from "../../sim/search/run.ts";

/** A grid with one agent of this definition on each box. Each has the route `peers` to the others. */
function scenarioOf(definition, ids, simulation = {}, invariant = undefined) {
  const agents = Object.fromEntries(ids.map((id, index) => [id, {
    type: "./own.ts",
    box: `127.0.0.1:${index + 1}`,
    ...ids.length > 1 && { routes: { peers: ids.filter((other) => other !== id) } },
  }]));
  const { grid, problems } = parseGrid(JSON.stringify({ agents }), "grid.json");
  assert(grid !== undefined, JSON.stringify(problems));
  return gridScenario({
    name: "own",
    grid,
    definitions: new Map([["./own.ts", definition]]),
    simulation: simulationSchema.parse(simulation),
    invariants: invariant ? [{ name: "rule", invariant: { doc: "It holds.", ...invariant } }] : [],
  });
}

const seeds = (count) => Array.from({ length: count }, (_, index) => BigInt(index + 1));

function summaryOf(scenario, count) {
  const summary = new Summary(scenario);
  for (const seed of seeds(count)) summary.add(runScenario(scenario, seed, { brief: true }));
  return summary;
}

/** A standby that takes over after a silence, without fencing. */
function standby(silenceMs, beatMs, simulation = {}) {
  const definition = defineAgent({
    type: "standby",
    protocol: { beat: z.object({}) },
    routes: ["peers"],
    timers: ["beat", "silence"],
    init: (_attrs, self) => ({ leads: self === "main" }),
    start: ({ leads }, ctx) => ctx.setTimer(leads ? "beat" : "silence", leads ? 1 : silenceMs),
    on: { beat: (_state, _message, ctx) => ctx.setTimer("silence", silenceMs) },
    onTimer: {
      beat(_state, ctx) {
        ctx.send("peers", { type: "beat" });
        ctx.setTimer("beat", beatMs);
      },
      silence: (state) => void (state.leads = true),
    },
  });
  return scenarioOf(definition, ["main", "spare"], simulation, {
    always(view) {
      const leaders = view.of(definition).filter(({ state }) => state.leads);
      if (leaders.length > 1) throw new Error("two leaders");
    },
  });
}

const withoutJumps = { faults: { spares: ["jump"] } };

for (const silenceMs of [150, 15_000, 600_000]) {
  Deno.test(`canary: a split brain after a silence of ${silenceMs} ms is found`, () => {
    const { failures } = summaryOf(standby(silenceMs, silenceMs / 5, withoutJumps), 30);
    assert(failures.length > 0);
    for (const { failure } of failures) assertMatch(failure, /two leaders/);
  });
}

Deno.test("a timer that would take too many events is not followed, and the summary names it", () => {
  const summary = summaryOf(standby(86_400_000, 50), 20);
  assertEquals(summary.failures, []);
  assert(summary.events < 20 * 5000, `${summary.events} events`);
  assertMatch(summary.advice[0], /never fired.*: silence of standby$/);
});

Deno.test("no timer is followed if the boxes do not talk, or if the grid spares `idle`", () => {
  const isFollowed = (scenario) => seeds(20).some((seed) => makePlan(scenario, seed).timeScale > 1);
  const silent = defineAgent({
    type: "silent",
    protocol: {},
    routes: ["peers"],
    timers: ["expire"],
    start: (_state, ctx) => ctx.setTimer("expire", 60_000),
    on: {},
    onTimer: { expire() {} },
  });
  const scenarios = [
    standby(15_000, 3000),
    standby(15_000, 3000, { faults: { spares: ["idle"] } }),
    scenarioOf(silent, ["a", "b"]),
  ];
  assertEquals(scenarios.map(isFollowed), [true, false, false]);
});

Deno.test("a client waits for a slow protocol, unless the grid sets its patience", () => {
  const slow = defineAgent({
    type: "slow",
    protocol: {
      ask: z.object({ id: z.int() }),
      told: z.object({ id: z.int() }),
      hello: z.object({}),
    },
    routes: ["peers"],
    timers: ["tell"],
    start: (_state, ctx) => ctx.send("peers", { type: "hello" }),
    on: {
      ask: (_state, { id }, ctx) => ctx.setTimer("tell", 20_000, `${ctx.from} ${id}`),
      hello() {},
    },
    onTimer: {
      tell(_state, ctx, key) {
        const [to, id] = key.split(" ");
        ctx.sendTo(to, { type: "told", id: Number(id) });
      },
    },
  });
  const messages = [{ message: { type: "ask", id: "{id}" }, answers: ["told"] }];
  const givenUpWith = (settings) => {
    const workload = {
      type: "mail",
      to: "a",
      messages,
      requests: [1, 2],
      clients: [1, 1],
      ...settings,
    };
    const scenario = scenarioOf(slow, ["a", "b"], { workload });
    const seed = seeds(20).find((each) => makePlan(scenario, each).timeScale > 1);
    const { verdict, counters } = runScenario(scenario, seed, { changes: { without: faultNames } });
    assertEquals(verdict, "fine");
    return counters["requests given up"] ?? 0;
  };
  assertEquals(givenUpWith({}), 0);
  assert(givenUpWith({ patienceMs: 1000 }) > 0);
});

/** Each agent tells the others the highest number that it knows, once or again and again. */
function gossip(repeats, faults, eventually = undefined) {
  const definition = defineAgent({
    type: "gossip",
    protocol: {
      raise: z.object({ id: z.int(), key: z.string() }),
      raised: z.object({ id: z.int() }),
      known: z.object({ number: z.int() }),
    },
    routes: ["peers"],
    timers: ["tell"],
    durable: z.object({ number: z.int().default(0) }),
    start: (_state, ctx) => repeats ? ctx.setTimer("tell", 100) : undefined,
    on: {
      raise({ durable }, { id }, ctx) {
        ctx.update({ number: durable.number + 1 });
        ctx.send("peers", { type: "known", number: durable.number });
        ctx.reply({ type: "raised", id });
      },
      known({ durable }, { number }, ctx) {
        if (number > durable.number) ctx.update({ number });
      },
    },
    onTimer: {
      tell({ durable }, ctx) {
        ctx.send("peers", { type: "known", number: durable.number });
        ctx.setTimer("tell", 100);
      },
    },
  });
  const ids = ["a", "b", "c"];
  const message = { type: "raise", id: "{id}", key: "{key}" };
  const workload = {
    type: "mail",
    to: ids,
    retryMs: 100,
    messages: [{ message, answers: ["raised"] }],
  };
  return scenarioOf(definition, ids, { workload, faults, livenessMs: 20_000 }, {
    eventually: eventually ??
      ((view) => new Set(view.of(definition).map(({ state }) => state.durable.number)).size === 1),
  });
}

const quorum = { agents: ["a", "b", "c"], size: 2 };

Deno.test("`eventually` speaks of the survivors, and no box is crashed for that", () => {
  const spares = ["kill", "powerCut", "ambush", "fullDisk", "churn"];
  const summary = summaryOf(gossip(true, { quorum, spares }), 12);
  assertEquals(summary.failures, []);
  assertEquals(summary.tallies.get("fault.kill"), undefined);
});

Deno.test("an `eventually` that needs an agent that is left out still sees it", () => {
  const spares = ["kill", "powerCut", "ambush", "fullDisk", "churn"];
  const leftOut = new Set();
  const scenario = gossip(true, { quorum, spares }, ({ agents }) => {
    for (const { id, isLeftOut } of agents) if (isLeftOut) leftOut.add(id);
    return agents[2].id === "c";
  });
  assertEquals(summaryOf(scenario, 12).failures, []);
  assert(leftOut.size > 0);
});

Deno.test("canary: survivors that disagree fail, and the failure names who was left out", () => {
  const { failures } = summaryOf(gossip(false, { quorum, spares: ["churn"] }), 20);
  const texts = failures.map(({ failure }) => failure).join("\n");
  assertMatch(texts, /stays false.*\nLeft out .*: 127\.0\.0\.1:\d \([abc]\)$/m);
});

Deno.test("peers get churn and races without a setting, and all of them are healed", () => {
  const scenario = gossip(true, {}, ({ agents }) => agents.every(({ isLeftOut }) => !isLeftOut));
  const plans = seeds(40).map((seed) => makePlan(scenario, seed));
  for (const has of [({ churn }) => churn !== undefined, ({ hasRaces }) => hasRaces]) {
    assert(plans.some(has) && !plans.every(has));
  }
  const { seed, sizes } = plans.find(({ hasRaces, churn }) => hasRaces && churn === undefined);
  assertEquals(sizes.keys, 1);
  let overlaps = 0;
  runScenario(scenario, seed, {
    changes: { steps: [] },
    history(calls) {
      overlaps = calls.filter((call, at) => call.invokeUs < calls[at - 1]?.returnUs).length /
        calls.length;
    },
  });
  assert(overlaps > 0.25, `${overlaps} of the calls overlap`);
  assertEquals(summaryOf(scenario, 10).failures, []);
});

Deno.test("while requests race, one type of the peers' messages is late, unless that is ruled out", () => {
  const lateTypes = (faults) => {
    const scenario = gossip(true, faults);
    return new Set(
      seeds(40).flatMap((seed) => makePlan(scenario, seed).profile.network.late?.type ?? []),
    );
  };
  assertEquals(lateTypes({}), new Set(gossip(true, {}).protocol().peerTypes));
  assert(lateTypes({}).size > 0);
  for (const kind of ["reorder", "heavyTail"]) assertEquals(lateTypes({ spares: [kind] }).size, 0);
});

Deno.test("a typed line that times out only in a long run has an unknown outcome", () => {
  const caller = defineAgent({
    type: "caller",
    protocol: { ping: z.object({}), pong: z.object({}) },
    routes: ["peers"],
    timers: ["resend", "timeout"],
    devices: ["terminal"],
    init: () => ({ isAsking: false }),
    onDevice: {
      terminal(state, _, ctx) {
        state.isAsking = true;
        ctx.setTimer("resend", 0);
        ctx.setTimer("timeout", 20_000);
      },
    },
    onTimer: {
      resend(state, ctx) {
        if (!state.isAsking) return;
        ctx.send("peers", { type: "ping" });
        ctx.setTimer("resend", 200);
      },
      timeout: (state, ctx) => answer(state, ctx, "timed out"),
    },
    on: {
      ping: (_, __, ctx) => ctx.reply({ type: "pong" }),
      pong: (state, _, ctx) => answer(state, ctx, "ok"),
    },
  });
  function answer(state, ctx, text) {
    if (state.isAsking) ctx.output("terminal", { type: "print", text });
    state.isAsking = false;
    ctx.clearTimer("timeout");
  }
  const workload = { type: "terminal", agents: ["a"], lines: [{ line: "go", answers: ["ok"] }] };
  const faults = { victims: [] };
  const { failures, tallies } = summaryOf(scenarioOf(caller, ["a", "b"], { workload, faults }), 40);
  assertEquals(failures, []);
  assert(tallies.has("timer.fired.caller.timeout"));
});

Deno.test("peers get no fault that their grid rules out", () => {
  const whole = gossip(true, { spares: ["partition"] });
  assert(seeds(40).every((seed) => makePlan(whole, seed).churn === undefined));
  const steady = summaryOf(gossip(true, { victims: [] }), 10);
  assert(steady.tallies.has("fault.churn"));
  assertEquals([...steady.tallies.keys()].filter((mark) => /kill|powerCut|jump/.test(mark)), []);
});

Deno.test("canary: an answer that means `aborted` must have had no effect", () => {
  const verdictsOf = (addsAnyway) => {
    const counter = defineAgent({
      type: "counter",
      protocol: {
        add: z.object({ id: z.int(), amount: z.int() }),
        total: z.object({ id: z.int(), total: z.int() }),
        conflict: z.object({ id: z.int() }),
      },
      durable: z.object({ total: z.int().default(0) }),
      on: {
        add({ durable }, { id, amount }, ctx) {
          const total = durable.total + amount;
          if (id % 2 === 0 || addsAnyway) ctx.update({ total });
          ctx.reply(id % 2 === 0 ? { type: "total", id, total } : { type: "conflict", id });
        },
      },
    });
    const messages = [{
      message: { type: "add", id: "{id}", amount: "{amount}" },
      operation: { kind: "add", amount: "{amount}" },
      answers: { total: { kind: "total", total: "{reply.total}" }, conflict: "ovid.failed" },
    }];
    const workload = { type: "mail", to: "a", messages, requests: [4, 4], clients: [1, 2] };
    const simulation = { workload, model: "counter", faults: { spares: ["duplicate"] } };
    return summaryOf(scenarioOf(counter, ["a"], simulation), 10).verdicts;
  };
  assertEquals(verdictsOf(false).fine, 10);
  assert(verdictsOf(true).safety > 5);
});
