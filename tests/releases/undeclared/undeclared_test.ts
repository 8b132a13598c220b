// Pending work keeps the fields that no schema declares, although today's agents drop such fields
// from new messages. If a test here fails, do not write the archives again: users have such data.

import { assertEquals, assertRejects } from "@std/assert";
import { slow, verySlow } from "../../rigs/slow.ts";
import { archiveNames, readArchive } from "../data_archive.ts";
import type { SiteArchive } from "../service/archive.ts";
import { Site } from "../service/site.ts";
import { tierOfArchive } from "../tiers.ts";
import { edit } from "../workflows/check.ts";
import { checkStoredValues, checkWorkEnds, type Service } from "./check.ts";

/** Starts the boxes at one of the archive's two times of day, runs a check, and stops the boxes. */
async function run(
  site: Site<SiteArchive>,
  start: 0 | 1,
  check: (service: Service) => Promise<void>,
): Promise<void> {
  site.setDate(site.archive.starts[start]);
  await using running = await site.start(-1);
  await check({ folder: site.folder, clientOf: running.clientOf });
  assertEquals(running.errors, []);
}

for (const name of archiveNames("").filter((name) => name.includes("_undeclared_"))) {
  const tier = tierOfArchive(name, { slow, verySlow });

  tier.test(`the pending work of ${name} ends with its undeclared fields`, async () => {
    using site = new Site<SiteArchive>(readArchive(name));
    await site.restoreIfBackup();
    await run(site, 0, checkStoredValues);
    await run(site, 1, checkWorkEnds);
  });
}

const canaries = [
  ["an activity", "activities.ts", "{ input, ", "{ input: { name: input.name }, ", "the attempts"],
  ["a question", "order.ts", "ticket, question }", "ticket, question: {} }", "were told"],
  ["a run", "trip.ts", "booked, answer,", "booked, answer: {},", "the end of the run"],
] as const;

for (const [what, file, old, text, message] of canaries) {
  slow.test(`canary: the check fails if ${what} loses a field`, async () => {
    using site = new Site<SiteArchive>(readArchive("0.6.0_undeclared_one_journal"));
    edit(site.folder, file, old, text);
    await assertRejects(() => run(site, 1, checkWorkEnds), Error, message);
  });
}
