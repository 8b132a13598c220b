// Durable operations a second on real boxes, with 64 clients: one box with kvs_replica as the ceiling, three boxes with
// vr_replica, with batching and without, and three boxes with an ordinary agent, whole and in four shards. All of them
// run all the time, and get load in turn, a second each, so other load on the machine slows all of them alike, and the
// ratios within a round count. Compare ratios, not figures of different machines. With TMPDIR=/dev/shm the disk does not
// count.

import type { AnyMessage } from "../../core/contract/agent.ts";
import { GroupClient } from "../../client/group_client.ts";
import { ClientLink } from "../../client/link.ts";
import { type AgentId, agentId } from "../../core/id.ts";
import { seededRandom } from "../../core/random.ts";
import { nativeTcp } from "../../transport/native_tcp.ts";
import {
  Boxes,
  type Contender,
  measure,
  median,
  percent,
  quantile,
  round,
  type Slice,
} from "./support.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const clients = 64;
const warmUpMs = 3000;
/** The beginning of a slice, which does not count: idle processes wake up. */
const leadInMs = 200;
const sliceMs = 1000;
const rounds = Number(Deno.env.get("OVID_BENCH_ROUNDS") ?? "15");
/** The target for three replicas, as a fraction of what one box does. */
const wantedRatio = 0.25;
const value = "x".repeat(64);

/** The target for an agent on three boxes, as a fraction of what a machine of three replicas does. */
const wantedOfMachine = 0.7;

/** The target for four shards, as a multiple of one, and how many processors three boxes and their clients need for it. */
const wantedOfShards = 1.5;
const processorsForShards = 6;

/** A client that sends its requests to an agent itself. */
class Asker {
  readonly link: ClientLink;
  readonly #id: AgentId;
  readonly #up: Promise<void>;
  #answered = () => {};
  #request = 0;

  readonly #to: AgentId;

  constructor(index: number, address: string, to: string) {
    this.#to = agentId(to);
    this.#id = agentId(`asker-${index}`);
    let up = () => {};
    this.#up = new Promise((resolve) => up = resolve);
    this.link = new ClientLink({
      transport: nativeTcp,
      address,
      client: this.#id,
      random: seededRandom(BigInt(index)),
      receive: () => this.#answered(),
      up,
      down() {},
    });
  }

