// The hold of a restore on real boxes.

import { assertEquals } from "@std/assert";
import { defineAgent } from "ovid";
import { AgentClient } from "ovid/client";
import { loadGrid, releaseGrid, restoreGrid, type RunningBox, startBox } from "ovid/grid";
import { z } from "zod";
import { eventually } from "../../../tests/eventually.ts";
import { freePorts } from "../../../tests/ports.ts";
import { temporary } from "../../../tests/rigs/embedded.ts";
import { askStatus } from "../../ask_status.ts";
import { reachOf } from "../../backup/reach.ts";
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

/** A grid of bills, each at its place, whose activities add their input to `charged`. */
function load(folder, places, charged) {
  const each = (make) =>
    Object.fromEntries(Object.entries(places).map(([name, place]) => [name, make(place)]));
  return loadGrid(folder.file("grid.json"), {
    definitions: [bill],
    content: { agents: each((place) => ({ type: "bill", ...place })) },
    activities: each(() => ({ charge: (key) => (charged.add(key), null) })),
  });
}

/** A client that proves with the grid's secret that it is an operator. */
async function operatorOf(loaded, agent) {
  const { transport } = await reachOf(loaded, {});
  const { boxes } = loaded.grid;
  return new AgentClient({
    agent,
    boxes,
    transport,
    deadlineMs: 60_000,
    operator: { name: "test" },
  });
}

for (const where of ["box", "boxes"]) {
  Deno.test(`an agent with ${where} that is added after a restore is held until the release`, async () => {
    using folder = temporary();
    const [box] = freePorts(1).map((port) => `127.0.0.1:${port}`);
    const place = where === "box" ? { box } : { boxes: [box] };
    const charged = new Set<string>();
    const run = async (added, act) => {
      const places = Object.fromEntries(added.map((name) => [name, place]));
      const loaded = await load(folder, { bills: { box }, ...places }, charged);
      await using _running = await startBox(loaded, box);
      const agent = added.at(-1) ?? "bills";
      await using client = await operatorOf(loaded, agent);
      await client.ask({ type: "order", key: agent });
      await act?.(loaded, client);
      await eventually("the charge", () => charged.has(agent), 60_000);
      return loaded;
    };

    const first = await run([]);
    Deno.renameSync(gridFolder(first.path), folder.file("saved"));
    await restoreGrid(first, folder.file("saved"));
    await run(["early"], async (loaded, client) => {
      const { work } = await client.inspect("ovid.entity", { key: "early" });
      assertEquals([work.map(({ status }) => status), charged.has("early")], [["held"], false]);
      assertEquals(await releaseGrid(loaded), ["bills", "early"]);
    });
    await run(["early", "late"]);
  });
}

for (const where of ["box", "shard"]) {
  Deno.test(`restoreGrid() holds activities until releaseGrid(), with ${where}`, async () => {
    using folder = temporary();
    const boxes = freePorts(where === "box" ? 1 : 3).map((port) => `127.0.0.1:${port}`);
    const place = where === "box" ? { box: boxes[0] } : { boxes, shard: { by: "key", into: 2 } };
    const charged = new Set<string>();
    const loaded = await load(folder, { bills: place }, charged);
    let running: RunningBox[] = [];
    const stop = () => Promise.all(running.splice(0).map(({ box }) => box.close()));
    const start = async (isNew = false) =>
      running = await Promise.all(boxes.map((box) => startBox(loaded, box, { isNew })));
    await using stack = new AsyncDisposableStack();
    stack.defer(async () => void await stop());
    await start(true);
    const client = stack.use(await operatorOf(loaded, "bills"));
    const order = (keys: string[]) =>
      Promise.all(keys.map((key) => client.ask({ type: "order", key })));
    const untilCharged = (keys: string[]) =>
      eventually("the charges", () => keys.every((key) => charged.has(key)), 60_000);
    const { transport } = await reachOf(loaded, {});
    const isReportedAsHeld = async () => {
      const answers = await Promise.all(boxes.map((box) => askStatus(transport, box, box)));
      return answers.flatMap(({ status }) => status.report.agents)
        .some(({ findings }) => findings.holdsWork);
    };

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
      assertEquals(await isReportedAsHeld(), true);
      assertEquals([await releaseGrid(loaded), await releaseGrid(loaded)], [["bills"], []]);
      await untilCharged(keys);
      assertEquals(await isReportedAsHeld(), false);
      await stop();
      await start();
      await order([round]);
      await untilCharged([round]);
    }
  });
}
