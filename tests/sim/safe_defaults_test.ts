// Agents that set no option, in whole grids: no crash loses a job's question, and a run of the
// simulator ends although activities never give up.

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import { defineInvariant, defineStandIn, simulate, SimulationError } from "../../sim/mod.ts";

const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
const places = { "one box": { box: boxes[0] }, "three boxes": { boxes } };
const protocol = { add: z.object({}), total: z.object({ value: z.int() }) };
const nights = 5;

const counter = defineAgent({
  type: "counter",
  protocol,
  requests: { add: "total" },
  durable: z.object({ value: z.int().default(0) }),
  on: {
    add({ durable }, _add, ctx) {
      ctx.update({ value: durable.value + 1 });
      ctx.answer({ type: "total", value: durable.value });
    },
  },
});

/** Has no requests. It sets the next alarm only when its question is answered. */
const jobWith = (options: { durable?: false }) =>
  defineAgent({
    type: "job",
    protocol,
    asks: { add: "total" },
    timers: ["night"],
    durable: z.object({
      hasBegun: z.boolean().default(false),
      isWaiting: z.boolean().default(false),
      done: z.int().default(0),
    }),
    start({ durable }, ctx) {
      if (durable.hasBegun) return;
      ctx.update({ hasBegun: true });
      ctx.setAlarm("night", ctx.wallNow + 100);
    },
    on: {},
    onTimer: {
      night(_state, ctx) {
        ctx.update({ isWaiting: true });
        ctx.ask("counter", { type: "add" }, options);
      },
    },
    onAnswer: {
      add({ durable }, _answers, ctx) {
        ctx.update({ isWaiting: false, done: durable.done + 1 });
        if (durable.done < nights) ctx.setAlarm("night", ctx.wallNow + 100);
      },
    },
  });

function simulateJob(place: object, options = {}) {
  const job = jobWith(options);
  const isDone = defineInvariant({
    doc: "The job has had all its answers",
    atEnd: (view) =>
      assertEquals(view.of(job).map(({ state }) => state.durable.isWaiting), [false]),
  });
  return simulate({
    agents: { job: { type: job, ...place }, counter: { type: counter, box: "127.0.0.1:5004" } },
    simulation: { invariants: [isDone] },
  }, { runs: 12, shrink: false });
}

for (const [where, place] of Object.entries(places)) {
  Deno.test(`a job on ${where} gets the answer to each question of its alarms`, async () => {
    await simulateJob(place);
  });
}

Deno.test("canary: a crash loses the question of an alarm that says durable: false", async () => {
  const lost = () => simulateJob(places["one box"], { durable: false });
  await assertRejects(lost, SimulationError, "The job has had all its answers");
});

const member = defineAgent({
  type: "member",
  protocol: { join: z.object({}), ok: z.object({}) },
  requests: { join: "ok" },
  activities: { welcome: { input: z.null(), output: z.null() } },
  on: {
    join(_state, _join, ctx) {
      ctx.run("welcome", null);
      ctx.answer({ type: "ok" });
    },
  },
});

Deno.test("a simulation ends with a report if an activity fails for ever", async () => {
  const run = (welcome: () => null) =>
    simulate({
      agents: { members: { type: member, box: boxes[0] } },
      simulation: {
        workload: { type: "generated", requests: [1, 2] },
        activities: {
          members: defineStandIn({ name: "mailer", state: () => ({}), activities: { welcome } }),
        },
      },
    }, { runs: 5, shrink: false });
  await run(() => null);
  const down = () => {
    throw new Error("the mailer is down");
  };
  const error = await assertRejects(() => run(down), SimulationError, "the mailer is down");
  assertMatch(error.message, /expected: all pending work to end/);
});
