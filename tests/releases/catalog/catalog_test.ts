// The indexes, unique values, queues and ledgers that a release has stored go on, and so does its chain of backups. If a
// test here fails, do not write the archives again: users have such data.

import { assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { globSync, rmSync } from "node:fs";
import { backupGrid, restoreGrid } from "../../../box/mod.ts";
import { slow, verySlow } from "../../rigs/slow.ts";
import { archiveNames, readArchive } from "../data_archive.ts";
import { Site } from "../service/site.ts";
import { tierOfArchive } from "../tiers.ts";
import { edit } from "../workflows/check.ts";
import { addPoint, type CatalogArchive, checkQueues, checkRound, writeRound } from "./catalog.ts";
import type { Round } from "./rounds.ts";

/** Checks the stored data, and adds round 3 to them and to the backup. Returns the time of the new point. */
async function goOn(site: Site<CatalogArchive>): Promise<number> {
  await using running = await site.start(-1);
  await checkRound(running, 2);
  await writeRound(running, 3);
  await checkRound(running, 3);
  const cwd = join(site.folder, "points");
  const chains = globSync("chain-*", { cwd });
  const time = await addPoint((options) =>
    backupGrid(site.gridFile(-1), cwd, { ...running.reach, ...options })
  );
  assertEquals(globSync("chain-*", { cwd }), chains, "the backup continues its chain");
  await checkQueues(site.folder, 3);
  assertEquals(running.errors, []);
  return time;
}

/** Replaces the data by a point of the backup, which must have the writes up to `round`. */
async function checkPoint(site: Site<CatalogArchive>, time: number, round: Round): Promise<void> {
  for (const name of [".ovid", "unblocked"]) {
    rmSync(join(site.folder, name), { recursive: true, force: true });
  }
  Deno.writeTextFileSync(join(site.folder, "published"), "");
  await restoreGrid(site.gridFile(-1), join(site.folder, "points"), { until: new Date(time) });
  await using running = await site.start(-1);
  await checkRound(running, round);
  await checkQueues(site.folder, round);
  assertEquals(running.errors, []);
}

for (const name of archiveNames("").filter((name) => name.includes("_catalog_"))) {
  const tier = tierOfArchive(name, { slow, verySlow });

  tier.test(`${name} and its chain of backups go on, and its points can be restored`, async () => {
    using site = new Site<CatalogArchive>(readArchive(name));
    const [first, second] = site.archive.points;
    const third = await goOn(site);
    await checkPoint(site, second, 2);
    await checkPoint(site, third, 3);
    // Several boxes take seconds for each start.
    if (name.endsWith("_one")) await checkPoint(site, first, 1);
  });
}

const canaries = [
  ["a code that is not unique", /unique: .*/, "a second claim"],
  ["activities without their queues", /queue: .*/, "the order of the queues"],
] as const;

for (const [what, line, message] of canaries) {
  slow.test(`canary: the check fails for ${what}`, async () => {
    using site = new Site<CatalogArchive>(readArchive("0.2.0_catalog_one"));
    edit(site.folder, "products.ts", line, "");
    await assertRejects(() => goOn(site), Error, message);
  });
}

slow.test("canary: the check fails for a point that lacks a round", async () => {
  using site = new Site<CatalogArchive>(readArchive("0.2.0_catalog_one"));
  await assertRejects(() => checkPoint(site, site.archive.points[0], 2), Error, "the list");
});
