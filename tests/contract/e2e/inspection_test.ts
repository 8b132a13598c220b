// The contract's promises about indexes, lists, and actions on pending work, on real boxes.

import { realDeployments } from "../deployments.ts";
import { inspectionRows } from "../inspection.ts";
import { Office } from "../offices.ts";
import { checkServices, upsets } from "../services.ts";

for (const [where, home] of Object.entries(realDeployments)) {
  Deno.test(`contract of inspection, ${where}, real: through all upsets`, async () => {
    await using office = await Office.open("real", home);
    await checkServices(office, Object.values(upsets), inspectionRows);
  });
}
