// What stuck runs, long repairs and oversized runs cost, in calls of the workflow's code.

import { assert, assertEquals, assertMatch, assertObjectMatch } from "@std/assert";
import { z } from "zod";
import { flowRig } from "../../tests/rigs/flows.ts";
import { Stepper } from "../../tests/rigs/stepper.ts";
import { dueAtOnce } from "../host/work/work.ts";
import { defineWorkflow } from "./define.ts";
import { runLimits } from "./run.ts";
import { turnsMax } from "./tasks.ts";

const dayMs = 86_400_000;

/** A workflow with a bug, which counts its replays by key. */
function buggy() {
  const code = { isFixed: false, replays: new Map<string, number>() };
  const run = flowRig(function* (flow) {
    code.replays.set(flow.key, (code.replays.get(flow.key) ?? 0) + 1);
    if (!code.isFixed) throw new TypeError("a bug");
    return yield* flow.signal("yes");
  });
  return Object.assign(code, { run });
}

Deno.test("a stuck run is not replayed while it waits, and shows as failing work", () => {
  const { run, replays } = buggy();
  run.request("start");
  replays.clear();
  run.advance(dayMs);
  run.request("yes");
  run.advance(dayMs);
  assertEquals([run.status().status, replays.size], ["stuck", 0]);
  const [work] = run.agent.entity("k").work;
  assertMatch(work.error, /^the run is stuck: TypeError: a bug/);
  assertEquals(work.waitsFor, "a deploy or a retry");
});

Deno.test("each start retries each stuck run once", () => {
  const code = buggy();
  const { run, replays } = code;
  const keys = Array.from({ length: 3 * dueAtOnce + 1 }, (_, n) => `run ${n}`);
  for (const key of keys) run.request("start", { key });
  for (const isFixed of [false, false, true]) {
    code.isFixed = isFixed;
    replays.clear();
    run.redefine({});
    run.advance(0);
    assertEquals(new Set(replays.keys()), new Set(keys));
    assertEquals(new Set(replays.values()).size, 1);
    replays.clear();
    run.advance(dayMs);
    assertEquals(replays.size, 0);
  }
  assertEquals(run.agent.count({ where: { status: "running" } }), keys.length);
});

Deno.test("a stuck run that was held through a deploy goes on at its release", () => {
  const code = buggy();
  const { run } = code;
  run.request("start");
  const [{ id }] = run.agent.entity("k").work;
  run.agent.work("hold", id);
  code.isFixed = true;
  run.redefine({});
  run.advance(dayMs);
  assertEquals(run.status().status, "stuck");
  run.agent.work("release", id);
  run.advance(0);
  assertEquals(run.status().status, "running");
});

Deno.test("a new grid retries a stuck run", () => {
  let isFixed = false;
  const workflow = defineWorkflow({
    type: "flow",
    input: z.null(),
    output: z.null(),
    // deno-lint-ignore require-yield -- The run needs no step.
    *run() {
      if (!isFixed) throw new TypeError("a bug");
      return null;
    },
  });
  const agent = new Stepper(workflow);
  agent.request("ann", 1, { type: "start", key: "k", input: null });
  agent.advance(1000);
  isFixed = true;
  agent.host.reroute({ ...agent.host.grid }, new Map([["own", workflow]]));
  assertObjectMatch(agent.request("ann", 2, { type: "status", key: "k" })[0], { status: "stuck" });
  agent.advance(1000);
  assertObjectMatch(agent.request("ann", 3, { type: "status", key: "k" })[0], { status: "done" });
});

Deno.test("far too many steps at once make a run stuck, without a copy of their inputs", () => {
  let copies = 0;
  const input = {
    get n() {
      return ++copies;
    },
  };
  const run = flowRig(function* (flow) {
    yield* flow.all(Array.from({ length: 10 * runLimits.steps }, () => flow.run("a", input)));
  });
  const { status, error } = run.request("start").answer;
  assertEquals([status, run.running(), copies], ["stuck", [], runLimits.steps]);
  assertMatch(error, /flow.run: a run has at most 20000 steps. Call flow.restart/);
  assertMatch(run.state().line, /^costs_test.ts:/);
});

Deno.test("an all with more tasks than could ever start is refused before any does", () => {
  const run = flowRig((flow) => flow.all(Array(turnsMax + 1)));
  assertMatch(run.request("start").answer.error, /flow.all: got 1000001 tasks, and a run has at/);
});

const shapes = {
  *"in turn"(flow, size, call) {
    for (let n = 0; n < size; n++) yield* call(flow, n);
  },
  *"that take the last result"(flow, size, call) {
    for (let n = 0, last = 0; n < size; n++) last = yield* call(flow, n, last);
  },
  *"with time limits"(flow, size, call) {
    for (let n = 0; n < size; n++) yield* flow.race([call(flow, n), flow.sleep(dayMs)]);
  },
  *"in all"(flow, size, call) {
    yield* flow.all(Array.from({ length: size }, (_, n) => call(flow, n)));
  },
};

/** Redoes all steps with other inputs. Returns how often the code has asked for a step. */
function redo(shape, size: number): number {
  let calls = 0;
  let results = 0;
  const codeOf = (version: number) =>
    function* (flow) {
      yield* shape(flow, size, (flow, n, last) => (calls++, flow.run("a", { n, last, version })));
      yield* flow.signal("no");
    };
  const run = flowRig(codeOf(1));
  const drain = () => {
    const seen = [];
    for (let running; (running = run.agent.activities).length > 0; run.agent.advance(0)) {
      for (const attempt of running) {
        seen.push([attempt.input.n, attempt.input.version]);
        run.agent.finish(attempt, ++results);
      }
    }
    return seen.sort(([a], [b]) => a - b);
  };
  run.request("start", { input: null });
  drain();
  run.deploy(codeOf(2));
  calls = 0;
  assertEquals(run.request("workflow.repair", { redo: ["a"] }).answer.error, undefined);
  assertEquals(drain(), Array.from({ length: size }, (_, n) => [n, 2]));
  assertEquals(run.request("no").answer.status, "done");
  return calls;
}

for (const [name, shape] of Object.entries(shapes)) {
  Deno.test(`a redo of changed steps ${name} costs no more for each step if they are many`, () => {
    const [few, many] = [30, 600].map((size) => redo(shape, size) / size);
    assert(many <= 1.5 * few, `${few} calls for each of few steps, and ${many} for many`);
  });
}
