// Changed code and bugs leave a run stuck, never wrong or failed.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { flowRig } from "../../tests/rigs/flows.ts";
import { valueBytesMax } from "../data/lengths.ts";
import { runLimits } from "./run.ts";
import { slow } from "../../tests/rigs/slow.ts";

/** A workflow that waits for these tasks one after the other, and returns the last result. */
const inTurn = (...makers) =>
  function* (flow) {
    let result;
    for (const make of makers) result = yield* make(flow);
    return result;
  };

const a = (flow) => flow.run("a", "flight");
const b = (flow) => flow.run("b", 1);
const either = (kind) => (flow) => flow[kind]([flow.signal("yes"), flow.signal("no")]);
const original = inTurn(a, either("race"), b);

const changes = {
  'step 1 (run a): it has "run b" in its place': inTurn(b, either("race"), a),
  "step 1 (run a): it gives it other arguments": inTurn((flow) => flow.run("a", "hotel")),
  "step 4 (run b): it ends before it": inTurn(a, either("race")),
  "step 4 (run b): it does not reach it": inTurn(a, either("all"), b),
  "step 5 (sleep): the code takes another path": inTurn(
    a,
    either("race"),
    (flow) => flow.all([b(flow), flow.sleep(1)]),
  ),
  "step 4 (run b): it no longer waits": inTurn(
    a,
    either("race"),
    (flow) => flow.race([b(flow), flow.all([])]),
  ),
  "step 3 (signal no): it still waits": inTurn(
    a,
    (flow) => flow.all([inTurn(() => flow.signal("yes"), b)(flow), flow.signal("no")]),
  ),
};

for (const [words, changed] of Object.entries(changes)) {
  Deno.test(`changed code is stuck until it is mended: ${words}`, () => {
    const run = flowRig(original);
    const result = run.request("start", { wait: true });
    run.finish("a");
    run.request("yes");
    assertStringIncludes(run.deploy(changed) ?? "", words);
    run.finish("b", "kept");
    run.advance(3_600_000);
    assertEquals([run.status().status, run.running(), result.answer], ["stuck", [], undefined]);
    assertStringIncludes(String(run.status().error), words);
    assertEquals(run.agent.notes.filter(({ event }) => event === "workflow.stuck").length, 1);
    assertEquals(run.deploy(original), undefined);
    run.advance(60_000);
    assertEquals([result.answer, run.alarms()], [{ type: "run", status: "done", output: "kept" }, [
      "delete",
    ]]);
  });
}

Deno.test("code may change a duration, and all that a run has not reached", () => {
  const run = flowRig(inTurn((flow) => flow.sleep(10), a));
  run.request("start");
  assertEquals(run.deploy(inTurn((flow) => flow.sleep(99), b)), undefined);
  run.advance(10);
  assertEquals(run.running(), ["b 1"]);
});

const twice = (flow, task) => flow.all([task, task]);

const mistakes = {
  "TypeError: Cannot read properties of undefined (reading 'x'), after step 1 (run a)": (flow) =>
    flow.all([inTurn(() => flow.nothing.x)(flow)]),
  'flow.run: activities does not have "c"': (flow) => flow.run("c", 1),
  "Cannot begin step 2 (run count): input:": (flow) => flow.run("count", "one"),
  "flow.sleep: got NaN": (flow) => flow.sleep(undefined),
  'flow.publish: protocol does not have "news"': (flow) => flow.publish({ type: "news" }),
  "flow.signal: options is 50,": (flow) => flow.signal("yes", 50),
  'flow.signal: unknown option "timeout".': (flow) => flow.signal("yes", { timeout: 50 }),
  'flow.child: options is "k2",': (flow) => flow.child("other", 1, "k2"),
  "ValiError": (flow) => flow.shield(inTurn(() => v.parse(v.string(), 1))(flow)),
  "TraversalError": (flow) => flow.shield(inTurn(() => type("string").assert(1))(flow)),
  "invalid_type": (flow) => flow.shield(inTurn(() => z.core.parse(z.string(), 1))(flow)),
  "flow.run was called without yield*": (flow) => (b(flow), flow.all([])),
  "flow.sleep was called without yield*": (flow) => (flow.sleep(1), flow.restart(1)),
  "a race without tasks": (flow) => flow.race([]),
  "expected tasks such as": (flow) => flow.all([() => b(flow)]),
  "flow.all: a task runs once": (flow) => twice(flow, b(flow)),
  "this yield has no star": (flow) => [b(flow)],
  *"loops without waiting"(flow) {
    while (true) yield* flow.all([]);
  },
  "a run has at most 20000 steps": (flow) =>
    flow.all(Array.from({ length: runLimits.steps }, () => b(flow))),
};

