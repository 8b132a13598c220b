// The page in which one breaks distributed systems, in a real browser. Without Chromium these tests are skipped.

import {
  assert,
  assertEquals,
  assertMatch,
  assertNotMatch,
  assertStringIncludes,
} from "@std/assert";
import { fromFileUrl, toFileUrl } from "@std/path";
import type { Page } from "playwright-core";
import { builtInScenarios } from "../../../sim/scenarios/registry.ts";
import { runScenario } from "../../../sim/search/run.ts";
import { formatScript, parseScript } from "../../../sim/faults/script.ts";
import { shown, sitePage } from "../../../tools/site.ts";
import { browserTest as test, withPage } from "../shared/browser.ts";
import { assertReadable, overlapsOn } from "./overlaps.ts";
import { searchSize } from "../../rigs/search_size.ts";

const root = fromFileUrl(new URL("../../..", import.meta.url));
const seeds = searchSize(2, 5);

let site: Promise<string> | undefined;

/** Opens the site from a file, at an address. */
async function withSite(address: string, act: (page: Page) => Promise<void>): Promise<void> {
  site ??= sitePage();
  const file = await Deno.makeTempFile({ suffix: ".html" });
  try {
    await Deno.writeTextFile(file, await site);
    await withPage(`${toFileUrl(file).href}${address}`, act);
  } finally {
    await Deno.remove(file);
  }
}

const said = (page: Page) => page.textContent("header");

test("the page gives the hashes of ovid sim, for every scenario", async () => {
  await withSite("", async (page) => {
    for (const [name, scenario] of builtInScenarios) {
      // Both compute at the same time.
      const hashes = page.evaluate(
        ([name, seeds]) =>
          Array.from(
            { length: Number(seeds) },
            (_, index) => Reflect.get(globalThis, "ovid").run(name, index + 1).hash,
          ),
        [name, seeds],
      );
      const wanted = Array.from(
        { length: seeds },
        (_, index) => runScenario(scenario, BigInt(index + 1), { brief: true }).hash,
      );
      assertEquals(await hashes, wanted, name);
    }
  });
});

