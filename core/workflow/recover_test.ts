// A run fails only on purpose, and keeps its history after its end.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { flowRig } from "../../tests/rigs/flows.ts";
import { viewOfTimeline } from "../host/inspect/timeline.ts";
import { withGaps } from "../messages/inspection.ts";
import { NonRetryableError } from "../contract/activity.ts";

const any = { input: z.any(), output: z.any(), timeoutMs: 1e9 };
const valuesOf = (run, id?) =>
  Object.fromEntries(run.definition.derived?.values(run.state(), "k", id));
const detailsOf = (run) => run.definition.timeline(run.state()).map(({ detail }) => detail);
const idsOf = (run) => run.agent.activities.map(({ id }) => id);

function started(code, parts = {}) {
  const run = flowRig(code, parts);
  run.request("start", { input: 1 });
  return run;
}

function failAttempts(run, name, count) {
  for (let attempt = 1; attempt <= count; attempt++) {
    run.agent.fail(name, new Error(`down ${attempt}`));
    run.advance(600_000);
  }
}

function* twoSteps(flow) {
  return yield* flow.run("b", yield* flow.run("a", "card"));
}

Deno.test("an activity is retried without end, unless it sets attempts", () => {
  const run = started(twoSteps, { activities: { a: any, b: { ...any, attempts: 2 } } });
  const ids = idsOf(run);
  failAttempts(run, "a", 30);
  assertEquals(idsOf(run), ids);
  run.finish("a", "receipt");
  failAttempts(run, "b", 2);
  assertEquals(run.status(), { status: "failed", error: "down 2" });
  assertEquals(detailsOf(run).slice(0, 2), [
    "31 attempts, last error: down 30",
    "down 2; 2 attempts, earlier error: down 1",
  ]);
});

Deno.test("whatever escapes by accident makes the run stuck until the fix", () => {
  for (const thrown of [new Error("oops"), new Error("it was cancelled"), "text", undefined]) {
    const run = started(function* (flow) {
      yield* flow.run("a", "card");
      throw thrown;
    });
    run.finish("a", "receipt");
    assertEquals(run.status().status, "stuck");
    run.deploy(twoSteps);
    run.advance(60_000);
    assertEquals(run.running(), ["b receipt"]);
  }
});

Deno.test("a NonRetryableError, a failed step and a cancel end the run", () => {
  const refusing = started(function* (flow) {
    throw new NonRetryableError(yield* flow.run("a", 1));
  });
  refusing.finish("a", "sold out");
  assertEquals(refusing.status(), { status: "failed", error: "sold out" });

  const declined = started(twoSteps);
  declined.fail("a", "declined");
  assertEquals(declined.status(), { status: "failed", error: "declined" });

  const cancelled = started(twoSteps);
  failAttempts(cancelled, "a", 2);
  cancelled.request("cancel");
  assertEquals(cancelled.status().status, "cancelled");
  assertEquals(detailsOf(cancelled)[0], "3 attempts, last error: down 2");
});

function* booking(flow) {
  try {
    return yield* flow.run("b", "seat");
  } catch (error) {
    yield* flow.shield(flow.run("undo", "seat"));
    throw error;
  }
}

function* paying(flow, hasBug) {
  const receipt = yield* flow.run("a", "card");
  if (hasBug) throw new Error("oops");
  return receipt;
}

Deno.test("an accident in one task neither cancels nor undoes the others", () => {
  const codeWith = (hasBug) => (flow) =>
    flow.all([booking(flow), flow.all([paying(flow, hasBug), booking(flow)])]);
  const run = started(codeWith(true));
  run.finish("a", "receipt");
  run.finish("b", 1);
  run.advance(60_000);
  assertEquals([run.status().status, run.running()], ["stuck", ["b seat"]]);
  const ids = idsOf(run);
  assertEquals(run.deploy(codeWith(false)), undefined);
  run.advance(60_000);
  assertEquals(idsOf(run), ids);
  run.finish("b", 2);
  assertEquals(run.status(), { status: "done", output: [1, ["receipt", 2]] });
});

Deno.test("an error of a task that the code catches is no accident", () => {
  const run = started(function* (flow) {
    try {
      yield* flow.all([paying(flow, true), booking(flow)]);
    } catch (error) {
      return error.message;
    }
  });
  run.finish("a", "receipt");
  run.finish("undo");
  assertEquals(run.status(), { status: "done", output: "oops" });
});

Deno.test("an ended run keeps its values until retentionMs, also after the code has changed", () => {
  const run = started(twoSteps, { retentionMs: 1000 });
  run.finish("a", "receipt");
  run.finish("b", "ticket");
  run.deploy((flow) => flow.sleep(1));
  assertEquals(valuesOf(run), {
    input: 1,
    "1.input": "card",
    "1.result": "receipt",
    "2.input": "receipt",
    "2.result": "ticket",
    output: "ticket",
  });
  run.advance(1000);
  assertEquals(run.state(), undefined);
});

Deno.test("a large input is not stored, and a replay of the ended run finds it", () => {
  const large = "x".repeat(5000);
  const run = started((flow) => flow.run("a", large));
  run.finish("a", 1);
  assert(JSON.stringify(run.state()).length < 1000);
  assertEquals(valuesOf(run, "1.input")["1.input"], large);
});

Deno.test("each step of a long run can be reached, page by page", () => {
  const entries = Array.from(
    { length: 6000 },
    () => ({ name: "a", status: "done", since: 0, endedAt: 1 }),
  );
  const seen = [];
  for (let from = 1; from !== undefined;) {
    const view = viewOfTimeline({ timeline: () => entries }, {}, from);
    seen.push(...view.timeline.map(({ number }) => number - 1));
    from = withGaps(view).at(-1).from;
  }
  assertEquals(seen, [...entries.keys()]);
});

Deno.test("workflow.delete refuses an open run, and frees the key of an ended one", () => {
  const run = started(twoSteps);
  assert(!run.definition.fromClients.includes("workflow.delete"));
  assertMatch(run.request("workflow.delete").answer.error, /has not ended/);
  run.fail("a", "declined");
  assertEquals(run.request("workflow.delete").answer.status, "unknown");
  assertEquals([run.state(), run.alarms()], [undefined, []]);
  run.request("start", { input: 2 });
  assertEquals(run.running(), ["a card"]);
});

Deno.test("recover: false is refused with its upgrade step, and recover: true is taken", () => {
  const step = "Remove it, throw a NonRetryableError";
  for (const recover of [false, "yes"]) {
    assertThrows(() => flowRig(twoSteps, { recover }), TypeError, step);
  }
  assertEquals(started(twoSteps, { recover: true }).running(), ["a card"]);
});
