// Boxes that restart from an edited or an older grid file, with or without their disks, in the simulator.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { fileFaults } from "../../core/config/fault_kinds.ts";
import { makePlan } from "../../sim/search/plan.ts";
import { runScenario } from "../../sim/search/run.ts";
import { passChange, scenarioOf } from "../rigs/change.ts";
import {
  moveAmongTwo,
  moveFromOnlyBox,
  onlyRestarts,
  wrongFileTrials,
} from "./wrong_file_trials.ts";

for (const [what, trial] of Object.entries(wrongFileTrials)) {
  Deno.test(`boxes restart from wrong files while ${what}`, async () => {
    const counted = await passChange(trial, 3, onlyRestarts);
    assert(fileFaults.some((kind) => counted(`fault.${kind}`) > 0));
  });
}

Deno.test("each kind of wrong file strikes, and boxes refuse it or learn better", async () => {
  const counted = await passChange(moveFromOnlyBox, 10, onlyRestarts);
  const marks = [
    ...fileFaults.map((kind) => `fault.${kind}`),
    "change.fileRefused",
    "change.learned",
  ];
  assertEquals(marks.filter((mark) => counted(mark) === 0), []);
});

Deno.test("a run without lost disks keeps them in wrong restarts, and one without kills has none", () => {
  const scenario = scenarioOf(moveFromOnlyBox);
  const kindsWithout = (kind) => {
    const plans = [1n, 2n, 3n, 4n, 5n, 10n].map((seed) =>
      makePlan(scenario, seed, { without: [kind] })
    );
    const steps = plans.flatMap(({ schedule }) => schedule);
    return fileFaults.filter((each) => steps.some(({ act }) => act.kind === each));
  };
  assertEquals(kindsWithout("pause"), [...fileFaults]);
  assertEquals(kindsWithout("lostDisk"), ["editedFile", "olderFile"]);
  assertEquals(kindsWithout("kill"), []);
});

const canaries = [{
  name: "a box runs an edited file that moves data",
  trial: moveAmongTwo,
  starting: { displacedAtStart: () => [] },
  seed: 5n,
  mistake: "127.0.0.1:2 restarts from the new grid file",
}, {
  name: "a box with an empty disk believes an older file",
  trial: moveFromOnlyBox,
  starting: { missedChange: () => undefined },
  seed: 10n,
  mistake: "127.0.0.1:1 restarts from an older grid file, with an empty disk",
}];

for (const { name, trial, starting, seed, mistake } of canaries) {
  Deno.test(`canary: ${name}`, () => {
    const { failure, story } = runScenario(scenarioOf({ ...trial, broken: { starting } }), seed);
    assertMatch(
      failure,
      /^Box (\S+) runs a wrong grid file, which has an empty counter on \1, while its/,
    );
    assertStringIncludes(story.join("\n"), mistake);
    assertEquals(runScenario(scenarioOf(trial), seed).verdict, "fine");
  });
}
