// `ovid watch`: the page of a running grid, in a real browser. Without Chromium it is skipped.

import { assert, assertEquals, assertMatch, assertNotMatch } from "@std/assert";
import { eventually } from "../eventually.ts";
import { browserTest as test, withPage } from "./browser.ts";
import { assertReadable } from "./overlaps.ts";
import { ovid, Running, Workspace } from "./support.ts";

const waitMs = 60_000;

test("ovid watch: a counter on three boxes has its value on the first screen, and is calm while idle", async () => {
  using workspace = new Workspace().copy("examples", "survivor");
  const grid = workspace.file("grid.json");
  await using _boxes = new Running(["box", grid, "--new"]);
  await using watch = new Running(["watch", grid, "--control"]);
  const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0], waitMs);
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
    await page.waitForSelector('[aria-current]:has-text("total")');
    const events = await page.textContent('[aria-label="Events"]') ?? "";
    assertMatch(
      events,
      /counter -> \S+ {2}total \{"value":4321\}.* -> counter {2}add \{"amount":321\}/,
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
    await page.waitForSelector(".box.down");
    await page.waitForSelector('.box.leads:has-text("runs counter")');
    await value(4321).waitFor();
  });
});

test("ovid watch --control: shows messages and states, and kills, pauses and starts boxes", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const grid = workspace.file("grid.json");
  const store: string = JSON.parse(await Deno.readTextFile(grid))["300"].box;
  await using box = new Running(["box", grid]);
  await using watch = new Running(["watch", grid, "--control"]);
  const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0], waitMs);
  const { origin, pathname } = new URL(url);
  for (const path of ["/", "/events", `/${"0".repeat(36)}/act/kill/${encodeURIComponent(store)}`]) {
    const refused = await fetch(`${origin}${path}`, { method: "POST" });
    assertEquals([refused.status, await refused.text()], [403, "The address is incomplete"], path);
  }
  assertMatch(pathname, /^\/[\da-f-]{36}\/$/);
  await withPage(url, async (page) => {
    const boxes = (words: string) =>
      page.waitForSelector(`header:has-text("${words} boxes are up")`);
    const act = (name: string) =>
      page.locator(".acts").getByRole("button", { name, exact: true }).click();
    await boxes("2 of 2");
    await box.type("put colour blue\n");
    await page.waitForSelector('[aria-label="Events"] li:has-text("200 -> 300")');
    await page.selectOption("select", "300");
    await page.waitForSelector('[aria-label="State"]:has-text("blue")');
    // What has happened stands still, while the grid goes on.
    await page.keyboard.press("Home");
    assertMatch(await page.textContent("output") ?? "", /^1 of/);
    await page.keyboard.press(" ");

    // Another page comes and goes.
    const { body } = await fetch(`${url}events`);
    for await (const events of body?.pipeThrough(new TextDecoderStream()) ?? []) {
      if (events.includes(store)) break;
    }

    await act("Pause");
    await page.waitForSelector(".box.paused");
    // It is linked again when its state changes, however long it stood still.
    await box.type("put colour green\n");
    await act("Let it go on");
    await page.waitForSelector('[aria-label="State"]:has-text("green")');
    await act("Kill");
    await boxes("1 of 2");
    await page.waitForSelector('[aria-label="State"]:has-text("It is not running")');
    // Each process learns of the end by itself, in any order.
    const saysEnd = () => box.stderr.includes("was ended by SIGKILL");
    await eventually("ovid box says that its box has ended", saysEnd, waitMs);
    await act("Restart");
    await boxes("2 of 2");
  });
  await watch.up();
  watch.kill("SIGTERM");
  assertEquals((await watch.end()).code, 143);
  const port = Number(store.split(":")[1]);
  const isFree = () => Deno.connect({ port }).then((link) => link.close(), () => true);
  await eventually("the box that it started has ended", isFree, waitMs);
});
