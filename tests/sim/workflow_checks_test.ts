// What the simulator finds in workflows with no set-up, and what it must leave alone.

import { assert, assertEquals, assertMatch, assertNotMatch, assertRejects } from "@std/assert";
import { z } from "zod";
import { defineWorkflow } from "../../core/workflow/define.ts";
import { StepFailedError } from "../../core/workflow/flow.ts";
import { defineInvariant, defineScriptedClient, simulate, SimulationError } from "../../sim/mod.ts";

const boxes = ["127.0.0.1:5001", "127.0.0.1:5002", "127.0.0.1:5003"];
const [oneBox, shards] = [{ box: boxes[0] }, { boxes, shard: { by: "key", into: 2 } }];
const activity = { input: z.null(), output: z.null(), attempts: Infinity };
const dayMs = 86_400_000;

const workflow = (run, more = {}) =>
  defineWorkflow({
    type: "trip",
    input: z.null(),
    output: z.null(),
    activities: { book: activity, pay: activity },
    signals: { decide: z.object({ approve: z.boolean() }) },
    run,
    ...more,
  });

const gridOf = (type, place = oneBox) => ({ agents: { trips: { type, ...place } } });
const failureOf = (grid, seed = 1) =>
  assertRejects(() => simulate(grid, { seed, runs: 20, shrink: false }), SimulationError);

Deno.test("canary: a bug deep in a workflow fails the run, and the story tells its steps", async () => {
  const type = workflow(function* (flow) {
    yield* flow.run("book", null);
    yield* flow.signal("decide");
    yield* flow.sleep(dayMs);
    const second = yield* flow.signal("decide", { timeoutMs: dayMs });
    return second.approve ? yield* flow.run("pay", null) : null;
  });
  for (const place of [oneBox, shards]) {
    const { failure, story, message } = await failureOf(gridOf(type, place));
    assertMatch(failure, /^A workflow gets stuck, in trips " ?key\d+": TypeError.* after step 4/);
    const told = story.join("\n");
    assertMatch(told, /step 1: run book.*step 3: sleep for 24.0 h.*step 4: await signal decide/s);
    assertMatch(told, /(step 4 \(signal decide\) times out|which no longer leads) => STUCK/);
    assertNotMatch(message, /append|stepped|setAlarm/);
  }
});

Deno.test("canary: an error that escapes is a failure", async () => {
  const type = workflow(function* (flow) {
    yield* flow.run("book", null);
    throw new Error("no such seat");
  });
  for (const place of [oneBox, shards]) {
    const { failure } = await failureOf(gridOf(type, place));
    assertMatch(failure, /^A workflow gets stuck, .*Error: no such seat, after step 1/);
  }
});

Deno.test("canary: a bug that flow.expect gets is a failure, and no undo begins", async () => {
  const type = workflow(function* (flow) {
    try {
      return (yield* flow.run("book", null)).seat;
    } catch (error) {
      flow.expect(error);
      throw error;
    } finally {
      yield* flow.shield(flow.run("pay", null));
    }
  });
  for (const place of [oneBox, { boxes }, shards]) {
    const { failure } = await failureOf(gridOf(type, place));
    assertMatch(failure, /^A workflow gets stuck, .*TypeError.*after step 1 \(run book\)/);
  }
});

Deno.test("canary: a workflow that branches on a variable of its module fails with no invariant", async () => {
  for (const isBooking of [(count) => count % 2 === 0, (count) => count < 3]) {
    let count = 0;
    const { message } = await failureOf(gridOf(workflow(function* (flow) {
      return yield* flow.run(isBooking(count++) ? "book" : "pay", null);
    })));
    assertMatch(message, /variable .*its module/);
    assertNotMatch(message, /stepped/);
  }
});

