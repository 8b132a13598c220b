// `flow.expect` returns the errors that a `catch` may handle, and makes the run stuck after a bug.
// tests/property/workflow_bugs_test.ts tries it in drawn workflows.

import { assertEquals, assertMatch } from "@std/assert";
import { flowRig } from "../../tests/rigs/flows.ts";
import { NonRetryableError } from "../contract/activity.ts";
import { StepFailedError } from "./flow.ts";

function started(code) {
  const run = flowRig(code, { replays: true });
  run.request("start", { input: 1 });
  return run;
}

/** Takes a step and calls `act`. It takes further steps in `catch` and `finally`. */
const saga = (act, ...classes) =>
  function* (flow) {
    try {
      yield* flow.run("a", "ship");
      act();
    } catch (error) {
      yield* flow.run("undo", flow.expect(error, ...classes).message);
    } finally {
      yield* flow.run("b", "release");
    }
  };

const throwing = (error) => () => {
  throw error;
};

Deno.test("flow.expect() makes the run stuck at the line of a bug, until a fix is deployed", () => {
  for (const bug of [new TypeError("oops"), new Error("it was cancelled"), "text", undefined]) {
    const run = started(saga(throwing(bug)));
    run.finish("ship");
    assertEquals([run.status(), run.running()], [
      { status: "stuck", error: `${bug}, after step 1 (run a)` },
      [],
    ]);
    assertMatch(run.state().line, /^expect_test\.ts:/);
    run.deploy(saga(() => {}));
    assertEquals(run.running(), ["b release"]);
  }
});

Deno.test("flow.expect() returns a failed step, a cancellation and a NonRetryableError", () => {
  const [failed, cancelled, refused] = [1, 2, 3].map(() =>
    started(saga(throwing(new NonRetryableError("sold out"))))
  );
  failed.fail("ship", "declined");
  cancelled.request("cancel");
  refused.finish("ship");
  assertEquals(
    [failed, cancelled, refused].flatMap((run) => run.running()),
    ["undo declined", "undo it was cancelled", "undo sold out"],
  );
});

Deno.test("flow.expect() with classes returns only those, and is stuck only after a bug", () => {
  class SoldOut extends Error {}
  const [named, bug, cancelled] = [new SoldOut("sold out"), new Error("oops"), null].map((error) =>
    started(saga(throwing(error), StepFailedError, SoldOut))
  );
  named.finish("ship");
  assertEquals(named.running(), ["undo sold out"]);
  bug.finish("ship");
  assertEquals([bug.status().status, bug.running()], ["stuck", []]);
  cancelled.request("cancel");
  cancelled.finish("release");
  assertEquals(cancelled.status().status, "cancelled");
});

Deno.test("flow.expect() makes the run stuck if it gets no class, or that of every bug", () => {
  for (const given of [Error, Object, undefined, "StepFailedError"]) {
    const run = started(saga(() => {}, given));
    run.fail("ship", "declined");
    assertMatch(run.status().error, /^TypeError: flow\.expect: (every bug is|got )/);
    assertEquals(run.running(), []);
  }
});

Deno.test("a bug that flow.expect() has got keeps the run stuck, whatever catches it next", () => {
  const run = started(function* (flow) {
    const refund = flow.run("undo", "refund");
    try {
      yield* saga(throwing(new Error("oops")))(flow);
    } catch {
      yield* refund;
    }
  });
  run.finish("ship");
  assertEquals([run.status().status, run.running()], ["stuck", []]);
});

Deno.test("an error of a race's loser makes the run stuck, unless a catch would expect it", () => {
  class SoldOut extends Error {}
  const [bug, named] = [new Error("oops"), new SoldOut()].map((thrown) => {
    const run = started(function* (flow) {
      function* loser() {
        yield* flow.run("a", "late");
        throw thrown;
      }
      try {
        yield* flow.race([flow.shield(loser()), flow.signal("yes")]);
      } catch (error) {
        flow.expect(error, SoldOut);
      }
      yield* flow.run("b", "ship");
    });
    run.request("yes");
    run.finish("late");
    return [run.status().status, run.running()];
  });
  assertEquals([bug, named], [["stuck", []], ["running", ["b ship"]]]);
});

Deno.test("a deploy whose bug lies before the recorded steps makes the run stuck too", () => {
  const code = (act) =>
    function* (flow) {
      let isShipped = true;
      try {
        yield* flow.run("a", "ship");
        act();
      } catch (error) {
        flow.expect(error);
        isShipped = false;
      }
      yield* flow.signal("yes");
      yield* flow.run(isShipped ? "b" : "undo", "order");
    };
  const run = started(code(() => {}));
  run.finish("ship");
  assertMatch(run.deploy(code(throwing(new TypeError("oops")))), /TypeError: oops/);
  run.request("yes");
  assertEquals([run.status().status, run.running()], ["stuck", []]);
  run.deploy(code(() => {}));
  assertEquals(run.running(), ["b order"]);
});
