// The controls of `ovid watch`, in a real browser.

import { assertEquals, assertMatch } from "@std/assert";
import { eventually } from "../../eventually.ts";
import { browserTest as test, withPage } from "../shared/browser.ts";
import { ovidCommand, Running, Workspace } from "../shared/support.ts";
import { addressOf, confirm, see } from "./console_page.ts";

const waitMs = 60_000;

test("ovid watch --control: shows messages and states, and kills, pauses and starts boxes", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const grid = workspace.file("grid.json");
  const store: string = JSON.parse(await Deno.readTextFile(grid))["300"].box;
  const port = Number(store.split(":")[1]);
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
    await page.locator('[aria-label="Events"] li:has-text("is up")').nth(1).waitFor();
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
    await confirm(page, "It answers nothing");
    await page.waitForSelector(".box.paused");
    // It is linked again when its state changes, however long it stood still.
    await box.type("put colour green\n");
    await act("Let it go on");
    await page.waitForSelector('[aria-label="State"]:has-text("green")');
    // A key only opens the dialog, behind which no further key acts.
    await page.locator("h1").click();
    await page.keyboard.press("k");
    await see(page, "dialog", `Kill box ${store}?`);
    for (const key of ["k", "Escape"]) await page.keyboard.press(key);
    await page.locator("dialog").waitFor({ state: "detached" });
    await box.type("put colour red\n");
    await page.waitForSelector('[aria-label="State"]:has-text("red")');
    await act("Kill");
    await confirm(page, "Its process ends at once");
    await boxes("1 of 2");
    await page.waitForSelector('[aria-label="State"]:has-text("It is not running")');
    // Each process learns of the end by itself, in any order.
    const saysEnd = () => box.stderr.includes("was ended by SIGKILL");
    await eventually("ovid box says that its box has ended", saysEnd, waitMs);
    {
      using _taken = Deno.listen({ hostname: "127.0.0.1", port });
      await act("Restart");
      await see(page, ".notice.failed", `Cannot start ${store}`);
    }
    await act("Restart");
    await boxes("2 of 2");
  });
  await watch.up();
  watch.kill("SIGTERM");
  assertEquals((await watch.end()).code, 143);
  const isFree = () => Deno.connect({ port }).then((link) => link.close(), () => true);
  await eventually("the box that it started has ended", isFree, waitMs);
});

test("ovid watch --control: offers no action on a box whose process it cannot see", async () => {
  using workspace = new Workspace().copy("examples", "kvs");
  const grid = workspace.file("grid.json");
  await using _box = new Running(["box", grid]);
  // As in a container, it has process ids of its own.
  const apart = ["--user", "--map-root-user", "--pid", "--fork", "--kill-child"];
  const { command, args } = ovidCommand(["watch", grid, "--control"]);
  await using watch = new Running([], { command: "unshare", line: [...apart, command, ...args] });
  await withPage(await addressOf(watch), async (page) => {
    await see(page, ".acts", "runs on another machine or in a container");
    assertEquals(await page.locator(".acts button").count(), 0);
  });
}, { ignore: Deno.build.os !== "linux" });
