// What an agent has acknowledged, the same code can load: each kind of schema meets each kind of value.

import { assert, assertEquals, assertMatch, assertThrows } from "@std/assert";
import { type } from "arktype";
import { defineAgent } from "ovid";
import * as v from "valibot";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { copyData, copyJson, dateAt } from "../../data/data.ts";
import { MapStores } from "../../host/store/map_store.ts";
import { storeLimits } from "../../host/store/rules.ts";
import { validate } from "../schema.ts";
import { inputSource, parseOnce, readStored } from "../../workflow/values.ts";
import { isEqual } from "../../data/equal.ts";

const json = [
  ...[null, true, 0, 1.5, "", "a", "1", "[1]"],
  ...[[], [1], ["a", 1], ["a", 1, 2], [null], [[]], [{ a: [] }]],
  ...[{}, { a: 1 }, { a: "a" }, { a: null }, { a: ["a"] }, { 1: 1 }, { $map: 1, constructor: 1 }],
];
const values = [...json, NaN, 1n, dateAt(0), new Map([["a", 1]]), new Set([1]), new Uint8Array(1)];

const zodKinds = (z) => [
  z.record(z.string(), z.unknown()),
  z.object({ a: z.number().optional() }),
  z.object({ a: z.string(), n: z.number().default(1) }).default({}),
  z.object({ a: z.number().catch(undefined) }),
  z.object({}).catchall(z.number()),
  z.object({ a: z.any() }).and(z.record(z.string(), z.number())),
  z.tuple([z.string()]).rest(z.number()),
  z.union([z.array(z.number()), z.object({ a: z.string() }), z.nan()]),
  z.number().catch(null),
  z.enum(["a"]).catch("other"),
  z.coerce.date(),
  z.string().transform((text) => JSON.parse(text)),
  z.string().transform((text) => text[0]),
  z.preprocess((value) => [value].flat(), z.array(z.number())),
  z.map(z.string(), z.number()).or(z.set(z.number())),
];

const libraries = {
  zod: {
    stateOf: (x) => z.object({ x: x.optional() }),
    kinds: [
      ...zodKinds(z),
      z.json(),
      z.stringbool(),
      z.partialRecord(z.enum(["a", "b"]), z.number()),
      z.looseRecord(z.string().regex(/a/), z.number()),
      z.string().overwrite((text) => text || null),
    ],
  },
  "zod 3": { stateOf: (x) => z3.object({ x: x.optional() }), kinds: zodKinds(z3) },
  valibot: {
    stateOf: (x) => v.object({ x: v.optional(x) }),
    kinds: [
      v.record(v.string(), v.unknown()),
      v.looseObject({ a: v.nullish(v.number(), null) }),
      v.objectWithRest({}, v.number()),
      v.object({ a: v.fallback(v.number(), null) }),
      v.tuple([v.string(), v.optional(v.number())]),
      v.looseTuple([v.string()]),
      v.intersect([v.object({ a: v.any() }), v.record(v.string(), v.number())]),
      v.pipe(v.string(), v.parseJson()),
      v.pipe(v.array(v.unknown()), v.findItem(Array.isArray)),
      v.lazy((value) => Array.isArray(value) ? v.array(v.number()) : v.string()),
    ],
  },
  arktype: {
    stateOf: (x) => type({ "x?": x }),
    kinds: [
      "object.json",
      "object.json[]",
      "Record<string, unknown>",
      "Record<string, number> | null",
      "string.json.parse",
      "string.numeric.parse",
      "Map | Set | Date",
      { "a?": "number" },
      { length: "number" },
      { a: "object.json", n: "number = 1" },
      { "[/a/]": "number" },
      ["string", "...", "number[]", "number"],
    ].map((definition) => type(definition)),
  },
};

const codeOf = (durable, parts = {}) =>
  defineAgent({
    type: "profile",
    protocol: { put: z.object({ key: z.string(), fields: z.any() }), saved: z.object({}) },
    requests: { put: "saved" },
    durable,
    ...parts,
    on: {
      put(_, { fields }, ctx) {
        if (parts.record === undefined) ctx.update(fields);
        else ctx.append(fields);
        ctx.answer({ type: "saved" });
      },
    },
  });

