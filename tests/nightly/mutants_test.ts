// Samples of the mutants. The usual ones are small and fixed. Those of the night are large, and drawn from its seed.

import { assertEquals } from "@std/assert";
import { protocolPaths, runtimePaths } from "../../tools/mutants/places.ts";
import { projectPath, Workspace } from "../e2e/shared/support.ts";
import { eventually } from "../eventually.ts";
import { assertNoticed } from "../rigs/mutants.ts";
import { searchSize } from "../rigs/search_size.ts";
import { testSeed } from "../rigs/seed.ts";

const isNightly = searchSize(0, 1) === 1;
const draw = ["--draw", `${isNightly ? testSeed : 1}`];

Deno.test("the tests alone notice every mutant of a sample of the protocols", () =>
  assertNoticed(["--seeds", "0", ...draw, ...isNightly ? protocolPaths : ["agents/lease"]], {
    sample: searchSize(12, 600),
  }));

Deno.test("the tests notice enough mutants of the host, of replicated agents and of apply", () =>
  assertNoticed(["--seeds", "0", ...draw, ...runtimePaths], {
    sample: searchSize(24, 100),
    // A fresh sample has survivors: sim/canaries.md has the measurement behind this floor.
    shareMin: isNightly ? 0.45 : 1,
  }));

// It rehearses every scenario and case, which alone takes longer than the usual samples may.
if (isNightly) {
  Deno.test("tests and simulations together notice every mutant of a sample", () =>
    assertNoticed(["--seeds", "20", ...draw, "agents/vr", "agents/lease"], { sample: 40 }));
}

Deno.test("deno task mutants leaves no copy of the project behind when it is interrupted", async () => {
  using workspace = new Workspace();
  const files = () => [...Deno.readDirSync(workspace.path)];
  await using running = new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "tools/mutants/main.ts", "agents/lease"],
    cwd: projectPath(),
    env: { TMPDIR: workspace.path },
    stdout: "null",
  }).spawn();
  await eventually("it to copy the project", () => files().length > 0, 60_000);
  running.kill("SIGINT");
  assertEquals((await running.status).code, 130);
  assertEquals(files(), []);
});
