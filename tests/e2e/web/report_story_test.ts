// The story on the page of `ovid sim --report`, in a real browser.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { toFileUrl } from "@std/path";
import type { Page } from "playwright-core";
import { browserTest as test, withPage } from "../shared/browser.ts";
import { ovid, Workspace } from "../shared/support.ts";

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

const squeezed = (text: string): string => text.replaceAll(/\s/g, "");

/** Opens the report of a failure, and checks that it has the whole story of the terminal. */
async function withStory(
  workspace: Workspace,
  grid: string,
  act: (page: Page) => Promise<void>,
): Promise<void> {
  const { stdout, stderr } = await ovid(["sim", grid, "3", "--report=run.html"], {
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
    await page.setViewportSize({ width: 360, height: 640 });
    assertEquals(await page.evaluate(() => document.documentElement.scrollWidth), 360);
  });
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
    await withStory(workspace, "grid.json", async (page) => {
      const [, key] = /^What happened to invoices (\w+):$/.exec(await page.innerText("h2 span")) ??
        [];
      assertMatch(await page.innerText("header"), /began on 2028-02-29/);
      const state = page.locator('[aria-label="State"]');
      assertEquals(await state.locator("select").inputValue(), "invoices");
      assertMatch(
        squeezed(await state.locator("> ul").first().innerText()),
        new RegExp(`^(durable\\{)?${key}:?\\{count:4\\}+$`),
      );
      await assertLanes(page, ["accounts", "invoices"]);
      await page.getByRole("button", { name: /renew =>/ }).first().click();
      assertEquals(await state.locator("select").inputValue(), "accounts");
      assertMatch(await page.innerText(".current"), /renew =>/);
    });
  });
}

test("ovid sim --report: opens on the story of a plain protocol", async () => {
  using workspace = new Workspace().copyAsIs("examples", "own_agent");
  const file = workspace.file("raft.ts");
  Deno.writeTextFileSync(file, Deno.readTextFileSync(file).replace("values.set(key, value);", ""));
  await withStory(workspace, "raft.json", async (page) => {
    const story = await page.innerText('[aria-label="Story"] ol');
    const servers = ["n1", "n2", "n3"].filter((server) => story.includes(`${server} -> `));
    assert(servers.length >= 2, story);
    await assertLanes(page, servers);
  });
});
