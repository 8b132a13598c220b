import { assert, assertEquals, assertMatch } from "@std/assert";
import { fc } from "../../../tests/rigs/fast_check.ts";
import { z } from "zod";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { advanceList, beginList } from "../../messages/list_steps.ts";
import { keysIn, rowKeyOf } from "../../store.ts";
import { slow } from "../../../tests/rigs/slow.ts";
import { valueBytesMax, wrapperBytesMax } from "../../data/lengths.ts";
import { withIndexSource } from "../../../tests/rigs/index_source.ts";
import { MemoryIndex } from "../index/memory_index.ts";
import { formatCursor } from "../../messages/cursor.ts";

const indexes = [
  ({ notes }) => ({ last: notes.at(-1), count: notes.length % 3 }),
  ({ notes }) => ({ last: notes[1], count: notes.length % 2 }),
];

function listAll(agent, options = {}, type = "list") {
  const items = [];
  for (let after, pages = 0; pages === 0 || after !== undefined; pages++) {
    const page = agent.inspect(type, { ...options, after });
    assert(page.items?.length <= (options.limit ?? 100) && pages < 1000, page.why);
    items.push(...page.items);
    after = page.next;
  }
  return items;
}

const keysOf = (items) => items.map(({ key }) => key);

/** By default the store counts as large, so that lists wait for a build. */
function filled(count: number, index, limits: object = { builtAtOnce: 64 }) {
  const agent = new Accounts(accountOf({ index }), limits);
  for (let key = 0; key < count; key++) agent.act(`${1e5 + key}`, `note:${key % 2}`);
  agent.checkpoint();
  return agent;
}

const key = fc.constantFrom("", "a", "a b", "a\n", "ab", "b", "😀", "\ufffd", "\\", '"');
const note = fc.constantFrom("x", "x y", "", '"]', "\0");
const move = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.tuple(
      fc.constant("act"),
      key,
      fc.array(
        fc.oneof(note.map((each) => `note:${each}`), fc.constantFrom("note:x", "delete", "throw")),
        { maxLength: 3 },
      ),
    ),
  },
  {
    weight: 3,
    arbitrary: fc.tuple(fc.constantFrom("flush", "flush", "checkpoint", "restart", "recode")),
  },
  {
    weight: 3,
    arbitrary: fc.tuple(
      fc.constant("list"),
      fc.record({ last: note, count: fc.nat(2) }, { requiredKeys: [] }),
      fc.integer({ min: 1, max: 4 }),
    ),
  },
);

slow.test("a list has what a filter of all entities has, through flushes, throws, restarts and other code", () => {
  const limits = fc.constantFrom(null, {}, { entities: 1 });
  fc.assert(
    fc.property(limits, fc.array(move, { minLength: 40, maxLength: 80 }), (limits, moves) => {
      let [version, endFlush] = [0, undefined];
      const agent = new Accounts(accountOf({ index: indexes[0] }), limits);
      for (const [kind, first, second] of moves) {
        if (kind === "act") agent.act(first, ...second);
        else if (kind === "list") {
          const all = [...agent.durable].map(([key, state]) => ({
            key,
            index: JSON.parse(JSON.stringify(indexes[version](state))),
          }));
          const wanted = all.filter(({ index }) =>
            Object.entries(first).every(([field, value]) => index[field] === value)
          );
          assertEquals(
            listAll(agent, { where: { ...first }, limit: second }),
            wanted.sort((a, b) => rowKeyOf(a.key) < rowKeyOf(b.key) ? -1 : 1),
          );
        } else if (limits === null) continue;
        else if (endFlush !== undefined) endFlush = endFlush();
        else if (kind === "flush") endFlush = agent.beginFlush();
        else if (kind === "checkpoint") agent.checkpoint();
        else {
          agent.restart(
            accountOf({ index: indexes[version = kind === "recode" ? 1 - version : version] }),
          );
        }
      }
    }),
    { seed: 1, numRuns: 60 },
  );
});

