import { assert, assertEquals } from "@std/assert";
import { toStandardJsonSchema } from "@valibot/to-json-schema";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { randomInteger, seededRandom } from "../../../core/random.ts";
import { type Schema, validate } from "../../../core/schema/schema.ts";
import { firstWallMs } from "../../world/clock.ts";
import { drawerOf, fieldsIn } from "./drawer.ts";
import { dayMs } from "./times.ts";

function drawn(...schemas: Schema<unknown>[]): unknown[] {
  return drawnWith(undefined, schemas);
}

function drawnWith(fixed: { type: string } | undefined, schemas: Schema<unknown>[]): unknown[] {
  const random = seededRandom(1n);
  const key = () => randomInteger(random, 1, 3);
  const supply = {
    random,
    key,
    wallNow: firstWallMs,
    boundaryShare: 0.4,
    wideShare: 0.4,
    keyFields: new Set(["seat"]),
  };
  const draw = drawerOf(schemas);
  return Array.from({ length: 100 }, () => draw(supply, fixed));
}

Deno.test("drawerOf() finds messages for a strict schema", () => {
  const messages = drawnWith({ type: "put" }, [z.strictObject({ n: z.literal(1) })]);
  assertEquals(messages, Array(100).fill({ type: "put", n: 1 }));
});

Deno.test("drawerOf() finds values for the schemas that services have", () => {
  const tree: z.ZodType = z.lazy(() => z.object({ children: z.array(tree) }));
  const all: z.ZodType[] = [
    ...[
      z.uuid(),
      z.email(),
      z.url(),
      z.iso.datetime(),
      z.iso.date(),
      z.iso.time(),
      z.ipv4(),
      z.ulid(),
    ],
    z.string().regex(/^(ORD|INV)-\d{4,6}[a-f]?$/),
    z.string().regex(/^[a-z]+$/).min(12),
    z.string().startsWith("cus_"),
    z.string().length(3),
    z.int().min(500).multipleOf(50),
    z.int().negative(),
    z.number().gt(0).lt(0.1),
    z.tuple([z.boolean(), z.null()]),
    z.record(z.enum(["a", "b"]), z.int()),
    z.discriminatedUnion("kind", [
      z.object({ kind: z.literal(1) }),
      z.object({ kind: z.literal(2) }),
    ]),
    z.object({ a: z.int() }).and(z.object({ b: z.string() })),
    z.object({ from: z.string(), to: z.string() }).refine(({ from, to }) => from !== to),
    z.object({ dueAt: z.coerce.date(), size: z.enum(["s", "m"]) }),
    z.json(),
    tree,
  ];
  for (const [index, schema] of all.entries()) {
    assert(drawn(schema).every((value) => schema.safeParse(value).success), `schema ${index}`);
  }
});

const email = z.string().trim().toLowerCase().pipe(z.email());
const password = z.string().min(10).regex(/[A-Z]/).regex(/[a-z]/).regex(/\d/).regex(/[^\w\s]/);
const valibotUser = v.object({
  email: v.pipe(v.string(), v.trim(), v.email(), v.endsWith("@corp.com")),
  code: v.pipe(v.string(), v.regex(/^[A-Z]/), v.regex(/\d$/), v.minLength(6)),
  count: v.pipe(v.string(), v.transform(Number), v.integer(), v.minValue(100)),
  size: v.picklist(["small", "large"]),
  tags: v.pipe(v.array(v.object({ id: v.pipe(v.string(), v.uuid()) })), v.minLength(1)),
});

