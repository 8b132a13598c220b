// How soon an agent in four shards answers again after `kill -9` of all its three boxes.
//
//   deno run -A tests/bench/cold_start.ts [--consensus vr|paxos] [--records N] [--busy N] [--rounds N] [--data FOLDER]
//
// It fills the grid once and kills it. Each round starts the boxes from a copy of that data, beside N busy processes.
// `--data` keeps the filled data for later runs. Both times of a round count from the start of the same three processes:
//
//   read       until the last box accepts a connection. A box listens once it has read its journal and rebuilt its agents.
//   answered   until every shard has answered. The client begins when all boxes listen, and asks anew every 250 ms.
//   elections  how many views or ballots each group has begun or tried to begin, until a second after that.
//
// It exits with 1 if an answer takes more than 1.5 times `read` plus a second, or a group more than three elections.

import { assertEquals } from "@std/assert";
import { parseArgs } from "@std/cli/parse-args";
import { join, resolve } from "@std/path";
import { z } from "zod";
import { AgentClient } from "../../client/agent_client.ts";
import type { AgentId } from "../../core/id.ts";
import { type Consensus, replicaPartOf } from "../../core/grid/parts.ts";
import { shardOf } from "../../core/grid/shard.ts";
import { pause } from "../../transport/pause.ts";
import { Workspace } from "../e2e/shared/support.ts";
import { startBusyProcesses } from "../../tools/busy.ts";
import { eventually } from "../eventually.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const shards = 4;
const recordsPerKey = 12;
const electionsMax = 3;
const patienceMs = 300_000;

/** Counts the records of each key. A repeated `put` appends nothing, so the total is exact. */
const source = `
import { defineAgent } from "ovid";
import { z } from "zod";
const key = z.string();
export default defineAgent({
  type: "tally",
  protocol: {
    put: z.object({ id: z.int(), key, serial: z.int() }),
    count: z.object({ id: z.int(), key }),
    total: z.object({ id: z.int(), total: z.int() }),
  },
  record: z.object({ key, text: z.string() }),
  durable: () => ({ total: 0, counts: new Map() }),
  apply(durable, { key }) {
    durable.counts.set(key, (durable.counts.get(key) ?? 0) + 1);
    durable.total++;
  },
  on: {
    put({ durable }, { key, serial }, ctx) {
      if (serial === (durable.counts.get(key) ?? 0)) ctx.append({ key, text: "note" });
      ctx.answer({ type: "total", total: durable.total });
    },
    count: ({ durable }, _, ctx) => ctx.answer({ type: "total", total: durable.total }),
  },
});
`;

/** Three boxes on free ports, with their data in `folder`. Disposing of them is `kill -9`. */
class Boxes extends RealBoxes {
  readonly ports = this.addresses.map((box) => Number(box.split(":")[1]));

  constructor(folder: string, readonly consensus: Consensus, ...flags: string[]) {
    super({ grid: join(folder, "grid.json"), supervised: true });
    const shard = { by: "key", into: shards };
    const tally = { type: "./tally.ts", boxes: this.addresses, consensus, shard };
    this.writeFile(this.grid, { tally });
    Deno.writeTextFileSync(join(folder, "tally.ts"), source);
    for (const [index, box] of this.addresses.entries()) {
      this.startBox(box, "--data", join(folder, `box${index + 1}`), ...flags);
    }
  }

  /** How many views or ballots the replicas of each group have noted. They need `--debug` for that. */
  elections(): number[] {
    const tried = new Map<string, Set<string>>();
    const note = /(\S+) (vr\.view_change\.started|paxos\.scout) (.*)/g;
    for (const { stderr } of this.running.values()) {
      for (const [, agent = "", event, detail = ""] of stderr.matchAll(note)) {
        const group = replicaPartOf(agent as AgentId)?.group ?? agent;
        // Two members may try the same round, and those are two ballots.
        const election = event === "paxos.scout" ? `${agent} ${detail}` : detail;
        tried.set(group, (tried.get(group) ?? new Set<string>()).add(election));
      }
    }
    assertEquals(tried.size, shards, "every group has held an election");
    return [...tried].sort().map(([, elections]) => elections.size);
  }
}

