// A run that has begun in format 4 keeps its rules. tests/releases/compatibility has real data.

import { assertEquals } from "@std/assert";
import { z } from "zod";
import { inFormat4 } from "../../../tests/rigs/overriding.ts";
import { flowRig } from "../../../tests/rigs/flows.ts";

for (const isOld of [true, false]) {
  const test = (name, body) => Deno.test(`a run of format ${isOld ? 4 : 5} ${name}`, body);
  const started = (code, parts = {}) => {
    const override = isOld ? inFormat4 : undefined;
    const run = flowRig(code, { override, replays: true, ...parts });
    run.request("start", { input: 1 });
    return run;
  };

  test("keeps its rule for finally blocks through each restart", () => {
    const run = started(function* (flow, month) {
      try {
        yield* flow.run("a", month);
        return yield* flow.restart(month + 1);
      } finally {
        yield* flow.shield(flow.run("undo", month));
      }
    });
    for (const month of [1, 2, 3]) {
      run.finish("a");
      assertEquals(run.running(), [isOld ? `a ${month + 1}` : `undo ${month}`]);
      if (!isOld) run.finish("undo");
    }
  });

  test("ignores a second cancel", () => {
    const run = started(function* (flow) {
      try {
        yield* flow.signal("yes");
      } finally {
        yield* flow.run("undo", "refund");
      }
    });
    run.request("cancel");
    run.request("cancel");
    assertEquals(run.running(), ["undo refund"]);
  });

  test("keeps its rules for children, and for another input", () => {
    const children = { other: { input: z.any(), output: z.any() } };
    const run = started((flow) => flow.child("other", 1), { children, replays: false });
    const toChild = () => run.agent.take().sent.filter(({ to }) => to === "other");
    assertEquals(run.request("start", { input: 2 }).answer.code, isOld ? undefined : "keyReused");
    assertEquals(toChild()[0].message.refusesOtherInput, isOld ? undefined : true);
    run.request("cancel", { force: true });
    assertEquals(toChild().length, isOld ? 0 : 1);
  });
}
