// Services on three boxes, each a process.

import { assertEquals } from "@std/assert";
import { surviveShopping } from "../soak/shop.ts";
import { eventually } from "../eventually.ts";
import { freePorts, ovid, projectPath, Running, Workspace } from "../e2e/shared/support.ts";

Deno.test("the books of examples/shop agree after the loss of one box, and of all", async () => {
  const { sold, paid, charged } = await surviveShopping({ kills: 2, customers: 4 });
  assertEquals([sold, charged], [paid, paid]);
});

const entry =
  `"orders": { "type": "./order.ts", "activities": "./activities.ts", "boxes": ["…"], "shard": { "by": "order", "into": 4 } }`;

const activities =
  `// activities.ts: ordinary async code, with any npm package. It runs outside the handlers.
export default {
  async charge({ cents }, { idempotencyKey, attempt, signal }) { /* fetch(...) */ return { paid: true }; },
};
`;

Deno.test("an order in four shards is placed, charged by its activity, and paid", async () => {
  using workspace = new Workspace();
  const boxes = JSON.stringify(freePorts(3).map((port) => `127.0.0.1:${port}`));
  const grid = workspace.file("grid.json");
  Deno.writeTextFileSync(grid, `{ "agents": { ${entry.replace('["…"]', boxes)} } }`);
  Deno.writeTextFileSync(workspace.file("activities.ts"), activities);
  Deno.copyFileSync(projectPath("tests/journeys/plain_order.ts"), workspace.file("order.ts"));
  await using running = new Running(["box", grid, "--new"]);
  await running.up();
  const send = async (message: object) =>
    (await ovid(["send", grid, "orders", JSON.stringify(message), "--timeout", "60000"])).stdout;
  assertEquals(await send({ type: "place", order: "a", cents: 5 }), 'state {"status":"paying"}\n');
  const isPaid = async () =>
    await send({ type: "get", order: "a" }) === 'state {"status":"paid"}\n';
  await eventually("the payment", isPaid);
});
