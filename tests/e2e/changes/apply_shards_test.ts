// `ovid apply` changes the number of shards on real boxes.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { applyGrid } from "../../../box/mod.ts";
import { AgentClient } from "../../../client/agent_client.ts";
import { shopDuring } from "../../soak/shop.ts";
import { counterType, deadlineMs, runTrial, Site } from "../shared/apply_support.ts";
import { ovid } from "../shared/support.ts";

const counter = (place) => ({ counter: { type: counterType, ...place } });
const shards = (into, boxes, by = "key") => ({ boxes, shard: { by, into } });

Deno.test("a counter goes from one box to 4 shards, to 2, to 3 on other boxes, and back", async () => {
  await runTrial({
    boxes: 4,
    thinkMs: 20,
    grids: ([a, b, c, d]) => [
      counter({ box: a }),
      { agents: counter(shards(4, [a, b, c])) },
      { agents: counter(shards(2, [a, b, c])), kills: [{ who: 1, after: "[2/" }] },
      { agents: counter(shards(3, [b, c, d])), kills: [{ who: 2, after: "[3/" }] },
      { agents: counter({ box: d }) },
    ],
  });
});

Deno.test("the books of examples/shop agree after changes of its shards, and a subscriber follows", async () => {
  await shopDuring(4, async ({ workspace, boxes, orders, start, kill, goesOn }) => {
    const [file, next] = [workspace.file("grid.json"), workspace.file("next.json")];
    const grid = JSON.parse(Deno.readTextFileSync(file));
    // The simulator has its own tests.
    delete grid.simulation;
    await using events = orders.subscribe();
    await events.started();
    const reader = events[Symbol.asyncIterator]();
    const until = async (type) => {
      while ((await reader.next()).value.type !== type);
    };
    for (const [ofOrders, ofStock] of [[4, 2], [3, undefined]]) {
      grid.agents.orders.shard.into = ofOrders;
      grid.agents.stock.shard = ofStock && { by: "item", into: ofStock };
      Deno.writeTextFileSync(next, JSON.stringify(grid));
      const { code, stdout, stderr } = await ovid(["apply", file, next, "--yes"]);
      assertEquals(code, 0, stdout + stderr);
      assertStringIncludes(stdout, `to ${ofOrders} shards`);
      Deno.copyFileSync(next, file);
      await until("ovid.missed");
      await until("changed");
      await goesOn(`with ${ofOrders} shards`);
    }
    await Promise.all(boxes.map(kill));
    await Promise.all(boxes.map((box) => start(box)));
    await goesOn("after a start from the new file");
  });
});

Deno.test("a group comes back under its old name only when every box knows of its end", async () => {
  await using site = new Site(3);
  const [a, b, c] = site.boxes;
  const whole = site.write("whole", counter({ boxes: [a, b, c] }));
  const [two, three] = [2, 3].map((into) =>
    site.write(`${into}`, counter(shards(into, [a, b, c])))
  );
  await site.start(whole, [a, b, c], "--new");
  await using client = new AgentClient({ agent: "counter", boxes: [a, b, c], deadlineMs });
  const add = async () => (await client.ask({ type: "add", key: "k" })).total;
  assertEquals(await add(), 1);
  await site.kill(c);
  await applyGrid(whole, two);
  await applyGrid(two, three);
  assertEquals(await add(), 2);

  let started;
  const onProgress = ({ text }) => {
    if (text === `Waiting for ${c} to forget an earlier counter.`) {
      started ??= site.start(whole, [c]);
    }
  };
  await applyGrid(three, whole, { onProgress });
  assert(started, "it has waited for the box that still has the old group");
  await started;
  await site.kill(a);
  assertEquals(await add(), 3);
});
