// The rig and invariants know the collections of a definition: the marked lines must not compile.

import { z } from "zod";
import { defineAgent } from "../../../mod.ts";
import { defineInvariant, defineScriptedClient, rig } from "../../../sim/mod.ts";

const channel = defineAgent({
  type: "channel",
  keyedBy: "key",
  protocol: { post: z.object({ key: z.string(), text: z.string() }) },
  requests: { post: null },
  durable: z.object({}),
  rows: { messages: { schema: z.object({ text: z.string(), likes: z.int().default(0) }) } },
  on: { post: (_, { text }, { rows }) => void rows.messages.add({ text }) },
});

Deno.test("the rig gives rows the type of their schema", () => {
  const agent = rig(channel);
  agent.rows("a", "messages").map(({ row }): number => row.likes);
  // @ts-expect-error: a message has no author.
  agent.rows("a", "messages").map(({ row }) => row.author);
  // @ts-expect-error: the collection is called messages.
  const _misspelt = () => agent.rows("a", "message");
});

Deno.test("invariants get read-only rows with the type of their schema", () => {
  defineInvariant({
    doc: "It compiles.",
    agent: channel,
    always(view) {
      for (const { row } of view.rows(channel, "a", "messages")) {
        const _likes: number = row.likes;
        // @ts-expect-error: a row is read-only.
        row.likes++;
      }
      // @ts-expect-error: the collection is called messages.
      view.rows(channel, "a", "message");
    },
    onChange({ rows }) {
      rows.messages.after.map(({ row }): string => row.text);
      // @ts-expect-error: the collection is called messages.
      rows.message;
    },
  });
});

Deno.test("a scripted client lists rows with the type of their schema", () => {
  defineScriptedClient({
    name: "reader",
    agents: { channels: channel },
    *run(client) {
      const { rows } = yield* client.list("channels", { rows: "messages", key: "a" });
      rows.map(({ row }): number => row.likes);
      // @ts-expect-error: the collection is called messages.
      yield* client.count("channels", { rows: "message" });
    },
  });
});

Deno.test("a collection names the array that it replaces", () => {
  defineAgent({
    type: "channel",
    version: 2,
    keyedBy: "key",
    protocol: { post: z.object({ key: z.string(), text: z.string() }) },
    requests: { post: null },
    durable: z.object({}),
    rows: {
      messages: { schema: z.object({ text: z.string() }), from: { field: "messages", version: 2 } },
    },
    on: { post: (_, { text }, { rows }) => void rows.messages.add({ text }) },
  });
});
