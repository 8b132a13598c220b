// The processor time that durable questions take while they wait for their answers.
// `deno run -A tests/bench/waiting.ts [QUESTIONS] [BOXES,..]`

import { AgentClient } from "../../client/agent_client.ts";
import { cpuMicros } from "./support.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const [[questions = 0] = [], boxCounts = []] = ["100000", "1,3"]
  .map((usual, index) => (Deno.args[index] ?? usual).split(",").map(Number));
const [settleMs, measuredMs] = [20_000, 10_000];
const wantedShare = 0.05;

const agent = `
import { defineAgent } from "ovid";
import { z } from "zod";
const keyed = z.object({ key: z.int() });
export default defineAgent({
  type: "party",
  keyedBy: "key",
  protocol: { begin: keyed, wait: keyed, done: z.object({}) },
  requests: { begin: "done", wait: "done" },
  asks: { wait: "done" },
  record: z.string(),
  durable: () => [],
  apply: (durable, request) => void durable.push(request),
  on: {
    begin(_, { key }, ctx) {
      ctx.askTo("receiver", { type: "wait", key }, { durable: true });
      ctx.answer({ type: "done" });
    },
    wait: (_, __, ctx) => ctx.append(ctx.request),
  },
  onAnswer: { wait() {} },
});`;

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

for (const count of boxCounts) {
  await using stack = new AsyncDisposableStack();
  const site = stack.use(new RealBoxes({ boxes: count, supervised: true }));
  const boxes = site.addresses;
  const entry = { type: "./party.js", ...count === 1 ? { box: boxes[0] } : { boxes } };
  site.writeFile("party.js", agent);
  site.writeFile(site.grid, { asker: entry, receiver: entry });
  const running = site.startBoxes("--new");
  const client = stack.use(new AgentClient({ agent: "asker", boxes, deadlineMs: 60_000 }));
  const used = () => running.reduce((sum, { process }) => sum + cpuMicros(process.pid), 0);
  let asked = 0;
  const shareWith = async (total: number, restMs: number) => {
    await Promise.all(Array.from({ length: 64 }, async () => {
      while (asked < total) await client.ask({ type: "begin", key: asked++ });
    }));
    await pause(restMs);
    const before = used();
    await pause(measuredMs);
    const share = (used() - before) / 1000 / measuredMs;
    console.log(`boxes: ${count}, questions: ${total}, share of a processor: ${share.toFixed(3)}`);
    return share;
  };
  const idle = await shareWith(1, 2000);
  if (await shareWith(questions, settleMs) - idle >= wantedShare) Deno.exitCode = 1;
  if (count < 3) continue;
  console.log("kills the first box, so that all are asked again");
  running.shift()?.kill("SIGKILL");
  if (await shareWith(questions, settleMs + questions / 2) - idle >= wantedShare) Deno.exitCode = 1;
}
