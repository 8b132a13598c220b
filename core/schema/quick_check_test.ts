import { assert, assertEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { searchSize } from "../../tests/rigs/search_size.ts";
import { z } from "zod";
import { casesOf, plainSamples, usualSamples } from "../../tests/rigs/zod_samples.ts";
import { copyJson, copyJsonAt } from "../data/data.ts";
import { findDropped } from "./fields/dropped.ts";
import { answerBodyFor, dropFromMessage, ownFields } from "./fields/message.ts";
import { dropUnknown } from "./fields/unknown.ts";
import { checkedCopy, exactCheck, quickCheck, validateJson } from "./quick_check.ts";
import { type Schema, validate } from "./schema.ts";
import { slow } from "../../tests/rigs/slow.ts";

const cases = casesOf(plainSamples, fc.anything({ withNullPrototype: true }));

const runs = { numRuns: searchSize(1500, 20_000) };

/** Whether zod accepts a value; undefined if its code throws, as on a length that is no number. */
function accepts(schema: z.ZodType, value: unknown): boolean | undefined {
  try {
    return schema.safeParse(value).success;
  } catch {
    return undefined;
  }
}

slow.test("quickCheck() says yes only to what zod accepts", () => {
  fc.assert(
    fc.property(cases, ({ schema, value }) => {
      if (quickCheck(schema)(value)) assert(accepts(schema, value) !== false);
    }),
    runs,
  );
});

slow.test("quickCheck() says yes to nearly all that zod accepts", () => {
  let accepted = 0;
  let quick = 0;
  fc.assert(
    fc.property(cases, ({ schema, value }) => {
      if (!accepts(schema, value)) return;
      accepted++;
      if (quickCheck(schema)(value)) quick++;
    }),
    runs,
  );
  assert(accepted > runs.numRuns / 4, `zod accepted ${accepted}`);
  assert(quick > accepted * 0.9, `${quick} of ${accepted}`);
});

const protoKey: unknown = JSON.parse('{"__proto__": 1}');

// Stored records rely on this list: see `PassKind`.
Deno.test("quickCheck() leaves to zod what only zod knows", () => {
  const loud = z.string().refine(() => {
    throw new Error("loud");
  });
  const left: [Schema<unknown>, unknown][] = [
    [z.string().transform(Number), "1"],
    [z.string().trim(), "a"],
    [z.string().default("a"), undefined],
    [z.string().optional().default("a"), undefined],
    [z.string().superRefine(() => {}), "a"],
    [z.string().refine(() => Promise.resolve(true)), "a"],
    [loud, "a"],
    [z.email(), "a@example.com"],
    [z.object({ a: z.int() }).refine(() => true), { a: 1 }],
    [z.object({ a: z.unknown() }), {}],
    [z.object({ a: z.string().exactOptional() }), { a: undefined }],
    [z.unknown().readonly(), {}],
    [z.union([z.int(), z.unknown().nullable()]).readonly(), {}],
    [z.json(), {}],
    [z.object({ a: z.int().default(0) }), { a: 1 }],
    [z.number().int(), 1],
    [z.discriminatedUnion("ok", [z.object({ ok: z.literal(true) })]), { ok: true }],
    [z.tuple([z.int()]), [1]],
    [z.literal([NaN]), NaN],
    [z.enum({ A: 0, 0: "A" }), "A"],
    [z.record(z.enum(["a", "b"]), z.int()), { a: 1, b: 2 }],
    [z.record(z.string(), z.unknown()), { constructor() {} }],
    [z.strictObject({}), protoKey],
    [z.strictObject({}), Object.create({ inherited: 1 })],
    [z.object({}), []],
    [z.strictObject({ a: z.int() }), { a: 1, b: 2 }],
    [z.array(z.int()), Array(1)],
    [z.string().min(3), "\u{1F600}\u{1F600}"],
    [{ "~standard": { version: 1, vendor: "test", validate: () => ({ value: 1 }) } }, 1],
  ];
  for (const [index, [schema, value]] of left.entries()) {
    assertEquals(quickCheck(schema)(value), false, `case ${index}`);
  }
});

Deno.test("quickCheck() reads fields that objects inherit as zod does", () => {
  const schema = z.object({ a: z.int() });
  const value: unknown = Object.create({ a: 1 });
  assertEquals([quickCheck(schema)(value), accepts(schema, value)], [true, true]);
});

/** Text that differs for values that differ, also in the order of their fields, or in what is frozen outside `input`. */
function outline(value, input = []) {
  if (typeof value !== "object" || value === null || value instanceof Date) {
    return Deno.inspect(value);
  }
  const parts = Object.entries(value).map(([key, part]) => `"${key}": ${outline(part, input)}`);
  return `${input.includes(value) || Object.isFrozen(value)} ${Array.isArray(value)} {${parts}}`;
}

const objectsIn = (value) =>
  typeof value === "object" && value !== null
    ? [value, ...Object.values(value).flatMap(objectsIn)]
    : [];

/** A schema that counts how often the caller falls back to it. */
function counting(schema) {
  const counted = {
    calls: 0,
    _zod: schema._zod,
    "~standard": {
      ...schema["~standard"],
      validate: (value) => (counted.calls++, schema["~standard"].validate(value)),
    },
  };
  return counted;
}

slow.test("validateJson() gives zod's output or zod's issues, and seldom needs zod for an output", () => {
  let accepted = 0;
  let quick = 0;
  fc.assert(
    fc.property(casesOf(usualSamples, fc.jsonValue()), ({ schema: part, value: given }) => {
      const schema = z.object({ part });
      const [value, other] = [0, 1].map(() => JSON.parse(JSON.stringify({ part: given })));
      if (accepts(schema, structuredClone(value)) === undefined) return;
      const counted = counting(schema);
      const expected = validate(schema, other);
      assertEquals(
        outline(validateJson(counted, value), objectsIn(value)),
        outline(expected, objectsIn(other)),
      );
      if (expected.ok) accepted++;
      if (counted.calls === 0) quick++;
    }),
    runs,
  );
  assert(accepted > runs.numRuns / 4 && quick > accepted * 0.9, `${quick} of ${accepted}`);
});

/** Holds a copy to the three walks that it replaces, and to zod. */
function assertCopy(schema, original, copy, { trimmed, bodyOf }) {
  // The author's code may throw in an option of a union, after the field at which a pass has left it.
  if (accepts(schema, bodyOf(structuredClone(original))) === undefined) return;
  const tally = { length: 0 };
  assertEquals(outline(copy.value), outline(copyJsonAt(trimmed, 0, tally)));
  assertEquals(copy.length, tally.length);
  const shared = new Set(objectsIn(original));
  assert(!objectsIn(copy.value).some((each) => shared.has(each)), "the copy shares an object");
  assert(accepts(schema, bodyOf(copyJson(copy.value))) !== false, "zod refuses the copy");
}

const isJson = (value) => {
  try {
    return copyJson(value) !== undefined;
  } catch {
    return false;
  }
};

slow.test("checkedCopy() equals trimming, checking by zod and copying, and takes nearly all that fits", () => {
  let accepted = 0;
  let quick = 0;
  const others = fc.anything({ withNullPrototype: true, withDate: true, withSparseArray: true });
  fc.assert(
    fc.property(casesOf(usualSamples, others), ({ schema, value }) => {
      const before = outline(value);
      const copy = checkedCopy(schema, value);
      assertEquals(outline(value), before);
      if (isJson(value) && accepts(schema, structuredClone(value))) accepted++;
      if (copy === undefined) return;
      quick++;
      const trimmed = dropUnknown(schema, structuredClone(value));
      assertCopy(schema, value, copy, { trimmed, bodyOf: (body) => body });
      if (copy.hasTrimmed || !accepts(schema, structuredClone(value))) return;
      assertEquals(findDropped(schema, value).filter(({ fate }) => fate !== "default"), []);
    }),
    runs,
  );
  assert(accepted > runs.numRuns / 4 && quick > accepted * 0.8, `${quick} of ${accepted}`);
});

/** Messages, with fields of Ovid's own. */
const messagesOf = (samples) =>
  fc.tuple(casesOf(samples, fc.jsonValue()), fc.constantFrom({}, { "ovid.answer": 1 }))
    .filter(([{ value }]) => value?.constructor === Object)
    .map(([{ schema, value }, tags]) => ({ schema, message: { ...value, type: "a", ...tags } }));

slow.test("checkedCopy() of a message keeps its own fields, and otherwise equals the slow way", () => {
  let quick = 0;
  fc.assert(
    fc.property(messagesOf(usualSamples), ({ schema, message }) => {
      const copy = checkedCopy(schema, message, 0, ownFields);
      if (copy === undefined) return;
      quick++;
      assertCopy(schema, message, copy, {
        trimmed: dropFromMessage(schema, structuredClone(message)),
        bodyOf: ({ "ovid.answer": _, ...body }) => answerBodyFor(schema, body),
      });
    }),
    runs,
  );
  assert(quick > runs.numRuns / 10, `${quick} copies`);
});

slow.test("exactCheck() accepts only a message that fits and has nothing to drop", () => {
  let quick = 0;
  fc.assert(
    fc.property(messagesOf(plainSamples), ({ schema, message }) => {
      if (!exactCheck(schema)?.(message, ownFields)) return;
      quick++;
      assert(quickCheck(schema)(message) && dropFromMessage(schema, message) === message);
    }),
    runs,
  );
  assert(quick > runs.numRuns / 20, `${quick} messages`);
});

Deno.test("checkedCopy() and validateJson() need no fallback for an ordinary schema", () => {
  const node = z.object({
    name: z.string(),
    get children() {
      return z.array(node).default([]);
    },
  });
  const schema = counting(z.object({
    email: z.email(),
    since: z.iso.datetime().nullable(),
    units: z.number().int().default(1),
    note: z.string().trim().optional(),
    totals: z.record(z.enum(["net", "gross"]), z.int()),
    outcome: z.discriminatedUnion("ok", [
      z.object({ ok: z.literal(true) }),
      z.object({ ok: z.literal(false), why: z.union([z.int(), z.string()]) }),
    ]),
    place: z.tuple([z.number(), z.number()]),
    extra: z.json(),
    tree: node,
  }));
  const known = {
    tree: { name: "a", children: [{ name: "b" }] },
    email: "ann@example.com",
    since: null,
    note: " x ",
    totals: { gross: 2, net: 1 },
    outcome: { ok: false, why: "late" },
    place: [1, 2],
    extra: { a: [null] },
  };
  const given = { ...known, secret: 1, outcome: { ...known.outcome, secret: 2 } };
  assertEquals(JSON.stringify(checkedCopy(schema, given).value), JSON.stringify(known));
  const tree = { name: "a", children: [{ name: "b", children: [] }] };
  assertEquals(validateJson(schema, given).value, { ...known, units: 1, note: "x", tree });
  assertEquals(schema.calls, 0);
});

Deno.test("checkedCopy() and validateJson() refuse a value at which the schema's code throws", () => {
  const schema = z.object({ a: z.string().optional().refine((text) => text.length > 0) });
  assertEquals([checkedCopy(schema, {}), validateJson(schema, {}).ok], [undefined, false]);
});

Deno.test("checkedCopy() gives up on a value that is cyclic, too deep or huge", () => {
  const cyclic = { a: [] };
  cyclic.a.push(cyclic);
  assertEquals(checkedCopy(z.json(), cyclic), undefined);
  const nested = z.array(z.array(z.int()));
  assertEquals([254, 255].map((depth) => checkedCopy(nested, [[1]], depth)?.value), [
    [[1]],
    undefined,
  ]);
  assertEquals(checkedCopy(z.array(z.string()), Array(1000).fill("x".repeat(1e6))), undefined);
  assertEquals(checkedCopy(z.array(z.int()), Array(2 ** 31)), undefined);
});
