// The contract's promises about requests, entities, alarms, durable questions and activities, in the simulator.

import { deployments } from "./deployments.ts";
import { Office } from "./offices.ts";
import { checkServices, upsets } from "./services.ts";
import { verySlow } from "../rigs/slow.ts";

for (const [where, home] of Object.entries(deployments)) {
  const test = "consensus" in home || "shard" in home ? verySlow.test : Deno.test;
  for (const [name, upset] of Object.entries(upsets)) {
    test(`contract of services, ${where}, simulated: through ${name}`, async () => {
      await using office = await Office.open("simulated", home);
      await checkServices(office, [upset]);
    });
  }
}
