// A change in place, or a value that would not come back, fails its step. The hosts here have no checks, as on a box.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { type } from "arktype";
import { Buffer } from "node:buffer";
import * as v from "valibot";
import { z } from "zod";
import { type Act, defineSloppily, hosted, updated } from "../../../tests/rigs/acting_agent.ts";
import { immerFreeze } from "../../../tests/rigs/immer_freeze.ts";
import { pick, randomInteger, seededRandom } from "../../random.ts";
import { MapStores } from "../store/map_store.ts";

const rows = (length: number) => Array.from({ length }, (_, n) => ({ n }));

Deno.test("a sort fails for a list of any length, and a write that sloppy code makes does too", () => {
  const write = new Function("durable", "durable.a[0].n = 7");
  for (const length of [2, 1000, 50_001]) {
    const { step } = hosted(updated);
    step((_, ctx) => ctx.update({ a: Array.from({ length }, (_, n) => n) }));
    assertMatch(step(({ a }) => a.sort((x, y) => y - x), "get"), /in place|read only/);
  }
  for (const length of [2, 1000]) {
    const { step } = hosted(updated, defineSloppily);
    step((_, ctx) => ctx.update({ a: rows(length) }));
    assertMatch(step(write), /on.go has changed durable.a\[0\].n in place/);
  }
});

Deno.test("a handler cannot hide a change by catching the error of its next update", () => {
  const { step, read } = hosted(updated);
  const error = step((durable, ctx) => {
    durable.a = 1;
    try {
      ctx.update({ b: 1 });
    } catch {
      // The step fails all the same.
    }
  });
  assertMatch(error, /on.go has changed durable.a in place/);
  assertEquals(read(), {});
});

Deno.test("an index that changes the state fails the step", () => {
  const { step } = hosted({ ...updated, keyedBy: "key", index: ({ a }) => ({ a: a.sort() }) });
  assertMatch(step((_, ctx) => ctx.update({ a: [2, 1] })), /index has changed durable.a/);
});

Deno.test("a search that throws, returns no text or changes the state fails the step", () => {
  const mistakes = [
    [({ a }) => a.title.trim(), /reading 'trim'/],
    [({ a }) => a, /result of search\(\): element 0 is a number/],
    [({ a }) => a.sort().join(), /search has changed durable.a/],
  ];
  for (const [search, why] of mistakes) {
    const { step, read } = hosted({ ...updated, keyedBy: "key", search });
    assertMatch(step((_, ctx) => ctx.update({ a: [2, 1] })), why);
    assertEquals(read(), {});
  }
});

Deno.test("a change of a value after ctx.update fails, unless a later update stores it", () => {
  const { step, read } = hosted(updated);
  for (const change of [(given) => given.a[1].n++, (given) => given.a = 1]) {
    const given = { a: rows(500) };
    const error = step((_, ctx) => (ctx.update(given), change(given)));
    assertMatch(error, /has changed the value for durable.a after ctx.update/);
    assertEquals(read(), {});
  }
  const a: number[] = [];
  assertEquals(step((_, ctx) => [1, 2].forEach((n) => (a.push(n), ctx.update({ a })))), "");
  a.push(3);
  assertEquals(read(), { a: [1, 2] });
});

Deno.test("with apply, a change anywhere in a large field fails", () => {
  // These fields are too large for the sample.
  const length = 25_000;
  const { step, read } = hosted({
    durable: () => ({ list: rows(length), map: new Map(rows(length).entries()) }),
    record: z.int(),
    apply: ({ list, map }, n) => void (list.push({ n }), map.set(n, map.get(n)).get(n).n++),
  });
  assertEquals(step(({ map }, ctx) => (map.get(1), ctx.append(1), ctx.append(1))), "");
  const before = JSON.stringify(read(), (_, part) => part instanceof Map ? [...part] : part);
  const changes: Act[] = [
    ({ list }) => list.pop(),
    ({ list }) => list.reverse(),
    ({ list }) => list.find(({ n }) => n === 900).n++,
    ({ list }) => list[20_000].n++,
    ({ list }) => list[3] = { n: 0 },
    ({ list }) => list.forEach((row) => row.n++),
    ({ list }) => list.filter(({ n }) => n > 9)[0].n++,
    ({ list }) => list.toReversed()[0].n++,
    ({ list }) => Object.getOwnPropertyDescriptor(list, 1).value.n++,
    ({ map }) => map.forEach((row) => row.n++),
    ({ map }) => [...map][900][1].n++,
    ({ map }) => map.values().next().value.n++,
    new Function("durable", "for (const row of durable.list) row.n++"),
    ({ map }) => map.set(5, 0),
    ({ map }, ctx) => {
      const row = map.get(7);
      ctx.append(7);
      row.n++;
    },
  ];
  for (const change of changes) assertMatch(step(change), /changed durable.(list|map).* in place/);
  assertEquals(JSON.stringify(read(), (_, part) => part instanceof Map ? [...part] : part), before);
});

