// Finding and repairing an order on the page of `ovid watch`: a real browser, three boxes and two shards.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { AgentClient } from "ovid/client";
import type { Page } from "playwright-core";
import { eventually } from "../../eventually.ts";
import { browserTest as test, withPage } from "../shared/browser.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";
import { addressOf, assertFits, confirm, follow, press, see } from "./console_page.ts";

/** A failed charge waits an hour, so only the operator repeats it. */
const order = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: { place: z.object({ order: z.string(), customer: z.string(), pays: z.boolean() }), ok: z.object({}) },
  requests: { place: "ok" },
  timers: ["remind"],
  activities: { charge: { input: z.int(), output: z.string(), retryMs: 3600000, retryMsMax: 3600000 } },
  durable: () => ({ status: "new", customer: "" }),
  record: z.record(z.string(), z.string()),
  apply: (durable, fields) => void Object.assign(durable, fields),
  index: ({ status, customer }) => ({ status, customer }),
  on: {
    place(_, { customer, pays }, ctx) {
      if (customer === "") throw new Error("no customer");
      ctx.append({ status: pays ? "paying" : "placed", customer });
      if (pays) ctx.run("charge", 500), ctx.setAlarm("remind", ctx.wallNow + 86400000);
      ctx.answer({ type: "ok" });
    },
  },
  onTimer: { remind: (_, ctx) => ctx.append({ reminded: "yes" }) },
  onResult: { charge: (_, { ok, value }, ctx) => ctx.append(ok ? { status: "paid", receipt: value } : { status: "void" }) },
});`;

const bank = `export default { charge(_, { attempt, key }) {
  if (attempt === 1) throw new Error("the bank says 503: card network down for " + key);
  return "receipt-1";
} };`;

const markup = '<img src=x onerror="throw 1">&amp;#%/';
const oddKey = `${markup}\u202e${"w".repeat(150)}`;
const keyOf = (number: number) => `o-${String(number).padStart(4, "0")}`;

/** 10,000 orders, of which 201 fail to pay. */
async function placeOrders(boxes: string[]): Promise<void> {
  await using client = new AgentClient({ agent: "orders", boxes, deadlineMs: 120_000 });
  await client.ask({ type: "place", order: oddKey, customer: markup, pays: true });
  let placed = 1;
  await Promise.all(Array.from({ length: 200 }, async () => {
    for (let at; (at = placed++) < 10_000;) {
      await client.ask({
        type: "place",
        order: keyOf(at),
        customer: `c${at % 7}`,
        pays: at % 50 === 37,
      });
    }
  }));
}

const colourOf = (page: Page) =>
  page.evaluate("getComputedStyle(document.querySelector('header')).borderLeftColor");
const [red, green] = ["rgb(189, 38, 48)", "rgb(24, 117, 70)"];

async function browse(page: Page): Promise<void> {
  await see(page, "header", "201 work items failing");
  assertEquals(await colourOf(page), red);
  const cells = await page.getByRole("table", { name: "Agents" }).locator("td").allTextContents();
  assertEquals(cells, ["work is failing", "10,000", "402", "201", "0", "0"]);
  await assertFits(page, "health");
  await follow(page, "orders");
  const first = "tbody tr:first-child th";
  await see(page, first, markup);
  await assertFits(page, "entities");
  for (
    const [way, key] of [["Next", "o-0050"], ["Next", "o-0100"], ["Previous", "o-0050"]] as const
  ) {
    await press(page, `${way} page`);
    await see(page, first, key);
  }
  await page.getByLabel("customer").fill("c3");
  await see(page, first, "o-0003");
  await page.getByLabel("Only failing").check();
  await see(page, first, "o-0087");
}

async function findAndRetry(page: Page): Promise<void> {
  await follow(page, "Entities");
  await see(page, "tbody", "o-0001");
  await page.keyboard.type("/o-7137");
  await see(page, "tbody", /^o-7137/);
  await page.keyboard.press("Enter");
  await see(page, ".work", "the bank says 503: card network down for o-7137");
  await see(page, '[aria-label="Alarms"]', /remind.*in 24 h/);
  await assertFits(page, "entity");
  await press(page, "Hold");
  await see(page, "header", "1 work item held");
  await press(page, "Retry…");
  await confirm(page, "Its hold ends");
  await see(page, ".state", '"status": "paid"');
  await press(page, "Fire…");
  await see(page, "dialog", "Fire remind of o-7137?");
  await press(page, "Fire it");
  await see(page, ".state", '"reminded": "yes"');
}

async function resolveAndCancel(page: Page): Promise<void> {
  await follow(page, "200 work items failing");
  await see(page, ".work td", markup);
  await assertFits(page, "failing");
  await press(page, "Cancel all…");
  await see(page, "dialog", "Cancel charge of orders (200 failing items)?");
  // A second press of Enter goes back.
  await page.keyboard.press("Enter");
  await follow(page, markup);
  await page.reload();
  await see(page, "h2", `${markup}\\u202ewww`);
  await press(page, "Resolve…");
  for (const [value, refusal] of [["by hand", "Expected JSON"], ["7", "schema refuses"]] as const) {
    await page.getByLabel("Result, as JSON").fill(value);
    await press(page, "Resolve it");
    await see(page, "dialog", refusal);
  }
  await assertFits(page, "resolve");
  await page.getByLabel("Result, as JSON").fill('"by hand"');
  await press(page, "Resolve it");
  await see(page, ".state", '"receipt": "by hand"');
  await follow(page, "199 work items failing");
  await follow(page, "o-0037");
  await see(page, ".state", "paying");
  await press(page, "Cancel…");
  await press(page, "Cancel it");
  await see(page, ".state", '"status": "void"');
}

async function lookWithoutControl(page: Page, grid: string): Promise<void> {
  await using watch = new Running(["watch", grid]);
  const url = await addressOf(watch);
  await page.goto(`${url}#view=failing`);
  await see(page, "main", "start ovid watch with --control");
  assertEquals(await page.locator("section button").count(), 0);
  const body = JSON.stringify({
    type: "work",
    agent: "orders",
    action: "retry",
    items: [{ work: "1" }],
  });
  const refused = await fetch(`${url}ask`, { method: "POST", body });
  assertEquals([refused.status, await refused.text()], [
    403,
    "Cannot retry work: start ovid watch with --control",
  ]);
  watch.kill("SIGTERM");
  await see(page, "header.failed", "The connection to ovid watch is lost");
  await see(page, "main", "out of date");
  await assertFits(page, "lost");
}