for (const [words, mistake] of Object.entries(mistakes)) {
  slow.test(`a bug reaches no catch block, and is stuck until it is mended: ${words}`, () => {
    const run = flowRig(function* (flow) {
      try {
        yield* a(flow);
        yield* mistake(flow);
      } catch {
        yield* flow.run("undo", 1);
      }
    });
    run.request("start");
    run.finish("a");
    assertEquals([run.status().status, run.running()], ["stuck", []]);
    assertStringIncludes(String(run.status().error), words);
    run.request("yes");
    run.deploy(original);
    run.advance(1000);
    assertEquals([run.status(), run.running(), run.alarms()], [{ status: "running" }, ["b 1"], []]);
  });
}

Deno.test("a stuck run keeps its cancellation, and ends at once by force", () => {
  for (const force of [false, true]) {
    const run = flowRig(inTurn(() => null));
    run.request("start");
    assertEquals(run.request("cancel", { force }).answer?.status, force ? "cancelled" : "stuck");
    run.deploy(original);
    run.advance(1000);
    assertEquals([run.status().status, run.running()], ["cancelled", []]);
  }
});

Deno.test("a task may begin later, or never after a failure", () => {
  const run = flowRig(function* (flow) {
    try {
      for (const task of [a(flow), b(flow), a(flow)]) yield* task;
    } catch {
      return "gave up";
    }
  });
  run.request("start");
  run.finish("a");
  run.fail("b", "no");
  assertEquals(run.status(), { status: "done", output: "gave up" });
});

Deno.test("a run is stuck if no caller could get its output", () => {
  const outputs = {
    "too large": () => "x".repeat(valueBytesMax - 1),
    "write return yield*": inTurn(a),
  };
  for (const [words, outputOf] of Object.entries(outputs)) {
    const run = flowRig(function* (flow) {
      yield* flow.all([]);
      return outputOf(flow);
    });
    assertStringIncludes(String(run.request("start").answer?.error), words);
  }
});

Deno.test("a run returns a result of the largest size, and can catch a larger one", () => {
  const endWith = (result: string) => {
    const run = flowRig(function* (flow) {
      try {
        return yield* a(flow);
      } catch (error) {
        return error.cause.code;
      }
    }, { activities: { a: { input: z.any(), output: z.any(), attempts: 3 } } });
    run.request("start");
    run.finish("a", result);
    return run.status();
  };
  const largest = "x".repeat(valueBytesMax - 2);
  assertEquals(endWith(largest), { status: "done", output: largest });
  assertEquals(endWith(`${largest}x`), { status: "done", output: "tooLarge" });
});

Deno.test("the note of a bug names its line", () => {
  const run = flowRig(inTurn((flow) => flow.nothing.x));
  run.request("start");
  const note = run.agent.notes.find(({ event }) => event === "workflow.stuck");
  assertStringIncludes(Object(note?.detail).line, "execution_test.ts:");
});

Deno.test("a stuck run has failing work, which an operator can retry at once", () => {
  let code = inTurn(() => null);
  const run = flowRig((flow, input) => code(flow, input));
  run.request("start");
  const [{ id, error }] = run.agent.entity("k").work;
  assertStringIncludes(error ?? "", "the run is stuck: TypeError");
  code = original;
  run.agent.work("retry", id);
  assertEquals([run.running(), run.alarms()], [["a flight"], []]);
});
