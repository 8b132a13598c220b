// The examples of each release, unchanged, with today's program.

import { assertEquals } from "@std/assert";
import { ovid, Workspace } from "../../e2e/support.ts";
import { writeExamples } from "../api_examples.ts";
import { releases } from "../releases.ts";

for (const release of releases) {
  Deno.test(`the examples of ${release} pass their checks, simulations and tests`, async () => {
    using workspace = new Workspace();
    const { names, grids } = writeExamples(release, workspace.path);
    const commands = [
      ...grids.map((name) => ["check", name]),
      ...names.filter((name) => /repaired\.json$|^(service|shop)\/grid\.json$/.test(name))
        .map((name) => ["sim", name, "1"]),
      ["test", ...names.filter((name) => name.endsWith("_test.ts"))],
    ];
    for (const args of commands) {
      const { code, stdout, stderr } = await ovid(args, { cwd: workspace.path });
      assertEquals(code, 0, `ovid ${args.join(" ")}\n${stdout}${stderr}`);
    }
  });
}