Deno.test("a new index is built in the background, over a restart, and a list says so meanwhile", () => {
  const agent = filled(500, undefined);
  assertEquals(agent.inspect("list").why, "the agent declares no index");
  agent.restart(accountOf({ index: indexes[0] }));
  agent.checkpoint();
  agent.restart();
  const { code } = agent.inspect("list", { where: { last: "1" } });
  assertEquals([code, agent.status.indexed], ["indexing", 64]);
  assertEquals(listAll(agent).at(-1), { key: "100499", index: { last: "1", count: 1 } });
  for (const key of ["100000", "100498"]) agent.act(key, "note:1");
  agent.advance(200);
  assertEquals(listAll(agent, { where: { last: "1" } }).length, 252);
  agent.checkpoint();
  agent.restart();
  assertEquals(agent.inspect("list").items.length, 100);
  agent.restart(accountOf());
  agent.advance(200);
  assertEquals([[...keysIn(agent.data.rows, "indexed")], agent.data.index.summary], [
    [],
    undefined,
  ]);
});

Deno.test("an index is built again if only a function that it calls has changed", () => {
  const indexBy = (read) => ({ notes }) => ({ last: read(notes[0]) });
  const agent = filled(200, indexBy(String));
  agent.restart(accountOf({ index: indexBy(Number) }));
  assertEquals(agent.inspect("list", { where: { last: 1 } }).code, "indexing");
  agent.advance(200);
  const counts = [[1], ["1"], ["1", true]].map(([last, asText]) =>
    listAll(agent, { where: { last }, asText }).length
  );
  assertEquals(counts, [100, 0, 100]);
});

Deno.test("after a deploy, only the lists of a new field or a new order wait, also after a restart", () => {
  const agent = filled(1000, ({ notes }) => ({ last: notes.at(-1) }));
  const index = ({ notes }) => ({ last: notes.at(-1), count: notes.length });
  agent.restart(accountOf({ index, sortable: ["last"] }));
  const lists = [{}, { where: { last: "1" } }, { where: { count: 1 } }, {
    orderBy: { last: "asc" },
  }];
  const codes = () => lists.map((list) => agent.inspect("list", list).code ?? "ok");
  assertEquals(codes(), ["ok", "ok", "indexing", "indexing"]);
  agent.checkpoint();
  agent.restart();
  assertEquals(codes(), ["ok", "ok", "indexing", "indexing"]);
  assertEquals(listAll(agent, lists[1]).at(-1), { key: "100999", index: { last: "1", count: 1 } });
  agent.advance(1000);
  assertEquals(lists.map((list) => listAll(agent, list).length), [1000, 500, 1000, 1000]);
});

Deno.test("all lists wait after an upgrade, which may change any field", () => {
  const agent = filled(1000, indexes[0]);
  agent.act("100900", "note:canceled");
  agent.checkpoint();
  const respell = (old) => JSON.parse(JSON.stringify(old).replace("canceled", "cancelled"));
  agent.restart(accountOf({ index: indexes[0], version: 2, upgrade: respell }));
  const where = { last: "cancelled" };
  assertEquals(agent.inspect("list", { where }).code, "indexing");
  assertEquals(agent.inspect("list", { where: { count: 2 } }).code, "indexing");
  agent.advance(1000);
  assertEquals(keysOf(listAll(agent, { where })), ["100900"]);
});

Deno.test("the first list notices a rare value that has changed for a reason outside the code", () => {
  const spellings = new Map();
  const index = ({ notes }) => ({
    last: spellings.get(notes.at(-1)) ?? notes.at(-1),
    count: notes.length,
  });
  const agent = filled(1000, index);
  agent.act("100900", "note:canceled");
  agent.checkpoint();
  spellings.set("canceled", "cancelled");
  agent.restart();
  const where = { last: "cancelled" };
  assertEquals(agent.inspect("list", { where }).code, "indexing");
  assertEquals(keysOf(listAll(agent, { where: { count: 2 } })), ["100900"]);
  agent.advance(1000);
  assertEquals(keysOf(listAll(agent, { where })), ["100900"]);
});