class Tally extends Map {}

class Money {
  cents = 1;
  taxes = [];
}

/** An agent whose record `n` adds so many rows. A state of 25,000 is too large for the sample. */
const growing = {
  durable: () => ({ list: [], tags: new Set(), at: new Date(0), bytes: Uint8Array.of(1) }),
  record: z.int(),
  apply(durable, n) {
    for (const row of rows(n)) durable.list.push(row);
    durable.tags.add(durable.list[0]);
    durable.at.setTime(n);
    durable.bytes[0]++;
  },
};

for (const keys of [{}, { keyedBy: "key" }]) {
  const where = `${keys.keyedBy ? "with" : "without"} keys`;

  Deno.test(`a change fails in the step that makes a state large, ${where}`, () => {
    const { step, read } = hosted({ ...growing, ...keys });
    const error = step(({ list }, ctx) => (ctx.append(25_000), list[9000].n++, ctx.append(1)));
    assertMatch(error, /on.go has changed durable.list\[9000\].n in place/);
    assertEquals(step((_, ctx) => (ctx.append(25_000), ctx.append(1))), "");
    assertEquals(read().list, [...rows(25_000), { n: 0 }]);
  });

  Deno.test(`a change fails through a part that the volatile state has kept, ${where}`, () => {
    const changes = [
      (kept) => kept.row.n++,
      (kept) => kept.byRow.keys().next().value.n++,
      (kept) => kept.at.setTime(5),
      (kept) => kept.bytes[0]++,
    ];
    for (const [change, first] of changes.flatMap((each) => [[each, 1], [each, 25_000]])) {
      let kept;
      const { step } = hosted({ ...growing, ...keys, init: () => ({ kept: kept = {} }) });
      step((_, ctx) => ctx.append(first));
      step(({ list: [row], at, bytes }) => {
        Object.assign(kept, { row, byRow: new Map([[row, 1]]), at, bytes });
      });
      step((_, ctx) => ctx.append(25_000));
      assertEquals(step(({ list }) => assert(kept.row === list[0] && kept.byRow.has(list[0]))), "");
      assertMatch(step(() => change(kept)), /has changed durable.* in place/);
    }
  });

  Deno.test(`a part keeps its identity when the state becomes large, ${where}`, () => {
    const notes = new WeakMap();
    const { step } = hosted({ ...growing, ...keys, init: () => ({ notes }) });
    const acts: Act[] = [
      ({ list }, ctx) => (ctx.append(1), notes.set(list[0], "first")),
      (_, ctx) => ctx.append(300),
      ({ list }) => assertEquals(notes.get(list[0]), "first"),
    ];
    for (const act of acts) assertEquals(step(act), "");
  });

  Deno.test(`check and status find the parts that the volatile state has kept, ${where}`, () => {
    for (const length of [1, 300]) {
      const kept = {};
      const found = [];
      const look = ({ durable, kept }) => void found.push(kept.row === durable.list[0]);
      const hooks = { check: look, ...!keys.keyedBy && { status: (state) => (look(state), {}) } };
      const { agent, step } = hosted({ ...growing, ...keys, ...hooks, init: () => ({ kept }) });
      agent.options = { checks: true };
      agent.restart();
      assertEquals(step(({ list }, ctx) => (ctx.append(length), kept.row = list[0])), "");
      void agent.status;
      assertEquals(found.slice(-2), keys.keyedBy ? [true] : [true, true]);
    }
  });

  Deno.test(`a handler may freeze a large state as Immer does, ${where}`, () => {
    for (const how of ["assign", "define"] as const) {
      const { step, read } = hosted({
        ...keys,
        durable: z.object({ list: z.any().optional(), map: z.any().optional() }),
        record: z.null(),
        apply: ({ list, map }) => void (list.push({ n: 300 }), map.set(2, 2)),
      });
      const acts: Act[] = [
        (_, ctx) => ctx.update({ list: rows(300), map: new Map([[1, new Set([1])]]) }),
        (durable, ctx) => ctx.update(immerFreeze(durable, how)),
        (_, ctx) => ctx.append(null),
        ({ list }, ctx) => ctx.update({ list: immerFreeze(list.with(0, { n: 7 }), how) }),
      ];
      for (const act of acts) assertEquals(step(act), "");
      const error = step((durable) => Object.freeze(Object.freeze(durable).list)[5].n++);
      assertMatch(error, /has changed durable.list\[5\].n in place/);
      const map = new Map([[1, new Set([1])], [2, 2]]);
      assertEquals(read(), { list: rows(301).with(0, { n: 7 }), map });
    }
  });

  Deno.test(`a change of long bytes fails, wherever it is among the records, ${where}`, () => {
    const length = 100_001;
    const { step, read } = hosted({
      ...keys,
      durable: z.object({ bytes: z.any().optional(), n: z.int().optional() }),
      record: z.int(),
      apply: ({ bytes }, n) => void (bytes[0] += n),
    });
    step((_, ctx) => ctx.update({ bytes: new Uint8Array(length) }));
    const changes: Act[] = [
      ({ bytes }) => bytes[length - 1]++,
      ({ bytes }, ctx) => (bytes[9]++, ctx.append(1)),
      ({ bytes }, ctx) => (ctx.append(0), bytes[9]++, ctx.update({ n: 1 }), ctx.append(0)),
      ({ bytes }, ctx) => (bytes[9]++, ctx.update({ n: 1 })),
      ({ bytes }, ctx) => (ctx.append(1), bytes[0]--),
    ];
    for (const change of changes) assertMatch(step(change), /changed durable.bytes in place/);
    assertEquals(step(({ bytes }, ctx) => (ctx.append(1), ctx.append(bytes[0]))), "");
    assertEquals(read(), { bytes: new Uint8Array(length).with(0, 2) });
  });

  Deno.test(`a step that takes bytes does not search a large volatile state, ${where}`, () => {
    let visits = 0;
    const counted = (object) => new Proxy(object, { ownKeys: (it) => (visits++, Object.keys(it)) });
    const many = rows(1000).map(counted);
    const kept = {};
    const volatile = { many, map: new Map(many.entries()), wide: counted({ ...many }), kept };
    const { step } = hosted({ ...growing, ...keys, init: () => volatile });
    step((_, ctx) => ctx.append(25_000));
    step(({ bytes }) => kept.bytes = bytes);
    visits = 0;
    assertEquals([step(({ bytes }) => bytes[0]), visits], ["", 0]);
    assertMatch(step(() => kept.bytes[0]++), /has changed durable.bytes in place/);
  });

  Deno.test(`the error says so if a changed part has left the state, ${where}`, () => {
    const { step } = hosted({
      ...keys,
      durable: () => ({ list: rows(300), byRow: new Map([[{ n: 0 }, 1]]) }),
      record: z.null(),
      apply: ({ list }) => void list.shift(),
    });
    step((_, ctx) => ctx.append(null));
    assertMatch(step(({ list: [row] }, ctx) => (ctx.append(null), row.n++)), /a former part of/);
    assertMatch(step(({ byRow }) => [...byRow.keys()][0].n++), /has changed durable.byRow/);
  });

  Deno.test(`a handler reads a large state as it reads a small one, ${where}`, () => {
    const { step } = hosted({ ...growing, ...keys });
    step((_, ctx) => ctx.append(300));
    const error = step((durable, ctx) => {
      const { list, tags, at, bytes } = durable;
      ctx.append(2);
      assertEquals([list.length, +at, new TextDecoder().decode(bytes)], [302, 2, "\x03"]);
      assertEquals([list.indexOf(list[5]), tags.has(list[0]), [...tags][0] === list[0]], [
        5,
        true,
        true,
      ]);
      assert(
        tags.union(new Set([list[0]])).size === 1 && tags instanceof Set && Array.isArray(list),
      );
      assertEquals(JSON.stringify([].concat(list).slice(0, 2)), '[{"n":0},{"n":1}]');
      const copy = structuredClone({ list, sorted: list.toSorted((a, b) => b.n - a.n) });
      copy.sorted[0].n++;
      assertEquals([copy.list[299].n, list[299].n], [300, 299]);
    });
    assertEquals(error, "");
  });

  Deno.test(`what apply cannot store fails in a small field beside a large one, ${where}`, () => {
    const random = seededRandom(1n);
    const wrappers = [
      (part, others) => [...others, part],
      (part, others) => new Set([part, ...others]),
      (part, others) => new Map([...others.entries(), ["part", part]]),
      (part, others) => new Map([[part, 1], ...others.entries()]),
      (part, others) => ({ ...others, part }),
    ];
    let value;
    const { agent, step } = hosted({
      ...keys,
      durable: () => ({ list: rows(300) }),
      record: z.null(),
      apply: (durable) => void (durable.a = value),
    });
    // The sample would find some of these too.
    agent.options = { checks: false, monitor: ({ handler, args }) => handler(...args) };
    agent.restart();
    for (let round = 0; round < 40; round++) {
      const [kind, lost] = pick(random, [
        ["a Money", new Money()],
        ["a Tally", new Tally()],
        ["a getter", Object.defineProperty({}, "n", { enumerable: true, get: () => 1 })],
        ["a function", () => {}],
      ]);
      const others = Array.from({ length: randomInteger(random, 0, 45) }, (_, n) => n);
      value = pick(random, wrappers)(pick(random, wrappers)(lost, others), others);
      const error = step((_, ctx) => ctx.append(null));
      assertMatch(error, new RegExp(`store ${kind} at durable.a`), `round ${round}`);
    }
  });

  Deno.test(`a change fails inside an instance of a class, which has no view, ${where}`, () => {
    const durable = () => ({ list: rows(300), price: new Money() });
    const { step } = hosted({ ...growing, ...keys, durable }, undefined, {
      stores: new MapStores(),
    });
    assertMatch(step(({ price }) => price.cents++), /changed durable.price in place/);
    assertMatch(step(({ price }) => price.taxes.push(1)), /changed durable.price.taxes in place/);
  });

  Deno.test(`a step fails if it makes a state both large and unfit for a replay, ${where}`, () => {
    const apply = ({ list }) => void list.push(...rows(300), new Money());
    const { step } = hosted({ ...growing, ...keys, apply });
    assertMatch(step((_, ctx) => ctx.append(0)), /Cannot store a Money at durable.*list\[300\]/);
  });

  Deno.test(`an instance or a getter that apply stores in a large field survives a restart, ${where}`, () => {
    const values = [
      () => new Money(),
      () => new Tally(),
      () => ({
        n: 1,
        get twice() {
          return 2 * this.n;
        },
      }),
    ];
    for (const make of values) {
      const { agent, step } = hosted(
        {
          ...keys,
          durable: () => ({ list: rows(25_000) }),
          record: z.null(),
          apply: ({ list }) => void list.push(make()),
        },
        undefined,
        { stores: new MapStores() },
      );
      const shapeOf = (
        value,
      ) => [value.constructor.name, typeof Object.getOwnPropertyDescriptor(value, "twice")?.get];
      assertEquals(step((_, ctx) => ctx.append(null)), "");
      if (keys.keyedBy) agent.checkpoint();
      else assertThrows(() => agent.checkpoint(), TypeError, "expected plain data");
      step(() => {});
      assertEquals(agent.notes.includes("entity.unwritable"), "keyedBy" in keys);
      agent.restart();
      assertEquals(step(({ list }) => assertEquals(shapeOf(list.at(-1)), shapeOf(make()))), "");
    }
  });
}

