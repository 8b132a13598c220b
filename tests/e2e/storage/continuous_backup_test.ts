// `ovid backup --every` on real boxes, through their restarts and its own.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { listPoints } from "../../../admin/backup/list.ts";
import { chainsIn, pathOf } from "../../../admin/backup/pieces.ts";
import { isContinuous, pointsOf } from "../../../admin/backup/points.ts";
import { gridFolder } from "../../../admin/folders.ts";
import { seededRandom } from "../../../core/random.ts";
import { eventually } from "../../eventually.ts";
import { freePorts, type Running } from "../shared/support.ts";
import { forEach, Tabs } from "./tabs.ts";

async function kill(...all: Running[]) {
  for (const each of all) each.kill("SIGKILL");
  for (const each of all) await each.end();
}

/** The first point that has all writes so far. */
async function nextPoint(folder: string, backup: Running) {
  const now = Date.now();
  const find = () =>
    isContinuous(folder) ? pointsOf(chainsIn(folder)).find(({ time }) => time > now) : undefined;
  await eventually("there is a new point", () => find() !== undefined, 120_000).catch((cause) => {
    throw new Error(backup.stderr, { cause });
  });
  return find();
}

const sizeOf = async (folder: string) =>
  (await listPoints(folder)).points.reduce((sum, { bytes }) => sum + bytes, 0);

for (const consensus of ["vr", "paxos"]) {
  Deno.test(`a continuous backup adds only what is new, also after a failover and its own kill (${consensus})`, async () => {
    await using tabs = new Tabs(10_000);
    const { boxes, grid } = tabs;
    boxes.splice(0, Infinity, ...freePorts(3).map((port) => `127.0.0.1:${port}`));
    tabs.writeGrid({ box: undefined, boxes, consensus });
    const start = (...flags: string[]) => boxes.map((box) => tabs.run("box", grid, box, ...flags));
    let running = start("--new");
    const random = seededRandom(1n);
    // Texts that cannot be compressed make the size of the folder count.
    await forEach(400, async (index) => {
      const text = Uint8Array.from({ length: 7500 }, () => 256 * random()).toBase64();
      await tabs.client.ask({ type: "add", key: `k${index}`, text });
      tabs.counts.set(`k${index}`, 1);
    });
    await tabs.ovid(0, "status", grid, "--wait", "120000");
    await tabs.ovid(0, "compact", grid);
    const folder = tabs.workspace.file("backup");
    const backUp = () => tabs.run("backup", grid, folder, "--every", "300");
    let backup = backUp();
    const early = await nextPoint(folder, backup);
    const [earlyCounts, full] = [new Map(tabs.counts), await sizeOf(folder)];
    assert(full > 3e6 && full < 5e6, `4 MB of entities take ${full} bytes`);
    assertStringIncludes(
      await tabs.ovid(2, "backup", grid, folder, "--every", "1s"),
      "another backup is writing",
    );

    await kill(backup);
    await tabs.add("k1");
    backup = backUp();
    await nextPoint(folder, backup);
    // One of them is the donor.
    for (const index of [0, 1, 2]) {
      await tabs.ovid(0, "status", grid, "--wait", "120000");
      await kill(running[index]);
      await tabs.add(`k${index}`);
      await nextPoint(folder, backup);
      if (index < 2) running[index] = tabs.run("box", grid, boxes[index]);
    }
    backup.kill("SIGTERM");
    assertEquals((await backup.end()).code, 0, backup.stderr);
    const added = await sizeOf(folder) - full;
    assert(added < full / 3, `${added} bytes were added`);

    async function restore(...flags: string[]) {
      await tabs.disconnect();
      await kill(...running);
      Deno.removeSync(gridFolder(grid), { recursive: true });
      await tabs.ovid(0, "restore", grid, folder, ...flags);
      running = start();
      await tabs.verify();
    }
    await restore();
    assertStringIncludes(await tabs.ovid(0, "points", folder, "--verify"), "ovid: verified ");
    const damaged = pathOf(early.chain, chainsIn(folder)[0].pieces.get(early.number + 1));
    Deno.truncateSync(damaged, 20);
    const until = new Date(early.time).toISOString();
    const said = await tabs.ovid(2, "check", grid, "--data", folder, "--run-plugins");
    for (const part of [damaged, until]) assertStringIncludes(said, part);
    await tabs.ovid(0, "check", grid, "--data", folder, "--until", until, "--run-plugins");
    tabs.counts = earlyCounts;
    await restore("--until", until);
  });
}

Deno.test("a continuous backup drops old chains, and keeps a point for the whole time", async () => {
  await using tabs = new Tabs(100);
  const box = await tabs.start();
  await tabs.fill(10);
  const folder = tabs.workspace.file("backup");
  const backup = tabs.run("backup", tabs.grid, folder, "--every", "200", "--keep", "2s");
  const first = await nextPoint(folder, backup);
  await tabs.add("k1");
  await nextPoint(folder, backup);
  await eventually(
    "its chain is gone",
    () => chainsIn(folder)[0]?.name !== first.chain.name,
    60_000,
  );
  assert(pointsOf(chainsIn(folder))[0].time <= Date.now() - 2000);
  await kill(backup, box);
  await tabs.disconnect();
  Deno.removeSync(gridFolder(tabs.grid), { recursive: true });
  const until = new Date(first.time).toISOString();
  assertStringIncludes(
    await tabs.ovid(2, "restore", tabs.grid, folder, "--until", until),
    "is before its first point",
  );
  await tabs.ovid(0, "restore", tabs.grid, folder);
  await tabs.start();
  await tabs.verify();
});

Deno.test("a continuous backup begins a new chain when its full copy is removed", async () => {
  await using tabs = new Tabs(100);
  await tabs.start();
  await tabs.fill(10);
  const folder = tabs.workspace.file("backup");
  const backup = tabs.run("backup", tabs.grid, folder, "--every", "200");
  const { chain } = await nextPoint(folder, backup);
  Deno.removeSync(pathOf(chain, chain.pieces.get(1)));
  await eventually("it says so", () => backup.stderr.includes("00000001 is missing"), 60_000);
  assert((await nextPoint(folder, backup)).chain.name > chain.name);
  await tabs.ovid(0, "check", tabs.grid, "--data", folder, "--run-plugins");
});
