// The rolling upgrade that the manual promises, with entities, lists and workflows in use throughout.

import { assertEquals } from "@std/assert";
import * as today from "../../../client/mod.ts";
import { hasCommit } from "../../e2e/shared/older.ts";
import { ovid } from "../../e2e/shared/support.ts";
import type { MixedGrid } from "../mixed_grid.ts";
import { latestRelease } from "../releases.ts";
import { newGrid, releasedLibrary } from "../rolling/grid.ts";
import { underLoad } from "../rolling/under_load.ts";
import { User } from "../rolling/user.ts";

/** Checks that each run is done, and has had each effect under one idempotency key. */
async function checkRuns({ boxes, project }: MixedGrid, runs: readonly string[]): Promise<void> {
  await using jobs = new today.AgentClient({ agent: "jobs", boxes, deadlineMs: 120_000 });
  await using tallies = new today.AgentClient({ agent: "tallies", boxes, deadlineMs: 120_000 });
  assertEquals(await jobs.countBy("status"), [{ value: "done", count: runs.length }]);
  const where = { owner: "jobs" };
  assertEquals(await tallies.countBy("total", { where }), [{ value: 2, count: runs.length }]);
  const attempts = Deno.readTextFileSync(project.file("effects.jsonl")).trimEnd().split("\n");
  assertEquals(
    Array.from(new Set(attempts), (line) => JSON.parse(line).effect).sort(),
    runs.flatMap((key) => [`open ${key}`, `close ${key}`]).sort(),
  );
}

Deno.test({
  name:
    `three boxes go from ${latestRelease} to today's code one at a time, under load, and lose nothing`,
  ignore: !hasCommit(latestRelease),
  async fn() {
    await using grid = await newGrid();
    const { boxes } = grid;
    await grid.start(boxes, "old");
    await using oldUser = new User("old", await releasedLibrary(grid), boxes);
    await using newUser = new User("new", today, boxes);
    const users = [oldUser, newUser];

    await underLoad(users, () => Promise.resolve());
    for (const [index, box] of boxes.entries()) {
      await underLoad(users, () => grid.stop([box], index === 1 ? "SIGKILL" : "SIGTERM"));
      await underLoad(users, () => grid.start([box], "new"));
    }
    const status = await ovid(["status", "grid.json", "--wait", "60000"], {
      cwd: grid.project.path,
    });
    assertEquals(status.code, 0, status.stdout + status.stderr + grid.logs);

    // What follows is read from the disks.
    await grid.stop(boxes, "SIGKILL");
    await grid.start(boxes, "new");
    await Promise.all(users.flatMap((user) => [user.checkEntities(), user.endRuns()]));
    await checkRuns(grid, users.flatMap(({ runs }) => runs));
  },
});
