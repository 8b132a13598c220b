// How smoothly the page of a run with 10,000 events opens and scrolls. `deno run -A tests/bench/page.ts`

/// <reference lib="dom" />

import { toFileUrl } from "@std/path";
import { builtInScenarios } from "../../sim/scenarios/registry.ts";
import { reportPage } from "../../web/viewer/page.ts";
import { traceRun } from "../../web/viewer/trace.ts";
import { withPage } from "../e2e/shared/browser.ts";
import { repeat } from "../rigs/long_trace.ts";
import { median } from "./support.ts";

const scenario = builtInScenarios.get("vr");
if (scenario === undefined) throw new Error("There is no scenario vr");
const trace = repeat(traceRun(scenario, 1n, {}), 10_000);
const file = await Deno.makeTempFile({ suffix: ".html" });
try {
  await Deno.writeTextFile(file, await reportPage({ trace, command: "" }));
  await withPage(toFileUrl(file).href, async (page) => {
    const begunAt = performance.now();
    await page.reload();
    await page.waitForSelector("svg .mark");
    const opened = performance.now() - begunAt;
    const frames = await page.evaluate(async () => {
      const scroll = document.getElementById("scroll");
      const times: number[] = [];
      let last = 0;
      for (let frame = 0; frame < 240; frame++) {
        const now = await new Promise<number>((resolve) => requestAnimationFrame(resolve));
        if (last > 0) times.push(now - last);
        last = now;
        if (scroll !== null) scroll.scrollLeft = 60 * frame;
      }
      return times;
    });
    const late = frames.filter((ms) => ms > 25).length;
    console.log(`opened in ${Math.round(opened)} ms`);
    console.log(
      `scrolled at ${
        Math.round(1000 / median(frames))
      } frames a second, ${late} of ${frames.length} were late`,
    );
  });
} finally {
  await Deno.remove(file);
}
