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

Deno.test("ovid export says that the first start of a group needs --new", async () => {
  async function said(example: string, ...flags: string[]): Promise<string> {
    using workspace = new Workspace().copy("examples", example);
    const { stderr } = await ovid(["export", "systemd", workspace.file("grid.json"), ...flags]);
    return stderr.replace(/^ovid: keep .*\n/, "");
  }
  const advice = "ovid: for its very first start, export the grid with --new\n";
  assertEquals(await said("gobby"), advice);
  assertEquals(await said("gobby", "--new"), "");
  assertEquals(await said("kvs"), "");
});
