// A burst of large requests, and then of large answers, by HTTP and by `AgentClient`, on one real box and on three. All
// must be answered, and no leader may change.
//
//   deno run -A tests/soak/large_bodies.ts [--boxes 3] [--count 300] [--bytes 200000] [--consensus paxos]

import { assertEquals } from "@std/assert";
import { parseArgs } from "@std/cli/parse-args";
import { AgentClient } from "../../client/agent_client.ts";
import type { AnyMessage } from "../../core/contract/agent.ts";
import { freePorts } from "../e2e/shared/support.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const { boxes: only, count = 300, bytes = 200_000, consensus = "vr" } = parseArgs(Deno.args);
const text = "x".repeat(Number(bytes));
const deadlineMs = 30_000;

const source = `import { defineAgent } from "ovid";
import { z } from "zod";

const [key, text] = [z.string(), z.string()];
export default defineAgent({
  type: "pages",
  keyedBy: "key",
  protocol: { put: z.object({ key, text }), get: z.object({ key }), done: z.object({}), page: z.object({ text }) },
  requests: { put: "done" },
  queries: { get: "page" },
  durable: z.object({ text: text.default("") }),
  on: {
    put(_state, { text }, ctx) {
      ctx.update({ text });
      ctx.answer({ type: "done" });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "page", text: durable.text }),
  },
});
`;

type Ask = (message: AnyMessage) => Promise<Readonly<Record<string, unknown>>>;

function byHttp(port: number): Ask {
  return async ({ type, ...fields }) => {
    const url = `http://127.0.0.1:${port}/pages/${type}`;
    const post = {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(fields),
    };
    const response = await fetch(url, post);
    if (!response.ok) throw new Error(`${response.status} ${await response.text()}`);
    return await response.json();
  };
}

function peakMb(pid: number | undefined): number {
  const status = Deno.readTextFileSync(`/proc/${pid}/status`);
  return Math.round(Number(/VmHWM:\s*(\d+)/.exec(status)?.[1]) / 1024);
}

async function burst(
  grid: RealBoxes,
  name: string,
  call: (index: number) => Promise<unknown>,
): Promise<void> {
  const before = await grid.views();
  const begunAt = performance.now();
  const ends = await Promise.allSettled(
    Array.from({ length: Number(count) }, (_, index) => call(index)),
  );
  const ms = Math.round(performance.now() - begunAt);
  const errors = ends.flatMap((end) => end.status === "rejected" ? [String(end.reason)] : []);
  const elections = Math.max(0, ...await grid.views()) - Math.max(0, ...before);
  const peaks = grid.addresses.map((box) => peakMb(grid.pidOf(box))).join(", ");
  console.log(
    `${name}: ${ms} ms, ${errors.length} failed, ${elections} elections, peak ${peaks} MB`,
  );
  if (errors.length > 0) console.log(`  ${errors[0].slice(0, 200)}`);
  if (errors.length + elections > 0) Deno.exitCode = 1;
}

for (const size of only === undefined ? [1, 3] : [Number(only)]) {
  const [port, ...ports] = freePorts(size + 1);
  const boxes = ports.map((each) => `127.0.0.1:${each}`);
  await using grid = new RealBoxes({ boxes });
  const pages = { type: "./pages.ts", ...size === 1 ? { box: boxes[0] } : { boxes, consensus } };
  // The first box leads, so the gateway's traffic shares a link with that of the replicas.
  const web = {
    type: "gateway",
    box: boxes.at(-1),
    attrs: { port, expose: ["pages"], timeoutMs: deadlineMs },
  };
  grid.writeFile("pages.ts", source);
  grid.writeFile(grid.grid, { pages, web });
  grid.startBoxes("--new");
  await grid.whole();
  await using client = new AgentClient({ agent: "pages", boxes, deadlineMs });
  const ways: Record<string, Ask> = {
    client: (message) => client.ask(message),
    HTTP: byHttp(port),
  };
  for (const [way, ask] of Object.entries(ways)) {
    const name = `${size === 1 ? "1 box" : `${size} boxes`}, ${way}`;
    await burst(grid, `${name}, requests`, (index) => ask({ type: "put", key: way + index, text }));
    await burst(grid, `${name}, answers`, async (index) => {
      const page = await ask({ type: "get", key: way + index });
      assertEquals(String(page.text).length, text.length);
    });
  }
  if (Deno.exitCode !== 0) console.log(grid.lastLines());
}
