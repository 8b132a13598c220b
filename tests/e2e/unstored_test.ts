// A change in place reaches the log and `ovid status` of real boxes, wherever the agent runs.

import { assertEquals, assertMatch } from "@std/assert";
import { RealBoxes } from "./real_boxes.ts";

const order = `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: { pay: z.object({ order: z.string() }), done: z.object({}) },
  requests: { pay: "done" },
  durable: z.object({ status: z.string().default("new") }),
  on: {
    pay({ durable }, _, ctx) {
      Object.assign(durable, { status: "paid" });
      ctx.answer({ type: "done" });
    },
  },
});
`;

Deno.test("ovid status warns of a change in place with box, boxes, shard and a sandbox", async () => {
  await using grid = new RealBoxes({ boxes: 1 });
  const { addresses: boxes, addresses: [box] } = grid;
  const places = {
    plain: { box },
    replicated: { boxes },
    sandboxed: { box, sandbox: true },
    sharded: { boxes, shard: { by: "order", into: 2 } },
  };
  grid.writeFile("order.ts", order);
  grid.writeFile("sandboxed.ts", order);
  const agents = Object.entries(places).map(([name, place]) => [name, {
    type: name === "sandboxed" ? "./sandboxed.ts" : "./order.ts",
    ...place,
  }]);
  grid.writeFile("grid.json", { agents: Object.fromEntries(agents) });
  grid.startBoxes("--new");
  await grid.whole();
  const names = Object.keys(places);
  for (const name of names) {
    await grid.fine("send", "grid.json", name, '{"type":"pay","order":"a"}');
  }
  const status = await grid.fine("status", "grid.json");
  for (const name of names) {
    assertMatch(status, new RegExp(`warning: ${name} has a state .* durable.status after on.pay`));
    assertMatch(grid.logs, new RegExp(`${name} state.unstored .*on.pay.*durable.status`));
  }
  const { unstored } = JSON.parse(await grid.fine("status", "grid.json", "--json"));
  assertEquals(
    unstored,
    names.map((agent) => ({ agent, handler: "on.pay", field: "durable.status" })),
  );
});
