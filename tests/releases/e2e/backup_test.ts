// `ovid backup` during an upgrade of Ovid, when the command and the boxes are of different releases.

import { assert, assertEquals } from "@std/assert";
import { globSync } from "node:fs";
import { AgentClient } from "../../../client/mod.ts";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { ovidCommand, Running } from "../../e2e/shared/support.ts";
import { MixedGrid } from "../mixed_grid.ts";
import { latestRelease } from "../releases.ts";

Deno.test(`the command and the boxes of a backup may each be those of ${latestRelease}`, {
  ignore: !hasCommit(latestRelease),
}, async (t) => {
  await using grid = new MixedGrid(await sourcesOf(latestRelease), "pending_work", (boxes) => (
    { pages: { type: "./keyed.ts", activities: "./activities.ts", boxes } }
  ));
  const { boxes, project: { path: cwd } } = grid;
  async function run(build: "old" | "new", ...args: string[]) {
    const program = ovidCommand(args, build === "old" ? grid.release : undefined);
    await using running = new Running([], { cwd, command: program.command, line: program.args });
    assertEquals((await running.end()).code, 0, running.stderr + grid.logs);
  }
  async function ask(type: string, more = {}) {
    await using client = new AgentClient({ agent: "pages", boxes, deadlineMs: 120_000 });
    return await client.ask({ type, key: "page", ...more });
  }
  const lines: string[] = [];
  async function roundTrip(name: string, backsUp: "old" | "new", restores: "old" | "new") {
    lines.push(name);
    await ask("write", { line: name });
    await run(backsUp, "backup", "grid.json", name);
    assert(globSync(`${name}/**/*.sqlite`, { cwd }).length > 0, "the backup has a store");
    await ask("write", { line: "too late" });
    await grid.stop(boxes, "SIGKILL");
    Deno.removeSync(grid.project.file(".ovid/grid"), { recursive: true });
    await run(restores, "restore", "grid.json", name);
    await grid.start(boxes, restores);
    assertEquals((await ask("read")).lines, lines);
  }

  await grid.start(boxes, "old");
  for (let round = 0; globSync(".ovid/**/snapshot-*[0-9]", { cwd }).length < 3; round++) {
    assert(round < 1000, "each box writes a snapshot");
    await ask("fill");
  }
  await t.step(
    "the release restores what today's command has copied from its boxes",
    () => roundTrip("before", "new", "old"),
  );
  await t.step("today's command copies boxes of both releases", async () => {
    await grid.stop([boxes[0]], "SIGTERM");
    await grid.start([boxes[0]], "new");
    await roundTrip("during", "new", "new");
  });
  await t.step(
    "the release's command copies today's boxes",
    () => roundTrip("after", "old", "new"),
  );
});
