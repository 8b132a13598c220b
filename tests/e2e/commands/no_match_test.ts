// A command whose filter or folder is misspelled has done nothing, and must not pass.

import { assertEquals, assertMatch } from "@std/assert";
import { ovid, Workspace } from "../shared/support.ts";

Deno.test("ovid test fails if --filter matches no test", async () => {
  using folder = new Workspace();
  Deno.writeTextFileSync(folder.file("sum_test.ts"), 'Deno.test("adds", () => {});');
  const run = (filter) => ovid(["test", "--filter", filter], { cwd: folder.path });
  assertEquals((await run("add")).code, 0);
  const { code, stderr } = await run("dads");
  assertEquals(code, 1);
  assertMatch(stderr, /no test with "dads" in its name/);
});

Deno.test("a command fails if --plugins names no folder", async () => {
  for (const words of [["agents"], ["check", "examples/kvs/grid.json"]]) {
    const { code, stderr } = await ovid([...words, "--plugins", "plugnis"]);
    assertEquals(code, 2);
    assertMatch(stderr, /"plugnis" for --plugins: there is no such folder/);
  }
});
