// The contract's promises about requests, entities, alarms, durable questions and activities, on real boxes.

import { realDeployments } from "../deployments.ts";
import { Office } from "../offices.ts";
import { checkServices, upsets } from "../services.ts";

for (const [where, home] of Object.entries(realDeployments)) {
  Deno.test(`contract of services, ${where}, real: through all upsets`, async () => {
    await using office = await Office.open("real", home);
    await checkServices(office, Object.values(upsets));
  });
}
