// `ovid sim` of each workflow in examples/.

import { assertEquals } from "@std/assert";
import { searchSize } from "../../rigs/search_size.ts";
import { ovid, projectPath } from "../shared/support.ts";

const runs = searchSize("10", "20");

for (const name of ["saga", "approval", "fan_out", "daily", "assistant"]) {
  Deno.test(`ovid sim passes examples/workflows/${name}, and reaches all its steps`, async () => {
    const grid = projectPath("examples", "workflows", name, "grid.json");
    const { code, stdout } = await ovid(["sim", grid, "1", "--runs", runs, "--jobs", "1"]);
    assertEquals([code, stdout.includes("never reached")], [0, false], stdout);
  });
}