test("a primary is killed, and the others choose a new one, by keyboard alone", async () => {
  await withSite("#vr/1", async (page) => {
    assertMatch(await page.textContent(".leads") ?? "", /^r1primary, view 0/);
    await page.keyboard.press("1");
    await page.keyboard.press("k");
    await page.waitForSelector('header:has-text("r1 is killed")');
    assertMatch(await page.textContent(".box.down") ?? "", /^r1/);
    await page.selectOption('[aria-label="Speed"]', "very fast");
    await page.locator('[aria-label="Speed"]').blur();
    await page.keyboard.press(" ");
    await page.waitForSelector(".leads:has-text('primary, view')");
    await page.keyboard.press(" ");
    // The address has the moment, and another browser shows the same.
    await page.waitForURL(/event=\d+$/);
    const { hash } = new URL(page.url());
    assertMatch(hash, /^#vr\/1&script=kill@[\d.]+=box_r1&event=\d+$/);
    const seen = await page.textContent("#stage");
    await withSite(hash, async (other) => assertEquals(await other.textContent("#stage"), seen));
    await page.keyboard.press("k");
    await page.waitForSelector(".box.down", { state: "detached" });
    await page.getByTitle("Undo").click();
    await page.waitForSelector('[title="Undo"]', { state: "detached" });
  });
});

test("while a run plays, messages have labels that cover nothing, and no two buttons have one name", async () => {
  await withSite("#vr/1", async (page) => {
    await page.keyboard.press(" ");
    for (const type of ["request", "prepare", "reply"]) {
      await page.waitForSelector(`#mail span:has-text("${type}")`);
      assertEquals(await overlapsOn(page), []);
    }
    assert((await page.locator(".mail .label").allTextContents()).includes("prepareOk"));
    await assertReadable(page, "vr");
  });
});

test("a link is cut and healed, and the button Back leads to the run before", async () => {
  await withSite("#vr/1", async (page) => {
    await page.getByRole("button", { name: "r2", exact: true }).click();
    await page.waitForSelector(".link.cut", { state: "attached" });
    await page.getByRole("button", { name: "r2", exact: true }).click();
    await page.waitForSelector(".link.cut", { state: "detached" });
    await page.waitForURL(/script=cut@[\d.]+\+[\d.]+=box_r1~box_r2/);
    await page.goBack();
    await page.goBack();
    await page.getByTitle("Undo").first().waitFor({ state: "detached" });
  });
});

test("the button Back leads to the run before, even if the page is about to write its address", async () => {
  await withSite("#vr/1&event=30", async (page) => {
    await page.getByRole("button", { name: "r2", exact: true }).click();
    await page.waitForSelector(".link.cut", { state: "attached" });
    // Pausing writes the address. Here that happens before `hashchange`, as it can by a timer.
    await page.evaluate(() =>
      addEventListener("popstate", () => {
        for (const key of "  ") {
          document.body.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
        }
      })
    );
    await page.goBack();
    await page.waitForSelector(".link.cut", { state: "detached" });
    assertEquals(new URL(page.url()).hash, "#vr/1&event=30");
  });
});

test("an address that names no box says so", async () => {
  await withSite("#vr/1&script=kill@5.000=shop", async (page) => {
    assertStringIncludes(await page.textContent("main") ?? "", 'Cannot use box "shop"');
    await page.getByRole("link").click();
    assertMatch(await page.textContent("h1") ?? "", /^Break a distributed system/);
  });
});

test("a message is lost, although it had arrived, or takes longer", async () => {
  await withSite("#vr/1", async (page) => {
    await page.keyboard.press("/");
    await page.keyboard.type("prepare ");
    await page.keyboard.press("Enter");
    await page.keyboard.press("Escape");
    const before = await page.textContent("[aria-current]") ?? "";
    assertMatch(before, /r1 -> r. {2}prepare /);
    await page.keyboard.press("m");
    const shows = (text: string) =>
      page.waitForFunction(
        (text) => document.querySelector("[aria-current]")?.textContent === text,
        text,
      );
    await shows(before.replace("->", "x ").replace(/\(sent [\d.]+\)$/, "(cut)"));
    assertMatch(await said(page) ?? "", /a message from r1 to r. is lost/);
    await page.goBack();
    await shows(before);
    await page.keyboard.press("m");
    await page.goBack();
    await page.waitForSelector("[role=status]", { state: "detached" });
    assertEquals(await page.textContent("[aria-current]"), before);
    await page.keyboard.press("d");
    // It shows the moment at which the message is sent.
    await page.waitForFunction(
      (text) => document.querySelector("[aria-current]")?.textContent !== text,
      before,
    );
    assertMatch(await said(page) ?? "", /a message from r1 to r. takes 50.000 ms longer/);
    const text = before.replace(/^[\d.]+ /, "");
    const late = await page.locator("svg .mail title", { hasText: text }).textContent() ?? "";
    assert(parseFloat(late) > parseFloat(before) + 49, `${before}, then ${late}`);
  });
});

for (const { name, title = name, answer, group, start = name } of shown) {
  if (group !== "Broken on purpose") continue;
  test(`the site: ${title}: what the hint says breaks it, and the page says why`, async () => {
    await withSite(`#${start}`, async (page) => {
      await page.selectOption('[aria-label="Speed"]', "very fast");
      await page.getByRole("button", { name: "Show me" }).click();
      await page.waitForSelector("header.failed");
      assertStringIncludes(
        await page.textContent("header code") ?? "",
        `--script=${formatScript(parseScript(answer ?? ""))}`,
      );
      assertMatch(await page.textContent("h1") ?? "", /not linearizable|is broken/);
    });
  });
}

/** Runs `ovid play`, and hands over the address that it prints. */
async function withServer(args: readonly string[], act: (url: string) => Promise<void>) {
  const serving = new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "--no-check", "cli/main.ts", "play", ...args],
    cwd: root,
    stdin: "null",
    stdout: "piped",
  }).spawn();
  const reader = serving.stdout.pipeThrough(new TextDecoderStream()).getReader();
  try {
    const { value = "" } = await reader.read();
    await act(value.split(" ", 1)[0] ?? "");
  } finally {
    serving.kill("SIGTERM");
    await serving.status;
    await reader.cancel();
  }
}

test("ovid play serves the page of a grid, with the user's own agents", async () => {
  const grid = "examples/guide/03_counter/broken.json";
  await withServer([grid, "2"], (url) =>
    withPage(url, async (page) => {
      assertStringIncludes(await page.textContent("header code") ?? "", `ovid sim ${grid} 2`);
      await page.getByRole("button", { name: "Where it fails" }).click();
      assertMatch(await page.textContent("h1") ?? "", /^The history is not linearizable/);
      await page.getByRole("button", { name: "Since when was it inevitable?" }).click();
      await page.waitForSelector('button:has-text("Inevitable since")');
    }));
});

test("ovid play shows a service with shards and activities as its user wrote it", async () => {
  await withServer(["examples/shop/grid.json"], (url) =>
    withPage(url, async (page) => {
      const state = page.locator('[aria-label="State"]');
      await state.locator("select").selectOption("orders");
      await state.getByText(/status: "placing"/).waitFor();
      assertMatch(
        await state.textContent() ?? "",
        /Shard 1 of 2.*Shard 2 of 2.*question hold of key/,
      );
      assertNotMatch(await page.textContent("main") ?? "", /prepare|ovid\.|orders\//);
      await assertReadable(page, "the shop");

      // The buttons stay with the box, while its shards move to the others.
      await state.getByRole("button", { name: "Kill" }).click();
      await state.getByRole("button", { name: "Restart" }).waitFor();
      await page.getByLabel("Show internals").check();
      await page.waitForURL(/script=kill@.*&internals=on&event=\d+$/);
      assertMatch(await state.locator("select").inputValue(), /^orders\//);
    }));
});

Deno.test("ovid play answers requests that come at the same time", async () => {
  await withServer(["vr"], async (url) => {
    const answers = await Promise.all([fetch(url), fetch(url)]);
    const texts = await Promise.all(answers.map((answer) => answer.text()));
    assertEquals(answers.map(({ status }) => status), [200, 200], texts.join("\n").slice(0, 500));
  });
});
