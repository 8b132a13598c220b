// What `ctx.update` records, and what the same or later code makes of that.

import { assertEquals, assertThrows } from "@std/assert";
import { type } from "arktype";
import { defineAgent, rig } from "ovid";
import * as v from "valibot";
import { z } from "zod";
import { finish } from "../../data/capture.ts";
import { dateAt, encodeData } from "../../data/data.ts";
import { replay } from "../../host/records/replay.ts";

const define = (parts: object) =>
  defineAgent({ type: "a", protocol: { go: z.object({}) }, on: {}, ...parts });

/** The state after a step with these updates and a restart, and its records. */
function updated(durable: unknown, ...updates: unknown[]) {
  const go = (_state, _, ctx) => updates.forEach((each) => ctx.update(each));
  const agent = rig(define({ durable, on: { go } }), { peers: ["ann"] });
  agent.deliver("ann", { type: "go" });
  agent.restart();
  return { state: agent.state.durable, records: agent.appended };
}

function read(parts: object, records: readonly unknown[], state?: object): unknown {
  const snapshot = state && { version: 1, durable: [encodeData(state)] };
  const image = { snapshot, records: records.map((each) => JSON.stringify(each)) };
  return finish(replay(define(parts), image, {}));
}

const recordOf = (parts: object, state: object, update: object) =>
  define(parts).derived?.updates?.recordOf(state, update);

const count = z.number().default(0);
const double = (n: number) => 2 * n;
const zod = z.object({
  a: count,
  b: z.number().transform(double).default(0),
  note: z.string().optional(),
});
const schemas = {
  zod,
  valibot: v.object({
    a: v.optional(v.number(), 0),
    b: v.optional(v.pipe(v.number(), v.transform(double)), 0),
    note: v.optional(v.string()),
  }),
  arktype: type({ a: "number = 0", b: type("number").pipe(double).default(0), "note?": "string" }),
  "another library": { "~standard": { ...zod["~standard"], vendor: "other" } },
};

for (const [library, schema] of Object.entries(schemas)) {
  Deno.test(`ctx.update() records the defaults once, then changes, and transforms once: ${library}`, () => {
    const { state, records } = updated(schema, { b: 1 }, { a: 5, b: 2 });
    assertEquals(state, { a: 5, b: 2 });
    assertEquals(records, [[{ "ovid.update": { a: 0, b: 2 } }], [{ "ovid.update": { a: 5 } }]]);
  });

  Deno.test(`ctx.update() refuses undefined, whatever the field holds: ${library}`, () => {
    for (const before of [{}, { a: 1, note: "x" }]) {
      for (const name of ["a", "note", "unknown"]) {
        const advice = `Omit the field to keep its value, or call ctx.clear("${name}")`;
        assertThrows(() => updated(schema, before, { [name]: undefined }), Error, advice);
      }
    }
  });

  Deno.test(`undefined in a correction gives a field its default: ${library}`, () => {
    const record = recordOf({ durable: schema }, { a: 1, b: 2 }, { a: undefined });
    assertEquals(record, [{ "ovid.update": { a: 0 } }]);
  });

  Deno.test(`ctx.update() refuses wrong values and unknown fields: ${library}`, () => {
    assertThrows(() => updated(schema, { a: "1" }), Error, "Cannot update: durable.a: ");
    assertThrows(() => updated(schema, null), Error, "takes an object");
    for (const name of ["c", "constructor", "__proto__"]) {
      assertThrows(() => updated(schema, { [name]: { a: 1 } }), Error, `has no field "${name}"`);
    }
  });
}

Deno.test("ctx.update() checks a rule that spans fields against the present state", () => {
  const isWithin = ({ a, b }) => a <= b;
  const ruled = [
    zod.refine(isWithin),
    v.pipe(schemas.valibot, v.check(isWithin)),
    schemas.arktype.narrow(isWithin),
  ];
  for (const schema of ruled) {
    assertEquals(updated(schema, { b: 5 }, { a: 3 }).state, { a: 3, b: 10 });
    assertThrows(() => updated(schema, { b: 5 }, { a: 3 }, { b: 1 }), Error, "Cannot update");
  }
});

