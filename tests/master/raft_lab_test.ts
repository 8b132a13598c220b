// examples/raft_lab on a few seeds. tests/nightly/raft_lab_test.ts has all seeds and all bugs.

import { assertEquals, assertMatch } from "@std/assert";
import { editedSolution, labBugs } from "../canaries/own/raft_lab.ts";
import { gradeRaft, readLab, stages } from "./raft_lab.ts";

Deno.test("the Raft lab gives its solution full marks", async () => {
  const { points, pointsMax, tests } = await gradeRaft(editedSolution([]), { runsMax: 2 });
  assertEquals([points, pointsMax], [100, 100], JSON.stringify(tests));
});

Deno.test("the Raft lab tells a student which rule is broken", async () => {
  const [failure, ...edits] = labBugs["4_reads"]["a leader answers reads by itself"];
  const { points, tests } = await gradeRaft(editedSolution(edits), { only: ["4_reads"] });
  assertEquals(points, 0);
  assertMatch(tests[0].faults.join("\n"), failure);
});

Deno.test("the Raft lab's handout has the grader's points and seeds", () => {
  for (const [stage, { points, runs }] of Object.entries(stages)) {
    const row = new RegExp(
      ` ${points} +\\| \`ovid sim ${stage}.json 1 --runs ${runs} --until-failure\``,
    );
    assertMatch(readLab("handout.md"), row);
  }
});
