// The tool that tries mutants, on one small and fixed sample. tests/nightly/ draws large ones.

import { assertEquals } from "@std/assert";
import { assertAllNoticed } from "../rigs/mutants.ts";
import { eventually } from "../eventually.ts";
import { projectPath, Workspace } from "./support.ts";

Deno.test("deno task mutants: the tests of the lease notice every mutant of a sample", () =>
  assertAllNoticed(12, ["--seeds", "0", "--draw", "1", "agents/lease"]));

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
