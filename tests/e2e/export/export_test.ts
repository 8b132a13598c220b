// What `ovid export` tells its user. export_change_test.ts runs the exports.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { ovid, Workspace } from "../shared/support.ts";

Deno.test("ovid export kubernetes says what a small cluster risks, also if it only remembers the flag", async () => {
  using workspace = new Workspace().copy("examples", "gobby");
  const run = (...flags: string[]) =>
    ovid(["export", "kubernetes", workspace.file("grid.json"), "--insecure", ...flags]);
  const risk = "with --small-cluster, one node may get a majority";
  const [given, remembered] = [await run("--small-cluster"), await run()];
  for (const text of [given.stdout, given.stderr, remembered.stdout, remembered.stderr]) {
    assertStringIncludes(text, risk);
  }
  assertStringIncludes(remembered.stderr, "using the earlier export's flags --small-cluster;");
  const { stdout, stderr } = await run("--production");
  assert(!(stdout + stderr).includes(risk), stderr);
});

Deno.test("ovid export has the step ovid init only for boxes that will wait for it", async () => {
  async function withInit(example: string, host = "127.0.0.1"): Promise<string[]> {
    using workspace = new Workspace().copy("examples", example);
    const file = workspace.file("grid.json");
    Deno.writeTextFileSync(file, Deno.readTextFileSync(file).replaceAll("127.0.0.1", host));
    const systems = [];
    for (const system of ["compose", "kubernetes", "systemd"]) {
      const { code, stdout, stderr } = await ovid(["export", system, file, "--insecure"]);
      assertEquals(code, 0, stderr);
      assert(!stdout.includes("--new"), stdout);
      if (/^# .*ovid init/m.test(stdout)) systems.push(system);
    }
    return systems;
  }
  assertEquals(await withInit("gobby", "192.0.2.1"), ["compose", "kubernetes", "systemd"]);
  assertEquals(await withInit("gobby"), ["compose", "kubernetes"]);
  assertEquals(await withInit("kvs"), []);
});
