// Draws zod schemas, each with values of which many fit it.

import { z } from "zod";
import { fc } from "./fast_check.ts";

// Names that objects inherit, or that mean something to them or to a message, among others.
const keys = fc.oneof(
  { weight: 5, arbitrary: fc.constantFrom("a", "b", "kind", "length", "0", "", "type") },
  fc.constantFrom("constructor", "toString"),
);
const texts = fc.oneof(keys, fc.string({ unit: "grapheme", maxLength: 4 }), fc.string());
const numbers = fc.oneof(fc.integer({ min: -3, max: 9 }), fc.double(), fc.integer());
const addresses = fc.constantFrom("a@example.com", "https://example.com", " https://a.b ", "a");

const plainLeaves = [
  { schema: z.string(), values: texts },
  { schema: z.string().min(1).max(4), values: texts },
  { schema: z.string().min(3), values: texts },
  { schema: z.string().regex(/^[ab]*$/i), values: texts },
  { schema: z.string().max(4).refine((text) => text !== "a"), values: texts },
  { schema: z.int(), values: numbers },
  { schema: z.int().nonnegative().max(7), values: numbers },
  { schema: z.int().positive().lt(7), values: numbers },
  { schema: z.number(), values: fc.oneof(numbers, fc.constant(-0)) },
  { schema: z.number().min(0.5), values: numbers },
  { schema: z.boolean(), values: fc.boolean() },
  { schema: z.null(), values: fc.constant(null) },
  { schema: z.unknown(), values: fc.jsonValue() },
  { schema: z.literal(["a", 0, true, null]), values: fc.constantFrom("a", 0, -0, true, null) },
  { schema: z.enum(["a", "b"]), values: keys },
];

const otherLeaves = [
  { schema: z.email(), values: addresses },
  { schema: z.url(), values: addresses },
  { schema: z.iso.date(), values: fc.constantFrom("2020-02-29", "2021-02-29") },
  { schema: z.string().trim().min(2).toUpperCase(), values: texts },
  { schema: z.string().refine((text) => text.length), values: texts },
  { schema: z.string().transform((text) => text.length || undefined), values: texts },
  { schema: z.number().int().multipleOf(2), values: numbers },
  { schema: z.int32(), values: numbers },
  { schema: z.coerce.number(), values: fc.constantFrom("1", "a", 2, null, []) },
  { schema: z.coerce.date(), values: fc.constantFrom("2020-01-01", "a", 2) },
  { schema: z.enum({ A: 0, 0: "A" }), values: fc.constantFrom("A", 0) },
  { schema: z.string().default("d"), values: texts },
  { schema: z.int().default(() => 7), values: numbers },
  { schema: z.string().min(2).prefault("p"), values: texts },
  { schema: z.int().catch(3), values: numbers },
  { schema: z.string().exactOptional(), values: texts },
  { schema: z.string().optional().refine((text) => text.length > 0), values: texts },
  { schema: z.json(), values: fc.jsonValue() },
];

const mapValues = (fields, read) =>
  Object.fromEntries(Object.entries(fields).map(([key, field]) => [key, read(field)]));

/** A sample of an object. Its values may lack fields, have unknown ones, and have them in any order. */
function objectOf(fields, rest) {
  const schema = z.object(mapValues(fields, ({ schema }) => schema));
  const own = mapValues(fields, ({ values }) => values);
  const given = fc.oneof(
    { weight: 3, arbitrary: fc.record(own) },
    fc.record(own, { requiredKeys: [] }),
  );
  const unknown = fc.constantFrom({}, {}, { other: 1 }, { other: [{}] }, { other: undefined });
  const values = fc.tuple(given, unknown, fc.boolean()).map(([named, other, isReversed]) => {
    const entries = Object.entries({ ...named, ...other });
    return Object.fromEntries(isReversed ? entries.reverse() : entries);
  });
  return { schema: rest(schema), values };
}

