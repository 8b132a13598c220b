import { assertEquals, assertRejects } from "@std/assert";
import { fromFileUrl, resolve } from "@std/path";
import { applyGrid } from "../../sim/simulate/apply.ts";
import { Folder } from "../../tests/rigs/boxes.ts";
import { loadGrid } from "../load.ts";

/** An agent that asks `stock` by `asks`, and that agent. */
const byName = {
  "orders.ts": `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "orders", protocol: { reserve: z.object({}), ok: z.object({}) }, asks: { reserve: "ok" }, on: {},
  start: (_state, ctx) => void ctx.ask("stock", { type: "reserve" }), onAnswer: { reserve() {} },
});`,
  "stock.ts": `import { defineAgent } from "ovid"; import { z } from "zod";
export default defineAgent({
  type: "stock", protocol: { reserve: z.object({}), ok: z.object({}) }, requests: { reserve: "ok" },
  on: { reserve: () => ({}) },
});`,
  "grid.json": JSON.stringify({
    agents: {
      orders: { type: "./orders.ts", box: "127.0.0.1:1" },
      stock: { type: "./stock.ts", box: "127.0.0.1:1" },
    },
  }),
};

const examples = fromFileUrl(new URL("../../examples/", import.meta.url));

/** The plan for an example whose agents get the edit `both`, and then the edit `change`. */
async function planOf(example: string, change, both = (_agents) => {}) {
  const path = resolve(examples, example, "grid.json");
  const agents = Object.fromEntries(
    Object.entries(JSON.parse(Deno.readTextFileSync(path)).agents)
      .filter(([, { type }]) => type !== "gateway"),
  );
  both(agents);
  const from = await loadGrid(path, { content: { agents } });
  change(agents);
  return (await applyGrid(from, await loadGrid(path, { content: { agents } }), { plan: true }))
    .plan;
}

Deno.test("applyGrid() refuses to remove an agent that another one asks by name", async () => {
  using folder = new Folder();
  for (const [name, text] of Object.entries(byName)) folder.write(name, text);
  const addTwin = (agents) => agents.twin = agents.stock;
  await assertRejects(
    () => planOf(folder.path, (agents) => delete agents.stock, addTwin),
    Error,
    "stock would be removed, but orders asks it by name",
  );
  assertEquals((await planOf(folder.path, (agents) => delete agents.twin, addTwin)).deletes, [
    "twin",
  ]);
  for (const stock of [["twin"], []]) {
    const reroute = (agents) => {
      agents.orders.routes = { stock };
      delete agents.stock;
    };
    assertEquals((await planOf(folder.path, reroute, addTwin)).deletes, ["stock"]);
  }
});

Deno.test("applyGrid() refuses to remove a workflow that another one runs by name", async () => {
  const removeLast = (agents) => delete agents[Object.keys(agents).at(-1)];
  await assertRejects(() => planOf("workflows/fan_out", removeLast), Error, "asks it by name");
});
