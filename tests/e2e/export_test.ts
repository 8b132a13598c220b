// What `ovid export` tells its user. export_change_test.ts runs the exports.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { ovid, Workspace } from "./support.ts";

Deno.test("ovid export kubernetes says what it lacks without --production", async () => {
  using workspace = new Workspace().copy("examples", "gobby");
  const run = (...flags: string[]) =>
    ovid(["export", "kubernetes", workspace.file("grid.json"), ...flags]);
  const plain = await run();
  for (const text of [plain.stdout, plain.stderr]) {
    assertStringIncludes(text, "without --production, one node may get a majority");
  }
  const { stdout, stderr } = await run("--production");
  assert(!(stdout + stderr).includes("--production"), stderr);
});

Deno.test("ovid export says that the first start of a group needs --new", async () => {
  const said = async (...args: string[]) => (await ovid(["export", "systemd", ...args])).stderr;
  const advice = "ovid: for its very first start, export the grid with --new\n";
  assertEquals(await said("examples/gobby/grid.json"), advice);
  assertEquals(await said("examples/gobby/grid.json", "--new"), "");
  assertEquals(await said("examples/kvs/grid.json"), "");
});
