// The data of an agent that was taken out of the grid file by hand, while its box goes on writing snapshots.

import { assert, assertStringIncludes } from "@std/assert";
import { gridFolder } from "../../../admin/folders.ts";
import { AgentClient } from "../../../client/agent_client.ts";
import { eventually } from "../../eventually.ts";
import { forEach, Tabs } from "./tabs.ts";
import { freeBoxes, RealBoxes } from "../shared/real_boxes.ts";

Deno.test("a replica copies its store beside kept data, which outlast kill -9 and a restore", async () => {
  await using tabs = new Tabs(100_000);
  const [box] = tabs.boxes;
  await using boxes = new RealBoxes({ grid: tabs.grid, boxes: [...tabs.boxes, ...freeBoxes(1)] });
  const group = { type: "./tab.ts", boxes: boxes.addresses };
  const whole = { group, tabs: { type: "./tab.ts", box } };
  await using client = new AgentClient({
    agent: "group",
    boxes: boxes.addresses,
    deadlineMs: 60_000,
  });
  const text = "x".repeat(20_000);
  const grow = (count: number) =>
    forEach(count, (index) => client.ask({ type: "add", key: `k${index % 50}`, text }));
  const snapshots = () => boxes.filesOf(box, /^snapshot-\d+$/);
  async function start(grid: object, ...flags: string[]): Promise<void> {
    Deno.writeTextFileSync(tabs.grid, JSON.stringify(grid));
    boxes.startBoxes(...flags);
    await boxes.whole();
  }

  await start(whole, "--new");
  await tabs.fill(20);
  await eventually("a snapshot names the store", async () => {
    await tabs.add("k0");
    await grow(100);
    return snapshots().length > 0;
  });
  await tabs.add("late");
  await boxes.stopAll("SIGKILL");

  const check = (folder: string) =>
    boxes.fine("check", tabs.grid, "--data", folder, "--run-plugins");
  const [records] = /tabs can read its data, [1-9].*/.exec(await check(gridFolder(tabs.grid))) ??
    [];
  assert(records !== undefined, "the agent has records beside its store");

  await start({ group });
  await boxes.stop(box, "SIGKILL");
  for (const file of boxes.filesOf(box, /^store-group/)) Deno.removeSync(file);
  const before = snapshots().join();
  const copying = boxes.startBox(box, "--debug");
  await eventually("the replica has its copy", () => copying.stderr.includes("store.copied"));
  await boxes.whole();
  assertStringIncludes(copying.stderr, "keeps the data of tabs");
  await eventually("the snapshot is replaced", () => !snapshots().includes(before));
  const backup = tabs.workspace.file("backup");
  await boxes.fine("backup", tabs.grid, backup);
  await boxes.stopAll("SIGKILL");

  await start(whole);
  await tabs.verify();
  await boxes.stopAll("SIGKILL");

  assertStringIncludes(
    await check(backup),
    records,
  );
  Deno.removeSync(gridFolder(tabs.grid), { recursive: true });
  await boxes.fine("restore", tabs.grid, backup);
  await start(whole);
  await tabs.verify();
});
