// What `requests` costs: the counter of `ovid new agent` against one that recognizes repetitions by hand, both through
// AgentClient. Each round measures one after the other, so that a busy second slows both.
// `deno run -A tests/bench/requests.ts [ROUNDS] [BOXES,..] [CALLS,..]`

import { AgentClient } from "../../client/agent_client.ts";
import { type Contender, measure, median, round, type Slice } from "./support.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const [rounds = [], boxCounts = [], callCounts = []] = ["9", "1,3", "1,64,1024"]
  .map((usual, index) => (Deno.args[index] ?? usual).split(",").map(Number));
const warmUpMs = 2000;
const leadInMs = 100;
const sliceMs = 600;
/** The target, as a fraction of what the counter by hand does. */
const wantedRatio = 0.9;

/** The my_counter.ts of a folder on so many boxes, with one client. */
async function startCounter(name: string, folder: string[], count: number): Promise<Contender> {
  await using stack = new AsyncDisposableStack();
  const site = stack.use(new RealBoxes({ boxes: count, supervised: true }));
  site.workspace.copy(...folder);
  const boxes = site.addresses;
  const place = count === 1 ? { box: boxes[0] } : { boxes };
  const counter = { type: "./my_counter.ts", ...place };
  site.writeFile(site.grid, { counter });
  const running = site.startBoxes("--new");
  const client = stack.use(new AgentClient({ agent: "counter", boxes, deadlineMs: 60_000 }));
  const ask = () => client.ask({ type: "add", amount: 1 });
  await ask();
  const started = stack.move();
  return {
    name,
    boxes: { processes: running.map(({ process }) => process) },
    asks: [ask],
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}

function withCalls(contender: Contender, calls: number): Contender {
  return { ...contender, asks: Array.from({ length: calls }, () => contender.asks).flat() };
}

/** The slices of both contenders in each round. Their order alternates. */
async function measurePairs(first: Contender, second: Contender): Promise<[Slice, Slice][]> {
  const slice = (contender: Contender) => measure(contender, leadInMs, sliceMs);
  const pairs: [Slice, Slice][] = [];
  for (let count = 0; count < (rounds[0] ?? 0); count++) {
    const early = await slice(count % 2 === 0 ? first : second);
    const late = await slice(count % 2 === 0 ? second : first);
    pairs.push(count % 2 === 0 ? [early, late] : [late, early]);
  }
  return pairs;
}

function describe(slices: readonly Slice[]): string {
  const mean = (of: (slice: Slice) => number) =>
    (slices.reduce((sum, slice) => sum + of(slice), 0) / slices.length).toFixed(1);
  const client = mean(({ cost }) => cost[0] ?? 0);
  const boxes = mean(({ cost }) => cost.slice(1).reduce((sum, each) => sum + each, 0));
  const rate = round(median(slices.map(({ rate }) => rate)));
  return `${rate.padStart(8)} (${client} + ${boxes})`.padEnd(28);
}

console.log("operations a second (µs of processor time for each: the client + the boxes)");
console.log(`boxes calls  ${"requests".padEnd(28)}${" by hand".padEnd(28)}ratio (least to most)`);
for (const count of boxCounts) {
  await using declared = await startCounter("requests", ["examples", "own_agent"], count);
  await using byHand = await startCounter("by hand", ["tests", "rigs", "by_hand"], count);
  for (const each of [declared, byHand]) await measure(withCalls(each, 64), 0, warmUpMs);
  for (const calls of callCounts) {
    const pairs = await measurePairs(withCalls(declared, calls), withCalls(byHand, calls));
    const ratios = pairs.map(([a, b]) => a.rate / b.rate);
    const [ratio, least, most] = [median(ratios), Math.min(...ratios), Math.max(...ratios)];
    const isMissed = !(ratio >= wantedRatio);
    if (isMissed) Deno.exitCode = 1;
    console.log(
      `${String(count).padStart(5)} ${String(calls).padStart(5)}  ` +
        describe(pairs.map(([a]) => a)) + describe(pairs.map(([, b]) => b)) +
        `${ratio.toFixed(2)} (${least.toFixed(2)} to ${most.toFixed(2)})` +
        (isMissed ? `, expected at least ${wantedRatio}` : ""),
    );
  }
}
