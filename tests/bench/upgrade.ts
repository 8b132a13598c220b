// How long an agent on three boxes is away when it moves, and when its version is raised; and how long its answers wait
// while its replicas compare their states.
//
//   deno run -A tests/bench/upgrade.ts [MEGABYTES ...]     default: 1, 10 and 100

import { ovid } from "../e2e/shared/support.ts";
import { Client, Service } from "../soak/kills.ts";
import { RealBoxes } from "../e2e/shared/real_boxes.ts";

/** A counter with a Map beside it. A negative amount adds a megabyte, in entries of 200 characters. */
const sourceOf = (version: number) => `
import { defineAgent } from "ovid";
import { z } from "zod";
const add = z.object({ id: z.int(), amount: z.int() });
export default defineAgent({
  type: "heavy",
  version: ${version},
  protocol: { add, total: z.object({ id: z.int(), total: z.int() }) },
  record: add,
  durable: () => ({ total: 0, entries: new Map() }),
  upgrade: (old) => old,
  apply(durable, { amount }) {
    if (amount > 0) durable.total += amount;
    while (durable.entries.size < -5000 * amount) {
      durable.entries.set("k" + durable.entries.size, String(durable.entries.size).padEnd(190, "x"));
    }
  },
  on: {
    add({ durable }, { id, amount }, ctx) {
      ctx.append({ id, amount });
      ctx.reply({ type: "total", id, total: durable.total });
    },
  },
});
`;

async function measure(megabytes: number): Promise<string> {
  await using site = new RealBoxes({ supervised: true });
  const { grid, addresses: boxes } = site;
  site.writeFile(grid, { counter: { type: "./heavy.ts", boxes } });
  site.writeFile("heavy.ts", sourceOf(1));
  site.startBoxes("--new");
  const client = site.adopt(new Client(boxes));
  for (let id = 1; id <= megabytes; id++) {
    await client.ask("counter", { type: "add", id, amount: -id }, (answer) => answer.id === id);
  }
  const service = new Service();
  service.count(site.adopt(new Client(boxes)));
  const longestDuring = async (work: () => Promise<unknown>) => {
    await service.goesOn("before");
    service.longestMs = 0;
    await work();
    await service.goesOn("afterwards");
    return Math.round(service.longestMs);
  };
  const stop = (at: number) => site.stop(boxes[at] ?? "", "SIGTERM");
  const restart = async (at: number, version: number) => {
    site.writeFile("heavy.ts", sourceOf(version));
    site.startBox(boxes[at] ?? "");
    await ovid(["status", grid, "--wait", "120000"]);
  };
  // A replica that has started again makes all compare their states.
  await stop(2);
  await restart(2, 1);
  const comparing = await longestDuring(() =>
    new Promise((resolve) => setTimeout(resolve, 3000 + 100 * megabytes))
  );
  const moving = await longestDuring(() => stop(0));
  await restart(0, 2);
  await stop(1);
  await restart(1, 2);
  const raising = await longestDuring(() => stop(2));
  await service.end();
  return `${megabytes} MB: comparing ${comparing} ms, moving ${moving} ms, raising the version ${raising} ms`;
}

for (const megabytes of Deno.args.length > 0 ? Deno.args.map(Number) : [1, 10, 100]) {
  console.log(await measure(megabytes));
}
