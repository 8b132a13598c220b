import { assert, assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { z } from "zod";
import { searchSize } from "../../../tests/rigs/search_size.ts";
import { testSeed } from "../../../tests/rigs/seed.ts";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { finish } from "../../data/capture.ts";
import { defineAgent } from "../../definitions/define.ts";
import { agentId } from "../../id.ts";
import { randomInteger, seededRandom } from "../../random.ts";
import { keysIn, type RowChange, storeError } from "../../store.ts";
import { ledgerOf, ownOf, storedOf } from "../records/ledger.ts";
import { applyStored, replay } from "../records/replay.ts";
import { withoutStore } from "./export.ts";
import { type Bookmark, firstBookmark, readChunk } from "./stream.ts";
import { copyData } from "../../data/data.ts";
import { recentIndexOf } from "../index/recent_index.ts";
import { Overlay } from "./overlay.ts";

const day = 24 * 3_600_000;
const self = agentId("agent");

/** Plain copies, without the order of Maps. */
function contentOf(own: unknown, ledger: unknown): unknown {
  return JSON.parse(
    JSON.stringify(
      [own, ledger ?? null],
      (_, value) => value instanceof Map ? Object.fromEntries(value) : value,
    ),
  );
}

Deno.test("a store has what its records give, whatever is thrown, evicted, flushed, copied or started again", () => {
  const acts = [
    "note:a",
    "note:b",
    "delete",
    "alarm:50",
    "alarms:70",
    "alarms:900",
    "clear",
    "call:x",
    "other:y",
    "ask",
    "wait",
    "answer",
  ];
  for (let seed = testSeed; seed < testSeed + searchSize(12, 500); seed++) {
    const random = seededRandom(BigInt(seed));
    const draw = (below: number) => randomInteger(random, 0, below - 1);
    const agent = new Accounts(accountOf(), { entities: 1 + draw(3), rows: 1000 });
    const apply = (stored: unknown, record: string) =>
      applyStored(agent.definition, stored, record, {});
    let [model, applied]: [unknown, number] = [new Map(), 0];
    let endFlush: (() => void) | undefined;
    let copy: { bookmark: Bookmark; stored: unknown } | undefined;
    const settle = () => endFlush = void endFlush?.();
    const check = (own: unknown, ledger: unknown) =>
      assertEquals(
        contentOf(own, ledger),
        contentOf(ownOf(model), ledgerOf(model)),
        `seed ${seed}`,
      );
    for (let step = 0; step < 150; step++) {
      const key = ["a", "b", "c", "d\n", "😀"][draw(5)];
      const some = Array.from({ length: draw(4) }, () => acts[draw(acts.length)]);
      if (draw(4) === 0) {
        some.splice(
          0,
          some.length,
          ...some.filter((act) => act !== "wait"),
          "spoil",
          "throw",
        );
      }
      const sent = draw(3) === 0
        ? agent.once(`k${draw(9)}`, key, ...some)
        : agent.act(key, ...some);
      if (draw(3) === 0) sent.push(...agent.advance(draw(200)));
      if (draw(40) === 0) agent.skip(day);
      for (const { id } of sent.filter(({ to }) => to === "peer" && draw(2) === 0)) {
        agent.deliver("peer", { type: "pong", id });
      }
      for (const { id, run } of agent.started()) {
        agent.end(
          draw(2) === 0
            ? { type: "done", id, run, value: null }
            : { type: "failed", id, run, error: "no", isFinal: false },
        );
      }
      for (const record of agent.image.records.slice(applied)) model = apply(model, record);
      applied = agent.image.records.length;
      check(agent.durable, agent.ledger);
      assertEquals(agent.status?.entities, (ownOf(model) as Map<string, unknown>).size);
      const chunk = copy &&
        readChunk(agent.data, copy.bookmark, { reader: "copy", length: 1 + draw(2) * 200 });
      if (copy && typeof chunk === "object") {
        copy = { bookmark: chunk.bookmark, stored: chunk.records.reduce(apply, copy.stored) };
        if (!chunk.hasMore) check(ownOf(copy.stored), ledgerOf(copy.stored));
      }
      const event = draw(20);
      if (event < 4) endFlush = endFlush === undefined ? agent.beginFlush() : settle();
      else if (event === 4) {
        settle();
        agent.checkpoint();
        applied = 0;
      } else if (event === 5) {
        const whole = finish(replay(agent.definition, withoutStore(agent.image), {}));
        check(ownOf(whole), ledgerOf(whole));
        endFlush = copy = undefined;
        agent.restart();
      } else if (event === 6) {
        const stored = storedOf(new Map(), copyData(agent.data.ledger.ledger));
        agent.data.keepLog().pin("copy", agent.data.position);
        copy = { bookmark: firstBookmark(agent.data.position), stored };
      }
    }
  }
});

Deno.test("a handler that throws leaves nothing, and costs only its own entity", () => {
  const agent = new Accounts();
  agent.act("a", "note:1", "alarm:100", "timer:100");
  const [asked] = agent.act("b", "timer:100", "ask:once");
  const [own] = agent.act("a", "ask:once");
  const records = agent.image.records.length;
  const [failure, ...others] = agent.act(
    "a",
    "note:2",
    "clear",
    "call:x",
    "ask",
    "delete",
    "spoil",
    "throw",
  );
  assertEquals([failure.why, others], ["a bug", []]);
  assertEquals([agent.image.records.length, agent.started()], [records, []]);
  for (const { id } of [asked, own]) agent.deliver("peer", { type: "pong", id });
  agent.advance(100);
  // Its own timer and its own open question have ended, as in a restart.
  assertEquals([agent.notesOf("a"), agent.notesOf("b")], [["1", "bell"], ["pong", "belltimer"]]);
});

Deno.test("no number of throws stops the agent, but ctx.fail does", () => {
  const agent = new Accounts();
  for (let count = 0; count < 9; count++) {
    agent.act("a", "note:broken", "timer:1");
    agent.advance(1);
  }
  assertEquals([agent.errors.length, agent.notesOf("b")], [9, []]);
  agent.act("b", "timer:5", "note:kept");
  agent.act("b", "note:lost", "fail");
  assert(agent.host.hasEnded(self));
  assertEquals(agent.host.nextTimer, undefined);
  agent.checkpoint();
  agent.restart();
  assertEquals(agent.notesOf("b"), ["kept"]);
});

Deno.test("an answer that a handler gives before it throws is not remembered", () => {
  for (const key of [undefined, "k"]) {
    const agent = new Accounts();
    const ask = () =>
      agent.request(
        "bob",
        1,
        { type: "act", key: "a", acts: ["wait"] },
        key ? { key } as object : {},
      );
    ask();
    agent.act("a", "answer", "throw");
    assertEquals(ask().map(({ type }) => type), ["ovid.receipt"]);
    agent.act("a", "answer");
    assertEquals(ask()[0].notes, ["later"]);
  }
});

Deno.test("a handler that returns a promise has served no request", () => {
  const agent = new Accounts(defineAgent({
    type: "hasty",
    keyedBy: "key",
    protocol: { act: z.object({ key: z.string() }), notes: z.object({}) },
    requests: { act: "notes" },
    record: z.null(),
    durable: () => ({}),
    apply() {},
    on: { act: (_, _message, ctx) => (ctx.append(null), Promise.resolve() as never) },
  }));
  assertStringIncludes(String(agent.act("a")[0].why), "returned a promise");
  assertEquals([agent.image.records, agent.ledger, agent.durable.size], [[], undefined, 0]);
});

Deno.test("idempotency keys last for two generations, and their rows go after that", () => {
  const agent = new Accounts();
  const rows = () => [...keysIn(agent.data.rows, "answer")].length;
  for (let count = 0; count < 100; count++) agent.once(`k${count}`, "a");
  agent.once("first", "b", "note:1");
  agent.checkpoint();
  agent.restart();
  agent.skip(day);
  agent.once("second", "a");
  assertEquals(agent.once("first", "b", "note:1")[0].notes, ["1"]);
  assertEquals(agent.once("first", "b", "note:2")[0].code, "keyReused");
  agent.advance(100);
  assertEquals(rows(), 102);
  agent.skip(day);
  agent.once("third", "a");
  agent.advance(100);
  assertEquals(rows(), 2);
  assertEquals(agent.once("first", "b", "note:1")[0].notes, ["1", "1"]);
});

Deno.test("the cache keeps the entities that are used, and no more than it has room for", () => {
  const agent = new Accounts();
  agent.data.cacheMb = 0.002;
  const keys = Array.from({ length: 50 }, (_, index) => `k${index}`);
  for (const key of keys) agent.act(key, "note:1");
  agent.flush();
  const readsOf = (key: string) => {
    const { reads } = agent.data.rows;
    agent.notesOf(key);
    return agent.data.rows.reads - reads;
  };
  readsOf("k0");
  assertEquals(
    keys.slice(1, 30).map((key) => [readsOf(key), readsOf("k0")].join()),
    new Array(29).fill("1,0"),
  );
});

Deno.test("no handler notices that an entity with volatile state was evicted", () => {
  let inits = 0;
  const agent = new Accounts(
    defineAgent({
      type: "cart",
      keyedBy: "key",
      protocol: {
        act: z.object({ key: z.string(), acts: z.array(z.string()) }),
        seen: z.object({ seen: z.json() }),
      },
      requests: { act: "seen" },
      record: z.null(),
      durable: () => ({ line: { units: 0 } }),
      apply: ({ line }) => void line.units++,
      init: () => (inits++, { count: 0, lines: new Map<string, { readonly units: number }>() }),
      on: {
        act(state, { acts: [act] }, ctx) {
          ctx.append(null);
          if (act === "count") state.count++;
          if (act === "point") state.lines.set("own", state.durable.line);
          ctx.answer({ type: "seen", seen: [state.count, state.lines.get("own")?.units ?? null] });
        },
      },
    }),
    { entities: 1 },
  );
  const seen = (key: string, act = "") => (agent.flush(), agent.act(key, act)[0].seen);
  assertEquals([seen("a", "count"), seen("b", "point"), seen("c")], [[1, null], [0, 1], [0, null]]);
  for (const key of ["x", "y", "z"]) seen(key);
  assertEquals([seen("a", "count"), seen("b"), seen("c")], [[2, null], [0, 2], [0, null]]);
  assert(inits > 0);
  // That of the others was as a new one, and takes no memory.
  const kept = [...Reflect.get(agent.host.stateOf(self) ?? {}, "ovid.entities").keys()];
  assertEquals(kept.filter((key) => "abxy".includes(key)), ["a", "b"]);
});

Deno.test("an entity that cannot be written keeps its records, and the others are written", () => {
  const agent = new Accounts();
  agent.act("a", "note:1");
  agent.act("b", "note:1");
  agent.checkpoint();
  assertStringIncludes(
    String(agent.act("a", "note:unwritable")[0].why),
    "Cannot store a RegExp at durable.pattern",
  );
  // As an earlier release has stored them.
  agent.image.records.push('["a","unwritable"]', '["c","unwritable"]', '["b","2"]');
  agent.restart();
  agent.checkpoint();
  agent.restart();
  assertEquals(["a", "b", "c"].map((key) => agent.notesOf(key)), [["1", "unwritable"], ["1", "2"], [
    "unwritable",
  ]]);
  assertEquals(JSON.parse(agent.data.store.get("entity", "b") ?? "").records, undefined);
  agent.act("a", "delete", "note:3");
  agent.flush();
  assertEquals(
    agent.data.store.get("entity", "a"),
    '{"version":1,"state":{"notes":["3"],"request":""}}',
  );
});

Deno.test("a state keeps its Maps, its numbers and its shared objects through a row", () => {
  const state = (list: unknown[] = []) => ({
    list,
    same: list,
    $price: 1,
    map: new Map([[1, NaN]]),
    none: undefined,
  });
  const agent = new Accounts(
    accountOf({ durable: () => ({ notes: [], request: "", more: state() }) }),
  );
  agent.act("a", "note:1");
  agent.checkpoint();
  agent.restart();
  const { more } = agent.durable.get("a");
  assertEquals(more, state());
  assert(more.list === more.same);
});

Deno.test("a damaged row fails the requests of its entity alone, and shows in the status", () => {
  const agent = new Accounts(accountOf(), { entities: 1 });
  for (const key of ["a", "b", "c"]) agent.act(key, "note:1");
  agent.checkpoint();
  agent.restart();
  const { store } = agent.data;
  const get = store.get.bind(store);
  store.get = (table, key) => {
    if (key === "b") throw storeError("here", "a wrong checksum");
    return get(table, key);
  };
  assertStringIncludes(String(agent.notesOf("b")), "a wrong checksum");
  assertEquals(agent.notesOf("c"), ["1"]);
  assertStringIncludes(String(agent.status?.["ovid.store"]), "a wrong checksum");
});

Deno.test("mail waits, in order and up to a limit, while the store is behind", () => {
  const queueMax = 100_000;
  const agent = new Accounts(accountOf(), { rows: 2 });
  const endFlush = agent.beginFlush();
  const answers = ["a", "b", "c", "d", "e", "e"].map((key, index) =>
    agent.act(key, `note:${index}`).length
  );
  assertEquals([answers, agent.host.queued], [[1, 1, 1, 1, 0, 0], 2]);
  for (let count = 0; count < queueMax; count++) {
    agent.deliver("ann", { type: "ovid.receipt" });
  }
  assertEquals([agent.host.queued, agent.host.counters.overflowed], [queueMax, 2]);
  endFlush();
  assertEquals(agent.act("e", "note:6").map(({ notes }) => notes), [["4"], ["4", "5"], [
    "4",
    "5",
    "6",
  ]]);
});

Deno.test("a flush is due after many rows or many records, but not for one large entity", () => {
  const agent = new Accounts(accountOf(), { rows: 10, recordsLength: 3000 });
  agent.data.cacheMb = 0;
  const isDueAfter = (count: number, keyOf: (index: number) => string) => {
    agent.flush();
    for (let index = 0; index < count; index++) agent.act(keyOf(index), "note:");
    return agent.data.load >= 1;
  };
  assertEquals([isDueAfter(9, (index) => `k${index}`), isDueAfter(10, (index) => `l${index}`)], [
    false,
    true,
  ]);
  assertEquals([isDueAfter(5, () => "a"), isDueAfter(30, () => "a")], [false, true]);
  for (const key of ["x", "y"]) agent.act(key, `note:${"x".repeat(4000)}`);
  agent.flush();
  const isDueAfterChanges = (...keys: string[]) => {
    agent.flush();
    for (const key of keys) agent.deliver("ann", { type: "act", key, acts: ["note:"] });
    return agent.data.load >= 1;
  };
  assertEquals([isDueAfterChanges("x", "x"), isDueAfterChanges("x", "y")], [false, true]);
});

Deno.test("a step ends after many reads of the store, and the next one goes on", () => {
  const agent = new Accounts();
  const inputs = Array.from({ length: 200 }, (_, index) => ({
    kind: "mail" as const,
    envelope: { from: agentId("ann"), to: self, message: { type: "get", key: `k${index}` } },
  }));
  const [first, second] = [agent.host.step(0, inputs), agent.host.step(0, [])];
  assertEquals([first.sends.length, first.busy, second.sends.length, second.busy], [
    128,
    true,
    72,
    false,
  ]);
});

Deno.test("a flush writes only the answers of a session that are new, and a start finds them in their order", () => {
  const agent = new Accounts();
  const ask = (id: number) => agent.deliver("ann", { type: "act", id, key: "a", acts: [] });
  for (const id of [30, 10, 20]) ask(id);
  agent.checkpoint();
  agent.restart();
  ask(5);
  const flush = agent.data.beginFlush().next().value as RowChange[];
  assertEquals(flush.filter(([table]) => table === "session").map(([, key]) => key), [
    "sessions ann by id",
    "~0000000000000004",
  ]);
  assertEquals([...agent.ledger.answers.sessions.recent.get("ann by id").answers.keys()], [
    30,
    10,
    20,
    5,
  ]);
});

Deno.test("a session keeps its generation through a start, and its rows go when it is forgotten", () => {
  const agent = new Accounts();
  const askOnNextDay = (from: string) => {
    agent.skip(day);
    agent.request(from, 1, { type: "act", key: "a", acts: [] });
  };
  for (const from of ["ann", "bob"]) askOnNextDay(from);
  agent.checkpoint();
  agent.restart();
  const { recent, older } = agent.ledger.answers.sessions;
  assertEquals([[...recent.keys()], [...older.keys()]], [["bob"], ["ann"]]);
  const { store } = agent.data;
  const generationOf = (name: string) =>
    JSON.parse(store.get("session", `sessions ${name}`) ?? "").generation;
  assertEquals(generationOf("ann"), generationOf("bob") - 1);
  askOnNextDay("kim");
  agent.flush();
  assertEquals(store.keys("session", "", 9), [
    "sessions bob",
    "sessions kim",
    "~0000000000000002",
    "~0000000000000003",
  ]);
});

Deno.test("handlers that throw do not let the cache grow", () => {
  const agent = new Accounts(accountOf(), { entities: 1 });
  for (const key of ["a", "b", "c"]) agent.act(key, "throw");
  const { reads } = agent.data.rows;
  agent.act("a", "throw");
  assertEquals(agent.data.rows.reads, reads + 1);
});

Deno.test("the check of a cache notices an entity whose change the index has missed", () => {
  const agent = new Accounts();
  const { entities } = agent.data;
  const index = recentIndexOf(entities, agent.data.index);
  agent.act("a", "note:1");
  entities.check();
  delete entities.observer.recentIndex;
  agent.act("b", "note:1");
  entities.observer.recentIndex = index;
  assertThrows(() => entities.check(), Error, "the index knows each unwritten entity");
});

Deno.test("the index keeps an uncommitted change when the entity's committed row is written", () => {
  const agent = new Accounts();
  agent.act("a", "note:1");
  const overlay = new Overlay(agent.data, 1);
  const index = recentIndexOf(overlay.entities, agent.data.index);
  overlay.apply(["a"], '["a"]');
  agent.data.entities.rowOf("a");
  index.update(agent.definition);
  assertEquals([index.has("a"), index.present.get("a")], [true, undefined]);
});
