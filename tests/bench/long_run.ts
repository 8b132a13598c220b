// What a run of 10,000 steps costs beside one of 1,000. Exits with 1 if that is more than 15 times as much.
// `deno run -A tests/bench/long_run.ts [BOXES,..]`

import { assertEquals } from "@std/assert";
import { AgentClient } from "../../client/agent_client.ts";
import { cpuMicros } from "./support.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const workflow = `
import { defineWorkflow } from "ovid";
import { z } from "zod";
const numbers = { input: z.int(), output: z.int() };
export default defineWorkflow({
  type: "counting",
  ...numbers,
  activities: { next: numbers },
  *run(flow, steps) {
    let count = 0;
    while (count < steps) count = yield* flow.run("next", count);
    return count;
  },
});`;

for (const count of (Deno.args[0] ?? "1,3").split(",").map(Number)) {
  await using stack = new AsyncDisposableStack();
  const site = stack.use(new RealBoxes({ boxes: count, supervised: true }));
  const boxes = site.addresses;
  const runs = {
    type: "./flow.js",
    activities: "./next.js",
    ...count === 1 ? { box: boxes[0] } : { boxes },
  };
  site.writeFile("flow.js", workflow);
  site.writeFile("next.js", "export default { next: (count) => count + 1 };");
  site.writeFile(site.grid, { runs });
  const running = site.startBoxes("--new");
  const client = stack.use(new AgentClient({ agent: "runs", boxes, deadlineMs: 600_000 }));
  const used = () => running.reduce((sum, { process }) => sum + cpuMicros(process.pid), 0) / 1000;
  const costOf = async (steps: number) => {
    const [began, before] = [performance.now(), used()];
    const { output } = await client.ask({
      type: "start",
      key: `${steps}`,
      input: steps,
      wait: true,
    });
    assertEquals(output, steps);
    const ms = Math.round(performance.now() - began);
    console.log(
      `boxes: ${count}, steps: ${steps}, ${ms} ms, ${
        Math.round(used() - before)
      } ms of processor time`,
    );
    return ms;
  };
  // The first run warms the boxes up.
  const [, short, long] = [await costOf(3000), await costOf(1000), await costOf(10_000)];
  console.log(
    `boxes: ${count}, ten times the steps cost ${(long / short).toFixed(1)} times as much`,
  );
  if (long > 15 * short) Deno.exitCode = 1;
}
