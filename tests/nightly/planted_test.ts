// Generated clients find the bugs that are planted in two services, and raise no false alarm without them.
// The services, their bugs and the labels are model-written. The bugs were listed before any was simulated.

import { assertMatch, assertRejects } from "@std/assert";
import { simulate, SimulationError } from "../../sim/mod.ts";
import { crowdfunding, crowdfundingBugs } from "./planted/crowdfunding.ts";
import { library, libraryBugs } from "./planted/library.ts";

const options = { runs: 100, shrink: false };

for (const [gridWith, bugs] of [[library, libraryBugs], [crowdfunding, crowdfundingBugs]]) {
  Deno.test(`${gridWith.name}: the correct service passes`, async () => {
    await simulate(gridWith(), options);
  });

  for (const [bug, says] of Object.entries(bugs)) {
    Deno.test(`${gridWith.name}: clients find that ${bug}`, async () => {
      const found = await assertRejects(() => simulate(gridWith(bug), options), SimulationError);
      assertMatch(found.failure, says);
      console.log(`${bug}: seed ${found.seed}`);
    });
  }
}
