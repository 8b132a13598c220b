// Loads entities of 1 KB into two shards on three real boxes. Then, under a steady load on random keys, one box loses its
// disk, and two shards become three. Each entity must count every acknowledged request, once. Linux only.
//
//   deno run -A tests/soak/replicated_store.ts [FLAGS]
//
//   --entities N      How many entities to load (default 1000000)
//   --consensus NAME  vr or paxos (default vr)
//   --program PATH    Run this executable instead of the sources
//   --only NAME,...   Run only these of the phases quiet, refill and reshard; "load" runs none of them
//   --rate N          Most requests a second of the steady load (default 1000)
//   --keep FOLDER     Copy the loaded data into this new folder
//   --from FOLDER     Begin with a copy of such data, and with their entities, consensus and ports
//   --limit N         Fail after so many seconds (default 3600)
//   --max-mb N        Fail once a box has more resident memory (default 2500)
//   --max-wait-ms N   Fail in the end if a request of the steady load has waited longer (default: no limit)
//   --seed N          Seed of the keys (default 1)
//
// The data are in TMPDIR, which must be on a real disk. Exit codes: 0 all was well, 1 something was not, 2 wrong usage.

import { assert, assertEquals } from "@std/assert";
import { parseArgs } from "@std/cli/parse-args";
import { join, resolve } from "@std/path";
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { z } from "zod";
import { AgentClient } from "../../client/agent_client.ts";
import { messageOf } from "../../core/error.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { pause } from "../../transport/pause.ts";
import { Workspace } from "../e2e/shared/support.ts";
import { forEach } from "../e2e/storage/tabs.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const agentSource = `
import { defineAgent } from "ovid";
import { z } from "zod";
const order = z.string();
const lines = z.array(z.object({ sku: z.string(), units: z.int(), note: z.string() }));
export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: {
    write: z.object({ order, lines: lines.optional() }),
    written: z.object({}),
    get: z.object({ order }),
    state: z.object({ lines, writes: z.int() }),
  },
  requests: { write: "written" },
  queries: { get: "state" },
  record: z.object({ lines: lines.optional() }),
  durable: () => ({ lines: [], writes: 0 }),
  apply: (durable, record) => void Object.assign(durable, record, { writes: durable.writes + 1 }),
  on: {
    write(_, { lines }, ctx) {
      ctx.append(lines === undefined ? {} : { lines });
      ctx.answer({ type: "written" });
    },
    get: ({ durable }, _, ctx) => ctx.answer({ type: "state", ...durable }),
  },
});
`;

const positive = z.int().positive();
const { data: flags, error: misuse } = z.strictObject({
  _: z.tuple([]),
  entities: positive.default(1_000_000),
  consensus: z.enum(["vr", "paxos"]).default("vr"),
  program: z.string().refine(existsSync, "No such file").optional(),
  only: z.string().default("quiet,refill,reshard").transform((names) => names.split(","))
    .pipe(z.array(z.enum(["load", "quiet", "refill", "reshard"]))),
  rate: positive.default(1000),
  keep: z.string().refine((path) => !existsSync(path), "It exists already").optional(),
  from: z.string().refine((path) => existsSync(join(path, "loaded.json")), "Not written by --keep")
    .optional(),
  limit: positive.default(3600),
  "max-mb": positive.default(2500),
  "max-wait-ms": positive.default(Infinity),
  seed: z.int().default(1),
}).safeParse(parseArgs(Deno.args));
if (flags === undefined) {
  console.error(z.prettifyError(misuse));
  Deno.exit(2);
}

const { entities, consensus, addresses } = flags.from === undefined
  ? flags
  : JSON.parse(Deno.readTextFileSync(join(flags.from, "loaded.json")));
const limitMs = 1000 * flags.limit;
const random = seededRandom(BigInt(flags.seed));
/** The acknowledged writes of each entity, including the one that loads it. */
const writes = new Uint32Array(entities).fill(1);
/** Rejects when the run must end early. */
const abort = Promise.withResolvers<never>();

using workspace = new Workspace();
await using boxes = new RealBoxes({ grid: workspace.file("grid.json"), boxes: addresses });
if (flags.program !== undefined) {
  boxes.build = (args) => ({ command: resolve(flags.program), args });
}
await using client = new AgentClient({
  agent: "orders",
  boxes: boxes.addresses,
  deadlineMs: limitMs,
});

const noise = createHash("shake256", { outputLength: 1 << 20 }).digest("base64");

/** Eight lines of 125 bytes as JSON. They follow from the index, so the check can compare them. */
function linesOf(index: number) {
  return Array.from({ length: 8 }, (_, line) => {
    const at = (8 * index + line) * 7919 % (noise.length - 94);
    return { sku: noise.slice(at, at + 12), units: 1, note: noise.slice(at + 12, at + 94) };
  });
}

function writeGrid(path: string, into: number): string {
  const orders = {
    type: "./order.ts",
    boxes: boxes.addresses,
    consensus,
    shard: { by: "order", into },
  };
  Deno.writeTextFileSync(path, JSON.stringify({ orders }));
  return path;
}

async function copyFolder(from: string, to: string): Promise<void> {
  const { success } = await new Deno.Command("cp", { args: ["-a", `${from}/.`, to] }).spawn()
    .status;
  assert(success, `Cannot copy "${from}" to "${to}"`);
}

/** The peak resident memory of a box since the last call. The kernel keeps it, so no short peak is missed. */
function takePeakMb(box: string): number {
  const pid = boxes.pidOf(box);
  if (pid === undefined) return 0;
  try {
    const kilobytes = /^VmHWM:\s*(\d+)/m.exec(Deno.readTextFileSync(`/proc/${pid}/status`))?.[1];
    if (kilobytes === undefined) return 0;
    Deno.writeTextFileSync(`/proc/${pid}/clear_refs`, "5");
    return Math.round(Number(kilobytes) * 1024 / 1e6);
  } catch (error) {
    if (existsSync(`/proc/${pid}`)) throw error;
    return 0;
  }
}

function newPhase(name: string) {
  return { name, begunAt: performance.now(), requests: 0, longestWaitMs: 0, peaksMb: [0, 0, 0] };
}

let phase = newPhase("start");

function measureMemory(): void {
  phase.peaksMb = boxes.addresses.map((box, at) => Math.max(phase.peaksMb[at], takePeakMb(box)));
  if (Math.max(...phase.peaksMb) <= flags["max-mb"]) return;
  abort.reject(new Error(`A box has more than ${flags["max-mb"]} MB`));
}

function describePhase(): string {
  const { name, begunAt, requests, longestWaitMs, peaksMb } = phase;
  const seconds = (performance.now() - begunAt) / 1000;
  return `${name}: ${seconds.toFixed(1)} s, ${requests} requests, ` +
    `${Math.round(requests / seconds)} a second, longest wait ${Math.round(longestWaitMs)} ms, ` +
    `peak memory ${peaksMb.join(" / ")} MB`;
}

/** The size of a box's journal folder, which shows how far a copy is. Its files come and go meanwhile. */
function diskMbOf(box: string): string {
  try {
    const bytes = boxes.filesOf(box, /./).reduce((sum, path) => sum + Deno.statSync(path).size, 0);
    return (bytes / 1e6).toFixed(0);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return "?";
    throw error;
  }
}

function printProgress(): void {
  console.error(`  ${describePhase()}, on disk ${boxes.addresses.map(diskMbOf).join(" / ")} MB`);
}

async function runPhase(name: string, act: () => Promise<unknown>): Promise<void> {
  phase = newPhase(name);
  await act();
  measureMemory();
  console.log(describePhase());
}

async function ask(type: string, index: number, fields = {}) {
  const askedAt = performance.now();
  const answer = await client.ask({ type, order: `order-${index}`, ...fields });
  phase.requests++;
  phase.longestWaitMs = Math.max(phase.longestWaitMs, performance.now() - askedAt);
  return answer;
}

/** Writes to random entities from a second before `act` until a second after it. */
async function underLoad(act: () => Promise<unknown>): Promise<void> {
  const callers = 32;
  let isBusy = true;
  const load = forEach(callers, async () => {
    while (isBusy) {
      const index = randomInteger(random, 0, entities - 1);
      await Promise.all([ask("write", index), pause(1000 * callers / flags.rate)]);
      writes[index]++;
    }
  }, callers);
  const acting = pause(1000).then(act).then(() => pause(1000));
  await Promise.all([load, acting.finally(() => isBusy = false)]);
}

async function start(...more: string[]): Promise<void> {
  for (const box of boxes.addresses) boxes.startBox(box, ...more);
  await boxes.whole(limitMs);
}

async function keep(folder: string): Promise<void> {
  await boxes.stopAll("SIGTERM");
  await copyFolder(workspace.path, folder);
  const loaded = { entities, consensus, addresses: boxes.addresses };
  Deno.writeTextFileSync(join(folder, "loaded.json"), JSON.stringify(loaded));
  await start();
}

/** The first box is the preferred leader of a shard, so this usually includes a failover. */
async function refill(): Promise<void> {
  const [box] = boxes.addresses;
  await boxes.stop(box, "SIGKILL");
  await Deno.remove(boxes.folderOf(box), { recursive: true });
  boxes.startBox(box);
  await boxes.whole(limitMs);
}

async function reshard(): Promise<void> {
  const next = writeGrid(workspace.file("next.json"), 3);
  console.error((await boxes.fine("apply", boxes.grid, next, "--yes")).trimEnd());
  Deno.copyFileSync(next, boxes.grid);
  await boxes.whole(limitMs);
}

async function check(index: number): Promise<void> {
  const state = await ask("get", index);
  assertEquals(state.writes, writes[index], `order-${index} has lost or doubled a write`);
  const hasLines = JSON.stringify(state.lines) === JSON.stringify(linesOf(index));
  assert(hasLines, `order-${index} has wrong lines`);
}

async function soak(): Promise<void> {
  console.log(`${entities} entities, ${consensus}, load average ${Deno.loadavg()[0].toFixed(1)}`);
  if (flags.from === undefined) {
    Deno.writeTextFileSync(workspace.file("order.ts"), agentSource);
    writeGrid(boxes.grid, 2);
    await runPhase("start", () => start("--new"));
    const create = (index: number) => ask("write", index, { lines: linesOf(index) });
    await runPhase("load", () => forEach(entities, create, 256));
  } else {
    await copyFolder(flags.from, workspace.path);
    await runPhase("start", start);
  }
  if (flags.keep !== undefined) await runPhase("keep", () => keep(flags.keep));

  let longestWaitMs = 0;
  for (const [name, act] of Object.entries({ quiet: () => pause(3000), refill, reshard })) {
    if (!flags.only.includes(name)) continue;
    await runPhase(name, () => underLoad(act));
    longestWaitMs = Math.max(longestWaitMs, Math.round(phase.longestWaitMs));
  }
  await runPhase("check", () => forEach(entities, check, 256));
  // This fails if an audit has found replicas that differ.
  await boxes.whole();
  console.log(`${writes.reduce((sum, count) => sum + count)} writes, none lost or doubled.`);
  assert(longestWaitMs <= flags["max-wait-ms"], `A request has waited ${longestWaitMs} ms`);
}

const timers = [
  setInterval(measureMemory, 200),
  setInterval(printProgress, 10_000),
  setTimeout(() => abort.reject(new Error(`Not done after ${flags.limit} s`)), limitMs),
];
for (const signal of ["SIGINT", "SIGTERM"] as const) {
  Deno.addSignalListener(signal, () => abort.reject(new Error(`Stopped by ${signal}`)));
}
try {
  await Promise.race([soak(), abort.promise, boxes.crash]);
  console.log("All was well.");
} catch (error) {
  console.error(boxes.lastLines());
  console.log(`FAILED in ${describePhase()}\n${messageOf(error)}`);
  Deno.exitCode = 1;
} finally {
  for (const timer of timers) clearTimeout(timer);
}