/** Fills a new grid and kills it. */
async function fill(folder: string, consensus: Consensus, records: number) {
  await using boxes = new Boxes(folder, consensus, "--new");
  await boxes.up();
  const options = { boxes: boxes.addresses, retryMs: 2000, deadlineMs: patienceMs };
  await using client = new AgentClient({ agent: "tally", ...options });
  let keys = 0;
  let stored = 0;
  await Promise.all(Array.from({ length: 200 }, async () => {
    for (let key = keys++; key * recordsPerKey < records; key = keys++) {
      const count = Math.min(recordsPerKey, records - key * recordsPerKey);
      for (let serial = 0; serial < count; serial++) {
        await client.ask({ type: "put", key: `k${key}`, serial });
        if (++stored % 20_000 === 0) console.error(`${consensus}: stored ${stored} of ${records}`);
      }
    }
  }));
}

function copyFolder(from: string, to: string): void {
  Deno.mkdirSync(to, { recursive: true });
  for (const { name, isDirectory, isFile } of Deno.readDirSync(from)) {
    if (isDirectory) copyFolder(join(from, name), join(to, name));
    else if (isFile) Deno.copyFileSync(join(from, name), join(to, name));
  }
}

const listens = (port: number) =>
  Deno.connect({ hostname: "127.0.0.1", port }).then((link) => (link.close(), true), () => false);

/** How many records a shard has. It keeps asking, so that the client's growing waits are not measured. */
async function totalOf(client: AgentClient, shard: number): Promise<number> {
  let key = 0;
  while (shardOf(`k${key}`, shards) !== shard) key++;
  const first = Promise.withResolvers<Record<string, unknown>>();
  const over = new AbortController();
  const askOnce = () =>
    client.ask({ type: "count", key: `k${key}` }, { signal: over.signal })
      .then(first.resolve, first.reject);
  const timer = setInterval(askOnce, 250);
  askOnce();
  try {
    return Number((await first.promise)["total"]);
  } finally {
    clearInterval(timer);
    over.abort();
  }
}

/** Starts the boxes from a copy of the data, and prints what it measured. Returns whether that is within the limits. */
async function restart(filled: string, consensus: Consensus, records: number, busy: number) {
  using workspace = new Workspace();
  copyFolder(filled, workspace.path);
  await using stack = new AsyncDisposableStack();
  stack.use(await startBusyProcesses(busy));
  const began = performance.now();
  const boxes = stack.use(new Boxes(workspace.path, consensus, "--debug"));
  try {
    for (const port of boxes.ports) {
      await eventually(`a box listens on ${port}`, () => listens(port), patienceMs);
    }
    const readMs = Math.round(performance.now() - began);
    const options = { agent: "tally", boxes: boxes.addresses, deadlineMs: patienceMs };
    const client = stack.use(new AgentClient(options));
    const totals = await Promise.all(Array.from({ length: shards }, (_, n) => totalOf(client, n)));
    const answeredMs = Math.round(performance.now() - began);
    assertEquals(totals.reduce((sum, total) => sum + total), records, "no record is lost");
    await pause(1000);
    const elections = boxes.elections();
    const limitMs = Math.round(1.5 * readMs + 1000);
    const isFine = answeredMs <= limitMs && Math.max(...elections) <= electionsMax;
    console.log(
      `${consensus}, ${records} records, ${busy} busy: read ${readMs} ms, answered ${answeredMs} ms, ` +
        `limit ${limitMs} ms, elections ${elections.join(" ")}: ${isFine ? "fine" : "MISSED"}`,
    );
    return isFine;
  } catch (error) {
    console.error(boxes.lastLines());
    throw error;
  }
}

const count = z.string().regex(/^\d+$/, "expected a whole number").transform(Number);
const parsed = z.strictObject({
  _: z.array(z.unknown()).max(0, "expected only flags"),
  consensus: z.enum(["vr", "paxos"]).optional(),
  records: count.default(60_000),
  busy: count.default(0),
  rounds: count.default(3),
  data: z.string().min(1).optional(),
}).safeParse(parseArgs(Deno.args, { string: ["consensus", "records", "busy", "rounds", "data"] }));
if (!parsed.success) {
  console.error(z.prettifyError(parsed.error));
  Deno.exit(2);
}
const { records, busy, rounds, data, consensus: only } = parsed.data;
using scratch = new Workspace();
for (const consensus of only === undefined ? ["vr", "paxos"] as const : [only]) {
  const filled = resolve(data ?? scratch.path, `${consensus}-${records}`);
  if (await Deno.stat(filled).then(() => false, () => true)) {
    // It gets its name at the end, so that an interrupted fill is never reused.
    const partial = `${filled}.${Deno.pid}`;
    Deno.mkdirSync(partial, { recursive: true });
    await fill(partial, consensus, records);
    Deno.renameSync(partial, filled);
  }
  for (let round = 0; round < rounds; round++) {
    if (!await restart(filled, consensus, records, busy)) Deno.exitCode = 1;
  }
}
