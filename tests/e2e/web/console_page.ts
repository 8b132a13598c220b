// What the tests of `ovid watch` do on its page.

import { assert, assertEquals } from "@std/assert";
import type { Page } from "playwright-core";
import { eventually } from "../../eventually.ts";
import type { Running } from "../shared/support.ts";

export const addressOf = (watch: Running): Promise<string> =>
  watch.until("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);

export const see = (page: Page, where: string, hasText: string | RegExp): Promise<void> =>
  page.locator(where, { hasText }).first().waitFor();

export const press = (page: Page, name: string, within = "body"): Promise<void> =>
  page.locator(within).getByRole("button", { name, exact: true }).first().press("Enter");

export const follow = (page: Page, name: string): Promise<void> =>
  page.getByRole("link", { name }).first().click();

/** Waits until a part of the page has exactly these buttons. */
export async function seeButtons(page: Page, where: string, names: string[]): Promise<void> {
  const labels = page.locator(where).getByRole("button");
  const isShown = async () => (await labels.allTextContents()).join() === names.join();
  await eventually(`the buttons ${names} in ${where}`, isShown);
}

/** Confirms the open dialog, which must say what will happen. */
export async function confirm(page: Page, consequence: string | RegExp): Promise<void> {
  await see(page, "dialog", consequence);
  await assertFits(page, String(consequence));
  await page.locator("dialog > .buttons button").last().click();
  await page.locator("dialog").waitFor({ state: "detached" });
}

/** Checks that nothing overflows on a phone or a desktop, and that no user's text has become markup. */
export async function assertFits(page: Page, view: string): Promise<void> {
  for (const width of [360, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    const overflows =
      "[...document.querySelectorAll('html, .table, dialog')].some((it) => it.scrollWidth > it.clientWidth)";
    assertEquals(await page.evaluate(overflows), false, `${view} at ${width}`);
  }
  assertEquals(await page.locator("img").count(), 0, view);
}

/** Checks that an element is within the window, and that nothing covers it. */
export async function assertInSight(page: Page, where: string): Promise<void> {
  const box = await page.locator(where).first().boundingBox();
  assert(box !== null, `${where} is hidden`);
  const [x, y] = [box.x + box.width / 2, box.y + box.height / 2];
  const found = `document.elementFromPoint(${x}, ${y})?.closest(${JSON.stringify(where)})`;
  assert(await page.evaluate(`Boolean(${found})`), `${where} is out of sight, at ${x}, ${y}`);
}

/** Waits until the keyboard focus is on this element. */
export const seeFocus = (page: Page, where: string): Promise<void> =>
  page.locator(where).and(page.locator(":focus")).waitFor();
