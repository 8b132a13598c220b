// Compares the loader with tsx on drawn projects.
// `deno run -A tests/loader/search.ts [--from SEED] [--seeds N]`; `--write SEED` only writes that project.

import { parseArgs } from "@std/cli/parse-args";
import { Project } from "../e2e/shared/packages_support.ts";
import { batchesOf, compare, installTsx, writeProject } from "./compare.ts";

const { from = 1, seeds = 100, write } = parseArgs(Deno.args);
if (write !== undefined) {
  const folder = new Project();
  writeProject(folder, write);
  console.log(folder.path);
  Deno.exit(0);
}
using tsx = await installTsx();
let [compared, different] = [0, 0];
for (const batch of batchesOf(from, seeds)) {
  const found = await compare(tsx, batch);
  for (const line of found.skipped) console.log(`tsx cannot run ${line}`);
  for (const line of found.differences) console.log(line);
  compared += found.compared;
  different += found.differences.length;
  console.log(`${batch.at(-1) - from + 1} drawn, ${compared} compared, ${different} different`);
}
Deno.exitCode = different > 0 ? 1 : 0;
