// Agents keep the rules that a release has stored for them. If a test here fails, do not write the
// archives again: users have such data.

import { assertEquals, assertRejects } from "@std/assert";
import { archiveNames, readArchive } from "../data_archive.ts";
import type { SiteArchive } from "../service/archive.ts";
import { Site } from "../service/site.ts";
import { isQuick } from "../tiers.ts";
import { slow } from "../../rigs/slow.ts";
import { edit } from "../workflows/check.ts";
import { checkRules } from "./check.ts";

for (const name of archiveNames("").filter((name) => name.includes("_compatibility_"))) {
  const tier = isQuick(name) ? Deno : slow;
  tier.test(`the agents of ${name} keep their rules and their entities`, async () => {
    using site = new Site<SiteArchive>(readArchive(name));
    await site.restoreIfBackup();
    for (const round of [2, 3]) {
      await using running = await site.start(-1);
      await checkRules(running.clientOf, round);
      assertEquals(running.errors, []);
    }
  });
}

Deno.test("canary: the check fails for an agent that gets other rules", async () => {
  using site = new Site<SiteArchive>(readArchive("0.3.0_compatibility_one_journal"));
  edit(site.folder, "grid.json", '"single": {', '"single": { "compatibility": "0.2",');
  await using running = await site.start(-1);
  await assertRejects(() => checkRules(running.clientOf, 2), Error, "the rules of single");
});