  async put(): Promise<void> {
    const request = ++this.#request;
    const key = `k${request % 100}`;
    await this.ask({ type: "put", origin: this.#id, session: 1, request, key, value });
  }

  async ask(message: AnyMessage): Promise<void> {
    await this.#up;
    const send = () => this.link.send({ from: this.#id, to: this.#to, message });
    // On a busy machine another box may take over, and mail on its way is lost.
    const timer = setInterval(send, 1000);
    await new Promise<void>((resolve) => {
      this.#answered = resolve;
      send();
    });
    clearInterval(timer);
  }
}

function singleBox(): Contender {
  const boxes = new Boxes([[{ id: "store", type: "kvs_replica", attrs: {} }]]);
  const [address = ""] = boxes.addresses;
  const askers = Array.from({ length: clients }, (_, index) => new Asker(index, address, "store"));
  return {
    name: "one box",
    boxes,
    asks: askers.map((asker) => () => asker.put()),
    async [Symbol.asyncDispose]() {
      for (const { link } of askers) await link.close();
      await boxes[Symbol.asyncDispose]();
    },
  };
}

function group(name: string, batch: Record<string, number>): Contender {
  const replicas = ["r0", "r1", "r2"];
  const attrs = { replicas, machine: "kv", batch };
  const boxes = new Boxes(replicas.map((id) => [{ id, type: "vr_replica", attrs }]));
  const addresses = Object.fromEntries(
    replicas.map((id, index) => [id, boxes.addresses[index] ?? ""]),
  );
  const groups = Array.from(
    { length: clients },
    () => new GroupClient({ replicas: addresses, deadlineMs: 60_000 }),
  );
  let count = 0;
  return {
    name,
    boxes,
    asks: groups.map((group) => () =>
      group.invoke({ kind: "put", key: `k${++count % 100}`, value })
    ),
    async [Symbol.asyncDispose]() {
      for (const group of groups) await group.close();
      await boxes[Symbol.asyncDispose]();
    },
  };
}

/** An agent that knows nothing of replication, on three boxes. Clients connect to the boxes that run it. */
function agent(name: string, into: number): Contender {
  const site = new RealBoxes({ boxes: 3, supervised: true });
  site.workspace.copy("examples", "guide", "10_one_word");
  const boxes = site.addresses;
  const shard = into === 1 ? {} : { shard: { by: "name", into } };
  site.writeFile(site.grid, { counter: { type: "./counter.ts", boxes, ...shard } });
  const running = site.startBoxes("--new");
  const askers = Array.from(
    { length: clients },
    (_, index) => new Asker(index, boxes[index % Math.min(into, boxes.length)] ?? "", "counter"),
  );
  let count = 0;
  return {
    name,
    boxes: { processes: running.map(({ process }) => process) },
    asks: askers.map((asker) => () =>
      asker.ask({ type: "add", name: `k${++count % 100}`, amount: 1 })
    ),
    async [Symbol.asyncDispose]() {
      for (const { link } of askers) await link.close();
      await site[Symbol.asyncDispose]();
    },
  };
}

await using ceiling = singleBox();
await using batched = group("three, batched", {});
await using unbatched = group("three, unbatched", { operations: 1, prepares: 1000 });
await using plain = agent("three, an agent", 1);
await using sharded = agent("three, 4 shards", 4);
const contenders = [ceiling, batched, unbatched, plain, sharded];
for (const contender of contenders) await measure(contender, 0, warmUpMs);

const slices = new Map(contenders.map((contender) => [contender, [] as Slice[]]));
for (let count = 0; count < rounds; count++) {
  // Reverse the order every second round, so that none always gets the better half of a busy minute.
  for (const contender of count % 2 === 0 ? contenders : contenders.toReversed()) {
    slices.get(contender)?.push(await measure(contender, leadInMs, sliceMs));
  }
}

const ceilings = slices.get(ceiling) ?? [];
console.log(`durable operations a second with ${clients} clients, ${rounds} rounds of 1 s each`);
console.log("                    median (quartiles)       of one box (least to most)   µs of CPU");
for (const [contender, found] of slices) {
  const rates = found.map(({ rate }) => rate);
  const ratios = rates.map((rate, index) => rate / (ceilings[index]?.rate ?? 0));
  const quartiles = `(${round(quantile(rates, 0.25))} to ${round(quantile(rates, 0.75))})`;
  const range = `(${percent(Math.min(...ratios))} to ${percent(Math.max(...ratios))})`;
  const cost = found[0]?.cost.map((_, index) =>
    round(median(found.map(({ cost }) => cost[index] ?? 0)))
  ) ?? [];
  console.log(
    `  ${contender.name.padEnd(16)}  ${round(median(rates)).padStart(6)} ${quartiles.padEnd(17)}` +
      `${percent(median(ratios)).padStart(6)} % ${range.padEnd(16)}` +
      `   clients ${cost[0]}, boxes ${cost.slice(1).join(" ")}`,
  );
}
/** Says whether one contender does enough of what another one does, by the median of all rounds. */
function judge(found: Contender, wanted: number, of: Contender): void {
  const [own = [], others = []] = [slices.get(found), slices.get(of)];
  const ratio = median(own.map(({ rate }, index) => rate / (others[index]?.rate ?? 0)));
  const verdict = ratio >= wanted ? "met" : "missed";
  console.log(
    `${found.name}: ${percent(ratio)} % of "${of.name}", wanted ${percent(wanted)} %: ${verdict}`,
  );
  if (ratio < wanted) Deno.exitCode = 1;
}

judge(batched, wantedRatio, ceiling);
judge(plain, wantedOfMachine, batched);
const processors = navigator.hardwareConcurrency;
if (processors >= processorsForShards) judge(sharded, wantedOfShards, plain);
else console.log(`${sharded.name}: not judged, since all boxes share ${processors} processors`);
