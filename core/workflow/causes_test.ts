// Two rigs with one seed have the same past, and so stand for a grid before and after its restore.

import { assertEquals, assertNotEquals } from "@std/assert";
import { flowRig } from "../../tests/rigs/flows.ts";

function started(code, isRestored = false, parts = {}) {
  const run = flowRig(code, parts);
  run.request("start", { input: 1 });
  if (isRestored) {
    run.agent.restart();
    run.advance(1234);
  }
  return run;
}

const keyOf = (run, name) => run.agent.activities.find((each) => each.name === name).id;

Deno.test("a step keeps its key if tasks take another order, but not for another input", () => {
  function* code(flow) {
    function* task(signal, name) {
      yield* flow.run(name, (yield* flow.signal(signal)).n ?? 0);
    }
    yield* flow.all([task("yes", "a"), task("no", "b")]);
  }
  const [first, same, other] = [false, true, true].map((each) => started(code, each));
  for (const type of ["yes", "no"]) first.request(type);
  for (const type of ["no", "yes"]) same.request(type);
  other.request("yes", { n: 1 });
  assertEquals([keyOf(same, "a"), keyOf(same, "b")], [keyOf(first, "a"), keyOf(first, "b")]);
  assertNotEquals(keyOf(other, "a"), keyOf(first, "a"));
});

Deno.test("each redo has a key of its own", () => {
  const run = started((flow) => flow.run("a", 1));
  const keys = new Set([keyOf(run, "a")]);
  for (let redo = 0; redo < 3; redo++) {
    if (redo === 1) run.fail("a", "no");
    run.request("workflow.repair", { redo: [1] });
    keys.add(keyOf(run, "a"));
  }
  assertEquals(keys.size, 4);
});

Deno.test("a step that was kept for another input leaves its key to no later step", () => {
  const codeWith = (input, later) =>
    function* (flow) {
      yield* flow.run("a", input);
      yield* flow.signal("yes");
      yield* flow.run("a", later);
    };
  const run = started(codeWith(1, 3), false, { replays: true });
  const first = keyOf(run, "a");
  run.finish("a");
  run.deploy(codeWith(2, 3));
  run.request("workflow.repair", { pair: { 1: 1 } });
  run.deploy(codeWith(2, 1));
  run.request("yes");
  assertEquals(run.running(), ["a 1"]);
  assertNotEquals(keyOf(run, "a"), first);
});

Deno.test("activities with derived keys start in the order of their calls, also after a restart", () => {
  const inputs = Array.from({ length: 20 }, (_, at) => at);
  const run = started((flow) => flow.all(inputs.map((input) => flow.run("a", input))), true);
  assertEquals(run.agent.activities.map(({ input }) => input), inputs);
  const idsOf = (all) => all.map(({ id }) => id);
  assertEquals(idsOf(run.agent.entity("k").work), idsOf(run.agent.activities));
});
