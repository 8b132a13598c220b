// Backups of grids in which a box is down or slow.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { defineAgent } from "ovid";
import { GobbyClient, GroupClient } from "ovid/client";
import { backupGrid, loadGrid, restoreGrid, type RunningBox, startBox } from "ovid/grid";
import { z } from "zod";
import { freePorts } from "../../../tests/ports.ts";
import { assertCode, temporary } from "../../../tests/rigs/embedded.ts";
import { BackupSession } from "../../../box/operator/backup/session.ts";
import { gridFolder } from "../../folders.ts";

const protocol = { ping: z.object({}), pong: z.object({}) };
const definitions = [
  defineAgent({ type: "plain", protocol, on: {} }),
  defineAgent({ type: "keeper", protocol, on: {}, durable: z.object({ n: z.int().default(0) }) }),
  defineAgent({ type: "waker", protocol, on: {}, timers: ["ring"], onTimer: { ring() {} } }),
  defineAgent({ type: "asker", protocol, on: {}, asks: { ping: "pong" }, onAnswer: { ping() {} } }),
];

async function gridOf(agentsOn: (boxes: string[]) => object) {
  const folder = temporary();
  const boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
  const content = { agents: agentsOn(boxes) };
  const loaded = await loadGrid(folder.file("grid.json"), { definitions, content });
  const running: RunningBox[] = [];
  const stop = (...indexes: number[]) => Promise.all(indexes.map((at) => running[at]?.stop()));
  return {
    boxes,
    stop,
    async start(indexes: number[], isNew = false) {
      await Promise.all(
        indexes.map(async (at) => running[at] = await startBox(loaded, boxes[at], { isNew })),
      );
    },
    backUp: (waitMs = 60_000) => backupGrid(loaded, folder.file("backup"), { waitMs }),
    async restore() {
      await stop(0, 1, 2);
      // No box may take these for the data of a renamed grid file, even if the backup has none for it.
      Deno.renameSync(gridFolder(loaded.path), folder.file(".ovid/before"));
      return (await restoreGrid(loaded, folder.file("backup"))).warnings;
    },
    async [Symbol.asyncDispose]() {
      await stop(0, 1, 2);
      folder[Symbol.dispose]();
    },
  };
}

Deno.test("backupGrid() needs the box of an agent that may have alarms or durable questions", async () => {
  for (const type of ["waker", "asker", "plain"]) {
    await using grid = await gridOf(([a, b]) => (
      { first: { type: "keeper", box: a }, second: { type, box: b } }
    ));
    await grid.start([0]);
    if (type === "plain") await grid.backUp();
    else {
      const message = await assertCode("backup.failed", () => grid.backUp(0));
      assertStringIncludes(message, "No other box has the data of agent second");
    }
  }
});

Deno.test("Gobby is backed up without a box, and can spare another one after the restore", async () => {
  await using grid = await gridOf((boxes) => ({ locks: { type: "gobby", boxes } }));
  const servers = Object.fromEntries(grid.boxes.map((box, at) => [`locks/s${at + 1}`, box]));
  const connect = () => new GobbyClient({ servers, deadlineMs: 30_000, warn() {} });
  await grid.start([0, 1, 2], true);
  {
    await using client = connect();
    await client.put("colour", "blue");
  }
  await grid.stop(0);
  await grid.backUp();
  assertEquals(await grid.restore(), []);
  await grid.start([0, 1]);
  await using client = connect();
  assertEquals((await client.get("colour"))?.value, "blue");
});

for (const type of ["vr_replica", "paxos_member"]) {
  const replicas = ["r0", "r1", "r2"];
  const machineOn = (founders: string[]) => (boxes: string[]) =>
    Object.fromEntries(
      replicas.map((
        id,
        at,
      ) => [id, { type, box: boxes[at], attrs: { replicas: founders, machine: "kv" } }]),
    );
  const connect = (boxes: string[]) =>
    new GroupClient({
      replicas: Object.fromEntries(replicas.map((id, at) => [id, boxes[at]])),
      deadlineMs: 30_000,
    });

  Deno.test(`a ${type} that a backup lacks is a member after the restore`, async () => {
    await using grid = await gridOf(machineOn(replicas));
    await grid.start([0, 1, 2], true);
    {
      await using client = connect(grid.boxes);
      await client.invoke({ kind: "put", key: "colour", value: "blue" });
    }
    await grid.stop(0);
    await grid.backUp();
    assertEquals(await grid.restore(), []);
    await grid.start([0, 1]);
    await using client = connect(grid.boxes);
    assertEquals((await client.invoke({ kind: "get", key: "colour" })).value, "blue");
  });

  Deno.test(`a restore names the ${type} that must rejoin a group with other members than at first`, async () => {
    await using grid = await gridOf(machineOn(["r0"]));
    await grid.start([0, 1, 2], true);
    {
      await using client = connect(grid.boxes);
      await client.reconfigure(replicas, { epoch: 0 });
      await grid.stop(2);
      await client.invoke({ kind: "put", key: "colour", value: "blue" });
    }
    await grid.backUp();
    assertStringIncludes((await grid.restore()).join(), "no data of r2");
  });
}

Deno.test("backupGrid() lets the other boxes write most of the time while it waits for a slow one", async () => {
  await using grid = await gridOf(([a, b]) => (
    { first: { type: "keeper", box: a }, second: { type: "keeper", box: b } }
  ));
  await grid.start([0, 1]);
  const { hold } = BackupSession.prototype;
  using stack = new DisposableStack();
  stack.defer(() => void (BackupSession.prototype.hold = hold));
  const [times, retried] = [[] as number[], Promise.withResolvers<void>()];
  // The first box that is asked answers only when the backup tries again.
  BackupSession.prototype.hold = async function (input) {
    const count = times.push(performance.now());
    if (count === 3) retried.resolve();
    const answer = await hold.call(this, input);
    if (count === 1) await retried.promise;
    return answer;
  };
  await grid.backUp();
  assert(times[2] - times[0] > 1500, `a hold of 500 ms came again after ${times[2] - times[0]} ms`);
});