Deno.test("what prepare or index gets of a large state cannot be changed", () => {
  let kept;
  const prepared = hosted({
    ...growing,
    durable: () => ({ list: rows(25_000) }),
    *prepare({ durable }) {
      yield;
      kept = durable.list[9000];
    },
  });
  assertMatch(prepared.step(() => kept.n++), /changed durable.list\[9000\].n in place/);
  const index = ({ list }) => ({ n: list.length > 25_000 ? list[7].n++ : 0 });
  const { step } = hosted({ ...growing, keyedBy: "key", index });
  assertEquals(step((_, ctx) => ctx.append(25_000)), "");
  assertMatch(step((_, ctx) => ctx.append(1)), /index has changed durable.list\[7\].n/);
});

Deno.test("an agent with apply can update a large state from its own parts", () => {
  const { step, read } = hosted({
    durable: z.object({
      list: z.array(z.object({ n: z.int() })).default([]),
      byName: z.map(z.string(), z.any()).default(() => new Map()),
    }),
    record: z.null(),
    apply: ({ list }) => void list[0].n++,
  });
  const acts: Act[] = [
    (_, ctx) => ctx.update({ list: rows(300), byName: new Map([["a", new Map()]]) }),
    ({ list, byName }, ctx) => ctx.update({ list: [...list, { n: 300 }], byName }),
    (durable, ctx) => ctx.update({ ...durable, byName: new Map(durable.byName) }),
    (_, ctx) => ctx.append(null),
  ];
  for (const act of acts) assertEquals(step(act), "");
  assertEquals(read(), { list: rows(301).with(0, { n: 1 }), byName: new Map([["a", new Map()]]) });
});

