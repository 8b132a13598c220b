// What `recover` costs the workflow of peers.ts: its rate, the boxes' processor time and memory, and
// the bytes of an ended run. Both forms take turns, so that other load slows them alike.
// `deno run -A tests/bench/recover.ts [RUNS_A_TURN] [BOXES,..]`

import { DatabaseSync } from "node:sqlite";
import { assertEquals } from "@std/assert";
import { AgentClient } from "../../client/agent_client.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";
import { cpuMicros } from "./support.ts";

const [[runs = 0] = [], boxCounts = []] = ["5000", "1,3"]
  .map((usual, index) => (Deno.args[index] ?? usual).split(",").map(Number));
const turns = 8;

const read = (name: string): string =>
  Deno.readTextFileSync(new URL(`peers/${name}`, import.meta.url));

class Service extends RealBoxes {
  readonly #client: AgentClient;
  #started = 0;

  constructor(count: number, readonly recover: boolean) {
    super({ boxes: count, supervised: true });
    const boxes = this.addresses;
    this.writeFile("flow.ts", read("doubling.ts").replace("*run", `recover: ${recover}, *run`));
    this.writeFile("steps.ts", read("doubling_activities.ts"));
    const place = count === 1 ? { box: boxes[0] } : { boxes };
    this.writeFile(this.grid, { flow: { type: "./flow.ts", activities: "./steps.ts", ...place } });
    this.startBoxes("--new");
    this.#client = this.adopt(new AgentClient({ agent: "flow", boxes, deadlineMs: 60_000 }));
  }

  /** Returns how many ms the turn took. */
  async takeTurn(): Promise<number> {
    const [since, end] = [performance.now(), this.#started + runs];
    await Promise.all(Array.from({ length: 64 }, async () => {
      while (this.#started < end) {
        const input = this.#started++;
        const run = await this.#client.ask({ type: "start", key: `k${input}`, input, wait: true });
        assertEquals(run.output, 8 * input);
      }
    }));
    return performance.now() - since;
  }

  sumOverBoxes(measure: (pid: number) => number): number {
    return this.running.values().reduce((sum, { process }) => sum + measure(process.pid), 0);
  }

  /** The mean size of a run's row. */
  rowBytes(): number {
    const [path = ""] = this.storesOf(this.addresses[0] ?? "");
    using store = new DatabaseSync(path, { readOnly: true });
    return Number(store.prepare("select avg(length(value)) as bytes from entity").get()?.bytes);
  }
}

const residentMbOf = (pid: number): number =>
  Number(/VmRSS:\s*(\d+)/.exec(Deno.readTextFileSync(`/proc/${pid}/status`))?.[1]) / 1024;

for (const count of boxCounts) {
  await using plain = new Service(count, false);
  await using recovering = new Service(count, true);
  const sides = [plain, recovering].map((service) => ({ service, ms: 0, warmMicros: 0 }));
  for (const side of sides) {
    await side.service.takeTurn();
    side.warmMicros = side.service.sumOverBoxes(cpuMicros);
  }
  for (let turn = 1; turn <= turns; turn++) {
    console.error(`boxes: ${count}, turn ${turn} of ${turns}`);
    for (const side of sides) side.ms += await side.service.takeTurn();
  }
  console.table(sides.map(({ service, ms, warmMicros }) => ({
    boxes: count,
    recover: service.recover,
    "runs a second": Math.round(1000 * turns * runs / ms),
    "µs a run": Math.round((service.sumOverBoxes(cpuMicros) - warmMicros) / turns / runs),
    "MB of memory": Math.round(service.sumOverBoxes(residentMbOf)),
    "bytes a row": Math.round(service.rowBytes()),
  })));
}
