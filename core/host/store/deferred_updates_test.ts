// A start keeps the records of `ctx.update` as text, and applies them when their entity is used.

import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { testSeed } from "../../../tests/rigs/seed.ts";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { defineAgent } from "../../definitions/define.ts";
import { pick, seededRandom } from "../../random.ts";
import { deferredMax } from "./entity_cache.ts";

const key = z.string();
const notes = z.array(z.string());

/** `update:NOTE` and `append:NOTE` each add a note, by `ctx.update` or by a record of its own. */
const notebookOf = (more = {}) =>
  defineAgent({
    type: "account",
    keyedBy: "key",
    protocol: {
      act: z.object({ key, acts: z.array(z.string()) }),
      get: z.object({ key }),
      notes: z.object({ notes }),
    },
    requests: { act: "notes" },
    queries: { get: "notes" },
    durable: z.object({ notes: notes.default([]) }),
    record: z.string(),
    apply: (durable, note) => void durable.notes.push(note),
    index: ({ notes }) => ({ count: notes.length }),
    on: {
      act({ durable }, { acts }, ctx) {
        for (const [act, note] of acts.map((each) => each.split(":"))) {
          if (act === "update") ctx.update({ notes: [...durable.notes, note] });
          else if (act === "append") ctx.append(note);
          else ctx.delete();
        }
        ctx.answer({ type: "notes", notes: [] });
      },
      get: ({ durable }, _, ctx) => ctx.answer({ type: "notes", notes: [...durable.notes] }),
    },
    ...more,
  });

const decodedIn = ({ data }: Accounts) =>
  [...data.entities.changedStates].flatMap(([key, state]) => state === undefined ? [] : key);

Deno.test("a start decodes only the entities with other records, or with very many updates", () => {
  // Checking an index would load every entity of so small a store.
  const agent = new Accounts(notebookOf({ index: undefined }));
  agent.act("stored", "update:1");
  agent.checkpoint();
  agent.act("stored", "update:2");
  agent.act('new, "quoted"', "update:1");
  agent.act("mixed", "update:1", "append:2", "update:3");
  agent.act("busy", ...Array(deferredMax + 1).fill("update:1"));
  agent.restart();
  assertEquals(decodedIn(agent).sort(), ["busy", "mixed"]);
  assertEquals(agent.data.entities.size, 4);
  assertEquals(agent.notesOf("stored"), ["1", "2"]);
  assertEquals(agent.notesOf("mixed"), ["1", "2", "3"]);
});

Deno.test("a start still refuses a record that its code rejects, behind deferred updates", () => {
  const agent = new Accounts(notebookOf());
  agent.act("a", "update:1", "append:2");
  const apply = () => {
    throw new Error("a bug in apply");
  };
  assertThrows(() => agent.restart(notebookOf({ apply })), Error, "a bug in apply");
});

Deno.test("with deferred updates, entities and counts stay as in a plain model", () => {
  const keys = ["a", "b", "c\\", "d"];
  for (let seed = testSeed; seed < testSeed + 20; seed++) {
    const random = seededRandom(BigInt(seed));
    const agent = new Accounts(notebookOf(), { entities: pick(random, [1, 100]) });
    const model = new Map<string, string[]>();
    for (let step = 0; step < 80; step++) {
      const key = pick(random, keys);
      const act = pick(random, [
        "update",
        "update",
        "append",
        "delete",
        "restart",
        "flush",
        "read",
      ]);
      if (act === "restart") agent.restart();
      else if (act === "flush") agent.checkpoint();
      else if (act === "read") {
        const { length } = model.get(key) ?? [];
        const expected = [...model.values()].filter((each) => each.length === length).length;
        assertEquals(agent.inspect("count", { where: { count: length } }).count, expected);
        assertEquals(agent.notesOf(key), model.get(key) ?? [], `seed ${seed}`);
      } else {
        agent.act(key, `${act}:${step}`);
        if (act === "delete") model.delete(key);
        else model.set(key, [...model.get(key) ?? [], `${step}`]);
      }
      assertEquals(agent.data.entities.size, model.size, `seed ${seed}`);
    }
  }
});
