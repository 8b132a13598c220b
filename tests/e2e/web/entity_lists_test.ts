// Filters, searches, orders, asks, counts and sums as an operator uses them: in `ovid entities`, and on the page of `ovid watch`.

import { assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import type { Page } from "playwright-core";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { freePorts, Running, Workspace } from "../shared/support.ts";

const article = `import { defineAgent } from "ovid"; import { z } from "zod";
const keyed = z.object({ slug: z.string() });
export default defineAgent({
  type: "article",
  keyedBy: "slug",
  protocol: { put: keyed.extend({ at: z.int(), tags: z.array(z.string()) }), get: keyed, view: z.object({ title: z.string() }) },
  requests: { put: "view" },
  queries: { get: "view" },
  durable: z.object({ at: z.int().default(0), tags: z.array(z.string()).default([]) }),
  index: ({ at, tags }) => ({ at, tags }),
  sortable: ["at"],
  on: {
    put(_, { at, tags }, ctx) {
      ctx.update({ at, tags });
      ctx.answer({ type: "view", title: "" });
    },
    get({ durable: { at } }, _, ctx) {
      if (at === 7) throw new Error("no title");
      ctx.answer({ type: "view", title: "Part " + at });
    },
  },
});`;

/** An article also has a rank, a time on one of four days from 2027-01-01, and a text. */
const searchable = article.replace(
  /index:.*\n.*\n/,
  `index: ({ at, tags }) => ({ at, tags, rank: at % 2, postedAt: Date.UTC(2027, 0, 1 + at % 4, 0, at) }),
  sortable: ["at", "rank", "postedAt"],
  search: ({ at }) => at < 10 ? "Printer jam" : "Café printer",`,
);

const markup = "<img src=x>";

/** Runs a grid with the articles a0 to a119 in two shards. */
async function withArticles(use: (grid: string) => Promise<void>, code = article): Promise<void> {
  using workspace = new Workspace();
  const boxes = [`127.0.0.1:${freePorts(1)[0]}`];
  const grid = workspace.file("grid.json");
  const articles = { type: "./article.ts", boxes, shard: { by: "slug", into: 2 } };
  Deno.writeTextFileSync(grid, JSON.stringify({ articles }));
  Deno.writeTextFileSync(workspace.file("article.ts"), code);
  await using _running = new Running(["box", grid, "--new"]);
  await using client = new AgentClient({ agent: "articles", boxes, deadlineMs: 60_000 });
  await Promise.all(
    Array.from(
      { length: 120 },
      (_, at) => client.ask({ type: "put", slug: `a${at}`, at, tags: [markup, `t${at % 3}`] }),
    ),
  );
  await use(grid);
}

function controlsOf(page: Page) {
  const see = (where: string, hasText: string | RegExp) =>
    page.locator(where, { hasText }).first().waitFor();
  const field = (label: string) => page.getByLabel(label, { exact: true });
  const add = async (name: string, operator: string, value: string) => {
    await field("Field").selectOption(name);
    await field("Comparison").selectOption(operator);
    await field("Value").fill(value);
    await field("Value").press("Enter");
  };
  return { see, field, add };
}

Deno.test("ovid entities filters, orders, asks and counts", () =>
  withArticles(async (grid) => {
    const run = async (flags: string, code = 0) => {
      await using running = new Running(["entities", grid, "articles", ...flags.split(" ")]);
      assertEquals((await running.end()).code, code, running.stderr);
      return running.stdout + running.stderr;
    };
    const first = await run(
      "--where at<11 --where tags=t0 --where tags=t1 --order-by at:desc --offset 1 --limit 2 --ask get --partial",
    );
    assertMatch(
      first,
      /ANSWER\na9 +9 +\['<img src=x>', t0\] .*"Part 9"}\n\nKEY +NO ANSWER\na7 +threw: no title/,
    );
    assertMatch(
      await run("--ask get --where at<11", 1),
      /would lack the entity "a7" \(no title\).*--partial/,
    );
    const more = /To list more: .* articles (.*)/.exec(first)?.[1]?.replaceAll("'", "");
    assertMatch(await run(`${more} --json`), /^{"entities":\[{"key":"a6".*"a4".*"Part 4"/);
    assertEquals(await run("--where at>=100 --count"), "20\n");
    assertMatch(
      await run("--count-by tags --limit 2"),
      /x>' +120\nt0 +40\n\nShowing 2 of 4 values/,
    );
    assertMatch(await run("--where tags^=t", 2), /"tags" is not sortable/);
    assertMatch(await run("--where at", 2), /a comparison in quotes/);
    assertMatch(await run("--count --failing", 2), /Cannot use --count with --failing/);
  }));

Deno.test("ovid entities negates, searches, sorts by two fields and adds up", () =>
  withArticles(async (grid) => {
    const ovid = async (words: string[], code = 0) => {
      await using running = new Running(words);
      assertEquals((await running.end()).code, code, running.stderr);
      return running.stdout + running.stderr;
    };
    const run = (flags: string, code = 0) =>
      ovid(["entities", grid, "articles", ...flags.split(" ")], code);
    const first = await run(
      "--search ja --where tags!=t0 --order-by rank:desc --order-by at --fields at --limit 2",
    );
    assertMatch(first, /^KEY +at\na1 +1\na5 +5\n/);
    const more = /To list more: .* articles (.*)/.exec(first)?.[1]?.replaceAll("'", "");
    assertMatch(await run(`${more}`), /^KEY +at\na7 +7\na2 +2\n/);
    assertEquals(await run("--search jam --where tags&=t1 --sum at --json"), '{"sum":12}\n');
    assertEquals(await run("--where postedAt!=2027-01-02 --count"), "90\n");
    assertEquals(
      await run("--where postedAt!=2027-01-02 --where postedAt<2027-01-04 --search jam --sum at"),
      "20\n",
    );
    assertMatch(await run("--sum at --limit 1", 2), /Cannot use --sum with --limit/);
    const put = '{"type":"put","at":0,"tags":[]}';
    const where = ["--where", "tags!=t0", "--where", "at<6", "--key", "k"];
    assertMatch(
      await ovid(["send", grid, "articles", put, ...where]),
      /^4 entities of articles match/,
    );
    assertEquals(await run("--where at=0 --count"), "5\n");
  }, searchable));

browserTest(
  "ovid watch negates, searches, sorts by two fields and adds up",
  () =>
    withArticles(async (grid) => {
      await using watch = new Running(["watch", grid]);
      const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
      await withPage(`${url}#view=entities&agent=articles`, async (page) => {
        const { see, field, add } = controlsOf(page);
        await field("Text has the words").fill("printer ja");
        await field("Order").selectOption("rank, descending");
        await field("Second order").selectOption("at, descending");
        await field("Count").selectOption("sum of at");
        await see(".counts", "10 entities match. The sum of at is 45.");
        await add("tags", "is not one of", "t0");
        await add("tags", "has all of", markup);
        await add("postedAt", "is not one of", "2027-01-02");
        await page.reload();
        await see(".counts", "4 entities match. The sum of at is 21.");
        await see("tbody", /^a7.*a8.*a4.*a2/);
        await add("tags", "has all of", "t1");
        await see(".conditions", `tags has all of ${markup}, t1`);
        await see(".counts", "2 entities match. The sum of at is 11.");
        await field("Order").selectOption("at, ascending");
        await see("tbody", /^a4.*a7/);
        assertEquals(await field("Second order").inputValue(), "");
        await field("Count").selectOption("by postedAt");
        await page.locator('option[value="2027-01-01T00:04:00Z"]').waitFor({ state: "attached" });
        await page.locator(".counts").getByRole("link", { name: "2027-01-01T00:04:00Z" }).click();
        await see(".counts", "1 entity matches");
        await see(".conditions", "postedAt is one of 2027-01-01T00:04:00Z");
        await page.setViewportSize({ width: 360, height: 800 });
        assertEquals(await page.evaluate("document.documentElement.scrollWidth"), 360);
      });
    }, searchable),
);

browserTest("ovid watch filters, orders, asks and counts", () =>
  withArticles(async (grid) => {
    await using watch = new Running(["watch", grid]);
    const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
    await withPage(`${url}#view=entities&agent=articles`, async (page) => {
      const { see, field, add } = controlsOf(page);
      const first = "tbody tr:first-child th";
      await field("Order").selectOption("at, descending");
      await field("Skip").fill("1");
      await see(first, "a118");
      assertEquals(
        [await field("Text has the words").count(), await field("Second order").count()],
        [0, 0],
      );
      await page.getByRole("button", { name: "Next page" }).click();
      await see(first, "a68");
      await add("at", "is below", "11");
      await add("tags", "is one of", "t0");
      await add("tags", "is one of", "t1");
      await field("Count").selectOption("by tags");
      await field("Ask each").fill("get");
      await page.reload();
      await see(".counts", `8 entities match.${markup} 8t0 4t1 4`);
      await see("tbody", /^a9.*Part 9"}a6/);
      await see('[aria-label="Unanswered"]', "a7threw: no title");
      await page.setViewportSize({ width: 360, height: 800 });
      assertEquals(await page.evaluate("document.documentElement.scrollWidth"), 360);
      await page.getByRole("button", { name: "at is below 11" }).click();
      await see(".counts", "80 entities");
      await page.getByRole("link", { name: "t1" }).click();
      await see(".counts", "40 entities");
      await field("Ask each").fill("put");
      await see('[role="alert"]', "expected one of get");
    });
  }));

/** An article also has a comment for each of its tags. */
const commented = article.replace(
  "  on: {",
  `  rows: { comments: {
    schema: z.object({ text: z.string(), likes: z.int() }),
    index: ({ likes }) => ({ likes }),
    search: ({ text }) => text,
  } },
  on: {`,
).replace(
  "ctx.update(",
  "for (const text of tags) ctx.rows.comments.add({ text, likes: at });\n$&",
);

Deno.test("ovid entities lists and counts rows, and ovid entity leads there", () =>
  withArticles(async (grid) => {
    const run = async (command: string, flags: string) => {
      await using running = new Running([command, grid, "articles", ...flags.split(" ")]);
      assertEquals((await running.end()).code, 0, running.stderr);
      return running.stdout;
    };
    assertMatch(await run("entity", "a7"), /rows +2 comments\n.*--rows comments --where key=a7/s);
    assertMatch(
      await run("entities", "--rows comments --where key=a7 --order-by id:desc --limit 1"),
      /KEY +ID +ROW\na7 +2 +{"text":"t1","likes":7}\n.*To list more: .*--rows comments/s,
    );
    assertEquals(await run("entities", "--rows comments --search t0 --sum likes"), "2340\n");
  }, commented));

browserTest("ovid watch lists, searches and counts rows", () =>
  withArticles(async (grid) => {
    await using watch = new Running(["watch", grid]);
    const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
    await withPage(`${url}#view=entities&agent=articles&key=a7`, async (page) => {
      const { see, field } = controlsOf(page);
      await page.getByRole("link", { name: "comments" }).click();
      await see("tbody", `a71${markup}7a72t17`);
      await field("key").fill("");
      await field("Text has the words").fill("t0");
      await field("Count").selectOption("sum of likes");
      await see(".counts", "40 rows match. The sum of likes is 2,340.");
      await field("Show").selectOption("entities");
      await see("thead", "tags");
      await field("Show").selectOption("rows: comments");
      await see("thead", "likes");
    });
  }, commented));
