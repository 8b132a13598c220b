// Real boxes get new code one after another, with snapshots and kills on the way, while clients count.

import { testUpgradeFrom } from "../e2e/upgrade_support.ts";
import { latestRelease } from "../releases/releases.ts";
import { rollUpgrade } from "../soak/rolling/rolling.ts";

testUpgradeFrom(latestRelease);

Deno.test("a plugin is upgraded from version 1 to 2, box by box: no answer is lost", async () => {
  await rollUpgrade({ clients: 4, consensus: "paxos" });
});
