// The deploy of docs/changes/arrays_to_rows.md on real boxes, while a client posts.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { AgentClient } from "../../../client/mod.ts";
import { RealBoxes } from "../shared/real_boxes.ts";
import { eventually } from "../../eventually.ts";

const channelOf = (parts: string) => `
import { defineAgent } from "ovid";
import { z } from "zod";
const message = z.object({ text: z.string() });
export default defineAgent({
  type: "channel",
  keyedBy: "channel",
  protocol: {
    post: z.object({ channel: z.string(), texts: z.array(z.string()) }),
    posted: z.object({ last: z.int() }),
  },
  requests: { post: "posted" },
  ${parts}
});`;

const withArray = channelOf(`
  durable: z.object({ messages: z.array(message).default([]) }),
  on: {
    post({ durable }, { texts }, ctx) {
      ctx.update({ messages: [...durable.messages, ...texts.map((text) => ({ text }))] });
      return { last: durable.messages.length };
    },
  },`);

const withRows = channelOf(`
  version: 2,
  durable: z.object({}),
  rows: {
    messages: {
      schema: message.extend({ parent: z.int().default(0) }),
      from: { field: "messages", version: 2 },
      search: ({ text }) => text,
    },
  },
  on: {
    post: (_, { texts }, { rows }) => ({ last: texts.map((text) => rows.messages.add({ text })).at(-1) }),
  },`);

const places = {
  "a sandbox": [1, ([box]) => ({ box, sandbox: true })],
  "two shards on three boxes": [3, (boxes) => ({ boxes, shard: { by: "channel", into: 2 } })],
};

for (const [place, [count, entryOf]] of Object.entries(places)) {
  Deno.test(`arrays become rows through a deploy and kill -9, and each post takes the next id: ${place}`, async () => {
    await using grid = new RealBoxes({ boxes: count });
    const entry = { type: "./channel.ts", ...entryOf(grid.addresses) };
    grid.writeFile("channel.ts", withArray);
    grid.writeFile("grid.json", { agents: { channels: entry } });
    grid.startBoxes("--new");
    await grid.whole();
    const options = { agent: "channels", boxes: grid.addresses, deadlineMs: 120_000 };
    const client = grid.adopt(new AgentClient(options));
    const lasts = { busy: 0, idle: 0 };
    const post = async (channel, length: number) => {
      const texts = Array.from({ length }, () => `${channel} ${++lasts[channel]}`);
      assertEquals((await client.ask({ type: "post", channel, texts })).last, lasts[channel]);
    };
    await post("busy", 12_000);
    await post("idle", 1500);
    if (!entry.sandbox) await grid.fine("backup", "grid.json", "before");

    grid.writeFile("channel.ts", withRows);
    let isPosting = true;
    const posting = (async () => {
      while (isPosting) await post("busy", 1);
    })();
    const restart = async (box: string, signal: Deno.Signal) => {
      await grid.stop(box, signal);
      await grid.startBox(box).up();
    };
    const deploying = async () => {
      for (const box of grid.addresses) {
        await restart(box, "SIGTERM");
        await grid.whole();
      }
      await restart(grid.addresses[0], "SIGKILL");
      isPosting = false;
    };
    await Promise.all([posting, deploying()]);

    const counted = () =>
      client.count({ rows: "messages", search: "idle" })
        .catch((error) => assertEquals(error.code, "indexing"));
    await eventually("the rows are stored", async () => await counted() !== undefined, 120_000);
    assertEquals(await counted(), lasts.idle);
    const listed = [];
    let after: string | undefined;
    do {
      const page = await client.list({ rows: "messages", key: "busy", limit: 1000, after });
      listed.push(...page.rows);
      after = page.next;
    } while (after !== undefined);
    assertEquals(
      listed.map(({ id, row }) => `${id}: ${row.text}`),
      Array.from({ length: lasts.busy }, (_, at) => `${at + 1}: busy ${at + 1}`),
    );
    if (entry.sandbox) return;

    const report = await grid.fine("check", "grid.json", "--data", "before");
    assertStringIncludes(report, "messages: 2 entities have items that become rows");
    assertStringIncludes(report, "channels, rows.messages: 13500 rows checked");
    assertStringIncludes(report, 'parent: 13500 rows gain the default ("');
    const linesOf = async (...source: string[]) =>
      (await grid.fine("dump", "grid.json", "channels", ...source)).split("\n")
        .filter((line) => line.includes('"idle"'));
    const lines = await linesOf();
    assertEquals([lines.length, lines[0]], [1501, '{"key":"idle","state":{}}']);
    assertEquals(await linesOf("--data", "before"), lines);
  });
}
