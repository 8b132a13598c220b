// An operator's action on a run applies only to the state that the operator has seen.

import { assertEquals, assertMatch, assertNotEquals } from "@std/assert";
import { flowRig } from "../../tests/rigs/flows.ts";
import { blankStamp } from "../contract/stamp.ts";
import { sharedStampOf } from "./run_stamp.ts";

function* checkout(flow) {
  yield* flow.run("a", "charge");
  try {
    yield* flow.run("b", "issue");
    yield* flow.signal("no");
  } catch (error) {
    yield* flow.run("undo", "refund");
    throw error;
  }
}

function started(code = checkout, startsAfterMs = 0) {
  const run = flowRig(code);
  run.advance(startsAfterMs);
  run.request("start", { input: null });
  return Object.assign(run, {
    failAtIssue() {
      run.finish("charge");
      run.fail("issue", "a bug");
      run.finish("refund");
    },
    /** The text of a refusal, which must leave the run as it is. */
    refusal(type, fields) {
      const before = structuredClone([run.state(), run.running()]);
      const { error } = run.request(type, fields).answer;
      assertEquals([run.state(), run.running()], before);
      return error;
    },
  });
}

const redo = ["a", "b", "undo"];

const sinceFirstRepair = {
  "charges again": () => {},
  "waits": (run) => (run.finish("charge"), run.finish("issue")),
  "has failed in the same way, within the same millisecond": (run) => run.failAtIssue(),
};

for (const [state, goOn] of Object.entries(sinceFirstRepair)) {
  Deno.test(`a second operator's action is refused when the repaired run ${state}`, () => {
    const run = started();
    run.failAtIssue();
    const { stamp } = run.agent.entity("k");
    assertEquals(run.request("workflow.repair", { redo, stamp }).answer.status, "running");
    goOn(run);
    const actions = [
      ["workflow.repair", { redo }],
      ["workflow.repair", { keep: ["undo"], redo: ["a"] }],
      ["cancel", {}],
      ["cancel", { force: true }],
      ["workflow.delete", {}],
    ] as const;
    for (const [type, fields] of actions) {
      assertMatch(run.refusal(type, { ...fields, stamp }), /has moved on since you looked/);
      assertMatch(run.refusal(type, { ...fields, stamp: blankStamp }), /repair has changed it/);
    }
    assertMatch(run.refusal("workflow.repair", { redo, stamp: undefined }), /needs its "stamp"/);
  });
}

Deno.test("a failed run that no repair has changed needs no stamp", () => {
  const run = started();
  run.failAtIssue();
  run.request("workflow.repair", { redo, stamp: undefined });
  assertEquals(run.running(), ["a charge"]);
});

Deno.test("a second repair without a stamp is not reported as done when the run has ended", () => {
  const run = started();
  run.failAtIssue();
  run.request("workflow.repair", { redo });
  run.request("cancel");
  assertMatch(
    run.refusal("workflow.repair", { keep: [1], stamp: undefined }),
    /ended as cancelled/,
  );
});

Deno.test("a redo in a running run needs a stamp, which its refusal offers with the steps", () => {
  const run = started();
  run.finish("charge");
  const { error, choices } =
    run.request("workflow.repair", { redo: ["b"], stamp: undefined }).answer;
  assertMatch(error, /step 1 \(run a\), done, input "charge".*\n.*under way, input "issue"/);
  run.finish("issue");
  assertMatch(run.refusal("workflow.repair", choices[0]), /has moved on/);
  run.request("workflow.repair", { redo: ["b"] });
  assertEquals(run.running(), ["b issue"]);
});

Deno.test("a redo needs a stamp if a step has ended since the run became stuck", () => {
  const run = started(function* (flow) {
    yield* flow.all([
      flow.run("a", "charge"),
      (function* () {
        yield* flow.run("b", "quote");
        throw new TypeError("a bug");
      })(),
    ]);
  });
  run.finish("quote");
  assertEquals([run.status().status, sharedStampOf(run.stamp())], ["stuck", undefined]);
  run.advance(1);
  run.finish("charge");
  assertNotEquals(sharedStampOf(run.stamp()), undefined);
});

Deno.test("failed attempts, a restart of the box and a buffered signal leave a stamp current", () => {
  const run = started();
  const stamp = run.stamp();
  run.agent.fail("a", new Error("down"));
  run.advance(60_000);
  run.agent.restart();
  run.request("yes");
  assertEquals(run.request("cancel", { stamp }).answer.status, "cancelled");
});

Deno.test("a forced cancel that was chosen before an undo began does not drop it", () => {
  const run = started();
  run.finish("charge");
  const stamp = run.stamp();
  run.request("cancel");
  assertMatch(run.refusal("cancel", { force: true, stamp }), /has moved on/);
  assertEquals(run.running(), ["undo refund"]);
  assertEquals(run.request("cancel", { force: true, stamp: "running" }).answer.status, "cancelled");
});

Deno.test("a stamp does not serve for the next run under its key, nor after a restart", () => {
  const run = started();
  run.failAtIssue();
  const stamp = run.stamp();
  run.request("workflow.delete", { stamp });
  assertMatch(run.refusal("workflow.delete", { stamp }), /has been deleted/);
  run.request("start", { input: null });
  run.failAtIssue();
  assertMatch(run.refusal("workflow.delete", { stamp }), /has moved on/);

  const loop = started(function* (flow) {
    yield* flow.run("a", "report");
    return yield* flow.restart(null);
  });
  const first = loop.stamp();
  loop.finish("report");
  assertMatch(loop.refusal("workflow.repair", { redo: [1], stamp: first }), /has moved on/);
});

Deno.test("a program cancels and deletes a repaired run without a stamp", () => {
  const run = started();
  run.failAtIssue();
  run.request("workflow.repair", { redo });
  assertEquals(run.request("cancel").answer.status, "cancelled");
  assertEquals(run.request("workflow.delete").answer.status, "unknown");
});

Deno.test("the shared part of a stamp serves each run in that state, once", () => {
  const [one, other] = [started(), started(checkout, 5000)];
  for (const run of [one, other]) run.finish("charge");
  const repair = { redo: ["b"], stamp: sharedStampOf(one.stamp()) };
  assertNotEquals(one.stamp(), other.stamp());
  assertEquals(other.request("workflow.repair", repair).answer.error, undefined);
  assertMatch(other.refusal("workflow.repair", repair), /has moved on/);
  assertMatch(other.refusal("cancel", { stamp: "stuck" }), /is now running/);
});
