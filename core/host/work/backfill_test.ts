import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { defineAgent } from "../../definitions/define.ts";

const codeOf = (unit?: string, more = {}) =>
  defineAgent({
    type: "account",
    keyedBy: "key",
    protocol: {
      act: z.object({ key: z.string() }),
      get: z.object({ key: z.string() }),
      notes: z.object({ notes: z.string() }),
    },
    requests: { act: null },
    queries: { get: "notes" },
    durable: z.object({
      name: z.string().default(""),
      ...unit && { unit: z.string().default(unit) },
    }),
    on: {
      act: (_, { key }, ctx) => ctx.update({ name: key }),
      get: ({ durable }) => ({ notes: durable.unit }),
    },
    ...more,
  });

const keys = Array.from({ length: 300 }, (_, at) => `k${at}`);

/** The first 200 entities are in the store, and the others only in the journal. */
function filled(): Accounts {
  const agent = new Accounts(codeOf());
  for (const key of keys) {
    agent.act(key);
    if (key === "k199") agent.checkpoint();
  }
  return agent;
}

const unitsIn = (agent: Accounts) => [...new Set(keys.map((key) => agent.notesOf(key)))];

Deno.test("entities keep the default that they have shown, and new ones get the new default", () => {
  const agent = filled();
  agent.restart(codeOf("EUR"));
  assert(agent.status["ovid.storesDefaults"]);
  agent.advance(5000);
  assertEquals(agent.status["ovid.storesDefaults"], undefined);
  agent.restart(codeOf("USD"));
  agent.act("new");
  assertEquals([unitsIn(agent), agent.notesOf("new")], [["EUR"], "USD"]);
});

Deno.test("a start with the same defaults reads no entity once they are stored", () => {
  const agent = filled();
  agent.restart(codeOf("EUR"));
  agent.advance(5000);
  agent.checkpoint();
  agent.restart();
  agent.advance(5000);
  assertEquals(agent.data.entities.readLength, 0);
});

Deno.test("an entity that earlier code has made during a rollback stores its default too", () => {
  for (const isFlushed of [false, true]) {
    const agent = filled();
    agent.restart(codeOf("EUR"));
    agent.advance(5000);
    agent.checkpoint();
    agent.restart(codeOf());
    agent.act("late");
    if (isFlushed) agent.checkpoint();
    agent.restart(codeOf("EUR"));
    agent.advance(5000);
    agent.restart(codeOf("USD"));
    assertEquals(agent.notesOf("late"), "EUR");
  }
});

Deno.test("an entity that cannot be indexed keeps no other from storing its defaults", () => {
  const agent = filled();
  const index = ({ name }) => name === "k7" ? assert(false, "a bug") : { name };
  agent.restart(codeOf("EUR", { index }));
  agent.advance(5000);
  agent.restart(codeOf("USD"));
  assertEquals(keys.filter((key) => agent.notesOf(key) !== "EUR"), ["k7"]);
});
