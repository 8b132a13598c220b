// Lists and counts over shards, at each stage of a rolling upgrade from 0.4.0.

import { assertEquals } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { hasCommit, sourcesOf } from "../../e2e/older.ts";
import { RealBoxes } from "../../e2e/real_boxes.ts";
import { ovidCommand } from "../../e2e/support.ts";

const source = `import { defineAgent } from "ovid";
import { z } from "zod";
export default defineAgent({
  type: "note",
  keyedBy: "key",
  protocol: {
    put: z.object({ key: z.string(), rank: z.int() }),
    get: z.object({ key: z.string() }),
    rank: z.object({ rank: z.int() }),
  },
  requests: { put: "rank" },
  queries: { get: "rank" },
  durable: z.object({ rank: z.int().default(0) }),
  index: ({ rank }) => ({ rank, tag: String(rank).padEnd(1000, "t") }),
  sortable: ["rank"],
  on: {
    put(_, { rank }, ctx) {
      ctx.update({ rank });
      ctx.answer({ type: "rank", rank });
    },
    get: ({ durable: { rank } }, _, ctx) => ctx.answer({ type: "rank", rank }),
  },
});`;

/** With so many long tags, each shard takes two steps to count them. */
const size = 800;

async function readAll(client) {
  const query = { orderBy: { rank: "desc" }, ask: { type: "get" }, limit: 30 };
  const first = await client.list(query);
  return [
    first,
    await client.list({ ...query, after: first.next }),
    await client.list({ where: { rank: { lt: 400 } }, limit: 350 }),
    await client.count({ where: { rank: { gte: 100 } } }),
    await client.countBy("tag", { limit: 1000 }),
    await client.list({ where: { nothing: 1 } }).catch(({ code }) => code),
  ];
}

Deno.test("every box gives the lists and counts of 0.4.0 during an upgrade", {
  ignore: !hasCommit("0.4.0"),
}, async () => {
  const sources = await sourcesOf("0.4.0");
  await using site = new RealBoxes({ supervised: true });
  const boxes = site.addresses;
  site.writeFile("note.ts", source);
  site.writeFile(site.grid, { notes: { type: "./note.ts", boxes, shard: { by: "key", into: 4 } } });
  site.build = (args) => ovidCommand(args, sources);
  site.startBoxes("--new");
  await site.whole();
  const clientOf = (boxes) => new AgentClient({ agent: "notes", boxes, deadlineMs: 60_000 });
  await using writer = clientOf(boxes);
  await Promise.all(
    Array.from({ length: size }, (_, rank) => writer.ask({ type: "put", key: `k${rank}`, rank })),
  );
  const expected = await readAll(writer);
  assertEquals([expected[3], expected[4].length, expected[5]], [size - 100, size, "invalid"]);

  site.build = ovidCommand;
  for (const upgraded of boxes) {
    await site.stop(upgraded, "SIGTERM");
    site.startBox(upgraded);
    await site.whole();
    for (const box of boxes) {
      await using client = clientOf([box]);
      assertEquals(await readAll(client), expected, `through ${box}, after ${upgraded}`);
    }
  }
});
