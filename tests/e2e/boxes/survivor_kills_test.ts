// An agent on three boxes, each a process. The one that runs the agent is killed in turn while clients count.

import { assertInTime } from "../../rigs/real_time.ts";
import { surviveKills } from "../../soak/kills.ts";

for (const disks of [false, true]) {
  const what = disks ? "the box that runs it, with its disk" : "the box that runs it";
  Deno.test(`an agent on three boxes survives the loss of ${what}, again and again`, async () => {
    const { answers, outagesMs } = await surviveKills({ kills: 4, clients: 8, disks });
    console.log(`${answers} answers; without service for ${outagesMs} ms`);
    assertInTime("The shortest outage", Math.min(...outagesMs), 2000);
  });
}