Deno.test("storing a subclass, a class instance or a getter fails, by ctx.update or by apply", () => {
  const total = { enumerable: true, get: () => 1 };
  const values = [
    [z.map(z.string(), z.int()), () => new Tally(), "a Tally"],
    [z.set(z.int()), () => new (class Tags extends Set {})(), "a Tags"],
    [z.array(z.int()), () => new (class Stack extends Array {})(), "a Stack"],
    [z.date(), () => new (class Day extends Date {})(0), "a Day"],
    [z.object({ cents: z.int() }), () => new Money(), "a Money"],
    [z.object({ total: z.int() }), () => Object.defineProperty({}, "total", total), "a getter"],
  ];
  for (const [schema, make, kind] of values) {
    const updating = hosted({ durable: z.object({ a: z.array(schema).default([]) }) });
    const error = updating.step((_, ctx) => ctx.update({ a: [make()] }));
    assertMatch(error, new RegExp(`durable.a\\[0\\].* is ${kind}`));
    const appending = hosted({
      keyedBy: "key",
      durable: () => ({ a: [] }),
      record: z.null(),
      apply: ({ a }) => void a.push(make()),
    });
    assertMatch(
      appending.step((_, ctx) => ctx.append(null)),
      new RegExp(`store ${kind} at durable.a`),
    );
    assertEquals([updating.read(), appending.read()], [{ a: [] }, { a: [] }]);
  }
});

