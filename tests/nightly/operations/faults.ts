// What happens to machines, and the operator's chores. The grid and the code stay as they are.

import { cpSync, globSync } from "node:fs";
import { join } from "@std/path";
import { pause } from "../../../transport/pause.ts";
import { checkDump, checkService } from "./checks.ts";
import { choose, electionTimeoutMs, type Grid, redundantBoxes } from "./grid.ts";
import { patienceMs, remove } from "./machines.ts";
import { agents } from "./model.ts";
import type { Operations, World } from "./world.ts";

export const hasRedundantBox = (grid: Grid): boolean => redundantBoxes(grid).length > 0;

/** The boxes that can lose their disk, and then have many users to fetch. */
export const userReplicas = (grid: Grid): string[] =>
  redundantBoxes(grid).filter((box) => grid.users.boxes?.includes(box));

/** Kills a box, and starts it again before or after the others have replaced its leaders. */
export async function kill({ machines, random, report }: World, box: string): Promise<void> {
  report(`kill ${box}`);
  await machines.stop(box, "SIGKILL");
  await pause(2 * electionTimeoutMs * random());
  machines.start(box);
}

export async function killAll({ machines, report }: World): Promise<void> {
  report("kill all boxes");
  await machines.stopBoxes("SIGKILL");
  for (const box of machines.boxes) machines.start(box);
}

/** docs/reference/recovery.md, "A lost disk". */
export async function loseDisk({ machines, random, report }: World, box: string): Promise<void> {
  const flags = choose(random, [[], ["--new"]]);
  report(`${box} loses its disk${flags.length > 0 ? ", and starts with --new" : ""}`);
  await machines.stop(box, "SIGKILL");
  remove(machines.path(box));
  machines.start(box, ...flags);
}

/** docs/reference/recovery.md, "A folder that was set back". */
async function setFolderBack(world: World): Promise<void> {
  const { machines, random, report } = world;
  const box = choose(random, userReplicas(machines.grid));
  const folder = machines.dataOf(box);
  const copy = join(Deno.makeTempDirSync({ dir: machines.folder }), "copy");
  report(`copy the folder of ${box}, and set it back to that copy`);
  await machines.stop(box, "SIGKILL");
  cpSync(folder, copy, { recursive: true });
  machines.start(box);
  await machines.ready(box);
  await pause(electionTimeoutMs * (1 + random()));
  await machines.stop(box, "SIGKILL");
  remove(folder);
  Deno.renameSync(copy, folder);
  machines.start(box);
  const hasNoticed = () => machines.processOf(box).stderr.includes("its data folder was set back");
  await machines.until("the box notices", hasNoticed);
  await machines.ready(box);
}

async function freeze({ machines, random, report }: World): Promise<void> {
  const box = choose(random, machines.boxes);
  report(`freeze ${box}`);
  machines.processOf(box).kill("SIGSTOP");
  await pause(electionTimeoutMs * (1 + 3 * random()));
  machines.processOf(box).kill("SIGCONT");
}

/** Zeroes the first half of a replica's stores, so that its start meets the damage. */
async function damageStores({ machines, random, report }: World): Promise<void> {
  const box = choose(random, redundantBoxes(machines.grid));
  await machines.ovid("compact", "grid.json");
  await machines.stop(box, "SIGTERM");
  const stores = globSync(join(machines.dataOf(box), "journal", "*.sqlite"));
  report(`damage ${stores.length} stores of ${box}`);
  for (const store of stores) {
    const bytes = Deno.readFileSync(store);
    Deno.writeFileSync(store, bytes.fill(0, 0, bytes.length / 2));
  }
  machines.start(box);
  await machines.ready(box);
}

/** Kills a box that is fetching a store, or one of those that it can fetch it from. */
async function killInRefill(world: World): Promise<void> {
  const { machines, random } = world;
  const box = choose(random, userReplicas(machines.grid));
  const victim = choose(random, [box, ...machines.grid.users.boxes ?? []]);
  // Otherwise the others may still have their whole log, and send that.
  await machines.ovid("compact", "grid.json");
  await loseDisk(world, box);
  await machines.followLog(box)(/users\S* store\.copying/);
  await kill(world, victim);
  await machines.ready(box);
}

/** Kills a box once a single backup has begun to write. The backup must be whole even so. */
async function killInBackup(world: World): Promise<void> {
  const { machines, load, random } = world;
  await load.stop();
  await checkService(world);
  const folder = Deno.makeTempDirSync({ dir: machines.folder });
  const copy = join(folder, "copy");
  const victim = choose(random, machines.boxes);
  const hasBegun = () => [...Deno.readDirSync(folder)].length > 0;
  await Promise.all([
    machines.ovid("backup", "grid.json", copy, "--wait", `${patienceMs}`),
    machines.until("the backup writes", hasBegun).then(() => kill(world, victim)),
  ]);
  for (const agent of agents) await checkDump(world, agent, "--data", copy);
  load.start();
}

async function killBackup({ machines }: World): Promise<void> {
  await machines.stop("backup", "SIGKILL");
  // The backup then resumes from files that the boxes have replaced.
  await machines.ovid("compact", "grid.json");
  machines.startBackup();
}

export const faults: Operations = {
  kill: { run: (world) => kill(world, choose(world.random, world.machines.boxes)) },
  killAll: { run: killAll },
  freeze: { run: freeze },
  loseDisk: {
    isPossible: hasRedundantBox,
    async run(world) {
      const box = choose(world.random, redundantBoxes(world.machines.grid));
      await loseDisk(world, box);
      await world.machines.ready(box);
    },
  },
  setFolderBack: { isPossible: (grid) => userReplicas(grid).length > 0, run: setFolderBack },
  damageStores: { isPossible: hasRedundantBox, run: damageStores },
  killInRefill: { isPossible: (grid) => userReplicas(grid).length > 0, run: killInRefill },
  killInBackup: { run: killInBackup },
  killBackup: { run: killBackup },
  compact: { run: ({ machines }) => machines.ovid("compact", "grid.json") },
};