/** Their JSON Schemas do not say all that they want. */
const hidden = {
  email,
  password,
  lookaheads: z.string().regex(/^(?=.*[A-Z])(?=.*\d)(?=.*[!?#])[\w!?#]{12,}$/),
  uuid: z.string().trim().pipe(z.uuid()),
  date: z.string().pipe(z.iso.date()),
  code: z.string().toUpperCase().pipe(z.string().regex(/^[A-Z]{3}-\d{4}$/)),
  choice: z.string().toLowerCase().pipe(z.enum(["red", "green"], "Pick a colour")),
  digits: z.string().transform(Number).pipe(z.int().min(1024).max(65_535)),
  number: z.number().pipe(z.int().min(10_000_000).multipleOf(777)),
  refined: z.string().transform((text) => text.split("@")).refine(({ length }) => length === 2),
  list: z.string().transform((text) => text.split(",")).pipe(z.array(z.string().min(1)).min(2)),
  ends: z.string().startsWith("ord_").endsWith("_eu").includes("-"),
  prefixed: z.string().startsWith("SKU").regex(/^[A-Z]{5}\d{3}$/),
  counted: z.string().regex(/^[a-f0-9]+$/).startsWith("ab").endsWith("ef").length(32),
  domain: z.email().endsWith("@corp.com"),
  link: z.url().startsWith("https://shop.test/").endsWith(".png"),
  both: z.string().regex(/^[a-z]+-/).and(z.string().regex(/-\d{3}$/)),
  nested: z.object({ to: z.array(z.object({ email })).min(2), password, again: email }),
  union: z.union([z.object({ email, password }), z.object({ to: email, cc: email })]),
  pipedObject: z.unknown().pipe(z.object({ email, password })),
  valibot: toStandardJsonSchema(valibotUser),
  plainValibot: valibotUser,
  arktype: type({
    email: type("string.trim").to("string.email"),
    code: type(/^[A-Z]{2}/).and(/\d{4}$/),
    port: type("string.integer.parse").to("1024 <= number <= 65535"),
  }),
};

for (const [name, schema] of Object.entries(hidden)) {
  Deno.test(`drawerOf() learns from its complaints what a schema wants: ${name}`, () => {
    const values = drawn(schema);
    assert(values.every((value) => value !== undefined && validate(schema, value).ok));
    assert(new Set(values.map((each) => JSON.stringify(each))).size > 1);
  });
}

Deno.test("drawerOf() also fills a piped field that it could leave out", () => {
  for (const field of [email.optional(), email.nullable(), z.literal("").or(email)]) {
    const messages = drawnWith({ type: "signUp" }, [z.object({ field })]);
    assert(messages.filter((each) => Object(each).field?.includes("@")).length > 10);
  }
});

Deno.test("drawerOf() finds messages for a library without JSON Schema", () => {
  const messages = drawnWith({ type: "signUp" }, [valibotUser]);
  assert(messages.every((each) => v.is(valibotUser, each) && Object(each).type === "signUp"));
});

Deno.test("drawerOf() reaches declared bounds, and not those of a machine type", () => {
  assert(new Set(drawn(z.int().min(-20).max(5000))).isSupersetOf(new Set([-20, 0, 5000])));
  assert(drawn(z.int()).every((value) => Math.abs(Number(value)) <= 10_000));
  assert(drawn(z.string()).includes(""));
  assert(drawn(z.array(z.int())).some((value) => String(value) === ""));
});

Deno.test("drawerOf() keeps to few keys, to examples, and to the present", () => {
  const seats = drawn(z.object({ seat: z.string().regex(/^[A-Z]\d\d$/) }));
  assertEquals(new Set(seats.map((each) => JSON.stringify(each))).size, 3);
  assertEquals(new Set(drawn(z.string().meta({ examples: ["a", "b"] }))), new Set(["a", "b"]));
  const timed = z.object({ remindAt: z.number() });
  const days = drawn(timed).map((each) => (timed.parse(each).remindAt - firstWallMs) / dayMs);
  assert(days.every((each) => Math.abs(each) < 402));
  assert(days.filter((each) => each >= 0 && each < 8).length > 60);
});

Deno.test("drawerOf() spreads numbers over their range", () => {
  const hasAmong = (schema, least, most) =>
    drawn(schema).some((value) => Number(value) > least && Number(value) < most);
  const price = z.int().min(2000).max(200_000);
  assert(hasAmong(price, 2100, 10_000) && hasAmong(price, 100_000, 199_000));
  assert(hasAmong(z.int().positive(), 100, 10_000));
  assert(hasAmong(z.int().negative(), -10_000, -100));
  assert(drawn(z.object({ cents: z.int() })).some((each) => Object(each).cents > 100_000));
  assert(drawn(z.int()).every((value) => !Object.is(value, -0)));
});

Deno.test("drawerOf() draws periods of all lengths, mostly in order and ahead", () => {
  for (const day of [z.iso.date(), z.iso.datetime(), z.string().regex(/^\d{4}-\d\d-\d\d$/)]) {
    const periods = drawn(z.object({ first: day, last: day })).map((each) =>
      Object.values(Object(each)).map((text) => (Date.parse(String(text)) - firstWallMs) / dayMs)
    );
    assert(periods.filter(([first, last]) => first >= -1 && last > first).length > 60);
    assert(periods.some(([first]) => first < -1) && periods.some(([first]) => first > 30));
    assert(periods.some(([first, last]) => last - first > 7));
  }
  const born = drawn(z.object({ birthDate: z.iso.date() })).map((each) => Object(each).birthDate);
  assert(born.some((each) => each < "2000") && born.some((each) => each > "2010"));
});

Deno.test("fieldsIn() finds the texts and numbers at any depth, and names a plain id", () => {
  const schema = z.object({
    items: z.array(z.object({ id: z.uuid(), units: z.int() })),
    size: z.enum(["s", "m"]),
    note: z.string().nullable(),
  });
  assertEquals(
    fieldsIn(schema).map(({ name, type }) => `${name} ${type}`),
    ["items.id string", "units integer", "note string"],
  );
});

Deno.test("drawerOf() follows the complaints of a library without JSON Schema", () => {
  const schema = z.object({ name: z.string(), size: z.object({ cm: z.int() }) });
  const { validate } = schema["~standard"];
  const values = drawn({ "~standard": { version: 1, vendor: "other", validate } });
  assert(values.filter((each) => schema.safeParse(each).success).length > 80);
});

Deno.test("drawerOf() gives nothing that one of its schemas refuses", () => {
  assertEquals(new Set(drawn(z.int(), z.string().length(77))), new Set([undefined]));
});