Deno.test("after a change of the agent's files, only a field that calls a function waits", () => {
  let rare = "none";
  const isRare = (notes) => notes.includes(rare);
  const index = ({ notes }) => ({ isRare: isRare(notes), count: notes.length });
  const agent = filled(1000, index);
  const deploy = (files: number) => {
    agent.checkpoint();
    agent.restart(withIndexSource(accountOf({ index }), files));
    return [{ isRare: true }, { count: 1 }].map((where) => agent.inspect("list", { where }).code);
  };
  agent.act("100900", "note:odd");
  deploy(1);
  agent.advance(1000);
  assertEquals(deploy(1), [undefined, undefined]);
  rare = "odd";
  assertEquals(deploy(2), ["indexing", undefined]);
  assertEquals(deploy(2), ["indexing", undefined]);
  agent.advance(1000);
  assertEquals(keysOf(listAll(agent, { where: { isRare: true } })), ["100900"]);
});

Deno.test("a small store answers the first list after a change of its index", () => {
  const agent = filled(3000, indexes[0], {});
  agent.restart(accountOf({ index: ({ notes }) => ({ first: notes[0] }) }));
  assertEquals(listAll(agent, { where: { first: "1" } }).length, 1500);
});

Deno.test("a very small store notices any change of a function that index calls", () => {
  let rare = "none";
  const index = ({ notes }) => ({ isRare: notes.includes(rare) });
  const agent = filled(500, index, {});
  agent.act("100490", "note:odd");
  agent.checkpoint();
  rare = "odd";
  agent.restart();
  assertEquals(keysOf(listAll(agent, { where: { isRare: true } })), ["100490"]);
});

Deno.test("a list indexes only the entities that have changed since the list before", () => {
  let calls = 0;
  const agent = filled(0, ({ notes }) => (calls++, { last: notes.at(-1) }));
  for (let key = 0; key < 200; key++) {
    agent.act(`${key}`, "note:x");
    agent.inspect("list", { where: { last: "x" }, limit: 1 });
  }
  assert(calls <= 3 * 200, `${calls} calls`);
});

Deno.test("the first list after many writes indexes them in steps, and ends though writes go on", () => {
  const agent = filled(0, indexes[0]);
  let key = 0;
  const sizes = [2100, 1100, 1100].map((writes) => {
    while (writes-- > 0) agent.act(`${key++}`, "note:x");
    return agent.inspect("list", { where: { last: "x" } }).items.length;
  });
  assertEquals(sizes, [0, 0, 100]);
});

Deno.test("lists wait only for the entities that have changed while their replica's code was too old", () => {
  const agent = filled(2000, indexes[0]);
  for (let key = 1850; key < 2050; key++) agent.act(`${1e5 + key}`, "note:new");
  agent.data.entities.isOutdated = true;
  agent.checkpoint();
  agent.restart(accountOf({ index: indexes[0] }));
  const where = { last: "new" };
  assertEquals(agent.inspect("list", { where }).code, "indexing");
  agent.advance(60);
  assertEquals([listAll(agent, { where }).length, agent.data.index.isBuilding], [200, true]);
});

Deno.test("a filtered list names an entity whose fields were lost, beside a full page", () => {
  const agent = filled(4, indexes[0]);
  agent.data.index.remove("100000");
  agent.data.rows.set("meta", "lost entity 100000", "");
  const progress = beginList({ where: { count: 1 }, limit: 2 });
  advanceList(progress, agent.inspect("list", progress.question));
  const { items, failed } = progress.page;
  assertEquals([keysOf(items), keysOf(failed)], [["100001", "100002"], ["100000"]]);
});

Deno.test("an ordered page, and a narrow range in another order, read few rows", () => {
  const index = ({ notes: [at = 0] }) => ({ at: Number(at), owner: `o${at % 100}` });
  const agent = new Accounts(accountOf({ index, sortable: ["at"] }));
  for (let at = 0; at < 3000; at++) agent.act(`${1e5 + at}`, `note:${at}`);
  agent.checkpoint();
  for (
    const [list, keys, readsMax] of [
      [{ where: { owner: { in: ["o1", "o7"] } }, orderBy: { at: "desc" } }, "102907,102901", 12],
      [{ where: { at: { gt: 2990 } } }, "102991,102992", 200],
    ]
  ) {
    const { reads } = agent.data.rows;
    assertEquals(keysOf(agent.inspect("list", { ...list, limit: 2 }).items).join(), keys);
    assert(agent.data.rows.reads - reads <= readsMax, `${agent.data.rows.reads - reads} reads`);
  }
});