/** Objects of several kinds, told apart by their field `kind`. */
function tagged(a, b, firstTag) {
  const schema = z.discriminatedUnion("kind", [
    z.object({ kind: z.literal(firstTag), a: a.schema }),
    z.strictObject({ kind: z.literal("b"), b: b.schema.optional() }),
    z.discriminatedUnion("kind", [
      z.object({ kind: z.literal("") }),
      z.object({ kind: z.enum(["0", "length"]), b: b.schema }),
    ]),
  ]);
  const kind = fc.oneof(keys, fc.constant(firstTag));
  return {
    schema,
    values: fc.record({ kind, a: a.values, b: b.values }).map((each) => ({ ...each })),
  };
}

const dictionaryOf = (names, values) =>
  fc.dictionary(names, values, { maxKeys: 3, noNullPrototype: true });

function plainComposites(part, rests) {
  const objects = fc.tuple(fc.dictionary(keys, part, { maxKeys: 4 }), fc.constantFrom(...rests))
    .map(([fields, rest]) => objectOf(fields, rest));
  const unionOf = ([a, b]) => ({
    schema: z.union([a.schema, b.schema]),
    values: fc.oneof(a.values, b.values),
  });
  return [
    { weight: 3, arbitrary: objects },
    part.map(({ schema, values }) => ({
      schema: z.array(schema).min(1).max(3).readonly(),
      values: fc.array(values, { maxLength: 4 }),
    })),
    part.map(({ schema, values }) => ({
      schema: z.record(z.string().max(6), schema),
      values: dictionaryOf(texts, values),
    })),
    part.map(({ schema, values }) => ({
      schema: schema.optional(),
      values: fc.option(values, { nil: undefined }),
    })),
    part.map(({ schema, values }) => ({ schema: schema.nullable(), values: fc.option(values) })),
    fc.tuple(part, part).map(unionOf),
    fc.tuple(objects, objects).map(unionOf),
    fc.tuple(part, part).map(([a, b]) => tagged(a, b, "a")),
  ];
}

function otherComposites(part) {
  const wrappers = fc.constantFrom(
    (schema) => schema.default([]),
    (schema) => schema.readonly(),
    (schema) => z.lazy(() => schema),
    (schema) => schema.refine((value) => value !== null),
    (schema) => schema.optional().nonoptional(),
  );
  const records = fc.constantFrom(z.record, z.partialRecord);
  return [
    {
      weight: 2,
      arbitrary: fc.tuple(part, wrappers).map(([{ schema, values }, wrap]) => ({
        schema: wrap(schema),
        values: fc.option(values, { nil: undefined }),
      })),
    },
    fc.tuple(part, records).map(([{ schema, values }, record]) => ({
      schema: record(z.enum(["b", "a"]), schema),
      values: dictionaryOf(fc.constantFrom("a", "b"), values),
    })),
    fc.tuple(part, part).map(([a, b]) => ({
      schema: z.tuple([a.schema, b.schema]),
      values: fc.oneof(fc.tuple(a.values, b.values), fc.array(a.values, { maxLength: 3 })),
    })),
    fc.tuple(part, part).map(([a, b]) => tagged(a, b, true)),
  ];
}

const rests = [
  (schema) => schema,
  (schema) => schema,
  (schema) => schema.strict(),
  (schema) => schema.loose(),
];

const samplesOf = (leaves, compositesOf) =>
  fc.letrec((tie) => ({
    sample: fc.oneof(
      { depthSize: "small" },
      { weight: 3, arbitrary: fc.constantFrom(...leaves) },
      ...compositesOf(tie("sample")),
    ),
  })).sample;

/** Schemas without defaults, formats, or anything that changes a value. */
export const plainSamples = samplesOf(plainLeaves, (part) => plainComposites(part, rests));

/** Schemas as users write them. */
export const usualSamples = samplesOf([...plainLeaves, ...otherLeaves], (part) => [
  ...plainComposites(part, [...rests, (schema) => schema.catchall(z.int())]),
  ...otherComposites(part),
]);

/** Lets a failed test print the structure of a schema, without its methods. */
const named = (schema) =>
  Object.assign(schema, {
    [fc.toStringMethod]: () => JSON.stringify(schema, (_, part) => part?._zod?.def ?? part),
  });

/** A schema with a value made for it, or with one of `others`. */
export const casesOf = (samples, others) =>
  samples.chain(({ schema, values }) =>
    fc.record({
      schema: fc.constant(named(schema)),
      value: fc.oneof({ weight: 4, arbitrary: values }, others),
    })
  );
