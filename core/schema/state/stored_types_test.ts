// What a later schema makes of stored values, and what an update leaves of them, with each library.

import { assertEquals, assertThrows } from "@std/assert";
import { scope, type } from "arktype";
import { defineAgent } from "ovid";
import * as v from "valibot";
import { z } from "zod";
import * as mini from "zod/mini";
import { z as z3 } from "zod/v3";
import { dateAt, encodeData, fromJsonValue } from "../../data/data.ts";

const define = (durable, parts = {}) =>
  defineAgent({ type: "a", protocol: {}, on: {}, durable, ...parts });
const updatesOf = (durable) => define(durable).derived?.updates;
const withField = (schema) => z.object({ x: schema.optional() });
const misfitOf = (durable, state) => updatesOf(durable).findMisfit(state);

function changesOf(durable, state, update) {
  const updates = updatesOf(durable);
  const [record] = updates.recordOf(updates.complete(state), update);
  return fromJsonValue(record["ovid.update"], 0, {});
}

const escape = (text) => text.replaceAll("&", "&amp;");
const zodCart = (z) =>
  z.object({
    lines: z.array(
      z.object({
        title: z.string().max(9).transform(escape),
        units: z.number().default(1),
        note: z.string().optional(),
      }),
    ).max(3).default([]),
  });
const carts = {
  zod: zodCart(z),
  "zod 3": zodCart(z3),
  "zod/mini": mini.object({
    lines: mini._default(
      mini.array(mini.object({
        title: mini.pipe(mini.string().check(mini.maxLength(9)), mini.transform(escape)),
        units: mini._default(mini.number(), 1),
        note: mini.optional(mini.string()),
      })).check(mini.maxLength(3)),
      [],
    ),
  }),
  valibot: v.object({
    lines: v.optional(
      v.pipe(
        v.array(v.object({
          title: v.pipe(v.string(), v.maxLength(9), v.transform(escape)),
          units: v.optional(v.number(), 1),
          note: v.optional(v.string()),
        })),
        v.maxLength(3),
      ),
      [],
    ),
  }),
  arktype: type({
    lines: type({ title: type("string <= 9").pipe(escape), units: "number = 1", "note?": "string" })
      .array().atMostLength(3).default(() => []),
  }),
};
const line = (title, units = 1) => ({ title, units });

for (const [library, cart] of Object.entries(carts)) {
  Deno.test(`a nested default shows at once, and is stored by the next update: ${library}`, () => {
    const updates = updatesOf(cart);
    const state = updates.complete({ lines: [{ title: "a&amp;b" }] });
    assertEquals(state, { lines: [line("a&amp;b")] });
    assertEquals(updates.stored(state), { lines: [{ title: "a&amp;b" }] });
    assertEquals(updates.recordOf(state, {}), [{ "ovid.update": { lines: [line("a&amp;b")] } }]);
  });

  Deno.test(`a wrong or missing type is a misfit, and a broken rule is not: ${library}`, () => {
    const found = (...lines) => misfitOf(cart, { lines });
    assertEquals(found(line("a", "2")), "durable.lines[].units is a string, expected a number");
    assertEquals(found(line("a", null)), "durable.lines[].units is null, expected a number");
    assertEquals(found(line(5)), "durable.lines[].title is a number, expected a string");
    assertEquals(found({}), "durable.lines[].title is missing, expected a string");
    assertEquals(found([]), "durable.lines[] is an array, expected an object");
    assertEquals(found(...["far too long a title", "b", "c", "d"].map(line)), undefined);
  });

  Deno.test(`differencesOf() tells defaults, absent fields and unknown ones: ${library}`, () => {
    const found = updatesOf(cart).differencesOf({ lines: [{ title: "a", old: 1 }] });
    assertEquals(found.map(({ kind, path }) => `${kind} ${path}`).sort(), [
      "absent lines[].note",
      "default lines[].units",
      "unknown lines[].old",
    ]);
  });

  Deno.test(`an update parses only what is new, and checks the list itself: ${library}`, () => {
    const [short, long] = [line("&amp;"), { ...line("far too long a title"), old: 1 }];
    const changed = (...lines) => changesOf(cart, { lines: [short, long] }, { lines }).lines;
    assertEquals(changed(long, { title: "a&" }, short), [long, line("a&amp;"), short]);
    assertEquals(changed(short, long, short), [short, long, line("&amp;amp;")]);
    assertEquals(changed(short, short, long), [line("&amp;amp;"), short, long]);
    const doubled = [short, long].map((each) => ({ ...each, units: 2 }));
    assertEquals(changed(...doubled), doubled);
    assertThrows(
      () => changed(short, long, line(long.title)),
      TypeError,
      "durable.lines[2].title: ",
    );
    assertThrows(() => changed(short, long, line("c"), line("d")), TypeError, "durable.lines: ");
  });
}

