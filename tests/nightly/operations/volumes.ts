// A box that starts without its volume, by "A lost disk" in docs/reference/recovery.md.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { apply } from "./changes.ts";
import { checkService } from "./checks.ts";
import { boxesOf, choose, newBox, onBox } from "./grid.ts";
import { remove } from "./machines.ts";
import { agents } from "./model.ts";
import type { Operations, World } from "./world.ts";

/** Draws a box that has the only copy of an agent, beside another box. Moves an agent if the grid has no such box. */
async function drawVictim(world: World): Promise<string> {
  const { machines, random } = world;
  const singles = agents.flatMap((agent) => machines.grid[agent].box ?? []);
  if (singles.length > 0 && machines.boxes.length > 1) return choose(random, singles);
  const agent = choose(random, agents);
  const box = choose(random, [newBox(), ...singles.length === 0 ? machines.boxes : []]);
  await apply(world, { ...machines.grid, [agent]: onBox(agent, box) });
  return box;
}

/** Starts a box that must not run, and must say why. It waits for its peers, or ends if it has none. */
async function assertRefused({ machines }: World, box: string): Promise<void> {
  await using running = machines.spawnBox(box);
  const isUp = () => running.stderr.includes("up, seed");
  const saysWhy = () => running.stderr.includes("has no data");
  await machines.until("it starts or not", () => isUp() || saysWhy());
  assert(!isUp(), `${box} has started without its data:\n${running.stderr}`);
}

/** All boxes but one lose their volumes, and a script still has --new. */
async function lingerOnEmptyDisks(world: World): Promise<void> {
  const { machines, load, random, report } = world;
  const survivor = choose(random, machines.grid.users.boxes ?? [machines.grid.users.box]);
  const emptied = machines.boxes.filter((box) => box !== survivor);
  await load.stop();
  report(`all boxes start with --new, and only ${survivor} has its volume`);
  await machines.stopBoxes("SIGKILL");
  const refused = await machines.spawnBox(survivor, "--new").end();
  assertEquals(refused.code, 2, refused.stderr);
  const volumeOf = (box: string) => machines.path(box, "volume");
  for (const box of emptied) Deno.renameSync(machines.dataOf(box), volumeOf(box));
  for (const box of emptied) machines.start(box, "--new");
  for (const box of emptied) {
    const log = () => machines.processOf(box).stderr;
    await machines.until(
      `${box} waits or not`,
      () => /a new grid begins once|up, seed/.test(log()),
    );
    const keepsData = agents.some((agent) =>
      boxesOf({ [agent]: machines.grid[agent] }).includes(box)
    );
    assertEquals(log().includes("up, seed"), !keepsData, log());
  }
  for (const box of emptied) {
    await machines.stop(box, "SIGKILL");
    remove(machines.dataOf(box));
    Deno.renameSync(volumeOf(box), machines.dataOf(box));
  }
  for (const box of machines.boxes) machines.start(box);
  await machines.healthy();
  load.start();
}

/** No other box runs, as in a grid of one box, or after a power cut. */
async function startAlone(world: World, mistake: "unmounted" | "forgotten"): Promise<void> {
  const { machines, load, random, report } = world;
  const singles = agents.flatMap((agent) => machines.grid[agent].box ?? []);
  const box = singles.length > 0 ? choose(random, singles) : await drawVictim(world);
  await load.stop();
  report(`${box} starts alone, and its volume is ${mistake}`);
  await machines.stopBoxes("SIGKILL");
  const [usual, volume] = [machines.dataOf(box), machines.path(box, "volume")];
  Deno.renameSync(usual, volume);
  if (mistake === "forgotten") {
    machines.start(box, "--data", volume);
    await machines.processOf(box).up();
    await machines.stop(box, "SIGTERM");
  }
  await assertRefused(world, box);
  remove(usual);
  Deno.renameSync(volume, usual);
  for (const each of machines.boxes) machines.start(each);
  await machines.healthy();
  load.start();
}

/** The load is off meanwhile, since the agent refuses it. */
async function unmountVolume(world: World): Promise<void> {
  const { machines, load, report } = world;
  const box = await drawVictim(world);
  await load.stop();
  await checkService(world);
  report(`${box} starts without its volume, beside the other boxes`);
  await machines.stop(box, "SIGKILL");
  const volume = machines.path(box, ".ovid");
  Deno.renameSync(volume, `${volume}-unmounted`);
  machines.start(box);
  await machines.processOf(box).up();

  const lost = agents.filter((agent) => machines.grid[agent].box === box);
  const isNamed = (text: string) =>
    lost.every((agent) => new RegExp(`has lost the data of [\\w, ]*${agent}`).test(text));
  await machines.until("the box logs its loss", () => isNamed(machines.processOf(box).stderr));
  await machines.ready(box);
  const { code, stdout, stderr } = await machines.attempt("status", "grid.json");
  assertEquals(code, 1, "the exit code of ovid status");
  assert(isNamed(stdout + stderr), `ovid status names ${lost}:\n${stdout}${stderr}`);
  assertStringIncludes(stdout + stderr, "--drop-lost");

  await machines.stop(box, "SIGTERM");
  remove(volume);
  Deno.renameSync(`${volume}-unmounted`, volume);
  machines.start(box);
  await machines.healthy();
  load.start();
}

export const volumes: Operations = {
  unmountVolume: { run: unmountVolume },
  unmountOnlyDisk: { run: (world) => startAlone(world, "unmounted") },
  lingerOnEmptyDisks: { run: lingerOnEmptyDisks },
  forgetDataFlag: { run: (world) => startAlone(world, "forgotten") },
};