slow.test("a page reads few rows, and a step ends though two filters hardly meet", () => {
  const agent = filled(
    10_000,
    ({ notes }) => ({ first: notes[0], last: notes.at(-1), count: notes.length }),
    { scanned: 1000 },
  );
  agent.act("109998", "note:1");
  agent.flush();
  const { reads } = agent.data.rows;
  assertEquals(keysOf(listAll(agent, { where: { first: "0", count: 2 } })), ["109998"]);
  assert(agent.data.rows.reads - reads < 10);
  const where = { first: "0", last: "1" };
  assertEquals([agent.inspect("list", { where }).items, keysOf(listAll(agent, { where }))], [[], [
    "109998",
  ]]);
});

Deno.test("a page reports damage if the store's index has an entity whose fields do not match", () => {
  const agent = filled(4, indexes[0], { entities: 1 });
  const { store } = agent.data;
  const where = { last: "0" };
  assertEquals(keysOf(listAll(agent, { where })), ["100000", "100002"]);
  const get = store.get.bind(store);
  store.get = (table, key) => get(table, key === "fields 100002" ? "fields 100001" : key);
  assertEquals(agent.inspect("list", { where })?.items, undefined);
  assertMatch(agent.errors.join(), /its index disagrees with the fields of the entity "100002"/);
});

Deno.test("a cursor that is no place in the order is refused", () => {
  const agent = new Accounts(accountOf({ index: () => ({ at: 1 }), sortable: ["at"] }));
  agent.act("a", "note:x");
  for (const orderBy of [{ at: "asc" }, { at: "desc" }] as const) {
    for (const place of ["zzzz", "é ~"]) {
      const after = formatCursor(place, orderBy);
      assertEquals(agent.inspect("list", { orderBy, after }).code, "invalid");
    }
  }
  const resume = { shard: 0, shards: 1, from: "zzzz" };
  assertEquals(agent.inspect("count", { where: { at: { gt: 0 } }, resume }).code, "invalid");
});

Deno.test("a page of long keys ends where a message does", () => {
  const agent = filled(0, indexes[0]);
  for (let key = 0; key < 300; key++) agent.act(`${key}`.padEnd(2000, "€"), "note:x");
  assertEquals(new Set(keysOf(listAll(agent, { limit: 1000 }))).size, 300);
});

Deno.test("a list has the answers that its query would give alone", () => {
  const agent = filled(0, indexes[0]);
  for (const [key, length] of Object.entries({ a: -200, b: 0, c: -200 })) {
    agent.act(key, `note:${"x".repeat(valueBytesMax + length)}`, "note:x", "wait");
  }
  const items = listAll(agent, { ask: { type: "get" } });
  assertEquals(items.map(({ error }) => error?.code), [undefined, "tooLarge", undefined]);
});

Deno.test("a long key with a long answer does not block the entities behind it", () => {
  const agent = filled(0, indexes[0]);
  agent.act("€".repeat(250_000), `note:${"€".repeat(1_200_000)}`, "note:x");
  agent.act("\uffff", "note:x");
  const items = listAll(agent, { ask: { type: "get" } });
  assertEquals(items.map(({ error }) => error?.code), ["tooLarge", undefined]);
});

Deno.test("a key that fills a whole message is named in failed, and the list goes on", () => {
  const agent = filled(0, indexes[0]);
  const keys = ["a".repeat(wrapperBytesMax - 500), "b".repeat(valueBytesMax), "c"];
  for (const key of keys) agent.act(key, "note:x");
  const progress = beginList({});
  while (progress.question) advanceList(progress, agent.inspect("list", progress.question));
  const { items, failed } = progress.page;
  assertEquals([keysOf(items), keysOf(failed)], [keys.slice(1), [`${"a".repeat(1000)}…`]]);
});

