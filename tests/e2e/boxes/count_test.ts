// An entry with a "count" on real boxes.

import { assertEquals } from "@std/assert";
import { startGrid } from "../../../admin/test_grid/start_grid.ts";
import { assertOutcome, type Site, siteTest } from "../shared/apply_support.ts";
import { ovidCommand } from "../shared/support.ts";

/** Answers `ask` with the names of all nodes, once each has replied to it. */
const nodeSource = `
import { defineAgent } from "ovid";
import { z } from "zod";
const none = z.object({});
export default defineAgent({
  type: "node",
  protocol: { ask: none, ping: none, pong: none, heard: z.object({ names: z.string() }) },
  routes: ["all"],
  timers: ["again"],
  init: () => ({ client: "", names: new Set() }),
  on: {
    ask(state, _, ctx) {
      Object.assign(state, { client: ctx.from, names: new Set() });
      ctx.setTimer("again", 0);
    },
    ping: (_state, _, ctx) => ctx.reply({ type: "pong" }),
    pong({ client, names }, _, ctx) {
      if (names.add(ctx.from).size < ctx.targets("all").length) return;
      ctx.clearTimer("again");
      ctx.sendTo(client, { type: "heard", names: [...names].sort().join() });
    },
  },
  onTimer: {
    again(_state, ctx) {
      ctx.send("all", { type: "ping" });
      ctx.setTimer("again", 100);
    },
  },
});
`;

function writeGrid(site: Site, name: string, count: number, box: string): string {
  site.writeFile("node.ts", nodeSource);
  const n = { type: "./node.ts", count, box, routes: { all: ["n"] } };
  // Real boxes ignore the network of a simulation.
  return site.write(name, { n }, { simulation: { network: { loss: 1 } } });
}

const ask = (site: Site, grid: string, agent: string) =>
  site.ovid("send", grid, agent, '{"type":"ask"}', "--timeout", "60000");

siteTest("the members of an entry reach each other, and a change adds one", 3, async (site) => {
  const [first = "", second = "", third = ""] = site.boxes;
  const [two, three] = [writeGrid(site, "two", 2, first), writeGrid(site, "three", 3, first)];
  await site.start(two, [first, second]);
  assertOutcome(await ask(site, two, "n2"), 0, '"n1,n2"');
  assertOutcome(
    await ask(site, two, "n"),
    2,
    "Cannot send to n, which stands for n1, n2. Name one",
  );
  await site.start(three, [third], "--join");
  assertOutcome(await site.ovid("apply", three, "--yes", "--rehearse", "0"), 0, "add n3");
  assertOutcome(await ask(site, three, "n1"), 0, '"n1,n2,n3"');
});

siteTest("startGrid() moves the members of an entry to free ports in a row", 0, async (site) => {
  const { command, args } = ovidCommand([]);
  const file = writeGrid(site, "grid", 2, "127.0.0.1:1");
  await using grid = await startGrid(file, { command: [command, ...args] });
  const [first = 0, second] = grid.boxes.map((box) => Number(grid.address(box).split(":")[1]));
  assertEquals(second, first + 1);
});
