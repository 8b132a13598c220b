// What a request costs with 1,000,000 entities and 100,000 alarms, beside a tenth of them and beside none. Linux only.
//
//   deno run -A tests/bench/entities.ts [--entities N] [--requests N] [--rounds N] [--boxes 1|3]
//
// Each size has its own boxes, which are filled through AgentClient. In each round, all sizes then get the same number of
// requests in turn, 256 at a time, for keys drawn from all of theirs. Every tenth key has an alarm, which its requests
// move. The cost is the processor time of the boxes, snapshots included. Memory is what the boxes have resident. In the
// end they are killed, and started again.

import { parseArgs } from "@std/cli/parse-args";
import { join } from "@std/path";
import { AgentClient } from "../../client/agent_client.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { freePorts, Running } from "../e2e/shared/support.ts";

const source = `
import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "account",
  keyedBy: "account",
  protocol: { add: z.object({ account: z.int() }), total: z.object({ total: z.int() }) },
  requests: { add: "total" },
  timers: ["idle"],
  record: z.object({ amount: z.int() }),
  durable: () => ({ total: 0 }),
  apply: (durable, { amount }) => void (durable.total += amount),
  on: {
    add({ durable }, { account }, ctx) {
      ctx.append({ amount: 1 });
      if (account % 10 === 0) ctx.setAlarm("idle", ctx.wallNow + 90 * 24 * 3_600_000);
      ctx.answer({ type: "total", total: durable.total });
    },
  },
  onTimer: { idle: (_, ctx) => ctx.delete() },
});
`;

const flags = parseArgs(Deno.args, {
  default: { entities: 1_000_000, requests: 200_000, rounds: 5, boxes: 1 },
});
const [entities, requests, rounds, boxCount] = [
  flags.entities,
  flags.requests,
  flags.rounds,
  flags.boxes,
].map(Number);

const median = (values: number[]) => values.toSorted((a, b) => a - b)[values.length >> 1];

async function open(stack: AsyncDisposableStack, size: number) {
  const folder = stack.adopt(
    await Deno.makeTempDir(),
    (path) => Deno.remove(path, { recursive: true }),
  );
  const boxes = freePorts(boxCount).map((port) => `127.0.0.1:${port}`);
  const grid = join(folder, "grid.json");
  const place = boxCount === 1 ? { box: boxes[0] } : { boxes };
  await Deno.writeTextFile(grid, JSON.stringify({ accounts: { type: "./account.ts", ...place } }));
  await Deno.writeTextFile(join(folder, "account.ts"), source);
  const start = (...more: string[]) =>
    boxes.map((box) => stack.use(new Running(["box", grid, box, "--supervised", ...more])));
  let running = start("--new");
  await Promise.all(running.map((box) => box.up()));
  const client = stack.use(new AgentClient({ agent: "accounts", boxes, deadlineMs: 120_000 }));
  const sum = (file: string, read: (text: string) => number) =>
    running.reduce(
      (total, { process: { pid } }) => total + read(Deno.readTextFileSync(`/proc/${pid}/${file}`)),
      0,
    );
  // In ticks of 10 ms.
  const cpuUs = () =>
    sum("stat", (text) => 10_000 * (Number(text.split(" ")[13]) + Number(text.split(" ")[14])));
  async function load(count: number, keyOf: (index: number) => number) {
    const [startedAt, usedUs] = [performance.now(), cpuUs()];
    let [next, longestMs] = [0, 0];
    await Promise.all(Array.from({ length: 256 }, async () => {
      while (next < count) {
        const askedAt = performance.now();
        await client.ask({ type: "add", account: keyOf(next++) });
        longestMs = Math.max(longestMs, performance.now() - askedAt);
      }
    }));
    return {
      us: (cpuUs() - usedUs) / count,
      rate: 1000 * count / (performance.now() - startedAt),
      longestMs,
    };
  }
  console.error(`filling ${size} entities`);
  await load(Math.max(size, requests), (index) => index % size);
  const megabytes = () => sum("status", (text) => Number(/VmRSS:\s*(\d+)/.exec(text)?.[1]) / 1024);
  async function restartMs() {
    for (const box of running) box.kill("SIGKILL");
    await Promise.all(running.map((box) => box.end()));
    const startedAt = performance.now();
    running = start();
    await using fresh = new AgentClient({ agent: "accounts", boxes, deadlineMs: 120_000 });
    await fresh.ask({ type: "add", account: 1 });
    return Math.round(performance.now() - startedAt);
  }
  return { size, load, megabytes, restartMs, results: [] as Awaited<ReturnType<typeof load>>[] };
}

await using stack = new AsyncDisposableStack();
const sides = [];
for (const size of [10, entities / 10, entities]) sides.push(await open(stack, size));
const random = seededRandom(1n);
for (let round = 1; round <= rounds; round++) {
  console.error(`round ${round} of ${rounds}`);
  for (const { size, load, results } of sides) {
    results.push(await load(requests, () => randomInteger(random, 0, size - 1)));
  }
}
const costs = sides.map(({ results }) => results.reduce((sum, { us }) => sum + us, 0) / rounds);
for (const [index, { size, megabytes, restartMs, results }] of sides.entries()) {
  const rate = Math.round(median(results.map(({ rate }) => rate)));
  const longest = Math.round(Math.max(...results.map(({ longestMs }) => longestMs)));
  const figures = `${
    costs[index].toFixed(1)
  } µs a request, ${rate} a second, longest wait ${longest} ms`;
  const memory = Math.round(megabytes());
  console.log(
    `${size} entities: ${figures}, ${memory} MB, an answer ${await restartMs()} ms after kill -9`,
  );
}
console.log(
  `a request costs ${(costs[2] / costs[1]).toFixed(2)} times as much with ten times the entities`,
);
