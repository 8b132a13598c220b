// The simulator in the executable, whose runtime has other flags than that of the sources.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { toFileUrl } from "@std/path";
import { browserTest, withPage } from "../e2e/shared/browser.ts";
import { ovid } from "../e2e/shared/support.ts";
import { shelves, unrunOfShelves } from "../rigs/shelves.ts";

Deno.test("ovid sim counts the lines of a service that has no package.json", async () => {
  using folder = shelves();
  const args = ["sim", "grid.json", "1", "--runs", "4", "--without", "all", "--jobs", "2"];
  const { code, stdout, stderr } = await ovid(args, { cwd: folder.path });
  assertEquals(code, 0, stdout + stderr);
  assertStringIncludes(stdout, `6 of 10 lines of handlers ran. Never ran: ${unrunOfShelves}\n`);
});

// The executable's chunks bring more modules into the page than the sources do.
browserTest("ovid play writes a page that runs a service, with the hash of ovid sim", async () => {
  using folder = shelves();
  const played = await ovid(["play", "grid.json", "--file", "page.html"], { cwd: folder.path });
  assertEquals(played.code, 0, played.stderr);
  const { stdout } = await ovid(["sim", "grid.json", "1"], { cwd: folder.path });
  await withPage(toFileUrl(folder.file("page.html")).href, async (page) => {
    const hash = await page.evaluate(() => globalThis.ovid.run("grid.json", 1).hash);
    assertStringIncludes(stdout, hash);
  });
});
