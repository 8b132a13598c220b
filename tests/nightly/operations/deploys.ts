// Deploys of good and of bad code.

import { checkFragileUsers } from "./checks.ts";
import { killAll, loseDisk, userReplicas } from "./faults.ts";
import { choose } from "./grid.ts";
import { fragileUsers, putOf } from "./load.ts";
import type { Release } from "./service/release.ts";
import type { Operations, World } from "./world.ts";

/** docs/changes/schemas_and_code.md, "One box at a time". Some supervisors kill a box where they should stop it. */
async function deploy(
  { machines, random, report }: World,
  change: Partial<Release>,
): Promise<void> {
  const signal = choose(random, ["SIGTERM", "SIGKILL"] as const);
  report(`deploy ${JSON.stringify(change)} with ${signal}`);
  machines.release = { ...machines.release, ...change };
  machines.install("operator");
  for (const box of machines.boxes) {
    await machines.stop(box, signal);
    machines.start(box);
    await machines.ready(box);
  }
}

/** Deploys a flaw, takes the failing users through a copy of their store, failovers and a restart, and deploys a fix. */
async function deployFlaw(world: World, change: Partial<Release>): Promise<void> {
  const { machines, load, random, report } = world;
  async function check(): Promise<void> {
    await load.stop();
    await checkFragileUsers(world);
    load.start();
  }
  // The latest state of this user is then only in the journal.
  await load.call(putOf(fragileUsers[0], fragileUsers[0]));
  load.hasFlaw = true;
  await deploy(world, change);
  await check();
  if (userReplicas(machines.grid).length > 0) {
    const refilled = choose(random, userReplicas(machines.grid));
    await loseDisk(world, refilled);
    await machines.ready(refilled);
    await check();
    for (const box of userReplicas(machines.grid).filter((each) => each !== refilled)) {
      report(`go on without ${box}`);
      await machines.stop(box, "SIGKILL");
      await check();
      machines.start(box);
      await machines.ready(box);
    }
  }
  await killAll(world);
  await check();
  await deploy(world, { flaw: "none" });
  load.hasFlaw = false;
}

export const deploys: Operations = {
  upgrade: { run: (world) => deploy(world, { version: world.machines.release.version + 1 }) },
  reindex: { run: (world) => deploy(world, { bands: world.machines.release.bands + 1 }) },
  badUpgrade: {
    run: (world) =>
      deployFlaw(world, {
        version: world.machines.release.version + 1,
        flaw: choose(world.random, ["upgradeThrows", "upgradeMisfits"] as const),
      }),
  },
  badIndex: {
    run: (world) =>
      deployFlaw(world, { flaw: choose(world.random, ["indexThrows", "indexTooLong"] as const) }),
  },
};
