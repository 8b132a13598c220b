// The page that `ovid sim --report` writes, in a real browser. Without Chromium these tests are skipped.

import {
  assert,
  assertEquals,
  assertMatch,
  assertNotMatch,
  assertStringIncludes,
} from "@std/assert";
import { join, toFileUrl } from "@std/path";
import type { Page } from "playwright-core";
import { browserTest as test, withPage } from "../shared/browser.ts";
import { assertReadable, overlapsOn } from "./overlaps.ts";
import { ovid, projectPath, Workspace } from "../shared/support.ts";

/** Opens the report of a run, and closes everything afterwards. */
async function withReport(
  args: readonly string[],
  act: (page: Page) => Promise<void>,
): Promise<void> {
  const folder = await Deno.makeTempDir();
  const file = join(folder, "run.html");
  const { stderr } = await ovid(["sim", ...args, "--report", file]);
  assertEquals(stderr, "");
  try {
    await withPage(toFileUrl(file).href, act);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

/** A read of a copy that was down when the value was written. */
const staleRead = [
  "examples/guide/05_two_copies/broken.json",
  "712",
  "--set=clients=2,requests=1,keys=1",
  "--without=loss,oneWay,slowDisk,lostDisk,jump,reorder,clog,kill,ambush,delay,pause,tornTail",
  "--steps=1",
];

const place = (page: Page) => page.textContent("output");

const texts = (page: Page) => page.locator('section[aria-label="Events"] li').allTextContents();

test("ovid sim --report: a failure can be understood from its page", async () => {
  await withReport(staleRead, async (page) => {
    // It opens at the answers that contradict each other, with the command that repeats them.
    assertMatch(await page.textContent("h1") ?? "", /^The history is not linearizable/);
    assertStringIncludes(await page.textContent("header code") ?? "", "ovid sim examples/guide/05");
    assertEquals(await place(page), "43 of 43, 4149.717 ms");
    assertEquals(await page.locator("svg .call.clash").count(), 2);
    assertEquals(
      await page.locator("svg .call.unknown").textContent(),
      "put register value1 → no answerclient1.0: " +
        '{"kind":"put","key":"register","value":"value1"} → no answer',
    );
    assertEquals(await page.locator("svg .band.down").count(), 1);
    const events = await texts(page);
    assertMatch(events[0] ?? "", /client1\/1 < {2}line "desk put/);
    assert(events.some((text) => /desk x {2}c1 {2}write/.test(text)), "the lost write is there");
    assertMatch(events.at(-1) ?? "", /client1\/2 > {2}print "value/);

    // Once the copy that missed the write is asked, its answer is the first.
    await page.getByRole("button", { name: "Inevitable since" }).click();
    assertMatch(await page.textContent("[aria-current]") ?? "", /desk -> c1 {2}read/);
    await page.keyboard.press("Home");
    await page.getByRole("button", { name: "Grew most at" }).click();
    assertMatch(await page.textContent("[aria-current]") ?? "", /desk -> c1 {2}read/);
    await page.getByRole("button", { name: "Compare with a run that went well" }).click();
    const [here, there] = await page.locator("[aria-current]").allTextContents();
    assertMatch(here ?? "", /c1 -> desk {2}held.*null/);
    assertMatch(there ?? "", /c2 -> desk {2}held.*value1/);
    await page.getByRole("button", { name: "Only this run" }).click();

    // Keys, search and the address lead to any event.
    await page.keyboard.press("Home");
    await page.keyboard.press("ArrowRight");
    assertMatch(await place(page) ?? "", /^2 of 43/);
    await page.keyboard.press("/");
    await page.keyboard.type("written");
    await page.keyboard.press("Enter");
    assertMatch(await page.textContent("[aria-current]") ?? "", /c2 -> desk {2}written/);
    await page.waitForURL("**#event=12");
    await page.reload();
    await page.waitForSelector("output");
    assertMatch(await place(page) ?? "", /^13 of 43/);
    await page.getByRole("button", { name: "Where it fails" }).click();
    assertEquals(await page.getByText("How this came about").count(), 1);

    // A click on a message shows its causes, and the state that it left.
    const answer = page.locator("svg .mail", { hasText: /c2 -> desk {2}held.*sent 3398/ });
    await answer.locator("line.wide").dispatchEvent("click");
    const words = (await texts(page)).map((text) => /\b(line|get|read|held)\b/.exec(text)?.[0]);
    assertEquals(words, ["line", "get", "read", "held"]);
    await page.selectOption("select", "c2");
    assertStringIncludes(await page.textContent('section[aria-label="State"]') ?? "", "value1");
    // The write is appended, and not on disk yet.
    await page.locator("svg .append rect").dispatchEvent("click");
    assertStringIncludes(await page.textContent(".unsynced") ?? "", '"value":"value1"');

    // Nothing is wider than a small screen.
    await page.setViewportSize({ width: 360, height: 640 });
    assertEquals(await page.evaluate(() => document.documentElement.scrollWidth), 360);
  });
});

/** How each chapter of the guide fails. */
const guideRuns = {
  "01_echo": ["3"],
  "02_ping": ["22"],
  "03_counter": ["2"],
  "04_small_world": ["3"],
  "05_two_copies": staleRead.slice(1),
  "06_majorities": ["387"],
  "07_log": ["3"],
  "08_two_phase_commit": ["2"],
  "09_three_phase_commit": ["469", "--set=transactions=2"],
  "10_one_word": ["1"],
  "11_upgrade": ["3", "--from=examples/guide/11_upgrade/old.json"],
};

test("ovid sim --report: no labels overlap in the reports of the guide", async () => {
  const chapters = [...Deno.readDirSync(projectPath("examples", "guide"))]
    .filter(({ isDirectory }) => isDirectory).map(({ name }) => name);
  assertEquals(Object.keys(guideRuns), chapters.sort());
  using workspace = new Workspace();
  const urlOf = (chapter: string) => toFileUrl(workspace.file(`${chapter}.html`)).href;
  await Promise.all(
    Object.entries(guideRuns).map(([chapter, args]) => {
      const report = `--report=${workspace.file(`${chapter}.html`)}`;
      return ovid(["sim", `examples/guide/${chapter}/broken.json`, ...args, report]);
    }),
  );
  await withPage(urlOf("03_counter"), async (page) => {
    for (const chapter of chapters) {
      await page.goto(urlOf(chapter));
      await page.waitForSelector("header.failed");
      await assertReadable(page, chapter);
    }

    await page.goto(urlOf("03_counter"));
    await page.waitForSelector(".odds svg");
    assertMatch(
      await page.innerText("header"),
      /^Expected total to be at least 6, got 4\n[^{]*add 1 → 2\n[^{]*add 4 → 4\n[^{]*$/,
    );
    const axes = await page.locator(".odds text").allTextContents();
    assertEquals(axes, ["0 %", "50 %", "100 %", "0 ms", "1000 ms", "2000 ms"]);
    assertMatch(await page.textContent(".legend") ?? "", /box is down.*box is paused/);

    // Canaries: a label is moved onto another one, and a label under a box.
    await page.evaluate(() => {
      const [one, other] = document.querySelectorAll(".clash .label");
      other?.setAttribute("x", String(Number(one?.getAttribute("x")) + 20));
    });
    assertMatch((await overlapsOn(page)).join("\n"), /^add \d → \d \| add \d → \d$/m);
    await page.goto(urlOf("05_two_copies"));
    await page.waitForSelector(".box");
    await page.evaluate(() => {
      const label = Object.assign(document.createElement("span"), { textContent: "hidden" });
      const mail = document.getElementById("mail");
      const shape = document.querySelector(".box:not(.person)");
      if (mail === null || shape === null) throw new Error("The report has no stage");
      const frame = mail.getBoundingClientRect();
      const box = shape.getBoundingClientRect();
      // Inside the frame of the box, beside its text.
      label.style.cssText = `left: ${box.left - frame.left}px; top: ${box.top - frame.top}px; ` +
        "width: 8px; overflow: hidden";
      mail.append(label);
    });
    assertMatch((await overlapsOn(page)).join("\n"), /^hidden \| /m);
  });
});

test("ovid sim --report: an agent with boxes has its own name, state and messages", async () => {
  await withReport(["examples/survivor/grid.json", "3"], async (page) => {
    const agents = () => page.locator('[aria-label="State"] option').allTextContents();
    const internal = /prepare|commit|ovid\.|counter\//;
    await page.keyboard.press("End");
    await page.selectOption('[aria-label="State"] select', "counter");
    const [, total] = /add\.done \{"value":(\d+)\}[^]*$/.exec(
      (await texts(page)).findLast((text) => /counter -> \S+ +add\.done/.test(text)) ?? "",
    ) ?? [];
    assertStringIncludes(await page.textContent('[aria-label="State"] ul') ?? "", `value ${total}`);
    assertNotMatch(await page.textContent("main") ?? "", internal);
    await assertReadable(page, "without internals");

    await page.getByLabel("Show internals").check();
    await page.waitForURL(/#internals=on&event=\d+$/);
    const moment = await place(page);
    await page.reload();
    await page.waitForSelector("output");
    assertEquals(await place(page), moment);
    assert((await agents()).includes("counter/r1of3"));
    assertMatch(await page.textContent("#timeline") ?? "", /prepareOk/);
    await assertReadable(page, "with internals");
  });
});

Deno.test("ovid sim --diagram: the parts of an agent with boxes are drawn only with --parts", async () => {
  using workspace = new Workspace();
  const draw = async (...flags: string[]) => {
    const file = workspace.file(`run${flags.length}.svg`);
    await ovid(["sim", "examples/survivor/grid.json", "3", "--diagram", file, ...flags]);
    return await Deno.readTextFile(file);
  };
  const [own, parts] = await Promise.all([draw(), draw("--parts")]);
  assertMatch(own, />add amount: \d+<[^]*>add\.done value: \d+</);
  assertNotMatch(own, /prepare|ovid\.|counter\//);
  assertMatch(parts, />prepareOk</);
});
