import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { flowRig } from "../../tests/rigs/flows.ts";
import { valueBytesMax } from "../data/lengths.ts";
import { toJsonSchema } from "../schema/schema.ts";
import { progressBytesMax } from "./progress.ts";

/** Two activities, with a progress call before, between and after them if there is a value. */
const reporting = (...values) =>
  function* (flow) {
    if (values[0] !== undefined) flow.progress(values[0]);
    yield* flow.run("a", "x");
    if (values[1] !== undefined) yield* flow.progress(values[1]);
    const output = yield* flow.run("b", "y");
    if (values[2] !== undefined) flow.progress(values[2]);
    return output;
  };

for (const replays of [false, true]) {
  const test = (name, body) => Deno.test(`${name}${replays ? ", in a replay" : ""}`, body);
  const started = (code, progress: unknown = z.int(), parts = {}) => {
    const run = flowRig(code, { replays, progress, ...parts });
    run.request("start", { input: 1 });
    return run;
  };

  test("status has the latest progress, however its code ends", () => {
    const endings = [
      ["done", (run) => run.finish("y", 1)],
      ["failed", (run) => run.fail("y", "no")],
      ["cancelled", (run) => run.request("cancel")],
    ] as const;
    for (const [status, end] of endings) {
      const run = started(reporting(0, 1));
      assertEquals(run.status(), { status: "running", progress: 0 });
      run.finish("x", 1);
      end(run);
      assertEquals([run.status().status, run.status().progress], [status, 1]);
    }
  });

  test("a forced cancel runs none of the code, and leaves no progress", () => {
    let starts = 0;
    const run = started(function* (flow) {
      starts++;
      return yield* reporting(0, 1)(flow);
    });
    starts = 0;
    run.request("cancel", { force: true });
    assertEquals([run.status().status, run.status().progress, starts], ["cancelled", undefined, 0]);
  });

  test("progress is a copy without unknown fields, and outlasts flow.restart", () => {
    function* code(flow, round) {
      const value = { round, secret: "s" };
      if (round < 3) flow.progress(value);
      value.round = -1;
      yield* flow.signal("yes");
      return flow.restart(round + 1);
    }
    const run = started(code, z.object({ round: z.int() }), { unknownFields: "drop" });
    for (const round of [1, 2, 2, 2]) {
      assertEquals(run.status().progress, { round });
      run.request("yes");
    }
  });

  test("a progress call can be added, moved, made invalid or removed in an open run", () => {
    for (const [values, expected] of [[[5, 6], 6], [[5], 5], [["bad", 6], 6], [[5, "bad"]], [[]]]) {
      const run = started(reporting(undefined, 1));
      run.finish("x", 1);
      assertEquals(run.deploy(reporting(...values)), undefined);
      assertEquals(run.status().progress, expected);
      run.finish("y", 1);
      assertEquals([run.status().status, run.status().progress], ["done", expected]);
    }
  });

  test("an invalid progress makes the run stuck at its last valid one, until a fix", () => {
    const run = started(reporting(0, 1, "two"));
    run.finish("x", 1);
    run.finish("y", 1);
    assertEquals([run.status().status, run.status().progress], ["stuck", 1]);
    assertMatch(run.status().error, /flow\.progress: .*expected number/);
    run.deploy(reporting(0, 1, 2));
    run.advance(60_000);
    assertEquals(run.status(), { status: "done", output: 1, progress: 2 });
  });

  test("progress is limited in bytes", () => {
    const fitting = "é".repeat(progressBytesMax / 2 - 1);
    const run = started(reporting(fitting, `${fitting}x`), z.string());
    run.finish("x", 1);
    assert(run.status().progress === fitting);
    assertMatch(run.status().error, /has 262145 bytes of JSON, expected at most 262144/);
  });
}

Deno.test("a run whose output leaves no room for its progress ends, and reports that", () => {
  const run = flowRig(function* (flow) {
    yield* flow.progress("p".repeat(2000));
    return "o".repeat(valueBytesMax - 1000);
  }, { progress: z.string() });
  run.request("start", { input: 1 });
  assertEquals(Object.keys(run.status()), ["status", "output"]);
  assertEquals(run.steps(), ["progress: dropped", "end: done"]);
});

Deno.test("polling the status of an unchanged run replays it no further", () => {
  let replays = 0;
  const run = flowRig(function* (flow) {
    replays++;
    flow.progress(1);
    yield* flow.signal("yes");
  }, { progress: z.int() });
  run.request("start", { input: 1 });
  run.status();
  const before = replays;
  assertEquals([run.status().progress, replays], [1, before]);
});

Deno.test("flow.progress() needs a schema", () => {
  assertThrows(() => flowRig(reporting(), { progress: 1 }), TypeError, "progress is not a schema");
  const run = flowRig(reporting(1));
  assertMatch(run.request("start", { input: 1 }).answer.error, /needs a schema named progress/);
});

Deno.test("the JSON Schema of an answer keeps the parts of output and progress apart", () => {
  const treeOf = (leaf) => {
    const tree = z.object({ leaf, more: z.lazy(() => z.array(tree)) });
    return z.object({ tree });
  };
  const parts = { output: treeOf(z.string()), progress: treeOf(z.boolean()) };
  const { properties, $defs } = toJsonSchema(flowRig(reporting(), parts).definition.protocol.run);
  const leafOf = ({ properties }) => $defs[properties.tree.$ref.split("/")[2]].properties.leaf.type;
  assertEquals([leafOf(properties.output), leafOf(properties.progress)], ["string", "boolean"]);
});
