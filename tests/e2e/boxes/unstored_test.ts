// On real boxes, wherever the agent runs, a change in place fails its step, and a getter in an initial state gets a warning.

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { RealBoxes } from "../shared/real_boxes.ts";

const order = `import { defineAgent } from "ovid";
import { z } from "zod";
const key = z.object({ order: z.string() });
export default defineAgent({
  type: "order",
  keyedBy: "order",
  protocol: { pay: key, get: key, done: z.object({ status: z.string().optional() }) },
  requests: { pay: "done" },
  queries: { get: "done" },
  durable: () => ({ status: "new", get total() { return 0; } }),
  record: z.null(),
  apply() {},
  on: {
    get: ({ durable }, _, ctx) => ctx.answer({ type: "done", status: durable.status }),
    pay({ durable }, _, ctx) {
      Object.assign(durable, { status: "paid" });
      ctx.answer({ type: "done" });
    },
  },
});
`;

Deno.test("a change in place fails, and a getter gets a warning, with box, boxes, shard and a sandbox", async () => {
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
    const send = (type: string) => ["send", "grid.json", name, `{"type":"${type}","order":"a"}`];
    assertMatch(await grid.fine(...send("get")), /new/);
    await assertRejects(() => grid.fine(...send("pay")), Error, "durable.status in place");
    assertMatch(await grid.fine(...send("get")), /new/);
  }
  const status = await grid.fine("status", "grid.json");
  for (const name of names) {
    assertMatch(status, new RegExp(`warning: ${name} has a state .* durable.total after on.get`));
    assertMatch(grid.logs, new RegExp(`${name} state.unstored .*on.get.*durable.total`));
  }
  const { unstored } = JSON.parse(await grid.fine("status", "grid.json", "--json"));
  assertEquals(
    unstored,
    names.map((agent) => ({ agent, handler: "on.get", field: "durable.total" })),
  );
});