test("ovid watch: finds one of 10,000 orders, shows the bank's error, and repairs it", async () => {
  using workspace = new Workspace();
  const boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
  const orders = {
    type: "./order.ts",
    activities: "./bank.ts",
    boxes,
    shard: { by: "order", into: 2 },
  };
  const grid = workspace.file("grid.json");
  Deno.writeTextFileSync(grid, JSON.stringify({ agents: { orders } }));
  Deno.writeTextFileSync(workspace.file("order.ts"), order);
  Deno.writeTextFileSync(workspace.file("bank.ts"), bank);
  await using running = new Running(["box", grid, "--new"]);
  await using watch = new Running(["watch", grid, "--control"]);
  await placeOrders(boxes);
  const url = await addressOf(watch);
  await withPage(url, async (page) => {
    const traces = new Set<unknown>();
    page.on("request", (request) => request.url().endsWith("/events") && traces.add(request));
    page.on("requestfailed", (request) => traces.delete(request));
    await browse(page);
    await findAndRetry(page);
    await resolveAndCancel(page);
    await lookWithoutControl(page, grid);
    await page.goto(url);
    await follow(page, "198 work items failing");
    await press(page, "Retry all…");
    await confirm(page, "198 failing items");
    await see(page, ".notice", "198 accepted");
    await see(page, "header", "Healthy");
    assertEquals([await colourOf(page), traces.size], [green, 0]);
    assertMatch(running.stderr, /retry.*o-7137.*by/);

    await follow(page, "Messages");
    await see(page, ".box", "runs orders");
    await assertFits(page, "messages");
    assert(traces.size > 0);
    for (const box of boxes) await see(page, '[aria-label="Events"]', `${box} is up`);
    for (const box of boxes.slice(1)) {
      await page.locator(".box", { hasText: box }).click();
      await press(page, "Kill");
      await confirm(page, `Kill box ${box}?`);
    }
    await follow(page, "Cannot reach orders");
    await see(page, "tbody", /unreachable\s*unknown/);
    await assertFits(page, "down");
    await eventually("the trace has ended", () => traces.size === 0);
  });
});

