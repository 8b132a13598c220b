// The contract's promises about events, on real boxes.

import { realDeployments } from "../deployments.ts";
import { checkEvents } from "../events.ts";
import { Office } from "../offices.ts";

for (const [where, home] of Object.entries(realDeployments)) {
  Deno.test(`contract of events, ${where}, real`, async () => {
    await using office = await Office.open("real", home);
    await checkEvents(office);
  });
}
