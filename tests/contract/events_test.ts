// The contract's promises about events, in the simulator.

import { deployments } from "./deployments.ts";
import { checkEvents } from "./events.ts";
import { Office } from "./offices.ts";
import { slow } from "../rigs/slow.ts";

for (const [where, home] of Object.entries(deployments)) {
  slow.test(`contract of events, ${where}, simulated`, async () => {
    await using office = await Office.open("simulated", home);
    await checkEvents(office);
  });
}