Deno.test("a step reads a bounded length of keys, and a count of one value reads none", () => {
  const agent = filled(0, indexes[0]);
  for (let key = 0; key < 400; key++) agent.act(`${key}`.padEnd(15_000, "k"), "note:x");
  const where = { last: "x" };
  const { items, next } = agent.inspect("list", { where, limit: 1000, onlyKeys: true });
  assert(next !== undefined && items.length < 400);
  assertEquals(agent.inspect("count", { where }).count, 400);
});

Deno.test("an asked entity never contradicts the filter, though a function that index calls has changed", () => {
  const indexBy = (read) => ({ notes }) => ({ first: read(notes) });
  const agent = filled(200, indexBy((notes) => notes[0]));
  agent.act("100198", "note:rare");
  agent.checkpoint();
  agent.restart(accountOf({ index: indexBy((notes) => notes.at(-1)) }));
  const list = { where: { first: "0" }, ask: { type: "get" } };
  assertEquals(agent.inspect("list", list).code, "indexing");
  agent.advance(1000);
  assertEquals(listAll(agent, list).length, 99);
});

Deno.test("a step fails if no index can hold its entity, and a list names an older such entity as failed", () => {
  const agent = filled(2, undefined);
  agent.restart(accountOf({ index: ({ notes }) => ({ last: notes[0] === "0" ? { notes } : "" }) }));
  assertMatch(agent.act("a", "note:0")[0].why, /index\(\): last is of type object/);
  assertEquals(agent.inspect("list", {}).items.map(({ index, error }) => error?.code ?? index), [
    "threw",
    { last: "" },
  ]);
  assert(agent.notes.includes("entity.unindexed"));
});

Deno.test("a list refuses a wrong field, limit or cursor", () => {
  const agent = filled(1, indexes[0]);
  for (
    const [field, value] of [["where", { lost: 1 }], ["where", { last: [] }], ["limit", 0], [
      "limit",
      1001,
    ], ["after", "a"]]
  ) {
    const { code, why } = agent.inspect("list", { [field]: value });
    assertEquals([code, why.split(":")[0]], ["invalid", field]);
  }
});

for (const limits of [null, {}]) {
  Deno.test(`only an operator's list finds failing work, ${limits ? "in a store" : "in memory"}`, () => {
    const agent = new Accounts(accountOf({ index: indexes[0] }), limits);
    for (const key of ["a", "a b", "ab", "b"]) agent.act(key, "note:x", "other:1", "other:2");
    agent.act("unstored", "other:1");
    for (const { id, run, key } of agent.started()) {
      if (key !== "ab") agent.end({ type: "failed", id, run, error: "down", isFinal: false });
    }
    const find = (options) => keysOf(listAll(agent, { limit: 1, ...options }, "entities"));
    assertEquals(find({ failing: true }), ["a", "a b", "b", "unstored"]);
    assertEquals(find({ failing: true, prefix: "a", where: { last: "x" } }), ["a", "a b"]);
    assertEquals(find({ prefix: "a" }), ["a", "a b", "ab"]);
    assertEquals(
      ["other", "call"].map((name) => listAll(agent, { name, limit: 3 }, "failing").length),
      [7, 0],
    );
    assertEquals(agent.status["ovid.pending"].failing, 7);
    assertEquals(
      listAll(agent, { failing: true }).map(Object.keys),
      Array(4).fill(["key", "index"]),
    );
  });
}

Deno.test("the command and the console list the same failing entities", () => {
  const agent = new Accounts(accountOf({
    activities: {
      call: { input: z.string(), output: z.null() },
      other: { input: z.string(), output: z.null() },
    },
    onResult: { call() {} },
  }));
  function fail(key, act, isFinal) {
    agent.act(key, "note:x", act);
    const [{ id, run }] = agent.started().filter((each) => each.key === key).slice(-1);
    agent.end({ type: "failed", id, run, error: "down", isFinal });
  }
  for (const key of ["handled", "retrying", "unhandled"]) fail(key, "call:x", true);
  fail("retrying", "call:y", false);
  fail("unhandled", "other:x", true);
  for (let count = 0; count < 300; count++) fail("many", "call:x", true);
  fail("many", "call:y", false);
  for (const forConsole of [false, true]) {
    const { items } = agent.inspect("entities", { failing: true, forConsole });
    assertEquals(keysOf(items), ["many", "retrying", "unhandled"]);
    assertEquals(items.slice(1).map(({ failing }) => failing.input), ["y", "x"]);
  }
});

