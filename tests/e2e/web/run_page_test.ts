// The page of a workflow's run in `ovid watch`: a real browser, and runs in each status.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import type { Page } from "playwright-core";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { freePorts, Running, Workspace } from "../shared/support.ts";

const workflow = `import { defineWorkflow } from "ovid"; import { z } from "zod";
export default defineWorkflow({
  type: "trip",
  input: z.object({ steps: z.int(), ending: z.string() }),
  output: z.string(),
  activities: { book: { input: z.string(), output: z.string() } },
  signals: { approve: z.object({}) },
  *run(flow, { steps, ending }) {
    for (let step = 0; step < steps; step++) yield* flow.run("book", "seat " + step);
    yield* flow.all([flow.sleep(60), flow.run("book", "hotel")]);
    if (ending === "open" || ending === "cancelled") yield* flow.signal("approve", { timeoutMs: 86400000 });
    if (ending === "stuck") throw new Error("<img src=x> is a bug");
    return yield* flow.run("book", ending);
  },
});`;

const activities = `import { NonRetryableError } from "ovid";
export default {
  book(what) {
    if (what === "failed") throw new NonRetryableError("<img src=x> is sold out\\nTry another day");
    if (what === "failing") throw new Error("<img src=x> is down");
    return "booked " + what;
  },
};`;

/** What the head of each run's page says, by the run's key. */
const heads = {
  open: /^running.*started .* ago.*Waits at step 5: signal approve$/is,
  failing: /^running.*Waits at step 5: run book.*book has failed: .*<img src=x> is down/is,
  stuck: /^stuck.*stuck for .*<img src=x> is a bug/is,
  failed: /^failed.*took .*kept for another 7 days.*<img src=x> is sold out\nTry another day/is,
  cancelled: /^cancelled(?!.*Waits)/is,
  done: /^done.*took .*kept for another 7 days$/is,
};

async function seeHead(page: Page, expected: RegExp): Promise<void> {
  await page.getByRole("region", { name: "Status" }).filter({ hasText: expected }).waitFor();
}

browserTest(
  "ovid watch: a run's page has its status and error, then its steps on an axis",
  async () => {
    using workspace = new Workspace();
    const [cwd, box] = [workspace.path, `127.0.0.1:${freePorts(1)[0]}`];
    const grid = { runs: { type: "./flow.js", activities: "./activities.js", box } };
    const files = {
      "g.json": JSON.stringify(grid),
      "flow.js": workflow,
      "activities.js": activities,
    };
    for (const [name, text] of Object.entries(files)) {
      Deno.writeTextFileSync(
        workspace.file(name),
        text,
      );
    }
    await using _box = new Running(["box", "g.json", box, "--supervised", "--new"], { cwd });
    await using client = new AgentClient({ agent: "runs", boxes: [box], deadlineMs: 60_000 });
    for (const key of Object.keys(heads)) {
      await client.ask({ type: "start", key, input: { steps: 2, ending: key } });
    }
    await client.ask({ type: "cancel", key: "cancelled", force: true });
    await client.ask({
      type: "start",
      key: "long",
      input: { steps: 210, ending: "failed" },
      wait: true,
    });
    await using watch = new Running(["watch", "g.json", "--control"], { cwd });
    const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0], 60_000);
    const pageOf = (key: string): string => `${url}#view=entities&agent=runs&key=${key}`;
    await withPage(url, async (page) => {
      for (const [key, head] of Object.entries(heads)) {
        await page.goto(pageOf(key));
        await seeHead(page, head);
        assertEquals(await page.locator("#view img").count(), 0);
        for (const width of [360, 900, 1280]) {
          await page.setViewportSize({ width, height: 800 });
          const overflows =
            "[...document.querySelectorAll('html, .table')].some((it) => it.scrollWidth > it.clientWidth)";
          assertEquals(await page.evaluate(overflows), false, `${key} at ${width}`);
          assert(await page.locator(".axis").isVisible(), `${key} at ${width}`);
        }
      }
      assertEquals(await page.locator("#view h3").allTextContents(), ["Steps", "Alarms", "State"]);
      const [axis, first, sleep, last] = await Promise.all(
        [page.locator(".axis"), ...[0, 2, -1].map((at) => page.locator(".bar").nth(at))]
          .map(async (each) => await each.boundingBox() ?? { x: NaN, width: NaN }),
      );
      assertEquals(
        [first.x, last.x].map(Math.round),
        [axis.x, axis.x + axis.width].map(Math.round),
      );
      assert(first.x <= sleep.x && sleep.x < last.x);

      await page.goto(pageOf("failing"));
      await page.getByRole("button", { name: "Go to its work" }).click();
      assertMatch(await page.locator(":focus").innerText(), /^Work.*is down/s);

      // The first 200 steps do not have the run's end.
      await page.goto(`${pageOf("long")}&step=1`);
      await page.getByText("14 not shown").waitFor();
      await seeHead(page, heads.failed);
    });
  },
);
