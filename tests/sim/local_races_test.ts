// Races within one box. Each needs an order of events that only batches or the end of a budget give.

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { z } from "zod";
import { faultNames } from "../../core/config/fault_kinds.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import { agentId } from "../../core/id.ts";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { simulate, SimulationError } from "../../sim/mod.ts";
import { defineInvariant } from "../../sim/checks/invariant.ts";
import { runScenario } from "../../sim/search/run.ts";
import { failureOf, scenarioOf, type Service } from "./service_grid.ts";

const keyed = z.object({ key: z.string() });
const protocol = {
  go: keyed,
  take: keyed,
  hop: keyed.extend({ left: z.number() }),
  ok: z.object({}),
};
const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const places = {
  box: { box: boxes[0] },
  boxes: { boxes },
  shard: { boxes, shard: { by: "key", into: 2 } },
};

const remote = defineAgent({
  type: "remote",
  protocol,
  durable: z.object({}),
  requests: { take: "ok" },
  on: { take: (_state, _, ctx) => ctx.answer({ type: "ok" }) },
});

/**
 * After its trigger, an entity sends itself a chain of messages, and is open until the last one arrives. It must get no
 * request while it is open. Only a batch gets one ahead of the first message, and only a budget between later ones.
 */
function door(trigger: string, place: object, hops: number): Service {
  const hop = (ctx, left = hops) => {
    ctx.update({ status: ["idle", "open"][left] ?? "busy" });
    if (left > 0) ctx.sendTo(ctx.self, { type: "hop", key: ctx.key, left: left - 1 });
  };
  const agent = defineAgent({
    type: "door",
    keyedBy: "key",
    protocol,
    strict: false,
    requests: { go: "ok" },
    asks: { take: "ok" },
    timers: ["due"],
    activities: { work: { input: z.null(), output: z.null() } },
    durable: z.object({ status: z.string().default("idle"), hasRaced: z.boolean().default(false) }),
    on: {
      go({ durable: { status } }, { key }, ctx) {
        ctx.answer({ type: "ok" });
        if (status === "open") ctx.update({ hasRaced: true });
        if (status !== "idle") return;
        ctx.update({ status: "busy" });
        if (trigger === "a request") hop(ctx);
        else if (trigger === "a result") ctx.run("work", null);
        else if (trigger === "an alarm") ctx.setAlarm("due", ctx.wallNow + 100);
        else ctx.askTo(agentId("remote"), { type: "take", key }, { durable: true });
      },
      hop: (_, { left }, ctx) => hop(ctx, left),
    },
    onAnswer: { take: (_state, _, ctx) => hop(ctx) },
    onResult: { work: (_state, _, ctx) => hop(ctx) },
    onTimer: { due: (_, ctx) => hop(ctx) },
  });
  const invariant = defineInvariant({
    doc: "No request finds a door open.",
    always(view) {
      for (const [, { hasRaced }] of view.entities(agent)) if (hasRaced) throw new Error("raced");
    },
  });
  return { agents: [agent, remote], invariant, place };
}

function* faultlessRuns(service: Service, seeds = 30) {
  const scenario = scenarioOf(service);
  for (let seed = 1n; seed <= seeds; seed++) {
    yield runScenario(scenario, seed, { changes: { without: faultNames }, brief: true });
  }
}

for (const [layout, place] of Object.entries(places)) {
  // An executor delivers its agent's first message to itself before the next input.
  const hops = layout === "box" ? 1 : 2;
  for (const trigger of ["a request", "an answer", "a result", "an alarm"]) {
    Deno.test(`with ${layout}, a rival overtakes the local mail of ${trigger}`, () => {
      assertMatch(failureOf(faultlessRuns(door(trigger, place, hops))), /raced/);
    });
  }

  Deno.test(`with ${layout}, a rival gets into a long chain of local mail`, () => {
    assertMatch(failureOf(faultlessRuns(door("a request", place, 4))), /raced/);
  });
}

Deno.test("a rival gets between the start of a workflow and its answer", async () => {
  const trip = defineWorkflow({
    type: "trip",
    input: z.null(),
    output: z.null(),
    *run(flow) {
      yield* flow.sleep(10);
      return null;
    },
  });
  const desk = defineAgent({
    type: "desk",
    keyedBy: "key",
    protocol: {
      ...protocol,
      start: keyed.extend({ input: z.null() }),
      [trip.requests.start]: z.looseObject({}),
    },
    requests: { go: "ok" },
    asks: { start: trip.requests.start },
    durable: z.object({ isStarting: z.boolean().default(false) }),
    on: {
      go({ durable }, { key }, ctx) {
        if (durable.isStarting) throw new Error("started twice");
        ctx.update({ isStarting: true });
        ctx.askTo(agentId("trip"), { type: "start", key, input: null }, { durable: true });
        ctx.answer({ type: "ok" });
      },
    },
    onAnswer: { start: (_state, _, ctx) => ctx.update({ isStarting: false }) },
  });
  for (const place of Object.values(places)) {
    const grid = {
      agents: { desk: { type: desk, ...place }, trip: { type: trip, ...place } },
      simulation: { workload: { type: "generated", to: ["desk"] }, faults: { spares: faultNames } },
    };
    await assertRejects(
      () => simulate(grid, { runs: 20, shrink: false }),
      SimulationError,
      "started twice",
    );
  }
});

Deno.test("no rival gets into a single handler", () => {
  assertEquals(failureOf(faultlessRuns(door("a request", places.box, 0), 10)), "");
});