Deno.test("ctx.update() stores Maps, Sets, Dates and bigints", () => {
  const value = [new Map([["__proto__", new Set([1n])]]), dateAt(5), { $map: 1 }];
  assertEquals(updated(z.object({ value: z.any().optional() }), { value }).state, { value });
});

Deno.test("entities share no default, and an append keeps the defaults of its time", () => {
  const parts = (first: number) => ({
    keyedBy: "key",
    durable: z.object({ lists: z.any().default([[first]]) }),
    record: z.int(),
    apply: (durable, n) => void durable.lists[0].push(n),
    on: { go: (_state, _, ctx) => ctx.append(Number(ctx.key)) },
  });
  const agent = rig(define(parts(0)), { peers: ["ann"] });
  for (const key of [1, 2]) agent.deliver("ann", { type: "go", key });
  const expected = new Map([["1", { lists: [[0, 1]] }], ["2", { lists: [[0, 2]] }]]);
  assertEquals(agent.state.durable, expected);
  assertEquals(read(parts(9), agent.appended), expected);
});

Deno.test("defineAgent() refuses a schema that gives no constant initial state", () => {
  let calls = 0;
  const refused = [
    [z.object({ a: z.int() }), "durable gives no initial state (durable.a"],
    [z.object({ a: z.int().default(() => calls++) }), "durable.a is not constant"],
    [z.object({ a: z.any().default(/a/) }), "durable.a cannot be stored"],
    [{ a: count }, "neither a schema nor a function"],
  ] as const;
  for (const [durable, why] of refused) assertThrows(() => define({ durable }), TypeError, why);
  assertThrows(() => define({ durable: zod, record: zod }), TypeError, "both, or neither");
});

Deno.test("a later schema adds its new fields, and changes no stored one", () => {
  const durable = z.strictObject({ a: z.int().max(1).default(0), b: z.int().default(7), c: count });
  const { state, records } = updated(zod, { a: 5, note: "x" });
  const expected = { a: 5, b: 0, note: "x", c: 0 };
  assertEquals(read({ durable }, records), expected);
  assertEquals(read({ durable }, [], state), expected);
  assertEquals(read({ durable, version: 2 }, [], state), expected);
  for (const each of [durable, durable.refine(() => true)]) {
    assertEquals(recordOf({ durable: each }, expected, { c: 1 }), [{ "ovid.update": { c: 1 } }]);
  }
});

Deno.test("a schema reads the records of Object.assign, and refuses those of another apply", () => {
  assertEquals(read({ durable: zod }, [{ b: 1 }, { note: "x" }]), { a: 0, b: 1, note: "x" });
  for (const record of [{ amount: 1 }, 1]) {
    assertThrows(() => read({ durable: zod }, [record]), Error, "keep record and apply");
  }
});

Deno.test("upgrade() converts an older update that follows a record of Object.assign", () => {
  const parts = { version: 2, durable: zod, upgrade: ({ a, b }) => ({ a: -a, b: -b }) };
  assertEquals(read(parts, [{ a: 1 }]), { a: 1, b: 0 });
  assertEquals(read(parts, [{ a: 1 }, [{ "ovid.update": { b: 2 } }]]), { a: -1, b: -2 });
});

Deno.test("upgrade() converts the updates of each older version", () => {
  const { records } = updated(z.object({ euros: count }), { euros: 1 }, { euros: 2 });
  const durable = z.object({ cents: count, n: count });
  const second = { version: 2, durable, upgrade: ({ euros }) => ({ cents: 100 * euros }) };
  assertEquals(read(second, records), { cents: 200, n: 0 });
  assertEquals(read(second, records.slice(1), { euros: 1 }), { cents: 200, n: 0 });

  const code = define(second);
  const image = { records: records.map((each) => JSON.stringify(each)) };
  const later = code.derived?.updates?.recordOf(finish(replay(code, image, {})), {
    n: 1,
  });
  const upgrade = { 2: second.upgrade, 3: (old) => ({ ...old, cents: -old.cents }) };
  assertEquals(read({ version: 3, durable, upgrade }, [...records, later]), { cents: -200, n: 1 });
});
