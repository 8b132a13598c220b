// A box that starts without its volume, by "A lost disk" in docs/reference/recovery.md.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { apply } from "./changes.ts";
import { checkService } from "./checks.ts";
import { choose, newBox, onBox } from "./grid.ts";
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

/** The load is off meanwhile, since an agent without `recover` would serve it from an empty state. */
async function unmountVolume(world: World): Promise<void> {
  const { machines, load, random, report } = world;
  const box = await drawVictim(world);
  await load.stop();
  await checkService(world);
  const isPeerLate = random() < 0.5;
  report(`${box} starts without its volume, ${isPeerLate ? "before" : "beside"} the other boxes`);
  const others = machines.boxes.filter((each) => each !== box);
  if (isPeerLate) await machines.stopBoxes("SIGKILL");
  else await machines.stop(box, "SIGKILL");
  const volume = machines.path(box, ".ovid");
  Deno.renameSync(volume, `${volume}-unmounted`);
  machines.start(box);
  await machines.processOf(box).up();
  for (const other of isPeerLate ? others : []) machines.start(other);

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

export const volumes: Operations = { unmountVolume: { run: unmountVolume } };
