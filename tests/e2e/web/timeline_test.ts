// An agent's `timeline` and `verify` on real boxes: `ovid entity`, the page, and `ovid check --data`.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { globSync } from "node:fs";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const job = `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "job",
  keyedBy: "key",
  attrs: z.object({ most: z.int().default(-1) }),
  protocol: { set: z.object({ key: z.string(), steps: z.int() }), ok: z.object({}) },
  requests: { set: "ok" },
  durable: () => ({ steps: 0, since: 0, text: "" }),
  record: z.object({ steps: z.int(), since: z.number(), text: z.string() }),
  apply: (durable, fields) => void Object.assign(durable, fields, { text: "raw ".repeat(fields.steps * 5) }),
  timeline: ({ steps, since }) => Array.from({ length: steps }, (_, at) =>
    at === 2 ? { name: "signal <img src=x>", status: "waiting", since, dueAt: since + 3 * 86400000 }
    : { name: "run pay", status: "done", since, endedAt: since + 35,
        ...at === steps - 2 && { status: "failed", detail: "no funds\\x1b[2J " + "w".repeat(300) } }),
  verify({ steps }, key, { most }) {
    if (key === "k1") throw new Error("a bug");
    if (key === "k2") return false;
    if (steps > most) return "it has " + steps + " steps";
  },
  on: { set: (_, { steps }, ctx) => (ctx.append({ steps, since: ctx.wallNow, text: "x".repeat(steps === 0 ? 150000 : 0) }), ctx.answer({ type: "ok" })) },
});`;

function writeGrid(workspace: Workspace, placeOn = (box: string): object => ({ box })) {
  const [cwd, box] = [workspace.path, `127.0.0.1:${freePorts(1)[0]}`];
  Deno.writeTextFileSync(
    workspace.file("g.json"),
    JSON.stringify({ jobs: { type: "./job.js", ...placeOn(box) } }),
  );
  Deno.writeTextFileSync(workspace.file("job.js"), job);
  return {
    start: (...flags: string[]) =>
      new Running(["box", "g.json", box, "--supervised", ...flags], { cwd }),
    run: (command: string, ...rest: string[]) => ovid([command, "g.json", ...rest], { cwd }),
    async set(all: readonly number[]) {
      await using client = new AgentClient({ agent: "jobs", boxes: [box], deadlineMs: 60_000 });
      await Promise.all(all.map((steps) => client.ask({ type: "set", key: `k${steps}`, steps })));
    },
  };
}

browserTest("ovid entity and the page show 20,000 steps, and where the entity waits", async () => {
  using workspace = new Workspace();
  const { start, run, set } = writeGrid(workspace);
  await using _box = start("--new");
  await set([20_000, 5]);
  const { stdout } = await run("entity", "jobs", "k20000");
  assertMatch(stdout, /\(19798 not shown\)\n19802 +run pay +done +\S+Z +35.0 ms\n/);
  assertMatch(stdout, /waits {2}at step 3, signal <img src=x>, for .* so far, until \S+Z/);
  assert(stdout.length < 20_000 && !stdout.includes("\x1b"));
  assertEquals(JSON.parse((await run("entity", "jobs", "k5", "--json")).stdout).timeline.length, 5);
  await using watch = new Running(["watch", "g.json"], { cwd: workspace.path });
  const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
  await withPage(`${url}#view=entities&agent=jobs&key=k20000`, async (page) => {
    await page.getByText("Waits at step 3: signal <img src=x>").waitFor();
    await page.getByText("19,798 not shown").waitFor();
    for (const width of [360, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      const overflows =
        "[...document.querySelectorAll('html, .table')].some((it) => it.scrollWidth > it.clientWidth)";
      assertEquals(await page.evaluate(overflows), false, `at ${width}`);
    }
    assertEquals(await page.locator(".state").isVisible(), false);
    await page.getByText("Stored data").click();
    await page.locator(".state").waitFor();
  });
});

browserTest("withPage() fails with the error of a page that never appears", async () => {
  const url = "data:text/html,<script>throw new Error('broken')</script>";
  await assertRejects(
    () => withPage(url, () => Promise.resolve()),
    Error,
    "The page threw: broken",
  );
});

const places = {
  box: (box: string) => ({ box }),
  shards: (box: string) => ({ boxes: [box], shard: { by: "key", into: 2 } }),
};

for (const [name, placeOn] of Object.entries(places)) {
  Deno.test(`ovid check --data verifies each entity after its upgrade, on ${name}`, async () => {
    using workspace = new Workspace();
    const { start, run, set } = writeGrid(workspace, placeOn);
    // Only a snapshot makes a start read the store, whose rows need the upgrade.
    const fillJournal = async () => {
      for (let turn = 0; turn < 10; turn++) await set(Array(50).fill(0));
      await eventually(
        "a snapshot",
        () => globSync(workspace.file(".ovid/g/*/journal/snapshot-*[0-9]")).length > 0,
      );
    };
    for (const first of [0, 60]) {
      // The second start has entities that `verify` refuses, and leaves its own in the journal.
      await using box = first === 0 ? start("--new") : start();
      await set(Array.from({ length: 60 }, (_, at) => first + at));
      if (first > 0) box.kill("SIGKILL");
      else await fillJournal();
    }
    const upgrade = "version: 2, upgrade: (old) => ({ ...old, steps: old.steps + 100 }), $&";
    Deno.writeTextFileSync(workspace.file("job.js"), job.replace("keyedBy:", upgrade));
    const { code, stdout } = await run("check", "--data", ".ovid/g");
    assertEquals(code, 3);
    assertMatch(stdout, /"k1": verify\(\) threw: a bug/);
    assertMatch(stdout, /"k2": verify\(\) returned false/);
    assertMatch(stdout, /"k3": it has 103 steps/);
    assertMatch(stdout, /"k119": it has 119 steps/);
    const { data } = JSON.parse((await run("check", "--data", ".ovid/g", "--json")).stdout);
    assertEquals(data.flatMap(({ entities = [] }) => entities).length, 120);
  });
}
