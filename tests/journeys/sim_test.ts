// The simulator in the executable, whose runtime has other flags than that of the sources.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { ovid } from "../e2e/support.ts";
import { shelves, unrunOfShelves } from "../rigs/shelves.ts";

Deno.test("ovid sim counts the lines of a service that has no package.json", async () => {
  using folder = shelves();
  const args = ["sim", "grid.json", "1", "--runs", "4", "--without", "all", "--jobs", "2"];
  const { code, stdout, stderr } = await ovid(args, { cwd: folder.path });
  assertEquals(code, 0, stdout + stderr);
  assertStringIncludes(stdout, `6 of 10 lines of handlers ran. Never ran: ${unrunOfShelves}\n`);
});
