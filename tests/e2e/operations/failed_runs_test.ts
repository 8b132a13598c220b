// Failed runs in the log, the status and the page of a real box, also after its restart.

import { assertEquals, assertMatch, assertNotMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { browserTest, withPage } from "../shared/browser.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const sale = `import { defineWorkflow, NonRetryableError } from "ovid"; import { z } from "zod";
export default defineWorkflow({
  type: "sale", input: z.int(), output: z.null(),
  *run(flow, number) {
    if (number < 2) yield* flow.sleep(3600000);
    if (number < 5) throw new NonRetryableError("sold out");
    return null;
  },
});`;

async function sell(box: string, count: number): Promise<void> {
  await using client = new AgentClient({ agent: "sales", boxes: [box], deadlineMs: 60_000 });
  const numbers = Array.from({ length: count }).keys();
  await Promise.all(Array.from({ length: 50 }, async () => {
    for (const input of numbers) await client.ask({ type: "start", key: `s${input}`, input });
  }));
}

async function assertStatus(grid: string): Promise<void> {
  const { code, stdout } = await ovid(["status", grid, "--strict", "--wait", "60000"]);
  assertEquals(code, 0, stdout);
  assertMatch(stdout, /runs \(2 running, 1495 done, 3 failed\), 2 alarms \(next at/);
  assertMatch(stdout, /^sales has 3 failed runs: see .* sales --where status=failed$/m);
  assertNotMatch(stdout, /warning/);
}

browserTest("failed runs are seen, and change no exit code", async () => {
  using workspace = new Workspace();
  const box = `127.0.0.1:${freePorts(1)[0]}`;
  const grid = workspace.file("grid.json");
  Deno.writeTextFileSync(grid, JSON.stringify({ sales: { type: "./sale.ts", box } }));
  Deno.writeTextFileSync(workspace.file("sale.ts"), sale);
  {
    await using first = new Running(["box", grid]);
    await sell(box, 1500);
    await assertStatus(grid);
    await first.until(
      "three lines",
      () => first.stderr.match(/workflow\.failed .*sold out/g)?.length === 3,
    );
  }
  await using _second = new Running(["box", grid]);
  await using watch = new Running(["watch", grid]);
  const address = await watch.until("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
  await withPage(address, async (page) => {
    await page.locator("header.fine", { hasText: "3 failed runs" }).waitFor();
    await page.locator('[data-column="Done"]', { hasText: "1,495" }).waitFor();
    await page.locator('[data-column="Failed"] a').click();
    await page.getByRole("link", { name: "s4", exact: true }).waitFor();
  });
  await assertStatus(grid);
});
