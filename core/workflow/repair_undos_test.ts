// The choices that a refused repair offers after undos.

import { assertEquals } from "@std/assert";
import { flowRig } from "../../tests/rigs/flows.ts";

/** The choices after `redo`, for a run that has undone the steps `undone` among `taken`. */
function choicesAfterUndos(taken, undone, redo) {
  const run = flowRig(function* (flow) {
    for (const name of taken) yield* flow.run("a", name);
    try {
      yield* flow.run("b", "issue");
    } catch (error) {
      for (const name of undone) yield* flow.run("undo", `undo ${name}`);
      throw error;
    }
  });
  run.request("start", { input: null });
  const later = (act) => (run.advance(1), act());
  for (const name of taken) later(() => run.finish(name));
  later(() => run.fail("issue", "a bug"));
  for (const name of undone) later(() => run.finish(`undo ${name}`));
  return run.request("workflow.repair", { redo }).answer.choices;
}

Deno.test("no choice redoes only some of the steps that several undos have undone", () => {
  const sagas = [
    [["seat", "charge"], ["charge", "seat"]],
    [["seat", "charge", "meal"], ["meal", "charge", "seat"]],
    [["quote", "seat", "charge"], ["charge", "seat"]],
    [["seat", "charge", "sign"], ["charge", "seat"]],
  ];
  for (const [taken, undone] of sagas) {
    const issue = taken.length + 1;
    const numbers = undone.map((name) => taken.indexOf(name) + 1);
    // The operator names `issue` alone, with the step before it, or with the first undo.
    for (const redo of [[issue], [issue - 1, issue], [issue, issue + 1]]) {
      const choices = choicesAfterUndos(taken, undone, redo);
      const added = (choice) =>
        [...taken.keys()].map((at) => at + 1).filter((step) =>
          !redo.includes(step) && (choice.redo.includes(step) || choice.redo.includes("a"))
        );
      assertEquals(
        choices.map(added).filter((steps) => steps.length > 0),
        taken.length === undone.length
          ? [numbers.filter((step) => !redo.includes(step)).sort()]
          : [],
        `${taken}, redo ${redo}`,
      );
    }
  }
});

Deno.test("an undo gets its step, though another earlier step is redone", () => {
  const [first] = choicesAfterUndos(["charge", "sign"], ["charge"], [2, 3]);
  assertEquals(first, { redo: [2, 3, 1, "undo"] });
});
