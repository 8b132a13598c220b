// The story on the page of `ovid sim --report`, in a real browser.

import {
  assert,
  assertEquals,
  assertMatch,
  assertNotMatch,
  assertStringIncludes,
} from "@std/assert";
import { toFileUrl } from "@std/path";
import type { Page } from "playwright-core";
import { browserTest as test, withPage } from "../shared/browser.ts";
import { ovid, projectPath, Workspace } from "../shared/support.ts";

const agent = (type: string, rest: string): string => `
  import { defineAgent } from "ovid";
  import { z } from "zod";
  const keyed = z.object({ id: z.string() });
  export default defineAgent({
    type: "${type}", keyedBy: "id", unknownFields: "drop",
    protocol: { renew: keyed, bill: keyed, ok: z.object({}) },
    durable: z.object({ count: z.int().default(0) }),
    ${rest}
  });`;

/** Two agents with the same keys. The invariant reads all invoices before it names one. */
const billing = {
  "account.ts": agent(
    "account",
    `requests: { renew: "ok" }, asks: { bill: "ok" },
    on: { renew({ durable }, { id }, ctx) {
      ctx.update({ count: durable.count + 1 });
      ctx.ask("invoices", { type: "bill", id }, { durable: true });
      ctx.answer({ type: "ok" });
    } },
    onAnswer: { bill() {} },`,
  ),
  "invoice.ts": agent(
    "invoice",
    `requests: { bill: "ok" },
    on: { bill({ durable }, _, ctx) {
      ctx.update({ count: durable.count + 1 });
      ctx.answer({ type: "ok" });
    } },`,
  ),
  "limit.ts": `
    import { defineInvariant } from "ovid/sim";
    import invoice from "./invoice.ts";
    export default defineInvariant({
      doc: "No invoice is billed four times.",
      always(view) {
        const found = [...view.entities(invoice)].find(([, { count }]) => count > 3);
        if (found) throw new Error(found[0] + " is billed too often");
      },
    });`,
};