Deno.test("a cancelled run compensates, invariants see ended runs, and the summary names missed steps", async () => {
  const type = workflow(function* (flow) {
    try {
      yield* flow.signal("decide");
      return yield* flow.run("book", null);
    } catch (error) {
      flow.expect(error);
      throw error;
    } finally {
      yield* flow.shield(flow.sleep(dayMs));
    }
  });
  const seen = new Set();
  const compensated = defineInvariant({
    doc: "An ended run has slept",
    atEnd(view) {
      for (const { status, steps } of view.entities(type).values()) {
        seen.add(status);
        if (status === "cancelled") {
          assertEquals([steps.at(-1).kind, steps.at(-1).end[0]], ["sleep", "done"]);
        }
      }
    },
  });
  const { advice } = await simulate(
    { ...gridOf(type), simulation: { invariants: [compensated] } },
    { runs: 15 },
  );
  assert(seen.isSupersetOf(new Set(["done", "cancelled", "failed", "running"])), [...seen].join());
  assertEquals(advice.filter((line) => line.includes("never")), [
    "Workflow trip never reached: run pay",
  ]);
});

Deno.test("the summary counts a step that a replicated run takes once, after many others", async () => {
  const type = workflow(function* (flow) {
    for (let round = 0; round < 150; round++) yield* flow.sleep(1);
    yield* flow.run("pay", null);
    for (let round = 0; round < 5; round++) yield* flow.sleep(1);
    return null;
  });
  const traveller = defineScriptedClient({
    name: "traveller",
    clients: [1, 1],
    *run(client) {
      yield* client.ask("trips", { type: "start", key: "a", input: null, wait: true });
    },
  });
  const workload = { type: "generated", clients: [0, 0] };
  const simulation = { workload, scriptedClients: [traveller] };
  const { reached } = await simulate({ ...gridOf(type, { boxes }), simulation }, { runs: 3 });
  assertEquals(reached["workflow.trip.run pay"], 3);
});

function* tryToPay(flow) {
  try {
    yield* flow.run("pay", null);
  } catch (error) {
    flow.expect(error, StepFailedError);
  }
}

const endless = {
  *"restarts each day"(flow) {
    yield* tryToPay(flow);
    yield* flow.sleep(dayMs);
    return yield* flow.restart(null);
  },
  *"always has an activity"(flow) {
    yield* tryToPay(flow);
    return yield* flow.restart(null);
  },
  *"polls in a loop"(flow) {
    while (true) yield* flow.all([tryToPay(flow), flow.sleep(500)]);
  },
};

for (const [name, run] of Object.entries(endless)) {
  Deno.test(`a run that ${name} is no failure`, async () => {
    const simulation = { workload: { type: "generated", clients: [1, 1], requests: [3, 3] } };
    await simulate({ ...gridOf(workflow(run)), simulation }, { runs: 1, shrink: false });
  });
}

Deno.test("a parent may wait for ever for its children, and clients signal those too", async () => {
  const child = workflow(function* (flow) {
    yield* flow.signal("decide");
    return null;
  }, { type: "leg" });
  const parent = workflow(function* (flow) {
    yield* flow.child("legs", null);
    return yield* flow.child("legs", null);
  }, { children: { legs: child } });
  for (const [place, runs] of [[oneBox, 15], [shards, 2]]) {
    const agents = {
      trips: { type: parent, ...place, routes: { legs: ["legs"] } },
      legs: { type: child, ...place },
    };
    const { reached } = await simulate({ agents }, { runs, shrink: false });
    assert(`workflow.trip.${place === oneBox ? "return" : "child legs"}` in reached);
    assertNotMatch(Object.keys(reached).join(), /answered\.workflow/);
  }
});

Deno.test("a story that is cut keeps the requests that started and cancelled its run", async () => {
  const type = workflow(function* (flow) {
    try {
      while (true) yield* flow.signal("decide");
    } catch (error) {
      flow.expect(error);
      for (let step = 0; step < 40; step++) yield* flow.run("book", null);
      throw new TypeError("cannot undo");
    }
  });
  // Few runs last long enough for all those steps.
  const { story } = await failureOf(gridOf(type), 108);
  assertMatch(story.join("\n"), /client\d: start .*begins.*client\d: cancel.*STUCK/s);
  assert(story.length < 40);
});
