// The grids among the examples of each release load with today's code. e2e/ runs their simulations and tests.

import { assert } from "@std/assert";
import { join } from "@std/path";
import { loadGrid } from "../../box/mod.ts";
import { slow } from "../rigs/slow.ts";
import { writeExamples } from "./api_examples.ts";
import { latestRelease, releases } from "./releases.ts";

for (const release of releases) {
  const tier = release === latestRelease ? Deno : slow;

  tier.test(`the example grids of ${release} load with their plugins`, async () => {
    const folder = Deno.makeTempDirSync({ prefix: "ovid-releases-" });
    try {
      const { grids } = writeExamples(release, folder);
      assert(grids.length > 0);
      for (const name of grids) await loadGrid(join(folder, name));
    } finally {
      Deno.removeSync(folder, { recursive: true });
    }
  });
}