const [orderInReadme = ""] =
  /^\/\/ order\.ts\n.*?(?=^```)/ms.exec(Deno.readTextFileSync(projectPath("README.md"))) ?? [];

const trip = `
  import { defineWorkflow } from "ovid";
  import { z } from "zod";
  export default defineWorkflow({
    type: "trip", input: z.null(), output: z.null(),
    activities: { book: { input: z.null(), output: z.null() } },
    *run(flow) {
      yield* flow.run("book", null);
      yield* flow.sleep(10);
      yield* flow.run("book", null);
      throw new TypeError("booked twice");
    },
  });`;

const squeezed = (text: string): string => text.replaceAll(/\s/g, "");

/** Opens the report of a failure, and checks that it has the whole story of the terminal. */
async function withStory(
  workspace: Workspace,
  args: readonly string[],
  act: (page: Page) => Promise<void>,
): Promise<void> {
  const { stdout, stderr } = await ovid(["sim", ...args, "--report=run.html"], {
    cwd: workspace.path,
  });
  const [story] = /(?<=\n\n)(.+\n)+(?=\nAgain with)/.exec(stdout) ?? [];
  assert(story !== undefined, stdout + stderr);
  await withPage(toFileUrl(workspace.file("run.html")).href, async (page) => {
    const parts = await page.getByLabel("Story", { exact: true }).locator("time, span")
      .allTextContents();
    assertEquals(squeezed(parts.join("")), squeezed(story));
    assertEquals(
      await page.getByText("The run began on").allTextContents(),
      stdout.match(/The run began on .*/g) ?? [],
    );
    await act(page);
    await assertFitsSmallScreen(page);
  });
}

/** Asserts that no line of the story reaches beyond the screen, and that its last line is shown. */
async function assertFitsSmallScreen(page: Page): Promise<void> {
  await page.setViewportSize({ width: 360, height: 640 });
  await page.reload();
  await page.waitForSelector("h1");
  const { width, right, hiddenBelow } = await page.evaluate(() => {
    const frames = (selector: string) =>
      Array.from(document.querySelectorAll(`[aria-label="Story"] ${selector}`))
        .map((element) => element.getBoundingClientRect());
    return {
      width: document.documentElement.scrollWidth,
      right: Math.max(...frames("span").map(({ right }) => right)),
      hiddenBelow: (frames("li").at(-1)?.bottom ?? NaN) - (frames("> div")[0]?.bottom ?? NaN),
    };
  });
  assertEquals(width, 360);
  assert(right <= 360, `a line ends at ${right}`);
  assert(hiddenBelow < 1, `${hiddenBelow} pixels of the story are hidden`);
}

const spaced = (texts: readonly string[]): string => texts.join(" ").replaceAll(/\s+/g, " ");

const stateOf = async (page: Page): Promise<string> =>
  spaced(await page.locator('[aria-label="State"] > :is(p, ul)').allInnerTexts());

/** Clicks each line of the story, and returns it with the event and the state that it selects. */
async function clickLines(page: Page): Promise<{ line: string; event: string; state: string }[]> {
  const shown = [];
  for (const button of await page.locator('[aria-label="Story"] button:enabled').all()) {
    await button.click();
    const line = spaced([await button.innerText()]);
    const event = spaced(await page.locator("[aria-current]").allInnerTexts());
    assertEquals(spaced(await page.locator(".current").allInnerTexts()), line);
    assertEquals(event.split(" ", 1), line.split(" ", 1), `the time of "${line}"`);
    shown.push({ line, event, state: await stateOf(page) });
  }
  return shown;
}

/** Asserts that each button changes the page. Every click starts from the middle of the run. */
async function assertButtonsWork(page: Page): Promise<void> {
  const buttons = page.locator("button:enabled:not([aria-current], .current)");
  const start = async () => {
    await page.reload();
    await page.waitForSelector("h1");
    await page.keyboard.press("End");
    for (let step = 0; step < 6; step++) await page.keyboard.press("ArrowLeft");
  };
  // The lines of the story have a test of their own, and one event stands for all.
  const others = buttons.and(page.locator(':not(ol *), [aria-label="Events"] li:first-child *'));
  await start();
  const count = await others.count();
  assert(count >= 8, `${count} buttons`);
  for (let index = 0; index < count; index++) {
    await start();
    const before = await page.innerHTML("main");
    const label = await others.nth(index).innerText();
    await others.nth(index).click();
    assert(await page.innerHTML("main") !== before, `the button "${label}" does nothing`);
  }
}

async function assertLanes(page: Page, agents: readonly string[]): Promise<void> {
  for (const selector of ["h2 text", ".labels span"]) {
    const lanes = await page.locator(selector).allTextContents();
    assertEquals(lanes.filter((lane) => agents.includes(lane)).sort(), agents, selector);
  }
}

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const places = { "one box": { box: boxes[0] }, "three boxes": { boxes } };

for (const [name, place] of Object.entries(places)) {
  test(`ovid sim --report: opens on the failing entity's story, on ${name}`, async () => {
    using workspace = new Workspace();
    const grid = JSON.stringify({
      agents: {
        accounts: { type: "./account.ts", ...place },
        invoices: { type: "./invoice.ts", ...place },
      },
      simulation: { invariants: ["./limit.ts"], date: "2028-02-29T12:00:00Z" },
    });
    for (const [file, text] of Object.entries({ ...billing, "grid.json": grid })) {
      Deno.writeTextFileSync(workspace.file(file), text);
    }
    await withStory(workspace, ["grid.json", "3"], async (page) => {
      const [, key] = /^What happened to invoices (\w+):$/.exec(await page.innerText("h2 span")) ??
        [];
      assertMatch(await page.innerText("header"), /began on 2028-02-29/);
      const state = page.locator('[aria-label="State"]');
      assertEquals(await state.locator("select").inputValue(), "invoices");
      assertEquals(await stateOf(page), `${key}, after this step count 4`);
      await assertLanes(page, ["accounts", "invoices"]);
      await page.getByRole("button", { name: /renew =>/ }).first().click();
      assertEquals(await state.locator("select").inputValue(), "accounts");
      assertMatch(await page.innerText(".current"), /renew =>/);
    });
  });

  test(`ovid sim --report: each line shows its own event and state, on ${name}`, async () => {
    using workspace = new Workspace();
    Deno.writeTextFileSync(workspace.file("order.ts"), orderInReadme);
    const grid = { order: { type: "./order.ts", ...place } };
    Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify(grid));
    // On one box, the second `pay` and the first result arrive at the same moment.
    const args = "box" in place ? ["1", "--shrink"] : ["1", "--set=clients=2,requests=2,keys=1"];
    await withStory(workspace, ["grid.json", ...args], async (page) => {
      const events = await page.locator('[aria-label="Events"] li').allInnerTexts();
      assertMatch(events.at(-1) ?? "", /FAULT.*charged twice/);
      const shown = await clickLines(page);
      assertMatch(shown.at(-1)?.line ?? "", /THROWS charged twice$/);
      for (const { line, event, state } of shown) {
        const [id = ""] = /#\w+/.exec(line) ?? [];
        assertNotMatch(line, /generated|now has/);
        if (line.includes("pay => run charge")) {
          assertMatch(event, /-> order pay/);
          assertMatch(state, /after this step paid false$/);
        } else if (line.includes("returns null")) {
          assertStringIncludes(event, `${id} returns null`);
          assertMatch(state, /after this step paid true$/);
        }
      }
      await assertButtonsWork(page);
    });
  });

  test(`ovid sim --report: each line of a workflow shows its own state, on ${name}`, async () => {
    using workspace = new Workspace();
    Deno.writeTextFileSync(workspace.file("trip.ts"), trip);
    const grid = { trips: { type: "./trip.ts", ...place } };
    Deno.writeTextFileSync(workspace.file("grid.json"), JSON.stringify(grid));
    await withStory(
      workspace,
      ["grid.json", "1", "--without=all", "--set=clients=2,requests=5"],
      async (page) => {
        const shown = await clickLines(page);
        const statuses = [/step 1: run book/, /\(sleep\) is over/, /STUCK/].map((step) =>
          /status "(\w+)"/.exec(shown.find(({ line }) => step.test(line))?.state ?? "")?.[1]
        );
        assertEquals(statuses, ["running", "running", "stuck"]);
        assertMatch(shown.at(-1)?.line ?? "", /STUCK/);
      },
    );
  });
}

test("ovid sim --report: opens on the story of a plain protocol", async () => {
  using workspace = new Workspace().copyAsIs("examples", "own_agent");
  const file = workspace.file("raft.ts");
  Deno.writeTextFileSync(file, Deno.readTextFileSync(file).replace("values.set(key, value);", ""));
  await withStory(workspace, ["raft.json", "3"], async (page) => {
    const story = await page.innerText('[aria-label="Story"] ol');
    const servers = ["n1", "n2", "n3"].filter((server) => story.includes(`${server} -> `));
    assert(servers.length >= 2, story);
    await assertLanes(page, servers);
  });
});
