import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { type ContextOf, defineAgent, rig } from "../../mod.ts";

const parts = {
  type: "channel",
  keyedBy: "key",
  protocol: { post: z.object({ key: z.string() }) },
  requests: { post: null },
  durable: z.object({}),
  rows: { messages: { schema: z.object({ text: z.string(), likes: z.int().default(0) }) } },
} as const;

const greet = (ctx: ContextOf<typeof parts>): number => ctx.rows.messages.add({ text: "hello" });

Deno.test("ctx.rows has the types of its collections, and a rig shows their rows", () => {
  const agent = rig(defineAgent({
    ...parts,
    on: {
      post(_state, _post, ctx) {
        const likes = ctx.rows.messages.get(greet(ctx))?.likes satisfies number | undefined;
        // @ts-expect-error: A row needs its text.
        assertThrows(() => ctx.rows.messages.add({ likes }));
        // @ts-expect-error: There is no such collection.
        assertEquals(ctx.rows.mails, undefined);
      },
    },
  }));
  agent.request("ann", { type: "post", key: "a" });
  agent.restart();
  assertEquals(agent.rows("a", "messages"), [{ id: 1, row: { text: "hello", likes: 0 } }]);
  assertEquals(agent.rows("b", "messages"), []);
  // @ts-expect-error: There is no such collection.
  assertThrows(() => agent.rows("a", "mails"), TypeError, "expected one of messages");
});

Deno.test("a step of a collection gets an unknown row, and its rows keep their types", () => {
  const { schema } = parts.rows.messages;
  const agent = rig(defineAgent({
    ...parts,
    version: 2,
    rows: {
      messages: {
        schema,
        upgrade: {
          2(old) {
            // @ts-expect-error: An old row has no type in the present code.
            return { text: old.body };
          },
        },
      },
    },
    on: { post: (_state, _post, ctx) => void ctx.rows.messages.add({ text: "hello" }) },
  }));
  agent.request("ann", { type: "post", key: "a" });
  assertEquals(agent.rows("a", "messages").length, 1);
});

Deno.test("defineAgent() says what is wrong with rows", () => {
  const { schema } = parts.rows.messages;
  const mistakes = {
    "rows needs keyedBy": { keyedBy: undefined },
    "rows.messages needs the schema of a row": { rows: { messages: schema } },
    'rows names "a b", expected a letter': { rows: { "a b": { schema } } },
    "rows.messages: upgrade has a step to version 2": {
      rows: { messages: { schema, upgrade: { 2: () => ({}) } } },
    },
  };
  for (const [why, more] of Object.entries<object>(mistakes)) {
    assertThrows(() => defineAgent({ ...parts, on: { post() {} }, ...more }), TypeError, why);
  }
});

Deno.test("the schema of a collection types its index, and both type its lists", () => {
  const agent = rig(defineAgent({
    ...parts,
    fromClients: ["post", "rows.messages"],
    on: { post: (_state, _post, ctx) => void ctx.rows.messages.add({ text: "hi", likes: 2 }) },
    rows: {
      messages: {
        schema: parts.rows.messages.schema,
        index: ({ text, likes }) => ({ initial: text.charAt(0), likes }),
        sortable: [["key", "likes"]],
        search: ({ text }) => text,
      },
      members: { schema: z.object({}) },
    },
  }));
  agent.request("ann", { type: "post", key: "a" });
  const where = { initial: "h", likes: { gt: 1 }, id: { lt: 5 } };
  const { rows } = agent.list({ rows: "messages", key: "a", where, orderBy: { likes: "desc" } });
  assertEquals(rows.map(({ row }) => row.text satisfies string), ["hi"]);
  assertEquals(agent.sum("likes", { rows: "messages", key: { in: ["a"] }, search: "hi" }), 2);
  const counts = agent.countBy("initial", { rows: "messages" });
  assertEquals(counts.map(({ value }) => value satisfies string), ["h"]);
  // @ts-expect-error: There is no such collection.
  assertThrows(() => agent.count({ rows: "mails" }));
  // @ts-expect-error: The index has no such field.
  assertThrows(() => agent.count({ rows: "messages", where: { text: "hi" } }));
  // @ts-expect-error: The field is not sortable.
  assertThrows(() => agent.count({ rows: "messages", where: { initial: { gt: "a" } } }));
  // @ts-expect-error: The collection declares no search.
  assertThrows(() => agent.count({ rows: "members", search: "hi" }));
  // @ts-expect-error: Only rows have an owner.
  assertThrows(() => agent.count({ key: "a" }));
});
