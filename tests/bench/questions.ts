// How often a question is delivered in a burst without faults, and the processor time of the three boxes.
// All runs are started at once, and each asks an agent or runs a child.
// `deno run -A tests/bench/questions.ts [RUNS,..] [SHARDS] [ask|child]`

import { assertEquals } from "@std/assert";
import { AgentClient } from "../../client/agent_client.ts";
import { freeBoxes, RealBoxes } from "../e2e/shared/real_boxes.ts";
import { cpuMicros } from "./support.ts";

const [sizes = "2000,20000", shards = "1", kind = "ask"] = Deno.args;

const head = `import { defineAgent, defineWorkflow } from "ovid"; import { z } from "zod";
const protocol = { take: z.object({ key: z.string() }), ok: z.object({}) };
const plain = { input: z.null(), output: z.null() };
export default `;

const receiver = kind === "child"
  ? `defineWorkflow({ ...plain, type: "seats", *run(flow) { yield* flow.sleep(10); return null; } });`
  : `defineAgent({
  type: "seats", keyedBy: "key", protocol, requests: { take: "ok" },
  durable: z.object({ isTaken: z.boolean().default(false) }),
  on: { take(_, __, ctx) { ctx.update({ isTaken: true }); ctx.answer({ type: "ok" }); } },
});`;

const step = kind === "child"
  ? `child("seats", null)`
  : `ask("seats", { type: "take", key: "seat " + flow.random() })`;
const parts = kind === "child" ? "children: { seats: plain }" : `protocol, asks: { take: "ok" }`;
const asker =
  `defineWorkflow({ ...plain, type: "sale", ${parts}, *run(flow) { yield* flow.${step}; return null; } });`;

/** How many questions the receiver has answered on one box, including repetitions. */
async function deliveriesAt(address: string): Promise<number> {
  const text = await (await fetch(`http://${address}/metrics`)).text();
  return text.matchAll(/^ovid_requests_total.*agent="seats".* (\d+)$/gm)
    .reduce((sum, [, count]) => sum + Number(count), 0);
}

for (const runs of sizes.split(",").map(Number)) {
  await using site = new RealBoxes({ supervised: true });
  const boxes = site.addresses;
  const place = { boxes, ...shards !== "1" && { shard: { by: "key", into: Number(shards) } } };
  site.writeFile("sale.js", head + asker);
  site.writeFile("seats.js", head + receiver);
  site.writeFile(site.grid, {
    sale: { type: "./sale.js", ...place },
    seats: { type: "./seats.js", ...place },
  });
  const ports = freeBoxes(3);
  const running = boxes.map((box, at) => site.startBox(box, "--new", "--metrics", ports[at] ?? ""));
  await site.whole();
  const client = site.adopt(new AgentClient({ agent: "sale", boxes, deadlineMs: 300_000 }));
  const used = () => running.reduce((sum, { process }) => sum + cpuMicros(process.pid), 0);
  const [before, since] = [used(), performance.now()];
  await Promise.all(Array.from({ length: runs }, async (_, index) => {
    const run = await client.ask({ type: "start", key: `k${index}`, input: null, wait: true });
    assertEquals(run.status, "done");
  }));
  const [seconds, cpuSeconds] = [(performance.now() - since) / 1000, (used() - before) / 1e6];
  const deliveries = (await Promise.all(ports.map(deliveriesAt))).reduce((a, b) => a + b);
  console.log(
    `${runs} runs: ${(deliveries / runs).toFixed(2)} deliveries a question, ` +
      `${seconds.toFixed(1)} s, ${cpuSeconds.toFixed(1)} s of processor time`,
  );
}
