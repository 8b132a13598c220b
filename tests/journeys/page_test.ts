// `ovid watch`: the page of a running grid, in a real browser.

import { assert, assertEquals, assertMatch, assertNotMatch } from "@std/assert";
import { browserTest as test, withPage } from "../e2e/shared/browser.ts";
import { assertReadable } from "../e2e/web/overlaps.ts";
import { ovid, Running, Workspace } from "../e2e/shared/support.ts";
import { eventually } from "../eventually.ts";

test("ovid watch: a counter on three boxes has its value on the first screen, and is calm while idle", async () => {
  using workspace = new Workspace().copy("examples", "survivor");
  const grid = workspace.file("grid.json");
  await using _boxes = new Running(["box", grid, "--new"]);
  await using watch = new Running(["watch", grid, "--control"]);
  const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
  const add = async (amount: number) => {
    const message = JSON.stringify({ type: "add", amount });
    assertEquals((await ovid(["send", grid, "counter", message, "--timeout=60000"])).code, 0);
  };
  await withPage(url, async (page) => {
    await page.waitForSelector('header:has-text("3 of 3 boxes are up")');
    await add(4000);
    await page.reload();
    const state = page.locator('[aria-label="State"]');
    const value = (total: number) => state.locator("li", { hasText: `value ${total}` });
    for (const [width, height] of [[390, 844], [1280, 720]] as const) {
      await page.setViewportSize({ width, height });
      const area = await value(4000).boundingBox();
      assert(area !== null && area.y + area.height < height && area.x + area.width <= width);
    }
    assertEquals((await state.locator("option").allTextContents()).slice(1), ["counter"]);

    await add(321);
    await value(4321).waitFor();
    await page.waitForSelector('[aria-current]:has-text("add.done")');
    const events = await page.textContent('[aria-label="Events"]') ?? "";
    assertMatch(
      events,
      /counter -> \S+ {2}add\.done \{"value":4321\}.* -> counter {2}add \{"amount":321\}/,
    );
    await assertReadable(page, "an idle grid");

    // Heartbeats have gone on all the time, and appear only now.
    await page.getByLabel("Show internals").check();
    assertEquals(new URL(page.url()).hash, "#internals=on");
    await page.waitForSelector('#mail span:has-text("commit")');
    await assertReadable(page, "an idle grid with its internals");
    await page.getByLabel("Show internals").uncheck();
    assertNotMatch(await page.textContent("main") ?? "", /commit|ovid\.|counter\//);
    assertEquals(await page.locator("#mail *").count(), 0);

    // The agent moves to another box, and keeps its name and its state.
    await page.locator(".box.leads").click();
    await state.getByRole("button", { name: "Kill" }).click();
    await page.getByRole("button", { name: "Kill it" }).click();
    await page.waitForSelector(".box.down");
    await page.waitForSelector('.box.leads:has-text("runs counter")');
    await value(4321).waitFor();
  });
});
