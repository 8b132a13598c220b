// The rows of docs/services/rows.md on real boxes: through kill -9, a backup, a dump and a compaction.

import { assert, assertEquals } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { RealBoxes } from "../shared/real_boxes.ts";

const channel = `
import { defineAgent } from "ovid";
import { z } from "zod";
const channel = z.string();
export default defineAgent({
  type: "channel",
  keyedBy: "channel",
  protocol: {
    post: z.object({ channel, texts: z.array(z.string()) }),
    trim: z.object({ channel, before: z.int() }),
    drop: z.object({ channel }),
    newest: z.object({ channel }),
    found: z.object({ count: z.int(), text: z.string().optional() }),
  },
  requests: { post: null, trim: null, drop: null },
  queries: { newest: "found" },
  durable: z.object({}),
  rows: { messages: { schema: z.object({ text: z.string() }) } },
  on: {
    post: (_, { texts }, { rows }) => texts.forEach((text) => rows.messages.add({ text })),
    trim: (_, { before }, { rows }) => void rows.messages.delete({ lt: before }),
    drop: (_, __, ctx) => ctx.delete(),
    newest: (_, __, { rows: { messages } }) => (
      { count: messages.count(), text: messages.list({ order: "desc", limit: 1 })[0]?.row.text }
    ),
  },
});`;

const places = {
  "one box": [1, ([box]) => ({ box })],
  "a sandbox": [1, ([box]) => ({ box, sandbox: true })],
  "two shards on three boxes": [3, (boxes) => ({ boxes, shard: { by: "channel", into: 2 } })],
};

function* filesIn(folder: string): Generator<string> {
  for (const { name, isDirectory, isFile } of Deno.readDirSync(folder)) {
    if (isDirectory) yield* filesIn(`${folder}/${name}`);
    else if (isFile) yield `${folder}/${name}`;
  }
}

for (const [place, [count, entryOf]] of Object.entries(places)) {
  Deno.test(`rows outlast kill -9, and compact erases the deleted ones: ${place}`, async () => {
    await using grid = new RealBoxes({ boxes: count });
    const entry = { type: "./channel.ts", ...entryOf(grid.addresses) };
    grid.writeFile("channel.ts", channel);
    grid.writeFile("grid.json", { agents: { channels: entry } });
    grid.startBoxes("--new");
    await grid.whole();
    const options = { agent: "channels", boxes: grid.addresses, deadlineMs: 60_000 };
    const client = grid.adopt(new AgentClient(options));
    const post = (channel, word) =>
      client.ask({
        type: "post",
        channel,
        texts: Array.from({ length: 1000 }, (_, at) => word + at),
      });
    for (const word of ["erased", "erased", "kept"]) await post("a", word);
    await post("b", "erased");
    await client.ask({ type: "trim", channel: "a", before: 2001 });
    await client.ask({ type: "drop", channel: "b" });
    await grid.stopAll("SIGKILL");
    grid.startBoxes();
    await grid.whole();
    const found = await Promise.all(
      ["a", "b"].map((channel) => client.ask({ type: "newest", channel })),
    );
    assertEquals(found.map(({ count, text }) => [count, text]), [[1000, "kept999"], [
      0,
      undefined,
    ]]);

    await grid.fine("compact", "grid.json");
    for (const file of filesIn(`${grid.workspace.path}/.ovid`)) {
      assert(!new TextDecoder().decode(Deno.readFileSync(file)).includes("erased"), file);
    }
    if (entry.sandbox) return;
    await grid.fine("backup", "grid.json", "copy");
    await grid.fine("check", "grid.json", "--data", "copy");
    for (const source of [[], ["--data", "copy"]]) {
      const lines = (await grid.fine("dump", "grid.json", "channels", ...source)).trim().split(
        "\n",
      );
      assertEquals([lines.length, lines[0], lines[1]], [
        1001,
        '{"key":"a","state":{}}',
        '{"key":"a","rows":"messages","id":2001,"row":{"text":"kept0"}}',
      ]);
    }
  });
}
