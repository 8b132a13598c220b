// A run's progress and values on three real boxes: `status`, `ovid entity` and the console.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../../eventually.ts";
import { browserTest, withPage } from "../shared/browser.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { freePorts, ovid, Running, Workspace } from "../shared/support.ts";

const workflow = `import { defineWorkflow } from "ovid"; import { z } from "zod";
export default defineWorkflow({
  type: "job", input: z.string(), output: z.null(),
  progress: z.object({ length: z.int() }),
  signals: { go: z.object({ text: z.string(), times: z.int() }) },
  activities: { repeat: { input: z.object({ text: z.string(), times: z.int() }), output: z.string() } },
  *run(flow) {
    while (true) {
      const { length } = yield* flow.run("repeat", yield* flow.signal("go"));
      flow.progress({ length });
    }
  },
});`;

const markup = "<img src=x>\x1b[2J\x9b\u202e";
const large = { text: '語"', times: 838_860 };

browserTest("a run's progress and a result of 4 MiB can be read after a failover", async () => {
  using workspace = new Workspace();
  const cwd = workspace.path;
  const boxes = freePorts(3).map((port) => `127.0.0.1:${port}`);
  const files = {
    "g.json": JSON.stringify({ jobs: { type: "./job.js", activities: "./work.js", boxes } }),
    "job.js": workflow,
    "work.js": "export default { repeat: ({ text, times }) => text.repeat(times) };",
  };
  for (const [name, text] of Object.entries(files)) {
    Deno.writeTextFileSync(workspace.file(name), text);
  }
  await using stack = new AsyncDisposableStack();
  const start = (box: string, ...flags: string[]) =>
    stack.use(new Running(["box", "g.json", box, "--supervised", ...flags], { cwd }));
  const running = boxes.map((box) => start(box, "--new"));
  await using client = new AgentClient({ agent: "jobs", boxes, deadlineMs: 60_000 });
  const progress = async () => (await client.ask({ type: "status", key: "k" })).progress?.length;
  const entity = (...flags: string[]) =>
    ovid(["entity", "g.json", "jobs", "k", "--timeout", "60000", ...flags], { cwd });
  const whole = large.text.repeat(large.times);

  await client.ask({ type: "start", key: "k", input: markup });
  await client.ask({ type: "go", key: "k", text: markup, times: 1 });
  await client.ask({ type: "go", key: "k", ...large });
  await eventually("both results", async () => await progress() === whole.length);
  for (const [at, box] of running.entries()) {
    box.kill("SIGKILL");
    await box.process.status;
    assertEquals(await progress(), whole.length);
    start(boxes[at]);
  }

  const { stdout } = await entity();
  assertMatch(stdout, /^2\.result +"<img src=x>\\u001b\[2J\\u009b\\u202e"$/m);
  assertMatch(stdout, /^4\.result +"語\\".{100,120}\.\.\.$/m);
  assert(JSON.parse((await entity("--value", "4.result")).stdout) === whole);
  assertEquals(JSON.parse((await entity("--value", "4.input")).stdout), large);
  const missing = await entity("--value", "5.result");
  assertMatch(`${missing.code} ${missing.stderr}`, /^1 .*has no value "5.result"/s);

  await using watch = new Running(["watch", "g.json"], { cwd });
  const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
  await withPage(`${url}#view=entities&agent=jobs&key=k`, async (page) => {
    await page.getByText('result "<img src=x>').click();
    await page.locator(".value pre", { hasText: "<img src=x>\\u001b[2J\\u009b\\u202e" }).waitFor();
    await page.getByText('result "語').click();
    const [download] = await Promise.all([
      page.waitForEvent("download"),
      page.getByText("Download all").click(),
    ]);
    assert(JSON.parse(Deno.readTextFileSync(await download.path())) === whole);
    for (const width of [360, 800, 1280]) {
      await page.setViewportSize({ width, height: 800 });
      const overflows =
        "[...document.querySelectorAll('html, .table')].some((it) => it.scrollWidth > it.clientWidth)";
      assertEquals(await page.evaluate(overflows), false, `at ${width}`);
    }
  });
});

browserTest(
  "any step of an ended run of 6,000 can be read, until it is deleted and compacted",
  async () => {
    await using site = new RealBoxes({ boxes: 1, supervised: true });
    const [box] = site.addresses;
    site.writeFile(site.grid, { jobs: { type: "./job.js", activities: "./work.js", box } });
    site.writeFile(
      "job.js",
      `import { defineWorkflow } from "ovid"; import { z } from "zod";
export default defineWorkflow({
  type: "job", input: z.null(), output: z.null(),
  activities: { pay: { input: z.int(), output: z.string(), retryMs: 1 } },
  *run(flow) {
    yield* flow.all(Array.from({ length: 6000 }, (_, index) => flow.run("pay", index + 1)));
    return null;
  },
});`,
    );
    site.writeFile(
      "work.js",
      `export default { pay(number, { attempt }) {
  if (number === 3000 && attempt < 3) throw new Error("busy");
  return "receipt-" + number;
} };`,
    );
    site.startBoxes();
    await site.whole();
    const send = (message) =>
      site.fine(
        "send",
        site.grid,
        "jobs",
        JSON.stringify({ key: "k", ...message }),
        "--timeout",
        "120000",
      );
    await send({ type: "start", input: null, wait: true });
    assertMatch(
      await site.fine("entity", site.grid, "jobs", "k", "--from", "3000"),
      /3 attempts, last error: busy.*3000\.input +3000\n3000\.result +"receipt-3000".*--from 3200/s,
    );
    const watch = site.run("watch", site.grid);
    const url = await eventually("an address", () => /^http\S+/.exec(watch.stdout)?.[0]);
    await withPage(`${url}#view=entities&agent=jobs&key=k&step=2800`, async (page) => {
      await page.getByText("not shown").last().click();
      await page.getByText("3 attempts, last error: busy").waitFor();
    });

    const isOnDisk = () =>
      site.filesOf(box, /./).some((path) => Deno.readTextFileSync(path).includes("receipt-3000"));
    await site.fine("compact", site.grid);
    assert(isOnDisk());
    await send({ type: "workflow.delete" });
    await site.fine("compact", site.grid);
    assert(!isOnDisk());
  },
);
