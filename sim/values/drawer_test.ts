import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { randomInteger, seededRandom } from "../../core/random.ts";
import type { Schema } from "../../core/schemas/schema.ts";
import { firstWallMs } from "../world/clock.ts";
import { drawerOf } from "./drawer.ts";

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

Deno.test("drawerOf() reaches declared bounds, and not those of a machine type", () => {
  assert(new Set(drawn(z.int().min(-20).max(5000))).isSupersetOf(new Set([-20, 0, 5000])));
  assert(drawn(z.int()).every((value) => Math.abs(Number(value)) <= 100));
  assert(drawn(z.string()).includes(""));
  assert(drawn(z.array(z.int())).some((value) => String(value) === ""));
});

Deno.test("drawerOf() keeps to few keys, to examples, and to the present", () => {
  const seats = drawn(z.object({ seat: z.string().regex(/^[A-Z]\d\d$/) }));
  assertEquals(new Set(seats.map((each) => JSON.stringify(each))).size, 3);
  assertEquals(new Set(drawn(z.string().meta({ examples: ["a", "b"] }))), new Set(["a", "b"]));
  const timed = z.object({ remindAt: z.number() });
  assert(drawn(timed).every((each) => timed.parse(each).remindAt >= firstWallMs - 1000));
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
