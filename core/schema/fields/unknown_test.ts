import { assertEquals, assertStrictEquals } from "@std/assert";
import { scope, type } from "arktype";
import { fc } from "../../../tests/rigs/fast_check.ts";
import * as v from "valibot";
import { z } from "zod";
import { dropUnknown } from "./unknown.ts";

const [za, zb] = [z.object({ a: z.int() }), z.object({ b: z.int() })];
const [va, vb] = [v.object({ a: v.number() }), v.object({ b: v.number() })];
const [aa, ab] = [type({ a: "number" }), type({ b: "number" })];
const zTree: z.ZodType = z.lazy(() => z.object({ below: z.array(zTree) }));
const vTree: v.GenericSchema = v.lazy(() => v.object({ below: v.array(vTree) }));
const foreign = (schema: z.ZodType): object => ({ "~standard": schema["~standard"] });
const [sent, known] = [{ a: 1, x: 2 }, { a: 1 }];

const cases: Record<string, [schemas: unknown[], value: unknown, wanted: unknown]> = {
  "reads objects": [[za, va, aa, foreign(za), z.preprocess((all) => all, za)], sent, known],
  "reads wrapped objects": [[za.nullish().readonly(), v.nullish(va), aa.or("null")], sent, known],
  "reads arrays": [[z.array(za), v.array(va), aa.array(), foreign(z.array(za))], [sent], [known]],
  "reads tuples": [
    [
      z.tuple([zb], za),
      v.tupleWithRest([vb], va),
      type([ab, "...", aa.array()]),
      type(["...", ab.array(), aa]),
    ],
    [{ b: 1, a: 1 }, sent],
    [{ b: 1 }, known],
  ],
  "reads records": [
    [z.record(z.string(), za), v.record(v.string(), va), type({ "[string]": aa })],
    { k: sent },
    { k: known },
  ],
  "keeps the fields of a loose object, but not those below it": [
    [z.looseObject({ k: za }), v.looseObject({ k: va }), type({ k: aa, "[string]": "unknown" })],
    { k: sent, other: sent },
    { k: known, other: sent },
  ],
  "keeps all of an open value": [
    [z.unknown(), z.json(), v.any(), type("object"), type("unknown")],
    sent,
    sent,
  ],
  "goes by the option that fits": [
    [zb.or(za), v.union([vb, va]), ab.or(aa)],
    { a: 1, b: "no" },
    known,
  ],
  "goes by all options if none fits": [
    [z.union([z.string(), zb, za]), v.union([v.string(), vb, va]), ab.or(aa).or("string")],
    { a: "no", x: 1 },
    { a: "no" },
  ],
  "goes by the tag of a union": [
    [
      z.discriminatedUnion("is", [
        zb.extend({ is: z.literal("b") }),
        za.extend({ is: z.literal("a") }),
      ]),
      v.variant("is", [
        v.object({ ...vb.entries, is: v.literal("b") }),
        v.object({ ...va.entries, is: v.literal("a") }),
      ]),
      ab.and({ is: "'b'" }).or(aa.and({ is: "'a'" })),
    ],
    { is: "a", a: 1, b: 1 },
    { is: "a", a: 1 },
  ],
  "joins the parts of an intersection": [[za.and(zb), v.intersect([va, vb]), aa.and(ab)], {
    ...sent,
    b: 1,
  }, { a: 1, b: 1 }],
  "follows recursion": [
    [zTree, vTree, scope({ tree: { below: "tree[]" } }).export().tree],
    { below: [{ below: [{ below: [], x: 1 }] }] },
    { below: [{ below: [{ below: [] }] }] },
  ],
  "applies no transform": [
    [za.transform(({ a }) => a), v.pipe(va, v.transform(({ a }) => a)), aa.pipe(({ a }) => a)],
    sent,
    known,
  ],
  "keeps a field that a function renames": [
    [z.preprocess((all: { b: number }) => ({ a: all.b }), za)],
    { b: 1 },
    { b: 1 },
  ],
  "drops fields with the names of inherited ones": [[za, va, aa, foreign(za)], {
    a: 1,
    toString: 1,
    valueOf: {},
  }, known],
};

for (const [claim, [schemas, value, wanted]] of Object.entries(cases)) {
  Deno.test(`dropUnknown() ${claim}`, () => {
    const before = structuredClone(value);
    for (const [at, schema] of schemas.entries()) {
      assertEquals(dropUnknown(schema, value), wanted, `schema ${at}`);
      assertStrictEquals(dropUnknown(schema, wanted), wanted, `schema ${at} has made a copy`);
    }
    assertEquals(value, before);
  });
}

Deno.test("dropUnknown() agrees with zod on nested schemas without transforms", () => {
  type Sample = readonly [z.ZodType, unknown];
  const { sample } = fc.letrec<{ sample: Sample }>((tie) => {
    const pair = fc.tuple(tie("sample"), tie("sample"));
    const forms: ((a: Sample, b: Sample) => Sample)[] = [
      ([s, a], [, b]) => [z.object({ a: s }), { a, b }],
      ([s, a], [, b]) => [z.looseObject({ a: s }), { a, b }],
      ([s, a], [t, b]) => [z.object({ a: s }).catchall(t), { a, b }],
      ([s, a], [t, b]) => [z.object({ a: s }).and(z.object({ b: t })), { a, b, c: 1 }],
      ([s, a], [t, b]) => [z.array(s.or(t)), [a, b]],
      ([s, a], [t, b]) => [z.tuple([s, t.nullable()]), [a, b]],
    ];
    const nested = forms.map((form) => pair.map(([a, b]) => form(a, b)));
    const leaf = fc.constantFrom<Sample>([z.int(), 1], [z.unknown(), sent]);
    return { sample: fc.oneof({ maxDepth: 4 }, leaf, ...nested) };
  });
  fc.assert(
    fc.property(
      sample,
      ([schema, value]) => assertEquals(dropUnknown(schema, value), schema.parse(value)),
    ),
    { numRuns: 300 },
  );
});
