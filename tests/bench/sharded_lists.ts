// The time of a sorted page of 20, and of a count, with 1, 8 and 64 shards on three boxes.
//
//   deno run -A tests/bench/sharded_lists.ts [--program dist/ovid] [--shards 1,8,64] [--entities 2000] [--calls 100]
//
// The boxes are the executable `--program`, which may be that of an earlier release.

import { fromFileUrl, resolve } from "@std/path";
import { parseArgs } from "node:util";
import { AgentClient } from "../../client/agent_client.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";
import { median, quantile } from "./support.ts";

const { values: flags } = parseArgs({
  args: Deno.args,
  options: {
    program: { type: "string", default: fromFileUrl(import.meta.resolve("../../dist/ovid")) },
    shards: { type: "string", default: "1,8,64" },
    entities: { type: "string", default: "2000" },
    calls: { type: "string", default: "100" },
  },
});
const limit = 20;
const shardCounts = flags.shards.split(",").map(Number);
const [size, calls] = [Number(flags.entities), Number(flags.calls)];
const isCount = (each: number) => Number.isInteger(each) && each > 0;
if (![...shardCounts, size, calls].every(isCount) || size < limit) {
  console.error(
    `Expected whole numbers from 1 in --shards and --calls, from ${limit} in --entities`,
  );
  Deno.exit(2);
}

const source = `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "score",
  keyedBy: "key",
  protocol: { set: z.object({ key: z.string(), points: z.int() }), done: z.object({}) },
  requests: { set: "done" },
  durable: z.object({ points: z.int().default(0) }),
  index: ({ points }) => ({ points }),
  sortable: ["points"],
  on: {
    set(_, { points }, ctx) {
      ctx.update({ points });
      ctx.answer({ type: "done" });
    },
  },
});`;

/** Calls are slow in the first seconds of boxes with many shards, and are not timed for this long. */
const warmUpMs = 5000;

/** Times calls one after another. */
async function timesOf(call: () => Promise<number>, expected: number): Promise<string> {
  const times: number[] = [];
  const warmAt = performance.now() + warmUpMs;
  while (times.length < calls) {
    const startedAt = performance.now();
    const found = await call();
    if (found !== expected) throw new Error(`Found ${found} entities, expected ${expected}`);
    if (startedAt >= warmAt) times.push(performance.now() - startedAt);
  }
  return `${median(times).toFixed(1)} ms (p90 ${quantile(times, 0.9).toFixed(1)})`;
}

for (const into of shardCounts) {
  await using site = new RealBoxes({ supervised: true });
  const boxes = site.addresses;
  site.build = (args) => ({ command: resolve(flags.program), args });
  site.writeFile("score.ts", source);
  site.writeFile(site.grid, { scores: { type: "./score.ts", boxes, shard: { by: "key", into } } });
  console.error(`starting and filling ${into} shards`);
  site.startBoxes("--new");
  await site.whole(120_000);
  const client = site.adopt(new AgentClient({ agent: "scores", boxes, deadlineMs: 120_000 }));
  let next = 0;
  await Promise.all(Array.from({ length: 32 }, async () => {
    while (next < size) await client.ask({ type: "set", key: `k${next}`, points: next++ });
  }));
  const page = await timesOf(
    async () => (await client.list({ orderBy: { points: "desc" }, limit })).entities.length,
    limit,
  );
  const count = await timesOf(() => client.count(), size);
  console.log(`${into} shards: a page takes ${page}, a count ${count}`);
}
