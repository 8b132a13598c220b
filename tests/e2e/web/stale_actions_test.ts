// Two operators act on the same runs and work, in a real browser and on the command line. The
// second one's view is out of date.

import { assertEquals, assertMatch } from "@std/assert";
import type { Page } from "playwright-core";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { assertFits, confirm, press, see } from "./console_page.ts";
import { Shop } from "./console_shop.ts";

const status = '[aria-label="Status"]';
const repaired = ["seat", "charge", "refund", "unseat", "seat", "charge", "issue"];

const effectsOf = (shop: Shop, key: string): string[] =>
  shop.effects(new RegExp(` ${key}$`)).map((line) => line.split(" ")[0] ?? "");

async function ovid(shop: Shop, code: number, name: string, ...words: string[]): Promise<string> {
  const running = shop.run(name, shop.grid, "checkout", ...words);
  assertEquals((await running.end()).code, code, running.stdout + running.stderr);
  return running.stdout + running.stderr;
}

async function openRun(pages: readonly Page[], key: string, state: RegExp): Promise<void> {
  for (const page of pages) {
    await page.goto(page.url().replace(/#.*|$/, `#view=entities&agent=checkout&key=${key}`));
    await see(page, "h2", key);
    await see(page, status, state);
  }
}

async function repairTwice(first: Page, second: Page, shop: Shop): Promise<void> {
  await openRun([first, second], "o1", /^failed/);
  for (const page of [first, second]) {
    await press(page, "Repair run…");
    for (const row of await page.locator(".verdict-row select").all()) {
      await row.selectOption("redo");
    }
  }
  await confirm(first, "its effect happens again");
  await see(second, status, "signal deliver");
  // The dialog still shows the steps that its choice is for.
  await see(second, ".verdict-row", /3\. run issue failed/);
  await press(second, "Repair it");
  await see(second, ".refusal", "it has moved on since you looked at it, and is now running");
  await assertFits(second, "a stale repair");
  await second.keyboard.press("Escape");
  assertEquals(effectsOf(shop, "o1"), repaired);
}

async function dropUndo(first: Page, second: Page, shop: Shop): Promise<void> {
  shop.setFaults({ refund: "down" });
  await press(second, "Force-cancel run…");
  await press(first, "Cancel run…");
  await confirm(first, "can undo its steps");
  await see(first, status, /^cancelling.*refund has failed/s);
  await press(second, "Force-cancel it");
  await see(second, "dialog", "it has moved on");
  await assertFits(second, "a stale cancel");
  await second.keyboard.press("Escape");
}

async function cancelRetriedWork(first: Page, second: Page, shop: Shop): Promise<void> {
  await see(second, status, /refund has failed/);
  const [, id = ""] = /^(\S+) +activity refund/m.exec(await ovid(shop, 0, "work")) ?? [];
  await press(second, "Cancel…", '[aria-label="Work"]');
  shop.setFaults({ refund: "misreports" });
  await press(first, "Retry");
  await see(first, ".work", "it has succeeded, but");
  await press(second, "Cancel it");
  await see(second, "dialog", "The work has moved on");
  await assertFits(second, "stale work");
  assertMatch(await ovid(shop, 1, "work", "retry", id), /has moved on.*it has succeeded, but/s);
  const refusal = await ovid(shop, 1, "work", "resolve", id.replace(/.*:/, ""), "null");
  const [, current = ""] = /If you still mean it: .* resolve (\S+) JSON/.exec(refusal) ?? [];
  await ovid(shop, 0, "work", "resolve", current, "null");
  await see(first, status, /^cancelled/);
  assertEquals(effectsOf(shop, "o1"), [...repaired, "refund", "unseat"]);
}

async function typeTwice(shop: Shop): Promise<void> {
  const send = (code: number, fields: object, ...flags: string[]) =>
    ovid(shop, code, "send", JSON.stringify({ type: "workflow.repair", ...fields }), ...flags);
  const [, stamp] = /^stamp +(\S+)$/m.exec(await ovid(shop, 0, "entity", "o2")) ?? [];
  const redo = ["seat", "charge", "issue", "refund", "unseat"];
  await send(0, { redo }, "--where", "status=failed");
  for (const key of ["o2", "o3"]) {
    const waits = async () => /^waits .* signal deliver/m.test(await ovid(shop, 0, "entity", key));
    await eventually(`${key} waits`, waits);
  }
  assertMatch(await send(1, { key: "o2", redo, stamp }), /has moved on/);
  assertMatch(await send(1, { key: "o2", redo: ["charge"] }), /\(run charge\), done, input "o2"/);
  assertMatch(await send(1, { type: "cancel", key: "o2" }), /a repair has changed it/);
  const refusal = await send(1, { redo: ["issue"] }, "--where", "status=running");
  assertMatch(refusal, /^2 runs refused/m);
  for (const key of ["o2", "o3"]) assertEquals(effectsOf(shop, key), repaired);

  const offered = JSON.parse(/'(\{.*\})' --where/.exec(refusal)?.[1] ?? "");
  assertMatch(await send(0, offered, "--where", "status=running"), /2 done/);
  assertMatch(await send(1, offered, "--where", "status=running"), /0 done, 2 refused/);
  await eventually("two more tickets", () => shop.effects(/^issue o[23]/).length === 4);
}

browserTest("an action on a view that is out of date repeats and loses nothing", async () => {
  await using shop = new Shop();
  shop.env = { XDG_STATE_HOME: shop.workspace.path };
  const url = await shop.open();
  shop.setFaults({ issue: "refuses" });
  await shop.start("o1", "o2", "o3");
  await eventually("all are undone", () => shop.effects(/^unseat/).length === 3);
  shop.setFaults({});
  await withPage(url, (first) =>
    withPage(url, async (second) => {
      await repairTwice(first, second, shop);
      await dropUndo(first, second, shop);
      await cancelRetriedWork(first, second, shop);
    }));
  await typeTwice(shop);
});
