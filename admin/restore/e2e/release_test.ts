// The hold of a restore on real boxes.

import { assertEquals } from "@std/assert";
import { defineAgent } from "ovid";
import { AgentClient } from "ovid/client";
import { loadGrid, releaseGrid, restoreGrid, type RunningBox, startBox } from "ovid/grid";
import { z } from "zod";
import { eventually } from "../../../tests/eventually.ts";
import { freePorts } from "../../../tests/ports.ts";
import { temporary } from "../../../tests/rigs/embedded.ts";
import { dataFolder, gridFolder } from "../../folders.ts";

const bill = defineAgent({
  type: "bill",
  keyedBy: "key",
  protocol: { order: z.object({ key: z.string() }), taken: z.object({}) },
  requests: { order: "taken" },
  activities: { charge: { input: z.string(), output: z.null() } },
  durable: z.object({ isPaid: z.boolean().default(false) }),
  on: {
    order(_, { key }, ctx) {
      ctx.run("charge", key);
      ctx.answer({ type: "taken" });
    },
  },
  onResult: { charge: (_, { ok }, ctx) => ctx.update({ isPaid: ok }) },
});

for (const where of ["box", "shard"]) {
  Deno.test(`restoreGrid() holds activities until releaseGrid(), with ${where}`, async () => {
    using folder = temporary();
    const boxes = freePorts(where === "box" ? 1 : 3).map((port) => `127.0.0.1:${port}`);
    const place = where === "box" ? { box: boxes[0] } : { boxes, shard: { by: "key", into: 2 } };
    const charged = new Set<string>();
    const loaded = await loadGrid(folder.file("grid.json"), {
      definitions: [bill],
      content: { agents: { bills: { type: "bill", ...place } } },
      activities: { bills: { charge: (key: string) => (charged.add(key), null) } },
    });
    let running: RunningBox[] = [];
    const stop = () => Promise.all(running.splice(0).map(({ box }) => box.close()));
    const start = async (isNew = false) =>
      running = await Promise.all(boxes.map((box) => startBox(loaded, box, { isNew })));
    await using stack = new AsyncDisposableStack();
    stack.defer(async () => void await stop());
    const client = stack.use(
      new AgentClient({ agent: "bills", boxes, deadlineMs: 60_000, operator: { name: "test" } }),
    );
    const order = (keys: string[]) =>
      Promise.all(keys.map((key) => client.ask({ type: "order", key })));
    const untilCharged = (keys: string[]) =>
      eventually("the charges", () => keys.every((key) => charged.has(key)), 60_000);

    await start(true);
    await order([..."abcd"]);
    assertEquals(await releaseGrid(loaded), []);
    // The second restore has data that were released once.
    for (const round of ["first", "second"]) {
      await stop();
      Deno.renameSync(gridFolder(loaded.path), folder.file(round));
      assertEquals((await restoreGrid(loaded, folder.file(round))).held, ["bills"]);
      charged.clear();
      const keys = [..."abcd"].map((letter) => letter + round);
      await start();
      await order(keys);
      await stop();
      if (boxes.length > 1) Deno.removeSync(dataFolder(loaded.path, boxes[0]), { recursive: true });
      await start();
      for (const key of keys) {
        const { work } = await client.inspect("ovid.entity", { key });
        assertEquals(work.map(({ status }) => status), ["held"]);
      }
      assertEquals([...charged], []);
      assertEquals([await releaseGrid(loaded), await releaseGrid(loaded)], [["bills"], []]);
      await untilCharged(keys);
      await stop();
      await start();
      await order([round]);
      await untilCharged([round]);
    }
  });
}
