// A run's progress and values on three real boxes: `status`, `ovid entity` and the console.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { AgentClient } from "ovid/client";
import { eventually } from "../eventually.ts";
import { browserTest, withPage } from "./browser.ts";
import { freePorts, ovid, Running, Workspace } from "./support.ts";

const workflow = `import { defineWorkflow } from "ovid"; import { z } from "zod";
export default defineWorkflow({
  type: "job", strict: true, input: z.string(), output: z.null(),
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
  assertMatch(`${missing.code} ${missing.stderr}`, /^2 .*has no value "5.result"/s);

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
