// What tests/property/rows does not draw: deploys of a collection's index, rows that fail, mistakes, and costs.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { Accounts } from "../../../tests/rigs/stored.ts";
import { defineAgent } from "../../definitions/define.ts";
import { keysIn } from "../../store.ts";
import { headKeyOf } from "../../contract/owned_keys.ts";
import { formatLostEntity } from "../records/entity_row.ts";

const schema = z.object({ text: z.string() });

/** Each act adds a row with that text, or with "xN" so many rows. "trim" deletes all but the first. */
const channelOf = (messages = {}, more = {}) =>
  defineAgent({
    type: "channel",
    keyedBy: "key",
    protocol: { act: z.object({ key: z.string(), acts: z.array(z.string()) }) },
    requests: { act: null },
    durable: z.object({}),
    rows: { messages: { schema, ...messages } },
    on: {
      act(_, { acts }, { rows }) {
        for (const text of acts) {
          if (text === "trim") rows.messages.delete({ gt: 1 });
          else if (!/^x\d+$/.test(text)) rows.messages.add({ text });
          else for (let at = 0; at < +text.slice(1); at++) rows.messages.add({ text: `${at % 2}` });
        }
      },
    },
    ...more,
  });

const byText = { index: ({ text }) => ({ text }) };
const ask = (agent, type, fields = {}) => agent.inspect(type, { rows: "messages", ...fields });

function countOf(agent, fields = {}) {
  let count = 0;
  for (let resume, steps = 0; steps++ === 0 || resume !== undefined;) {
    const part = ask(agent, "count", { ...fields, resume });
    if (part.code !== undefined) return part.code;
    count += part.count;
    resume = part.resume;
  }
  return count;
}

function filled(messages = {}) {
  const agent = new Accounts(channelOf(messages), { builtAtOnce: 64 });
  for (const key of ["a", "b"]) agent.act(key, "x300");
  agent.checkpoint();
  return agent;
}

Deno.test("a new index of rows is built in the background, and no range waits for it", () => {
  const agent = filled();
  const ones = { where: { text: "1" } };
  assertMatch(ask(agent, "list", ones).why, /messages declares no index/);
  assertEquals([...keysIn(agent.data.rows, "indexed")], []);
  agent.restart(channelOf(byText));
  agent.checkpoint();
  agent.restart();
  assertEquals([countOf(agent, ones), countOf(agent)], ["indexing", "indexing"]);
  assertEquals(agent.status["ovid.indexesRows"], "messages");
  assertEquals(countOf(agent, { where: { key: "a", id: { gt: 100 } } }), 200);
  agent.act("a", "1");
  agent.advance(500);
  assertEquals([countOf(agent, ones), countOf(agent)], [301, 601]);
  agent.checkpoint();
  agent.restart(channelOf());
  agent.advance(500);
  assertEquals([...keysIn(agent.data.rows, "indexed")], []);
  assertEquals(agent.data.collections.summaries, undefined);
});

Deno.test("a start only samples an unchanged index of rows, and a sample finds a changed one", () => {
  let calls = 0;
  const indexBy = (read) => ({ index: ({ text }) => ({ text: (calls++, read(text)) }) });
  const agent = filled(indexBy(String));
  for (let round = 0; round < 4; round++) agent.act("c", "x1000");
  agent.checkpoint();
  calls = 0;
  agent.restart(channelOf(indexBy(String)));
  agent.advance(500);
  assert(calls > 0 && calls < 200, `index() has had ${calls} rows`);
  agent.restart(channelOf(indexBy(Number)));
  assertEquals(countOf(agent, { where: { text: 1 } }), "indexing");
  agent.advance(3000);
  assertEquals(countOf(agent, { where: { text: 1 } }), 2300);
});

Deno.test("rows that wait for their purge are in no list and no count", () => {
  const agent = filled({ ...byText, search: ({ text }) => text });
  agent.act("a", "trim");
  assert([...keysIn(agent.data.rows, "entity")].length > 600, "the purge has not run");
  const counts = [{}, { where: { text: "0" } }, { search: "1" }].map((each) =>
    countOf(agent, each)
  );
  assertEquals(counts, [301, 151, 150]);
  const { items } = ask(agent, "list", { where: { text: "0" }, limit: 2 });
  assertEquals(items.map(({ key, id }) => key + id), ["a1", "b1"]);
});

