// How long `status` takes for ended runs that have kept 0.9 MB of history, beside the same runs
// without `recover`: in a page of 100, and as 100 queries. Both forms take turns, so that other
// load slows them alike. Exits with 1 if `recover` more than doubles a median.
// `deno run -A tests/bench/ended_runs.ts [BOXES,..]`

import { assertEquals } from "@std/assert";
import { AgentClient } from "../../client/agent_client.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

const boxCounts = (Deno.args[0] ?? "1,3").split(",").map(Number);
const keys = Array.from({ length: 100 }, (_, at) => `k${at}`);
const turns = 101;
const ratioMax = 2;

const flowOf = (recover: boolean): string => `
  import { defineWorkflow } from "ovid";
  import { z } from "zod";
  export default defineWorkflow({
    type: "reading",
    recover: ${recover},
    input: z.null(),
    output: z.int(),
    activities: { read: { input: z.int(), output: z.string() } },
    *run(flow) {
      let length = 0;
      for (let page = 0; page < 9; page++) length += (yield* flow.run("read", page)).length;
      return length;
    },
  });`;

class Service extends RealBoxes {
  readonly #client: AgentClient;

  constructor(count: number, recover: boolean) {
    super({ boxes: count, supervised: true });
    const boxes = this.addresses;
    this.writeFile("flow.ts", flowOf(recover));
    this.writeFile("steps.ts", `export default { read: (page) => String(page).repeat(100_000) };`);
    const place = count === 1 ? { box: boxes[0] } : { boxes };
    this.writeFile(this.grid, { flow: { type: "./flow.ts", activities: "./steps.ts", ...place } });
    this.startBoxes("--new");
    this.#client = this.adopt(new AgentClient({ agent: "flow", boxes, deadlineMs: 60_000 }));
  }

  async fill(): Promise<void> {
    for (const key of keys) await this.#client.ask({ type: "start", key, input: null, wait: true });
  }

  async page(): Promise<void> {
    const { entities } = await this.#client.list({ limit: keys.length, ask: { type: "status" } });
    assertEquals(entities.filter(({ answer }) => answer?.output === 900_000).length, keys.length);
  }

  async queries(): Promise<void> {
    for (const key of keys) {
      assertEquals((await this.#client.ask({ type: "status", key })).output, 900_000);
    }
  }
}

const medianOf = (values: number[]): number =>
  values.sort((a, b) => a - b)[values.length >> 1] ?? 0;
const rounded = (value: number): number => Number(value.toFixed(2));

for (const boxes of boxCounts) {
  await using plain = new Service(boxes, false);
  await using recovering = new Service(boxes, true);
  await plain.fill();
  await recovering.fill();
  const rows = [];
  for (const read of ["page", "queries"] as const) {
    const sides = [plain, recovering].map((service) => ({ service, ms: [] as number[] }));
    for (let turn = 0; turn < turns; turn++) {
      for (const { service, ms } of sides) {
        const since = performance.now();
        await service[read]();
        ms.push(performance.now() - since);
      }
    }
    const [without = 0, kept = 0] = sides.map(({ ms }) => medianOf(ms));
    const ratio = rounded(kept / without);
    rows.push({
      boxes,
      read,
      "ms without": rounded(without),
      "ms with recover": rounded(kept),
      ratio,
    });
    if (ratio > ratioMax) Deno.exitCode = 1;
  }
  console.table(rows);
}
