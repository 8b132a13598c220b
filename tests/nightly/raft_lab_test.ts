// The marks of examples/raft_lab are fair: right solutions get all points, and each bug loses some.

import { assertEquals, assertMatch } from "@std/assert";
import { gridScenario } from "../../sim/grid/scenario.ts";
import { runScenario } from "../../sim/search/run.ts";
import { loadSimulation, readSimulatedFile } from "../../sim/simulate/load.ts";
import { editedSolution, labBugs, labVariants } from "../canaries/own/raft_lab.ts";
import { Workspace } from "../e2e/shared/support.ts";
import { gradeRaft, readLab, stages } from "../master/raft_lab.ts";
import { searchSize } from "../rigs/search_size.ts";

const names = Array.from({ length: searchSize(1, 5) }, (_, index) => `student${index + 1}`);

/** The first failures among the seeds that a stage is graded by, up to `count` of them. */
async function failuresOf(source: string, stage: string, count: number): Promise<string[]> {
  using lab = new Workspace().copyAsIs("examples/raft_lab", "tests");
  Deno.writeTextFileSync(lab.file("raft.ts"), source);
  const file = await readSimulatedFile(lab.file(`${stage}.json`), {});
  const scenario = gridScenario(await loadSimulation(file));
  const failures: string[] = [];
  for (let seed = 1n; seed <= stages[stage].runs && failures.length < count; seed++) {
    const { failure } = runScenario(scenario, seed, { brief: true });
    if (failure !== undefined) failures.push(failure);
  }
  return failures;
}

Deno.test("the Raft lab gives full marks to its solution under each name", async () => {
  for (const name of names) {
    const { points, tests } = await gradeRaft(editedSolution([]), { name });
    assertEquals(points, 100, JSON.stringify(tests));
  }
});

Deno.test("the Raft lab runs its skeleton, and gives it no points", async () => {
  const { points, tests } = await gradeRaft(readLab("skeleton/raft.ts"));
  assertEquals(tests.map(({ verdict }) => verdict), ["wrong", "wrong", "wrong", "wrong"]);
  assertEquals(points, 0);
});

for (const [variant, edits] of Object.entries(labVariants)) {
  Deno.test(`the Raft lab gives full marks to ${variant}`, async () => {
    const runsMax = searchSize(15, Infinity);
    const { points, tests } = await gradeRaft(editedSolution(edits), { runsMax });
    assertEquals(points, 100, JSON.stringify(tests));
  });
}

for (const [stage, bugs] of Object.entries(labBugs)) {
  for (const [bug, [failure, ...edits]] of Object.entries(bugs)) {
    Deno.test(`several seeds of the Raft lab's ${stage} fail if ${bug}`, async () => {
      const source = editedSolution(edits);
      const failures = await failuresOf(source, stage, 3);
      assertEquals(failures.length, 3);
      assertMatch(failures.join("\n"), failure);
      // The grader shrinks each failure for up to 20 s, so only the full search calls it.
      for (const name of searchSize([], names)) {
        const { points, tests } = await gradeRaft(source, { name, only: [stage] });
        assertEquals([points, tests[0].verdict], [0, "wrong"], name);
      }
    });
  }
}
