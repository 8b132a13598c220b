import { assertEquals } from "@std/assert";
import { flowRig } from "../../tests/rigs/flows.ts";
import { isRepairableStep } from "../contract/step_entries.ts";
import { readVerdicts } from "./repair_words.ts";
import { timelineOf } from "./views.ts";

/** Checks each entry of a run's timeline against what a repair does when it names that entry. */
function assertOffersWhatRepairTakes(run): void {
  timelineOf(run).forEach((entry, at) => {
    const isTaken = readVerdicts(run, { redo: [at + 1] }).redo?.length === 1;
    assertEquals(isRepairableStep(entry), isTaken, `${entry.name}: ${entry.status}`);
  });
}

Deno.test("isRepairableStep() accepts exactly the entries that a repair can redo", () => {
  const run = flowRig(function* (flow) {
    yield* flow.signal("yes", { timeoutMs: 10 });
    yield* flow.race([flow.run("a", "charge"), flow.sleep(1e6)]);
    yield* flow.run("b", "ship");
  });
  const statuses = new Set();
  const events = [
    () => run.request("start", { input: null }),
    () => run.advance(10),
    () => run.finish("charge"),
    () => run.fail("ship", "no stock"),
    () => run.request("no"),
    () =>
      run.deploy(function* (flow) {
        yield* flow.run("a", "reserve");
        yield* flow.run("b", "ship");
        yield* flow.signal("no");
      }),
    () => run.request("workflow.repair", { keep: [1, 2, 3], redo: [4] }),
    () => run.finish("ship"),
  ];
  for (const event of events) {
    event();
    assertOffersWhatRepairTakes(run.state());
    for (const { status } of timelineOf(run.state())) statuses.add(status);
  }
  assertEquals([...statuses].sort(), [
    "cancelled",
    "cancelled, set aside",
    "done",
    "dropped",
    "failed",
    "failed, redone",
    "timed out",
    "timed out, set aside",
    "waiting",
  ]);
});
