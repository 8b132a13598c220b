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