/** One error is a warning, and five in a row are a trouble, on the page as in `ovid status`. */
async function watchErrors(
  page: Page,
  client: AgentClient,
  grid: string,
  box: string,
): Promise<void> {
  const fail = () =>
    assertRejects(() => client.ask({ type: "place", order: "b", customer: "", pays: false }));
  const status = (...flags: string[]) => ovid(["status", grid, ...flags]);
  await follow(page, "Health");
  await see(page, "figure", /failed 0\/s/);
  assertEquals((await status("--strict")).code, 0);
  await fail();
  await see(page, "header.warned", "till has handler errors");
  const warned = await status("--json");
  assertEquals([warned.code, (await status("--strict")).code], [0, 1]);
  assertEquals(JSON.parse(warned.stdout).warnings, [await page.textContent(".note.warned")]);

  for (let more = 0; more < 4; more++) await fail();
  await see(page, "header.failed", "till keeps throwing");
  const failed = await status("--json");
  assertEquals([failed.code, (await status(box, "--ready")).code], [1, 0]);
  assertEquals((await status("--wait", "1")).code, 0);
  assertEquals(JSON.parse(failed.stdout).troubles, [await page.textContent(".note.failed")]);

  await page.getByLabel("Plotted agent").selectOption("till");
  await page.reload();
  await page.getByRole("img", { name: /^Errors over time, at most (?!0\/s)/ }).waitFor();
  assertEquals(await page.getByLabel("Plotted agent").inputValue(), "till");
  await page.getByRole("img", { name: "Rate" }).hover();
  await see(page, ".plots-heading", /values of 1[45]\d s ago/i);
  await assertFits(page, "errors");
}

test("ovid watch: shows work that has given up and handler errors, also of an agent on one box without entities", async () => {
  using workspace = new Workspace();
  const box = `127.0.0.1:${freePorts(1)[0]}`;
  const grid = workspace.file("grid.json");
  const plain = order.replace(/^ {2}(keyedBy|index):.*/gm, "").replace(
    "retryMs:",
    "attempts: 1, $&",
  );
  Deno.writeTextFileSync(
    grid,
    JSON.stringify({ till: { type: "./order.ts", activities: "./bank.ts", box } }),
  );
  Deno.writeTextFileSync(workspace.file("order.ts"), plain);
  Deno.writeTextFileSync(workspace.file("bank.ts"), bank);
  await using _box = new Running(["box", grid]);
  await using watch = new Running(["watch", grid, "--control"]);
  await using client = new AgentClient({ agent: "till", boxes: [box], deadlineMs: 60_000 });
  await client.ask({ type: "place", order: "a", customer: "ann", pays: true });
  await withPage(await addressOf(watch), async (page) => {
    await see(page, "[aria-label=Agents] a", "1");
    await see(page, "header.fine", "Healthy");
    await page.locator('[data-column="Given up"] a').click();
    await see(page, ".work", "the bank says 503");
    assertEquals(await page.locator("main button").allTextContents(), [
      "Hold activity…",
      "Dismiss…",
    ]);
    await press(page, "Dismiss…");
    await press(page, "Dismiss it");
    await see(page, "main", "No work of till is failing");
    await page.goto(page.url().replace("till", "toll"));
    await see(page, "main", 'The grid has no agent "toll"');
    await watchErrors(page, client, grid, box);
  });
});
