// The previous release never reads a record that edits a large field.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { hasCommit, sourcesOf } from "../../e2e/shared/older.ts";
import { ovid, ovidCommand, Running } from "../../e2e/shared/support.ts";
import { MixedGrid } from "../mixed_grid.ts";
import { latestRelease } from "../releases.ts";

const type = "./thread.ts";
const idsUpTo = (length: number) => Array.from({ length }, (_, id) => id);

async function add(agent: string, boxes: string[], count: number) {
  await using client = new AgentClient({ agent, boxes, deadlineMs: 60_000 });
  return (await client.ask({ type: "add", key: "a", count })).ids;
}

/** Whether a journal below a folder has an edit. */
function hasEdit(folder: string): boolean {
  return Deno.readDirSync(folder).some(({ name, isDirectory }) =>
    isDirectory
      ? hasEdit(`${folder}/${name}`)
      : /^journal-\d+$/.test(name) && Deno.readTextFileSync(`${folder}/${name}`).includes("pieces")
  );
}

Deno.test({
  name: `a group records edits only once no replica runs ${latestRelease}`,
  ignore: !hasCommit(latestRelease),
  async fn() {
    const agents = (boxes) => ({ threads: { type, boxes } });
    await using grid = new MixedGrid(await sourcesOf(latestRelease), "large_fields", agents);
    const { boxes, project } = grid;
    const [old, today] = [boxes.slice(0, 1), boxes.slice(1)];
    await grid.start(boxes, "old");
    let length = (await add("threads", boxes, 100)).length;
    const push = async (to: string[]) =>
      assertEquals(await add("threads", to, 1), idsUpTo(++length));
    // The old box restarts last, so that a box of today leads.
    for (const box of [...today, ...old]) {
      await grid.stop([box], "SIGTERM");
      await push(boxes.filter((each) => each !== box));
      await grid.start([box], old.includes(box) ? "old" : "new");
    }
    await push(today);
    assert(!hasEdit(project.path));

    await grid.stop(old, "SIGTERM");
    await grid.start(old, "new");
    while (!hasEdit(project.path)) {
      assert(length < 2000, "the group takes up edits");
      await push(boxes);
    }
    await grid.stop(today.slice(0, 1), "SIGKILL");
    await push(old);
  },
});

for (const sandbox of [false, true]) {
  Deno.test({
    name: `${latestRelease} refuses the data of a box that records edits, with sandbox ${sandbox}`,
    ignore: !hasCommit(latestRelease),
    async fn() {
      const agents = ([box]) => ({ threads: { type, box, sandbox } });
      await using grid = new MixedGrid(await sourcesOf(latestRelease), "large_fields", agents);
      const boxes = grid.boxes.slice(0, 1);
      const cwd = grid.project.path;
      await grid.start(boxes, "old");
      await add("threads", boxes, 100);
      await grid.stop(boxes, "SIGKILL");
      await grid.start(boxes, "new");
      await add("threads", boxes, 1);
      await grid.stop(boxes, "SIGKILL");
      assert(hasEdit(cwd));

      const { command, args: line } = ovidCommand(["box", "grid.json", ...boxes], grid.release);
      {
        await using refusing = new Running([], { cwd, command, line });
        await refusing.until("it refuses the data", () => /have format 8/.test(refusing.stderr));
      }
      if (!sandbox) {
        const dump = ["dump", "grid.json", "threads", "--data", ".ovid/grid"];
        const { stdout, stderr } = await ovid(dump, { cwd });
        assertMatch(stdout + stderr, /\{"id":99\},\{"id":100\}\]/);
      }
      await grid.start(boxes, "new");
      assertEquals(await add("threads", boxes, 1), idsUpTo(102));
    },
  });
}
