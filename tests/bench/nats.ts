// Idle boxes that are linked through a NATS server, beside the same boxes with a connection between any two: how much
// processor time they take until all are linked, and afterwards. All boxes are in this process; what the server takes
// is added. Compare the ratios: deno run -A tests/bench/nats.ts [BOXES]

import { Box } from "../../box/box.ts";
import { parseGrid } from "../../core/config/parse.ts";
import { defineAgent } from "../../core/definitions/define.ts";
import type { Grid } from "../../core/grid/grid.ts";
import { pause } from "../../transport/pause.ts";
import { NatsTransport } from "../../transport/nats.ts";
import { NatsServer } from "../rigs/nats_server.ts";

const count = Number(Deno.args[0] ?? "200");
/** Too many boxes for this machine never see all others. */
const startMsMax = 60_000;
const settleMs = 2000;
const idleMs = 5000;
/** Linux counts processor time in hundredths of a second. */
const tickMs = 10;

const idle = defineAgent({ type: "idle", protocol: {}, on: {} });

function gridOf(network: number): Grid {
  const agents = Array.from({ length: count }, (_, index) => [
    `agent-${index}`,
    // An address of its own for each box, so that no port can be taken.
    { type: "idle", box: `127.${network}.${index >> 8}.${index & 255}:5000` },
  ]);
  const { grid } = parseGrid(JSON.stringify({ agents: Object.fromEntries(agents) }), "bench.json");
  if (grid === undefined) throw new Error("Cannot make a grid");
  return grid;
}

/** The processor time of some processes, in milliseconds. */
function processorMs(pids: readonly number[]): number {
  return pids.reduce((sum, pid) => {
    const [, ...fields] = Deno.readTextFileSync(`/proc/${pid}/stat`).split(") ");
    const [user = 0, system = 0] = fields.join("").split(" ").slice(11, 13).map(Number);
    return sum + (user + system) * tickMs;
  }, 0);
}

interface Cost {
  readonly startSeconds: number;
  readonly startMs: number;
  /** Processor time a second and box, in milliseconds. */
  readonly idleMs: number;
}

async function measure(grid: Grid, server?: NatsServer): Promise<Cost> {
  const pids = [Deno.pid, ...server === undefined ? [] : [server.pid]];
  const before = processorMs(pids);
  const began = performance.now();
  const boxes = await Promise.all(grid.boxes.map((box) =>
    Box.start({
      ...{ box, grid, definitions: new Map([["idle", idle]]) },
      ...server === undefined ? {} : { links: new NatsTransport(server) },
    })
  ));
  const isLinked = () => boxes.every(({ alive }) => alive.length === count);
  while (!isLinked() && performance.now() - began < startMsMax) await pause(100);
  const startSeconds = (performance.now() - began) / 1000;
  const startMs = processorMs(pids) - before;
  await pause(settleMs);
  const idleFrom = processorMs(pids);
  await pause(idleMs);
  const spent = processorMs(pids) - idleFrom;
  const alive = boxes.filter(({ alive }) => alive.length === count).length;
  console.log(`  ${alive} of ${count} boxes see all others`);
  await Promise.all(boxes.map((box) => box.close()));
  return { startSeconds, startMs, idleMs: spent / (idleMs / 1000) / count };
}

function show(name: string, { startSeconds, startMs, idleMs }: Cost): void {
  const start = `${startSeconds.toFixed(1)} s, ${
    (startMs / count).toFixed(1)
  } ms of processor time a box`;
  console.log(`${name}: linked after ${start}; idle ${idleMs.toFixed(2)} ms a second and box`);
}

await using server = await NatsServer.start();
const nats = await measure(gridOf(102), server);
show("NATS", nats);
// Each connection has both of its ends here.
const files = count * (count - 1);
const filesMax = Number(
  /^Max open files +(\d+)/m.exec(Deno.readTextFileSync("/proc/self/limits"))?.[1],
);
if (files > filesMax) {
  console.log(
    `mesh: not measured, since it needs ${files} open files, and ${filesMax} are allowed`,
  );
} else {
  const mesh = await measure(gridOf(101));
  show("mesh", mesh);
  console.log(
    `NATS / mesh: start ${(nats.startMs / mesh.startMs).toFixed(2)}, idle ${
      (nats.idleMs / mesh.idleMs).toFixed(2)
    }`,
  );
}
