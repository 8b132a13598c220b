// Cancelling and repairing runs on the page of `ovid watch`: a real browser, and a closed workflow on three boxes.

import { assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import type { Page } from "playwright-core";
import { browserTest, withPage } from "../shared/browser.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { addressOf } from "./console_page.ts";

/** A run that has begun with another `signal` gets stuck. */
const workflow = (signal: string) =>
  `import { defineWorkflow } from "ovid"; import { z } from "zod";
export default defineWorkflow({
  type: "expense",
  input: z.int().nullable(),
  output: z.null(),
  signals: { approve: z.object({}), pay: z.object({}) },
  fromClients: ["start", "status", "pay"],
  *run(flow, timeoutMs) {
    if (timeoutMs !== null) yield* flow.signal("approve", { timeoutMs });
    yield* flow.signal("${signal}");
    return null;
  },
});`;

const viewOf = (key: string) => `#${new URLSearchParams({ view: "entities", agent: "runs", key })}`;

async function repair(page: Page, verb: string, status: string): Promise<void> {
  for (const name of [`${verb} run…`, `${verb} it`]) {
    await page.getByRole("button", { name, exact: true }).click();
  }
  await page.getByText(`The run answered with the status "${status}"`).waitFor();
  await page.getByRole("button", { name: "Cancel run…", exact: true }).waitFor({
    state: "detached",
  });
}

browserTest("ovid watch: cancels and repairs runs, only with --control", async () => {
  await using boxes = new RealBoxes();
  boxes.writeFile(
    "g.json",
    JSON.stringify({ runs: { type: "./flow.ts", boxes: boxes.addresses } }),
  );
  boxes.writeFile("flow.ts", workflow("approve"));
  await using first = boxes.run("box", "g.json", "--new");
  await using client = new AgentClient({
    agent: "runs",
    boxes: boxes.addresses,
    deadlineMs: 60_000,
  });
  for (const key of ["a", "b"]) await client.ask({ type: "start", key, input: null });
  first.kill("SIGTERM");
  await first.end();
  boxes.writeFile("flow.ts", workflow("pay"));
  await using grid = boxes.run("box", "g.json");
  for (const key of ["a", "b"]) await client.ask({ type: "pay", key });
  await client.ask({ type: "start", key: "<b>c", input: 1 });

  const looking = await addressOf(boxes.run("watch", "g.json"));
  const controlling = await addressOf(boxes.run("watch", "g.json", "--control"));
  const body = JSON.stringify({
    type: "repair",
    agent: "runs",
    key: "a",
    repair: "forceCancel",
    idempotencyKey: "1",
  });
  const refused = await fetch(`${looking}ask`, { method: "POST", body });
  assertEquals([refused.status, await refused.text()], [
    403,
    "Cannot repair a run: start ovid watch with --control",
  ]);
  await withPage(looking + viewOf("a"), async (page) => {
    await page.getByText("To cancel or repair the run").waitFor();
    await page.goto(controlling + viewOf("<b>c"));
    await page.getByText("timed out").first().waitFor();
    await page.getByRole("button", { name: "Repair run…" }).click();
    await page.getByLabel("1. signal approve timed out").selectOption("keep");
    await page.getByLabel("2. signal pay").selectOption("redo");
    await page.getByRole("button", { name: "Repair it" }).click();
    await page.getByText('The run answered with the status "running"').waitFor();
    for (
      const [key, verb, status] of [["a", "Repair", "done"], ["b", "Force-cancel", "cancelled"], [
        "<b>c",
        "Cancel",
        "cancelled",
      ]] as const
    ) {
      await page.goto(controlling + viewOf(key));
      await repair(page, verb, status);
    }
  });
  assertMatch(grid.stderr, /operator\.send .*"type":"workflow.repair","key":"a"/);
});
