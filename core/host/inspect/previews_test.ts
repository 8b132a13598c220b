import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { flowRig } from "../../../tests/rigs/flows.ts";
import { mapValues } from "../../data/record.ts";
import { previewOf, truncate } from "./previews.ts";

const textsOf = (run) => mapValues(run.agent.entity("k").previews, ({ text }) => text);

/** The input of its last step is too long to be stored, so only a replay finds it. */
const passingOn = (letter) =>
  function* (flow) {
    const result = yield* flow.run("a", "x");
    flow.progress(1);
    yield* flow.signal("yes", { timeoutMs: 10 });
    yield* flow.all([flow.signal("yes"), flow.signal("yes")]);
    return yield* flow.run("b", [letter.repeat(2000), result]);
  };

function atLastStep(result) {
  const run = flowRig(passingOn("y"), { progress: z.int() });
  run.request("start", { input: null });
  run.finish("x", result);
  run.advance(10);
  for (const n of [1, 2, 3]) run.request("yes", { n });
  return run;
}

Deno.test("truncate() keeps the beginning of the JSON, at every length", () => {
  const values = ["a😀😀\n", [[], [[1]], "", 0], { a: undefined, b: { c: ['"x', null] }, d: "yz" }];
  for (const value of [...values, values]) {
    const whole = JSON.stringify(value);
    for (let length = 0; length <= whole.length; length++) {
      const text = JSON.stringify(truncate(value, length));
      assertEquals(text.slice(0, length), whole.slice(0, length));
      assert(text === whole || text.length > length);
    }
  }
  assertEquals(previewOf("😀".repeat(100)), { text: `"${"😀".repeat(59)}`, isCut: true });
});

Deno.test("a run shows its steps' values, but no input that changed code makes up", () => {
  const run = atLastStep(false);
  const own = { input: "null", progress: "1" };
  const signals = { "3.result": '{"n":1}', "4.result": '{"n":2}' };
  const lastInput = `["${"y".repeat(118)}`;
  const known = { ...own, "1.input": '"x"', "1.result": "false", ...signals };
  assertEquals(textsOf(run), { ...known, "5.input": lastInput });
  assertEquals(run.agent.entity("k").problem, undefined);
  run.deploy(passingOn("z"));
  assertEquals(textsOf(run), known);
  run.deploy(passingOn("y"));
  run.advance(60_000);
  run.finish("b", 7);
  assertEquals(textsOf(run), { ...known, "5.input": lastInput, "5.result": "7", output: "7" });
});

Deno.test("an overview replays no large result, and later inputs can still be asked for", () => {
  const large = "x".repeat(3_000_000);
  const run = atLastStep(large);
  const texts = textsOf(run);
  assertEquals([texts["1.input"], texts["1.result"].length, texts["5.input"]], ['"x"', 120, ""]);
  const whole = (id) => run.definition.derived?.values(run.state(), "k", id).get(id);
  assert(whole("5.input")[1] === large);
  assertEquals(whole("progress"), 1);
});
