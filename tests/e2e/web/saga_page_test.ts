// Repairing and cancelling a saga with two undos on the page of `ovid watch`, in a real browser.

import { assertEquals } from "@std/assert";
import type { Page } from "playwright-core";
import { browserTest, withPage } from "../shared/browser.ts";
import { assertFits, confirm, follow, press, see, seeButtons } from "./console_page.ts";
import { checkoutOf, Shop } from "./console_shop.ts";

const status = '[aria-label="Status"]';
const runButtons = `${status} ~ p.buttons`;

const openRun = (page: Page, key: string) =>
  page.goto(page.url().replace(/#.*|$/, `#view=entities&agent=checkout&key=${key}`));

/** Checks that the page and the command list these runs as failing. */
async function assertFailing(page: Page, shop: Shop, keys: string[]): Promise<void> {
  const listed = await shop.fine("entities", shop.grid, "checkout", "--failing", "--json");
  assertEquals(JSON.parse(listed).entities.map(({ key }) => key), keys);
  await follow(page, "Entities");
  await page.getByLabel("Only failing").check();
  await see(page, 'main > [aria-busy="false"]', keys.length > 0 ? "sold out" : "No entity matches");
  assertEquals(await page.locator(".entity").allTextContents(), keys);
}

async function redoAfterTwoUndos(page: Page, shop: Shop): Promise<void> {
  shop.setFaults({ issue: "refuses" });
  await shop.start("o1");
  await openRun(page, "o1");
  await see(page, status, /^failed/);
  await assertFailing(page, shop, ["o1"]);
  await openRun(page, "o1");
  shop.setFaults({});
  await press(page, "Repair run…");
  await press(page, "Repair it");
  await press(page, "Choose: redo issue");
  await press(page, "Repair it");
  const choice = "Choose: redo issue, seat, charge, refund, unseat";
  await seeButtons(page, ".refusal", [choice]);
  await press(page, choice);
  await confirm(page, "its effect happens again");
  await see(page, status, "Waits at step 4: signal deliver");
  await shop.deliver("o1");
  await see(page, status, /^done/);
  assertEquals(
    shop.effects(/o1/).map((line) => line.split(" ")[0]),
    ["seat", "charge", "refund", "unseat", "seat", "charge", "issue"],
  );

  // The failure of `issue` is history now.
  await follow(page, "Failing work");
  await see(page, "main", "No work of checkout is failing.");
  await page.getByLabel("Show handled failures").check();
  await see(page, ".work", "sold out");
  await follow(page, "Entities");
  await see(page, "tbody", "o1");
  assertEquals(await page.getByText("sold out").count(), 0);
  await assertFailing(page, shop, []);
}

async function eraseValues(page: Page): Promise<void> {
  await openRun(page, "o1");
  await press(page, "Fire…", '[aria-label="Alarms"]');
  await confirm(page, "This erases the run's input, output and results now");
  await page.locator('[aria-label="Alarms"]').waitFor({ state: "detached" });
}

async function cancelTwice(page: Page, shop: Shop): Promise<void> {
  shop.setFaults({ refund: "down" });
  await shop.start("o2");
  await openRun(page, "o2");
  await see(page, status, "signal deliver");
  await press(page, "Cancel run…");
  await confirm(page, "can undo its steps");
  await see(page, status, /^cancelling.*refund has failed/s);
  await seeButtons(page, runButtons, ["Repair run…", "Force-cancel run…"]);
  await assertFits(page, "cancelling");
  await press(page, "Force-cancel run…");
  await see(page, "dialog", "each undo that has not finished, such as a refund, is dropped");
  await page.keyboard.press("Escape");
  shop.setFaults({});
  await press(page, "Retry");
  await see(page, status, /^cancelled/);
  assertEquals(shop.effects(/^(refund|unseat) o2/), ["refund o2", "unseat o2"]);
}

async function endWaits(page: Page, shop: Shop): Promise<void> {
  await shop.start("bug", "nap");
  await openRun(page, "nap");
  await seeButtons(page, '[aria-label="Alarms"]', ["Hold", "Fire…"]);
  await press(page, "Fire…");
  await confirm(page, "The run's sleep ends now");
  await see(page, status, /^done/);

  await follow(page, "1 stuck run");
  await see(page, ".group h3", "stuck runs");
  await seeButtons(page, '[aria-label="Failing work"]', ["Hold"]);
  await assertFits(page, "stuck");
  await follow(page, "Repair or cancel the run");
  await press(page, "Cancel run…");
  await confirm(page, "It may stay stuck");
  await see(page, status, /^stuck, cancel pending/);
  await press(page, "Force-cancel run…");
  await confirm(page, "none of its code runs");
  await see(page, status, /^cancelled/);
}

async function pairCharge(page: Page, shop: Shop): Promise<void> {
  await shop.start("o3");
  await openRun(page, "o3");
  await see(page, status, "signal deliver");
  await shop.stopAll("SIGTERM");
  shop.writeFile("flow.js", checkoutOf([" fee"]));
  shop.startBoxes();
  await shop.deliver("o3");
  await see(page, status, /^stuck/);
  await press(page, "Repair run…");
  await press(page, "Repair it");
  await see(page, ".refusal", "call 2 (run charge)");
  await page.getByLabel("2. run charge").selectOption("keep");
  await page.getByLabel("Call for step 2").fill("2");
  await confirm(page, "step 2 is call 2");
  await see(page, status, /^done/);
  assertEquals(shop.effects(/^charge o3/), ["charge o3", "charge o3 fee"]);
}

browserTest(
  "ovid watch: offers a run only what its state allows, and says what follows",
  async () => {
    await using shop = new Shop();
    await withPage(await shop.open(), async (page) => {
      await redoAfterTwoUndos(page, shop);
      await eraseValues(page);
      await cancelTwice(page, shop);
      await endWaits(page, shop);
      await pairCharge(page, shop);
    });
  },
);
