// What a page costs its host: each entity is found, read, asked and encoded once.

import { assert, assertEquals } from "@std/assert";
import { countJsonPasses } from "../../../tests/rigs/json_passes.ts";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { lengths, valueBytesMax } from "../../data/lengths.ts";
import { advanceList, beginList } from "../../messages/list_steps.ts";

const ask = { type: "get" };
const marker = '"key":"k';

/** An entity for each note, all of them flushed and cached. */
function filled(notes: string[]): Accounts {
  const index = ({ notes }) => ({ count: notes.length });
  const agent = new Accounts(accountOf({ index, sortable: ["count"] }));
  for (const [at, note] of notes.entries()) agent.act(`k${1e5 + at}`, `note:${note}`);
  agent.checkpoint();
  // A store in memory derives its index at the first list.
  agent.inspect("list", { limit: 1, where: { count: 1 } });
  return agent;
}

/** The results of all steps of a page, which the caller has not decoded. */
function partsOf(agent: Accounts, query: object) {
  const parts = [agent.inspect("list", { limit: 1000, mayPack: true, ...query })];
  for (let after; (after = parts.at(-1).next) !== undefined;) {
    parts.push(agent.inspect("list", { limit: 1000, mayPack: true, ...query, after }));
  }
  return parts;
}

Deno.test("a host encodes each entity of a page once, whatever its length", () => {
  for (const [count, length] of [[20, 10], [600, 1000], [4, lengths.part + 1]]) {
    const agent = filled(Array(count).fill('"'.repeat(length / 2)));
    const passes = countJsonPasses(marker, () => {
      for (const { items } of partsOf(agent, { ask })) assertEquals(items, []);
    });
    assertEquals(passes, { encoded: count, decoded: 0 });
  }
});

Deno.test("a host leaves the encoding to the link if the caller takes no packed page", () => {
  const agent = filled(Array(20).fill("x"));
  const passes = countJsonPasses(marker, () => {
    assertEquals(agent.inspect("list", { ask }).items.length, 20);
  });
  assertEquals(passes, { encoded: 0, decoded: 0 });
});

Deno.test("an entity whose text would not fit into a message as a string travels as an object", () => {
  const note = '"'.repeat(valueBytesMax / 3);
  const agent = filled(["a", note, "b"]);
  const progress = beginList({ ask });
  while (progress.question) advanceList(progress, agent.inspect("list", progress.question));
  const found = progress.page.items.map(({ answer }) => answer.notes[0].length);
  assertEquals(found, [1, note.length, 1]);
});

Deno.test("a step that ends at the length of a message finds few more keys than it shows", () => {
  const agent = filled(Array(1000).fill("x".repeat(600)));
  const { store } = agent.data;
  const readIndex = store.readIndex.bind(store);
  let found = 0;
  store.readIndex = (read) =>
    readIndex((index) => {
      const places = index.places;
      index.places = (scan, limit) => {
        const all = places.call(index, scan, limit);
        found += all.length;
        return all;
      };
      try {
        return read(index);
      } finally {
        index.places = places;
      }
    });
  for (const query of [{ where: { count: 1 } }, { orderBy: { count: "desc" } }]) {
    found = 0;
    const { items } = agent.inspect("list", { ...query, ask, limit: 1000 });
    assert(items.length < 500 && found < 1.5 * items.length, `${found} for ${items.length}`);
  }
});

Deno.test("a page reads no row that the cache has, and any other once", () => {
  const agent = filled(Array(200).fill("x"));
  const queries = [{}, { where: { count: 1 } }, { where: { count: { not: 2 } } }];
  function rowsRead(query: object): string[] {
    const { store } = agent.data;
    const get = store.get;
    const keys: string[] = [];
    store.get = (table, key) => (keys.push(`${table} ${key}`), get.call(store, table, key));
    assertEquals(agent.inspect("list", { ...query, limit: 200 }).items.length, 200);
    store.get = get;
    return keys;
  }
  for (const query of queries) {
    assertEquals([rowsRead(query), rowsRead({ ...query, ask })], [[], []]);
  }
  for (const query of [...queries, { where: { count: 1 }, ask }]) {
    agent.restart();
    agent.advance(1000);
    const keys = rowsRead(query);
    assertEquals([keys.length, new Set(keys).size], [200, 200]);
  }
});
