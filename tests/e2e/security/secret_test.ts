// The secret of a grid whose boxes are started one by one.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import { AgentClient } from "ovid/client";
import { startBox, startGrid } from "ovid/grid";
import { gridFolder } from "../../../admin/folders.ts";
import { exists } from "../../../box/if_there.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { freePorts } from "../shared/support.ts";

const echo = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "echo",
  protocol: { say: z.object({}), said: z.object({}) },
  queries: { say: "said" },
  on: { say: (_, __, ctx) => ctx.answer({ type: "said" }) },
});`;

function writeGrid(site: RealBoxes, type: string): void {
  site.writeFile("echo.ts", echo);
  const agents = site.addresses.map((box, index) => [`a${index}`, { type, box }]);
  site.writeFile(site.grid, Object.fromEntries(agents));
}

const hasSecret = (site: RealBoxes): boolean => exists(join(gridFolder(site.grid), "secret"));

Deno.test("boxes that start one by one share a secret, which only an operator needs", async () => {
  await using site = new RealBoxes({ boxes: 2 });
  writeGrid(site, "./echo.ts");
  site.startBoxes();
  await site.whole();
  await site.fine("work", site.grid, "a1");
  const client = site.adopt(
    new AgentClient({ agent: "a0", boxes: site.addresses.slice(0, 1), deadlineMs: 60_000 }),
  );
  assertEquals((await client.ask({ type: "say" })).type, "said");
  const other = site.run("work", site.grid, "a0", "--insecure");
  assertEquals((await other.end()).code, 1);
  assertMatch(other.stderr, /does not know the secret/);
});

Deno.test("a box with only GoOvid's agents creates a secret only with --secret", async () => {
  await using site = new RealBoxes({ boxes: 1 });
  writeGrid(site, "dummy");
  site.startBoxes();
  await site.up();
  assert(!hasSecret(site));
  await site.stopAll("SIGKILL");
  site.startBoxes("--secret");
  await site.up();
  assert(hasSecret(site));
});

Deno.test("a box that cannot write the secret refuses to start", async () => {
  await using site = new RealBoxes({ boxes: 1 });
  writeGrid(site, "./echo.ts");
  site.writeFile(".ovid", "a file in place of the folder");
  const [box] = site.startBoxes("--data", "data");
  assertEquals((await box?.end())?.code, 1);
  assertMatch(site.logs, /Cannot write the grid's secret in .*Let this user write to/);
});

Deno.test("boxes that --at moves on loopback keep their secret", async () => {
  await using site = new RealBoxes({ boxes: 2 });
  writeGrid(site, "./echo.ts");
  const ports = freePorts(2);
  const at = `--at=${site.addresses.map((box, index) => `${box}=localhost:${ports[index]}`)}`;
  site.startBoxes(at);
  await site.fine("status", site.grid, at, "--wait=60000");
  await site.fine("work", site.grid, "a1", at);
  const other = site.run("work", site.grid, "a0", at, "--insecure");
  assertEquals((await other.end()).code, 1);
  assertMatch(other.stderr, /does not know the secret/);
});

Deno.test("startBox() and startGrid() keep out an operator without the secret", async () => {
  await using site = new RealBoxes({ boxes: 1 });
  writeGrid(site, "./echo.ts");
  const file = site.workspace.file("grid.json");
  await using test = await startGrid(file);
  assert(!hasSecret(site));
  await using _embedded = await startBox(file, site.addresses[0] ?? "");
  assert(hasSecret(site));
  for (const flags of [[], [`--at=${test.boxes[0]}=${test.address(test.boxes[0] ?? "")}`]]) {
    const other = site.run("work", site.grid, "a0", "--insecure", ...flags);
    assertEquals((await other.end()).code, 1);
    assertMatch(other.stderr, /does not know the secret/);
  }
});
