// The secret of a grid whose boxes are started one by one.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { join } from "@std/path";
import { AgentClient } from "ovid/client";
import { gridFolder } from "../../admin/folders.ts";
import { exists } from "../../box/if_there.ts";
import { RealBoxes } from "./real_boxes.ts";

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

Deno.test("a box that cannot write the secret starts, and warns", async () => {
  await using site = new RealBoxes({ boxes: 1 });
  writeGrid(site, "./echo.ts");
  site.writeFile(".ovid", "a file in place of the folder");
  site.startBoxes("--data", "data");
  await site.up();
  assertMatch(site.logs, /the grid has no secret/);
});
