// An agent with rows under the simulator's own clients and checks, as `ovid sim` runs it.

import { assert, assertMatch, assertRejects } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../../mod.ts";
import { simulate, SimulationError } from "../../sim/mod.ts";

const key = z.string();

/** @param textOf Makes the text that a post stores. */
const channelOf = (textOf: (text: string, count: number) => string) =>
  defineAgent({
    type: "channel",
    keyedBy: "key",
    protocol: {
      post: z.object({ key, text: z.string() }),
      posted: z.object({ messageId: z.int() }),
      like: z.object({ key, messageId: z.int() }),
      trim: z.object({ key }),
      history: z.object({ key }),
      page: z.object({ texts: z.array(z.string()) }),
    },
    requests: { post: "posted", like: null, trim: null },
    queries: { history: "page" },
    durable: z.object({}),
    rows: { messages: { schema: z.object({ text: z.string(), likes: z.int().default(0) }) } },
    on: {
      post: (_, { text }, { rows: { messages } }) => (
        { messageId: messages.add({ text: textOf(text, messages.count()) }) }
      ),
      like(_, { messageId }, ctx) {
        const row = ctx.rows.messages.get(messageId);
        if (row === undefined) return;
        row.likes++;
        ctx.rows.messages.put(messageId, row);
        ctx.note("liked");
      },
      trim: (_, __, { rows }) => void rows.messages.delete({ lt: rows.messages.count() }),
      history: (_, __, { rows }) => (
        { texts: rows.messages.list().reverse().map(({ row }) => row.text) }
      ),
    },
  });

const boxes = ["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"];
const homes = {
  "one box": { box: boxes[0] },
  "three boxes": { boxes },
  "shards": { boxes, shard: { by: "key", into: 2 } },
};

for (const [where, home] of Object.entries(homes)) {
  Deno.test(`handlers that use rows pass the checks of each step, on ${where}`, async () => {
    const agents = { channels: { type: channelOf((text) => text), ...home } };
    const { reached } = await simulate({ agents }, { runs: 3 });
    assert(Object.keys(reached).some((mark) => mark.endsWith("liked")), "a client names a row");
  });
}

async function failureOf(textOf): Promise<string> {
  const agents = { channels: { type: channelOf(textOf), ...homes["one box"] } };
  const failing = () => simulate({ agents }, { runs: 3, without: "all", shrink: false });
  return (await assertRejects(failing, SimulationError)).message;
}

Deno.test("canary: a row that depends on a variable of its module fails the run", async () => {
  let posts = 0;
  const report = await failureOf(() => String(++posts));
  assertMatch(report, /outside its state.*it first called ctx.rows.messages.add/s);
});

Deno.test("a story shows each row that a step adds", async () => {
  const report = await failureOf((_, count) => (assert(count === 0, "second"), "first"));
  assertMatch(report, /=> rows.messages.add 1 \{"text":"first"\}; answer posted/);
});