/** Encodes the rows of all changed entities, as a flush does before the store has them. */
function encodeRows({ data: { entities } }) {
  for (const key of entities.unwrittenKeys) entities.rowOf(key);
}

Deno.test("an entity that has lost its last field is listed before its flush has ended", () => {
  const index = ({ notes }) => ({ owner: notes.length === 1 ? notes[0] : undefined });
  const agent = new Accounts(accountOf({ index }));
  for (const key of ["a", "b", "c"]) agent.act(key, "note:ann");
  agent.checkpoint();
  agent.act("a", "note:second");
  agent.act("b", "delete");
  encodeRows(agent);
  const where = { owner: { not: { in: ["ann", "bob"] } } };
  assertEquals(keysOf(listAll(agent)), ["a", "c"]);
  assertEquals(listAll(agent, { where }), [{ key: "a", index: {} }]);
  assertEquals(agent.inspect("count", { where }).count, 1);
});

Deno.test("after a reload, a page has the new fields of an entity whose rows wait for a flush", () => {
  const agent = filled(100, ({ notes }) => ({ last: notes.at(-1) }));
  agent.act("z", "note:x");
  const definition = accountOf({ index: ({ notes }) => ({ last: notes.at(-1)?.toUpperCase() }) });
  agent.data.recode({ ...agent.data.entities.code, definition });
  assertEquals(listAll(agent, { prefix: "z" }, "entities"), [{ key: "z", index: { last: "X" } }]);
});

Deno.test("a list of a store that is being migrated lacks an entity that has only its old rows", () => {
  const index = ({ notes }) => ({ at: notes[1] });
  const agent = new Accounts(accountOf({ index, sortable: ["at"] }));
  for (const key of ["a", "b"]) agent.act(key, "note:x");
  agent.checkpoint();
  agent.act("a", "delete");
  agent.checkpoint();
  const { store } = agent.data;
  store.commit(["a", "b"].map((key) => ["indexed", `order ["at"] 0 ${key}`, ""]));
  store.readIndex = (read) => read(new MemoryIndex(false));
  assertEquals(keysOf(listAll(agent, { orderBy: { at: "asc" } })), ["b"]);
});

Deno.test("keys sort as the manual says, before and after a flush", () => {
  const keys = ["A", "Z", "\n", "\\", "😀", "a", "a b", "a\t", "a😀", "aa", "é", "\ufffd"];
  const agent = new Accounts(accountOf({ index: () => ({ at: 1 }), sortable: ["at"] }));
  for (const key of keys.toSorted()) agent.act(key, "note:x");
  for (const options of [{}, { orderBy: { at: "desc" } }, {}, { orderBy: { at: "desc" } }]) {
    assertEquals(keysOf(listAll(agent, { ...options, limit: 2 })), keys);
    if (options.orderBy) agent.checkpoint();
  }
});

Deno.test("a list logs that it lacks a composite, and is served while that is built", () => {
  const index = ({ notes: [channel, seq] }) => ({ channel, seq: Number(seq) });
  const agentWith = (sortable) => withIndexSource(accountOf({ index, sortable }));
  const agent = new Accounts(agentWith(["seq"]), { builtAtOnce: 64 });
  for (let seq = 0; seq < 5000; seq++) {
    agent.act(`${1e5 + seq}`, `note:${seq < 2000 ? "quiet" : "busy"}`, `note:${seq}`);
  }
  agent.checkpoint();
  const advised = () => {
    agent.notes.length = 0;
    const query = { where: { channel: "quiet" }, orderBy: { seq: "desc" }, limit: 2 };
    assertEquals(keysOf(agent.inspect("list", query).items), ["101999", "101998"]);
    return agent.notes.filter((event) => event === "list.slow").length;
  };
  assertEquals(advised(), 1);
  agent.restart(agentWith([["channel", "seq"]]));
  assertEquals([advised(), agent.data.index.isBuilding], [0, true]);
});
