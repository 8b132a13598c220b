// Restores, by docs/operations/backup.md and docs/reference/recovery.md.

import { cpSync } from "node:fs";
import { assertEquals } from "@std/assert";
import { addBox, applyCommand, prepareChange } from "./changes.ts";
import { boxesOf, choose, type Grid, newBox, onBox, redundantBoxes, replacing } from "./grid.ts";
import { folderNameOf, type Machines, remove } from "./machines.ts";
import type { Operations, Point, World } from "./world.ts";

/** Restores on the operator's machine, copies each box's folder to its machine, and starts the boxes. */
async function restore({ machines, load }: World, grid: Grid, ...source: string[]): Promise<void> {
  const isElsewhere = boxesOf(grid).some((box) => !machines.boxes.includes(box));
  for (const box of [...machines.boxes, ...boxesOf(grid)]) remove(machines.path(box));
  // `ovid apply` has linked this folder to that of a box, since both are on one real machine.
  remove(machines.path("operator", ".ovid"));
  machines.grid = grid;
  machines.install("operator");
  await machines.ovid("restore", "grid.json", ...source);
  for (const box of machines.boxes) {
    cpSync(machines.dataOf(box, "operator"), machines.dataOf(box), { recursive: true });
    machines.start(box);
  }
  remove(machines.path("operator", ".ovid"));
  await load.follow(machines.boxes);
  await machines.ovid("release", "grid.json");
  if (!isElsewhere) return;
  await machines.stop("backup", "SIGTERM");
  machines.startBackup();
}

/** The grid that runs, or that of a backup. Unlike the operator's file, it says where the copies of each shard are. */
async function storedGrid(machines: Machines, ...source: string[]): Promise<Grid> {
  return JSON.parse(await machines.ovid("grid", ...source)).agents;
}

/** Collects the folders of stopped boxes, and returns where they are. */
function saveFolders(machines: Machines, boxes: readonly string[]): string {
  remove(machines.path("saved"));
  for (const box of boxes) {
    cpSync(machines.dataOf(box), machines.path("saved", folderNameOf(box)), { recursive: true });
  }
  return machines.path("saved");
}

/** Takes the service and its model back to a point, at its own addresses or at new ones. The load is off. */
export async function restorePoint(world: World, point: Point): Promise<void> {
  const { machines, load, random, report } = world;
  const until = new Date(point.time).toISOString();
  const isMoved = random() < 0.3;
  report(`restore ${until}, from step ${point.step}${isMoved ? ", to new addresses" : ""}`);
  await machines.stopBoxes("SIGKILL");
  const stored = await storedGrid(machines, "../points", "--until", until);
  const grid = isMoved ? boxesOf(stored).reduce(replacing, stored) : stored;
  await restore(world, grid, "../points", "--until", until);
  await load.rewind(point.history, point.time);
}

/** Restores from the boxes' own folders, of which one may be lost. */
async function restoreFolders(world: World): Promise<void> {
  const { machines, load, random, report } = world;
  const lost = choose(random, ["no box", ...redundantBoxes(machines.grid)]);
  report(`the folder of ${lost} is lost`);
  await load.stop();
  await machines.stopBoxes("SIGTERM");
  const saved = saveFolders(machines, machines.boxes.filter((box) => box !== lost));
  await restore(world, await storedGrid(machines, saved), saved);
  load.start();
}

/** "A change that cannot end": the groups get another box, and an agent moves to a machine that is lost for good. */
async function giveUpChange(world: World): Promise<void> {
  const { machines, load, random, report } = world;
  const agent = choose(random, ["users", "accounts"] as const);
  const lost = newBox();
  // A call could wait for the lost machine, and the model would not know its outcome.
  await load.stop();
  prepareChange(world, { ...addBox(machines.grid), [agent]: onBox(agent, lost) });
  const survivors = machines.running.filter((box) => box !== lost);
  const logs = survivors.map((box) => machines.followLog(box));
  const applying = machines.spawn(applyCommand);
  await Promise.race(logs.map((logged) => logged(/step 1 of/)));
  report(`${lost} is lost for good`);
  await machines.stop(lost, "SIGKILL");
  await Promise.all(logs.map((logged) => logged(/copy the data of/)));
  await applying[Symbol.asyncDispose]();
  const { stdout } = await machines.attempt(...applyCommand, "--json", "--timeout", "4000");
  assertEquals(JSON.parse(stdout).outcome, "unfinished", stdout);
  const old = await storedGrid(machines, "grid.json");
  await machines.stopBoxes("SIGTERM");
  await restore(world, old, saveFolders(machines, survivors), "--from-survivor");
  load.start();
}

export const restores: Operations = {
  restorePoint: {
    isPossible: (_, points) => points.length > 0,
    async run(world) {
      await world.load.stop();
      await restorePoint(world, choose(world.random, world.points));
      world.load.start();
    },
  },
  restoreFolders: { run: restoreFolders },
  giveUpChange: { run: giveUpChange },
};
