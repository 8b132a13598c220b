// The choices that a refused repair offers after undos.

import { assertEquals, assertMatch } from "@std/assert";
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
  return run.request("workflow.repair", { redo }).answer.choices
    .map(({ stamp: _, ...choice }) => choice);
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

/** A trip that has failed at its last part, and has undone all of them. */
function failedTrip(parts, { before = [], hasTime = false } = {}) {
  const code = (first) =>
    function* (flow) {
      for (const name of first) yield* flow.run("b", name);
      const tried = [];
      try {
        for (const part of parts) yield* flow.run("a", (tried.unshift(part), part));
      } catch (error) {
        const time = hasTime ? ` ${flow.wallNow}` : "";
        for (const part of tried) yield* flow.run("undo", `undo ${part}${time}`);
        throw error;
      }
    };
  const run = flowRig(code([]));
  run.request("start", { input: null });
  const later = (act) => (run.advance(1), act());
  for (const part of parts.slice(0, -1)) later(() => run.finish(part));
  later(() => run.fail(parts.at(-1), "sold out"));
  for (const _ of parts) later(() => run.finish("undo"));
  run.deploy(code(before));
  return run;
}

Deno.test("no repair lets an undone step stand unless it names that step", () => {
  const parts = ["flight", "hotel", "car"];
  for (const options of [{}, { before: ["a new first step"] }, { hasTime: true }]) {
    // Each of the six steps is unnamed, kept or redone.
    for (let draw = 0; draw < 3 ** 6; draw++) {
      const named = (verdict) =>
        [1, 2, 3, 4, 5, 6].filter((step) => Math.floor(draw / 3 ** (step - 1)) % 3 === verdict);
      const [unnamed, keep, redo] = [0, 1, 2].map(named);
      if (!redo.includes(3) || unnamed[0] === undefined || unnamed[0] > 2) continue;
      if (unnamed.some((step) => step > 3)) continue;
      const { answer } = failedTrip(parts, options).request("workflow.repair", { keep, redo });
      assertEquals(answer.status, "failed", JSON.stringify({ options, keep, redo }));
    }
  }
});

Deno.test("the refusal for an undone step shows the inputs, and offers to redo it", () => {
  const run = failedTrip(["flight", "hotel"]);
  const { error, choices } = run.request("workflow.repair", { redo: [2, "undo"] }).answer;
  assertMatch(error, /step 1 \(run a\), done, input "flight".*: a later step may have undone it/);
  assertMatch(error, /step 4 \(run undo\), done, input "undo flight"/);
  run.request("workflow.repair", choices[0]);
  assertEquals(run.running(), ["a flight"]);
});
