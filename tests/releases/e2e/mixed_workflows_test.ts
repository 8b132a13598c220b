// Boxes of the previous release and of today share a workflow during a rolling upgrade. The boxes are killed in turn, so
// each build must continue runs that the other has begun.

import { assertEquals } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { readArchive, writeFiles } from "../data_archive.ts";
import { projectOf } from "../edits.ts";
import { MixedGrid } from "../mixed_grid.ts";
import { latestRelease } from "../releases.ts";
import { runsOf } from "../workflows/stored_runs.ts";

/** Correct programs whose output depends neither on the time of day nor on the pace of their messages. */
const names = [
  "signal",
  "keptSignals",
  "race",
  "parsedInput",
  "failedStep",
  "failedChild",
  "caughtCancel",
  "lostRace",
  "restart",
  "restartInTry",
  "caughtBug",
];
const runs = Object.entries(runsOf(latestRelease)).filter(([name]) => names.includes(name));

/** Which box restarts with which build. The old boxes restart too, so that the first new box leads before it dies again. */
const restarts = [[0, "new"], [1, "old"], [2, "old"], [0, "new"], [1, "new"], [2, "new"]] as const;

Deno.test({
  name: `runs pass between boxes of ${latestRelease} and of today, and end with the right outputs`,
  ignore: !hasCommit(latestRelease),
  async fn() {
    await using grid = new MixedGrid(
      await sourcesOf(latestRelease),
      "workflows/project",
      (boxes) => {
        const routes = { children: ["children"] };
        const workflow = { type: "./runs.ts", activities: "./activities.ts", boxes, routes };
        return { runs: workflow, children: workflow };
      },
    );
    const { boxes } = grid;
    // Each release guards its undos in its own way, so a box gets the code that its build has run.
    const { "runs.ts": released } = projectOf(readArchive(`${latestRelease}_workflows_one_backup`));
    const start = (some: readonly string[], build: "old" | "new") => {
      if (build === "old") writeFiles(grid.project.path, { "runs.ts": released });
      else grid.writeProject("workflows/project");
      return grid.start(some, build);
    };
    await start(boxes, "old");
    await using client = new AgentClient({ agent: "runs", boxes, deadlineMs: 60_000 });

    for (const [round, [index, build]] of restarts.entries()) {
      for (const [name, { before }] of runs) {
        for (const message of before) await client.ask({ ...message, key: `${name} ${round}` });
      }
      const box = boxes[index] ?? "";
      await grid.stop([box], "SIGKILL");
      for (const [name, { after = [], end }] of runs) {
        const key = `${name} ${round}`;
        for (const message of after) {
          assertEquals((await client.ask({ ...message, key })).error, undefined, `run "${key}"`);
        }
        assertEquals((await client.ask({ type: "result", key })).output, end, `run "${key}"`);
      }
      await start([box], build);
    }
  },
});