for (const [library, { stateOf, kinds }] of Object.entries(libraries)) {
  Deno.test(`an update takes what its schema takes, and a load gives it back: ${library}`, () => {
    for (const [at, kind] of kinds.entries()) {
      const code = codeOf(stateOf(kind));
      const updates = code.derived?.updates;
      for (const x of values) {
        const what = `kind ${at} with ${Deno.inspect(x)}`;
        const state = code.durable();
        try {
          code.apply(state, copyJson(updates.recordOf(state, { x: copyData(x) })));
        } catch (error) {
          assertMatch(error.message, /^Cannot update/);
          const verdict = validate(kind, copyData(x));
          assert(!verdict.ok || !isEqual(verdict.value, x), `${what}: ${error}`);
          continue;
        }
        const loaded = copyData(updates.stored(state));
        assertEquals([updates.findMisfit(loaded), loaded], [undefined, state], what);
      }
    }
  });

  Deno.test(`a workflow reads a stored value as its schema has parsed it: ${library}`, () => {
    for (const [at, input] of kinds.entries()) {
      for (const sent of json) {
        const verdict = validate(input, copyJson(sent));
        if (!verdict.ok) continue;
        const parsed = parseOnce({ input }, inputSource, sent);
        const read = readStored({ input }, inputSource, sent, parsed);
        assertEquals(read, verdict, `kind ${at} with ${JSON.stringify(sent)}`);
      }
    }
  });
}

const byRecords = { record: z.any(), apply: (state, fields) => void Object.assign(state, fields) };

/** Each schema with fields that it accepts, and some that no load would. */
const states = {
  "an array for an object": [type({ "x?": "object.json" }), { x: { a: ["red"] } }, { x: 1 }],
  "another kind than the default": [
    z.object({ x: z.json().default({}), n: z.int().default(0) }),
    { x: [1] },
    { n: null },
  ],
  "a default of another type": [
    z.object({ x: z.object({ a: z.string() }).default({}), n: z.int().default(0) }),
    { n: 1 },
    { x: { a: 1 } },
  ],
};

for (const [name, [durable, good, bad]] of Object.entries(states)) {
  Deno.test(`an agent starts from its journal and its snapshot with ${name}`, () => {
    for (const parts of [{}, byRecords, { keyedBy: "key" }, { keyedBy: "key", ...byRecords }]) {
      const storage = { stores: new MapStores(), limits: storeLimits };
      const agent = new Stepper(codeOf(durable, parts), {}, storage);
      let number = 0;
      const isSaved = (fields) =>
        agent.request("ann", ++number, { type: "put", key: "k", fields })[0].type === "saved";
      assertEquals([isSaved(good), isSaved(bad)], [true, false]);
      agent.restart();
      assert(isSaved({}));
      agent.checkpoint();
      agent.restart();
      assert(isSaved({}));
      const state = parts.keyedBy ? agent.durable.get("k") : agent.durable;
      assertEquals(state, { ...validate(durable, {}).value, ...good });
    }
  });
}

Deno.test("an update cannot set a field that a load would take for Ovid's own", () => {
  const updates = codeOf(z.record(z.string(), z.json())).derived?.updates;
  for (const name of ["ovid.ledger", "ovid.origin", "ovid.store"]) {
    assertThrows(() => updates.recordOf({}, { [name]: {} }), TypeError, `no field "${name}"`);
  }
});

Deno.test("an update fails if its fields do not fit beside the unchanged ones", () => {
  const durable = z.union([
    z.object({ is: z.literal("text").default("text"), x: z.string().default("1") }),
    z.object({ is: z.literal("number"), x: z.coerce.number() }),
  ]);
  const code = codeOf(durable);
  const update = () => code.derived?.updates.recordOf(code.durable(), { is: "number" });
  assertThrows(update, TypeError, "durable.x is a string, expected a number");
});

Deno.test("a large state is not searched after each record", () => {
  const code = codeOf(z.object({ x: z.set(z.int()).optional(), n: z.int().optional() }), byRecords);
  const checkAfter = (length) => {
    const state = code.durable();
    for (const fields of [{ x: new Set(Array(length).keys()) }, { n: "wrong" }]) {
      code.apply(state, fields);
      code.derived?.updates.requireLoadable(state);
    }
  };
  assertThrows(() => checkAfter(999), TypeError, "after apply(), durable.n is a string");
  checkAfter(1000);
});