Deno.test("a step fails if its row cannot be indexed", () => {
  const mistakes = {
    "no text": { index: () => JSON.parse("no text") },
    "the field key": { index: (row) => ({ ...row, ...{ key: "other" } }) },
    "found a number": { search: () => 7 },
    "different words": { search: () => Array.from({ length: 100_001 }, (_, at) => `w${at}`) },
  };
  for (const [why, messages] of Object.entries(mistakes)) {
    const agent = rig(channelOf(messages));
    assertThrows(() => agent.request("ann", { type: "act", key: "a", acts: ["0"] }), Error, why);
  }
});

Deno.test("a row that new code cannot index fails only the lists that might have it", () => {
  const agent = filled(byText);
  agent.act("c", "bad");
  agent.restart(channelOf({ index: ({ text }) => ({ text: JSON.parse(text) }) }));
  agent.advance(500);
  assertEquals(agent.status.unindexed, 1);
  assertEquals(countOf(agent, { where: { key: { in: ["a", "b"] }, text: 1 } }), 300);
  assertEquals([countOf(agent), countOf(agent, { where: { text: 1 } })], [601, "indexing"]);
  const [{ key, why }] = ask(agent, "list", { where: { text: 1 } }).lost;
  assertEquals(key, "c");
  assertMatch(why, /cannot index row 1 of messages/);
});

Deno.test("a list shows new defaults and upgraded rows, and a row that fails does so alone", () => {
  const agent = new Accounts(channelOf());
  agent.act("a", "1", "bad");
  const rowsNow = () => ask(agent, "list").items.map(({ row, error }) => row ?? error.code);
  agent.restart(channelOf({ schema: schema.extend({ likes: z.int().default(3) }) }));
  assertEquals(rowsNow(), [{ text: "1", likes: 3 }, { text: "bad", likes: 3 }]);
  const upgrade = { 2: ({ text }) => ({ number: JSON.parse(text) }) };
  agent.restart(channelOf({ schema: z.object({ number: z.int() }), upgrade }, { version: 2 }));
  assertEquals(rowsNow(), [{ number: 1 }, "threw"]);
});

Deno.test("an entity whose rows are lost fails alone in a list of all rows", () => {
  const agent = new Accounts(channelOf());
  for (const key of ["a", "b", "c"]) agent.act(key, "text");
  agent.data.setOwned([headKeyOf("b"), formatLostEntity(1)]);
  const { items } = ask(agent, "list");
  assertEquals(items.map(({ key, id, error }) => key + (id ?? error.code)), ["a1", "blost", "c1"]);
});

Deno.test("a page of one entity's rows reads the store as often, however many rows there are", () => {
  const readsWith = (thousands: number) => {
    const agent = new Accounts(channelOf({ ...byText, sortable: [["key", "text", "id"]] }));
    for (let round = 0; round < thousands; round++) agent.act(round % 2 ? "a" : "b", "x1000");
    agent.checkpoint();
    return [{ key: "a" }, { key: "a", text: "1" }].map((where) => {
      const before = agent.data.rows.reads;
      const { items } = ask(agent, "list", { where, orderBy: { id: "desc" }, limit: 20 });
      assertEquals([items.length, items[0].id], [20, thousands * 500]);
      return agent.data.rows.reads - before;
    });
  };
  assertEquals(readsWith(8), readsWith(2));
});

Deno.test("a mistake in a list of rows is named", () => {
  const agent = rig(channelOf(byText));
  const rows = "messages";
  const mistakes = {
    'no collection "mails", expected messages': { rows: "mails" },
    'give "rows" too': { key: "a" },
    "Leave it out for all entities": { rows, key: undefined },
    'either here or in "where"': { rows, key: "a", where: { key: "b" } },
    'no field "txt", expected one of text, key, id': { rows, where: { txt: "" } },
    "add it to the collection's sortable": { rows, orderBy: { text: "asc" } },
    "the collection declares no text to search": { rows, search: "a" },
    "ask: it is for entities": { rows, ask: { type: "get" } },
  };
  for (const [why, options] of Object.entries(mistakes)) {
    assertThrows(() => agent.list(options), Error, why);
  }
});

Deno.test("a mistake in a collection's index is named when the agent is defined", () => {
  const mistakes = {
    "index: it has the field id": [{ index: ({ text }) => ({ id: text }) }],
    'sortable names "at", which index does not return': [{ ...byText, sortable: ["at"] }],
    "search is not a function": [{ search: "text" }],
    "Write rows.messages": [{}, { fromClients: ["messages"] }],
    "rows.mails, which is no collection": [{}, { fromClients: ["rows.mails"] }],
  };
  for (const [why, parts] of Object.entries(mistakes)) {
    assertThrows(() => channelOf(...parts), TypeError, why);
  }
});