Deno.test("a Buffer may be stored, and an instance that the schema converts", () => {
  const { step, read } = hosted({
    durable: z.object({ a: z.any().optional(), b: z.coerce.string().optional() }),
  });
  assertEquals(step((_, ctx) => ctx.update({ a: Buffer.of(1), b: new URL("a:b") })), "");
  assertEquals(read(), { a: Uint8Array.of(1), b: "a:b" });
});

Deno.test("each library transforms the new element of a list whose others are frozen", () => {
  const trim = (text: string) => text.trim();
  const schemas = [
    z.object({ a: z.array(z.object({ s: z.string().transform(trim) })).default([]) }),
    v.object({ a: v.optional(v.array(v.object({ s: v.pipe(v.string(), v.trim()) })), []) }),
    type({ a: type({ s: type("string").pipe(trim) }).array().atMostLength(400).default(() => []) }),
  ];
  for (const durable of schemas) {
    const { step, read } = hosted({ durable });
    const add = (count: number): Act => ({ a }, ctx) =>
      ctx.update({ a: [...a, ...rows(count).map(() => ({ s: " x" }))] });
    assertEquals([step(add(300)), step(add(1))], ["", ""]);
    step(({ a }) => assert(Object.isFrozen(a[0])));
    assertEquals(read(), { a: Array(301).fill({ s: "x" }) });
  }
});

Deno.test("a snapshot that has begun is written whole, though a step then freezes a large Map", () => {
  const { agent, step, read } = hosted(updated);
  const a = new Map(rows(300).entries());
  step((_, ctx) => ctx.update({ a }));
  agent.restart();
  for (const isFrozen of [false, true]) {
    const [{ durable }] = agent.host.capture().values();
    assertEquals(read(), { a });
    assertMatch([...durable].join(""), /\[299,\{"n":299\}\]/, `frozen before: ${isFrozen}`);
  }
});
