// A wide table with times on the page of `ovid watch`, in a real browser: its layout, its pages,
// and the correction of a time.

import { assert, assertEquals } from "@std/assert";
import { AgentClient } from "ovid/client";
import type { Page } from "playwright-core";
import { browserTest, withPage } from "../shared/browser.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import {
  addressOf,
  assertFits,
  assertInSight,
  confirm,
  follow,
  press,
  see,
  seeFocus,
} from "./console_page.ts";

const show = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "show", keyedBy: "show", requests: { plan: "ok" }, timers: ["doors"],
  protocol: { plan: z.object({ show: z.string() }), ok: z.object({}) },
  durable: z.object({
    cast: z.array(z.string()).default(Array.from({ length: 40 }, (_, at) => "singer " + at)),
    startsAt: z.number().default(Date.UTC(2027, 0, 5, 19, 30)),
    premiere: z.date().default(new Date(0)),
  }),
  index: ({ startsAt }) => ({
    title: "The Marriage of Figaro, an opera in four acts, sung in Italian with English surtitles",
    hall: "The great hall of the opera house by the river", seats: 180,
    startsAt, endsAt: startsAt + 1e7, printed: "2026-12-24T10:00:00.000Z",
  }),
  on: { plan(_, __, ctx) { ctx.update({ premiere: new Date(1e12) }); ctx.setAlarm("doors", ctx.wallNow + 1e9); return {}; } },
  onTimer: { doors() {} },
});`;

const firstRow = "tbody tr:first-child th";

/** Checks that the page shows times, and that each is on one line. */
async function assertTimesWhole(page: Page): Promise<void> {
  const linesOfTimes = `(() => {
    const walker = document.createTreeWalker(document.querySelector("tbody"), NodeFilter.SHOW_TEXT);
    const lines = new Set();
    while (walker.nextNode()) {
      if (!/^\\d{4}-/.test(walker.currentNode.data)) continue;
      const range = new Range();
      range.selectNode(walker.currentNode);
      lines.add(range.getClientRects().length);
    }
    return [...lines];
  })()`;
  for (const width of [360, 1280]) {
    await page.setViewportSize({ width, height: 800 });
    assertEquals(await page.evaluate(linesOfTimes), [1], `at ${width}`);
  }
}

async function turnPages(page: Page, width: number): Promise<void> {
  await page.setViewportSize({ width, height: 700 });
  const turns = [["Next", "s050"], ["Next", "s100"], ["Previous", "s050"], ["Previous", "s000"]];
  for (const [way, key = ""] of turns) {
    await page.locator("tbody tr").last().scrollIntoViewIfNeeded();
    await press(page, `${way} page`);
    await see(page, firstRow, key);
    await assertInSight(page, firstRow);
    await seeFocus(page, `button:text("${way} page")`);
    await assertInSight(page, ":focus");
  }
  assert(await page.getByRole("button", { name: "Previous page" }).isDisabled());
}

async function correctTimes(page: Page): Promise<void> {
  const shown = await page.locator('[data-column="endsAt"]').first().innerText();
  assertEquals(shown, "2027-01-05T22:16:40Z");
  await follow(page, "s000");
  await see(page, '[aria-label="Alarms"]', "doors");
  await page.locator("summary", { hasText: "doors" }).click();
  await assertTimesWhole(page);
  await press(page, "Correct…");
  await page.getByRole("textbox").fill(JSON.stringify({ startsAt: shown, premiere: shown }));
  await press(page, "Preview");
  await see(page, "dialog", "This changes");
  const marked = async (tag: string) =>
    (await page.locator(tag).allTextContents()).map((line) => line.replace(/[ ,]/g, "")).sort();
  assertEquals(await marked("del"), [
    '"premiere":"2001-09-09T01:46:40Z"',
    '"startsAt":1799177400000',
  ]);
  assertEquals(await marked("ins"), [`"premiere":"${shown}"`, `"startsAt":${Date.parse(shown)}`]);
  for (const tag of ["del", "ins"]) await assertInSight(page, tag);
  await confirm(page, "This changes");
  await seeFocus(page, 'button:text("Correct…")');
  await follow(page, "shows");
  await see(page, '[data-column="startsAt"]', shown);
}

browserTest("ovid watch: shows times whole, keeps its place, and takes a shown time", async () => {
  await using site = new RealBoxes({ boxes: 1 });
  site.writeFile("show.ts", show);
  site.writeFile(site.grid, { shows: { type: "./show.ts", box: site.addresses[0] } });
  site.startBoxes("--new");
  const options = { agent: "shows", boxes: site.addresses, deadlineMs: 120_000 };
  const client = site.adopt(new AgentClient(options));
  const keys = Array.from({ length: 103 }, (_, at) => `s${String(at).padStart(3, "0")}`);
  await Promise.all(keys.map((show) => client.ask({ type: "plan", show })));
  const url = await addressOf(site.run("watch", site.grid, "--control"));
  await withPage(`${url}#view=entities&agent=shows`, async (page) => {
    await see(page, firstRow, "s000");
    await assertTimesWhole(page);
    await assertFits(page, "entities");
    for (const width of [360, 1280]) await turnPages(page, width);
    await correctTimes(page);
  });
});
