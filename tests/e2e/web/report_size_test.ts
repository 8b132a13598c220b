// The size of the page that `ovid sim --report` writes, and how fast a real browser opens a long run.

import { assert, assertEquals } from "@std/assert";
import { toFileUrl } from "@std/path";
import { builtInScenarios } from "../../../sim/scenarios/registry.ts";
import { reportPage } from "../../../web/viewer/page.ts";
import { traceRun } from "../../../web/viewer/trace.ts";
import { repeat } from "../../rigs/long_trace.ts";
import { assertInTime } from "../../rigs/real_time.ts";
import { browserTest as test, withPage } from "../shared/browser.ts";

test("ovid sim --report: a run of vr is at most 400 kB, and one of 100,000 events opens", async () => {
  const scenario = builtInScenarios.get("vr");
  assert(scenario !== undefined);
  const trace = traceRun(scenario, 1n, {});
  const short = await reportPage({ trace, command: "ovid sim vr 1" });
  assert(short.length < 400_000, `${short.length}`);
  const long = await reportPage({ trace: repeat(trace, 100_000), command: "" });
  assert(long.length < 6_000_000, `${long.length}`);
  const file = await Deno.makeTempFile({ suffix: ".html" });
  try {
    await Deno.writeTextFile(file, long);
    await withPage(toFileUrl(file).href, async (page) => {
      const begunAt = performance.now();
      await page.reload();
      await page.waitForSelector("svg .mark");
      assertInTime("Opening the page", performance.now() - begunAt, 3000);
      await page.keyboard.press("End");
      const [, shown, all] = /^(\d+) of (\d+)/.exec(await page.textContent("output") ?? "") ?? [];
      assertEquals(shown, all);
      assert(Number(all) >= 100_000);
      await page.waitForSelector("svg .chosen");
      assert(await page.locator("svg .mark").count() < 1000, "only what is in sight is drawn");
    });
  } finally {
    await Deno.remove(file);
  }
});
