// What metrics cost a box. 64 callers send the cheapest requests there are, over TCP, in many short turns. In every other
// turn the boxes measure their mail, and one of them is scraped. All run in this process, since no flag turns that off.
//
// `deno run -A tests/bench/metrics.ts [PAIRS]`

import { z } from "zod";
import { startBox } from "../../admin/start/start.ts";
import { AgentClient } from "../../client/agent_client.ts";
import { freePorts, Workspace } from "../e2e/shared/support.ts";
import { median, quantile, round } from "./support.ts";

const code = `
import { defineAgent } from "ovid";
import { z } from "zod";
const keyed = z.object({ key: z.string() });
export default defineAgent({
  type: "tally",
  keyedBy: "key",
  protocol: { add: keyed, get: keyed, is: z.object({ total: z.int() }) },
  requests: { add: "is" },
  queries: { get: "is" },
  durable: z.object({ total: z.int().default(0) }),
  on: {
    add({ durable }, _, ctx) {
      ctx.update({ total: durable.total + 1 });
      ctx.answer({ type: "is", total: durable.total });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "is", total: durable.total }),
  },
});`;

const pairs = z.coerce.number().int().min(1).default(40).parse(Deno.args[0]);
const turnMs = 250;
const ratioMin = 0.95;

async function rateOf(client, type, urls) {
  const startedAt = performance.now();
  let count = 0;
  await Promise.all([
    ...urls.map(async (url) => (await fetch(url)).text()),
    ...Array.from({ length: 64 }, async () => {
      while (performance.now() < startedAt + turnMs) {
        await client.ask({ type, key: `k${count++ % 1000}` });
      }
    }),
  ]);
  return 1000 * count / (performance.now() - startedAt);
}

for (const boxCount of [1, 3]) {
  await using stack = new AsyncDisposableStack();
  const workspace = stack.use(new Workspace());
  const ports = freePorts(2 * boxCount).map((port) => `127.0.0.1:${port}`);
  const boxes = ports.splice(0, boxCount);
  const grid = workspace.file("bench.json");
  const place = boxCount === 1 ? { box: boxes[0] } : { boxes };
  Deno.writeTextFileSync(workspace.file("tally.js"), code);
  Deno.writeTextFileSync(grid, JSON.stringify({ it: { type: "./tally.js", ...place } }));
  const hosts = await Promise.all(
    boxes.map(async (box, index) =>
      stack.use(await startBox(grid, box, { isNew: true, metrics: ports[index] })).box.host
    ),
  );
  const meters = hosts.map(({ meter }) => meter);
  const client = stack.use(new AgentClient({ agent: "it", boxes }));
  for (const type of ["add", "get"]) {
    const turns = [];
    // The first pairs warm up.
    for (let pair = -8; pair < pairs; pair++) {
      const rates = {};
      for (const side of pair % 2 === 0 ? ["on", "off"] : ["off", "on"]) {
        hosts.forEach((host, index) => host.meter = side === "on" ? meters[index] : undefined);
        const scraped = side === "on" ? [ports.at(pair % boxCount)] : [];
        rates[side] = await rateOf(client, type, scraped.map((port) => `http://${port}/metrics`));
      }
      if (pair >= 0) turns.push(rates);
    }
    const ratios = turns.map(({ on, off }) => on / off).sort((a, b) => a - b);
    const [low, ratio, high] = [0.25, 0.5, 0.75].map((share) => quantile(ratios, share).toFixed(3));
    const rate = round(median(turns.map(({ off }) => off)));
    const verdict = ratio < ratioMin ? ": MISSED" : "";
    console.log(
      `${boxCount} boxes, ${type}: ${ratio} of ${rate} a second (quartiles ${low} and ${high})${verdict}`,
    );
    if (ratio < ratioMin) Deno.exitCode = 1;
  }
}
