// Continuous backups of grids in which boxes lose their disks.

import { assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { join } from "@std/path";
import { defineAgent } from "ovid";
import { AgentClient } from "ovid/client";
import { applyGrid, backupGrid, loadGrid, restoreGrid, type RunningBox, startBox } from "ovid/grid";
import members from "../../../examples/embedded/members.ts";
import { freePorts } from "../../../tests/ports.ts";
import { temporary } from "../../../tests/rigs/embedded.ts";
import { dataFolder, gridFolder } from "../../folders.ts";

const ticker = defineAgent({
  type: "ticker",
  protocol: {},
  timers: ["tick"],
  on: {},
  onTimer: { tick() {} },
});

/** The first box never loses its disk, so the grid keeps its id. The agent `club` is on the others. */
async function clubOn(count: number, more = {}) {
  const folder = temporary();
  const boxes = freePorts(count + 1).map((port) => `127.0.0.1:${port}`);
  const load = (place: object) => {
    const agents = {
      other: { type: "members", box: boxes[0] },
      club: { type: "members", ...place, ...more },
    };
    return loadGrid(folder.file("grid.json"), {
      definitions: [members, ticker],
      content: { agents },
    });
  };
  let loaded = await load(count === 1 ? { box: boxes[1] } : { boxes: boxes.slice(1) });
  const running: RunningBox[] = [];
  const stop = (indexes: Iterable<number>) =>
    Promise.all(Array.from(indexes, (at) => running[at].stop()));
  const start = async (indexes: Iterable<number>, isNew = false) => {
    await Promise.all(
      Array.from(indexes, async (at) => running[at] = await startBox(loaded, boxes[at], { isNew })),
    );
  };
  await start(boxes.keys(), true);
  return {
    async join(name: string) {
      await using client = new AgentClient({ agent: "club", boxes, deadlineMs: 30_000 });
      return (await client.ask({ type: "join", name })).names;
    },
    async empty(indexes: number[], { isNew = false, files = /./ } = {}) {
      await stop(indexes);
      for (const at of indexes) {
        const journal = join(dataFolder(loaded.path, boxes[at]), "journal");
        for (const { name } of [...Deno.readDirSync(journal)]) {
          if (files.test(name)) Deno.removeSync(join(journal, name));
        }
      }
      await start(indexes, isNew);
    },
    async moveToNewBox() {
      boxes.push(`127.0.0.1:${freePorts(1)[0]}`);
      loaded = await load({ box: boxes.at(-1) });
      await start([boxes.length - 1]);
      await applyGrid(loaded);
    },
    /** Resolves to "saved", or to what the backup says of lost data. */
    async backUp(name = "backup"): Promise<string> {
      const ended = new AbortController();
      await backupGrid(loaded, folder.file(name), {
        everyMs: 100,
        signal: AbortSignal.any([ended.signal, AbortSignal.timeout(90_000)]),
        onPoint: () => ended.abort("saved"),
        onProgress: (text) => text.includes("empty disk") && ended.abort(text),
      });
      return ended.signal.reason;
    },
    async restore() {
      await stop(boxes.keys());
      Deno.removeSync(gridFolder(loaded.path), { recursive: true });
      await restoreGrid(loaded, folder.file("backup"));
      await start(boxes.keys());
    },
    async [Symbol.asyncDispose]() {
      await stop(boxes.keys());
      folder[Symbol.dispose]();
    },
  };
}

Deno.test("a backup adds no point of an emptied agent until a restore, but a new folder does", async () => {
  await using grid = await clubOn(1);
  await grid.join("before");
  assertEquals(await grid.backUp(), "saved");
  await grid.empty([1], { files: /^(journal|snapshot|store)-/ });
  await assertRejects(() => grid.join("meanwhile"), Error, "has lost its data");
  assertStringIncludes(await grid.backUp(), "Cannot back up club:");
  assertEquals(await grid.backUp("new"), "saved");
  await grid.restore();
  assertEquals(await grid.join("after"), ["before", "after"]);
  assertEquals(await grid.backUp(), "saved");
});

Deno.test("a backup follows an agent to a new box, and notices the loss of that disk", async () => {
  await using grid = await clubOn(1);
  await grid.join("before");
  assertEquals(await grid.backUp(), "saved");
  await grid.moveToNewBox();
  assertEquals(await grid.backUp(), "saved");
  await grid.empty([2]);
  assertStringIncludes(await grid.backUp(), "Cannot back up club:");
});

Deno.test("a backup does without one replica's disk, but not without its group's", async () => {
  await using grid = await clubOn(3, { shard: { by: "name", into: 2 } });
  await grid.join("before");
  assertEquals(await grid.backUp(), "saved");
  await grid.empty([3]);
  assertEquals(await grid.backUp(), "saved");
  await grid.empty([2, 3]);
  assertStringIncludes(await grid.backUp(), "club (shard 1 of 2), club (shard 2 of 2):");
  await grid.empty([1, 2, 3], { isNew: true });
  assertStringIncludes(await grid.backUp(), "club (shard 1 of 2), club (shard 2 of 2):");
});

Deno.test("a backup goes on after the loss of a disk on which no agent has stored anything", async () => {
  await using club = await clubOn(1, { type: "ticker" });
  assertEquals(await club.backUp(), "saved");
  await club.empty([1]);
  assertEquals(await club.backUp(), "saved");
});