const leaf = z.object({ text: z.string().transform(escape), n: z.int().default(1) });
const tree = z.object({
  leaf,
  get more() {
    return z.array(tree).optional();
  },
});
const tagged = z.discriminatedUnion("is", [
  z.object({ is: z.literal("none") }),
  z.object({ is: z.literal("two"), a: leaf, b: leaf }),
]);
/** Each schema with what makes a value of it from two leaves. */
const containers = {
  record: [z.record(z.string(), leaf), (a, b) => ({ a, b })],
  "record with numbers": [z.record(z.int(), leaf), (a, b) => ({ 1: a, 2: b })],
  "record with an enum": [z.record(z.enum(["a", "b"]), leaf), (a, b) => ({ a, b })],
  Map: [z.map(z.int(), leaf), (a, b) => new Map([[1, a], [2, b]])],
  Set: [z.set(leaf), (a, b) => new Set([a, b])],
  tuple: [z.tuple([leaf], leaf), (a, b) => [a, b]],
  "tagged union": [tagged.nullable(), (a, b) => ({ is: "two", a, b })],
  "plain union": [
    z.union([z.object({ c: z.int() }), z.object({ a: leaf, b: leaf })]),
    (a, b) => ({ a, b }),
  ],
  intersection: [z.object({ a: leaf }).and(z.object({ b: leaf })), (a, b) => ({ a, b })],
  "recursive object": [z.lazy(() => tree), (a, b) => ({ leaf: a, more: [{ leaf: b }] })],
  "transformed list": [
    z.array(leaf).transform((list) => list.slice(-5)).readonly(),
    (a, b) => [a, b],
  ],
};

for (const [name, [schema, make]] of Object.entries(containers)) {
  Deno.test(`defaults, types and stored parts hold within: ${name}`, () => {
    const [durable, old] = [withField(schema), () => ({ text: "&amp;", n: 1 })];
    const stored = () => ({ x: make({ text: "&amp;" }, { text: "b" }) });
    assertEquals(updatesOf(durable).complete(stored()).x, make(old(), { text: "b", n: 1 }));
    assertEquals(
      misfitOf(durable, { x: make(old(), { text: "", n: "1" }) })?.split(".").at(-1),
      "n is a string, expected a number",
    );
    assertEquals(
      changesOf(durable, stored(), { x: make(old(), { text: "c&" }) }).x,
      make(old(), { text: "c&amp;", n: 1 }),
    );
  });
}

Deno.test("a stored value is judged by what the schema gives, and is never converted", () => {
  const cases = [
    [z.enum(["a", "b"]), "c", 'is "c", expected "a" or "b"'],
    [z.coerce.number(), "1", "is a string, expected a number"],
    [z.number().catch(0), "1", "is a string, expected a number"],
    [z.preprocess(Number, z.number()), "1", "is a string, expected a number"],
    [z.string(), dateAt(0), "is a Date, expected a string"],
    [z.tuple([z.int()]), [1, 2], "has 2 elements, expected 1"],
    [z.string().transform((text) => text.split(",")), ["a"]],
    [z.string().transform((text) => text || null), null],
    [z.int(), 1.5],
    [z.email(), "no address"],
    [z.string().default(null), null],
  ];
  for (const [schema, x, detail] of cases) {
    assertEquals(misfitOf(withField(schema), { x }), detail && `durable.x ${detail}`);
  }
});

Deno.test("a default that is not constant is never filled in", () => {
  let calls = 0;
  const durable = withField(z.object({ id: z.int().default(() => calls++) }));
  assertEquals(
    misfitOf(durable, { x: {} }),
    "durable.x.id is missing, and its default is not constant",
  );
});

Deno.test("a default gets the defaults within it", () => {
  const durable = z.object({ x: z.object({ n: z.int().default(1) }).default({}) });
  assertEquals(updatesOf(durable).complete({}), { x: { n: 1 } });
  assertEquals(changesOf(durable, { x: { n: 2 } }, { x: undefined }), { x: { n: 1 } });
});

Deno.test("a recursive type ends at a cycle", () => {
  const node = v.object({ next: v.optional(v.lazy(() => node)), n: v.optional(v.number()) });
  for (
    const durable of [node, scope({ node: { "next?": "node", "n?": "number" } }).export().node]
  ) {
    const cycle = {};
    cycle.next = cycle;
    assertEquals(misfitOf(durable, { next: cycle }), undefined);
    assertEquals(
      misfitOf(durable, { next: { next: { n: "" } } }),
      "durable.next.next.n is a string, expected a number",
    );
  }
});

Deno.test("a replayed apply sees nested defaults, and stores only those that it changes", () => {
  const item = z.object({ units: z.int().default(3), tags: z.array(z.string()).default([]) });
  const code = define(z.object({ items: z.array(item).default([]), sum: z.int().default(0) }), {
    record: z.int(),
    apply(state, at) {
      state.sum = state.items.reduce((sum, { units, tags }) => sum + units + tags.length, 0);
      if (at === 0) state.items[0].units++;
      else state.items[1].tags.push("t");
    },
  });
  const updates = code.derived?.updates;
  for (const prepare of [(state) => state, (state) => updates.complete(state)]) {
    const state = { items: [{}, {}], sum: 0 };
    for (const record of [0, 1]) code.apply(prepare(state), record);
    assertEquals(encodeData(state), '{"items":[{"units":4},{"tags":["t"]}],"sum":7}');
    assertEquals(updates.complete(state).items, [{ units: 4, tags: [] }, {
      units: 3,
      tags: ["t"],
    }]);
  }
});

Deno.test("a default does not separate an object that the state has twice", () => {
  const shared = { text: "a" };
  assertEquals(
    misfitOf(withField(z.array(leaf)), { x: [shared, shared] }),
    "durable.x[].n is missing in a field with shared objects, which its default would separate",
  );
});
