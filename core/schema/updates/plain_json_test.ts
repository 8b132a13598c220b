import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { testSeed } from "../../../tests/rigs/seed.ts";
import { readData } from "../../data/data.ts";
import { pick, seededRandom } from "../../random.ts";
import { plainJsonOf } from "./plain_json.ts";
import { defined, StateSchema } from "./state_schema.ts";

class Tags extends Array {}

const types = [
  z.string(),
  z.string().trim(),
  z.string().transform((text) => text.length),
  z.string().default("none"),
  z.string().catch("caught"),
  z.email(),
  z.number().optional(),
  z.number().default(Infinity),
  z.int().min(1).nullable(),
  z.coerce.number(),
  z.date().default(new Date(5)),
  z.array(z.string()).default([]),
  z.object({ x: z.int().default(1) }),
  z.object({ x: z.int().optional() }),
  z.record(z.string(), z.int()),
  z.unknown(),
];

const values = [
  ...[undefined, null, true, 0, -0, 7, NaN, Infinity, 5n, "a", " a ", "7", "a@b.cd", '"$'],
  ...[new Date(3), new Map([[1, 2]]), [], ["a"], [undefined], Tags.of("a")],
  ...[{}, { x: 2 }, { x: undefined }, { x: 2, y: 3 }, { $map: 1 }],
  Object.defineProperty({}, "x", { get: () => 2, enumerable: true }),
];

Deno.test("plainJsonOf() gives what an update of all fields would store, or nothing", () => {
  const random = seededRandom(BigInt(testSeed));
  let accepted = 0;
  for (const type of types) {
    const schema = z.object({
      a: type,
      b: pick(random, [z.string().default("b"), z.any().optional()]),
    });
    const state = new StateSchema(schema, "row");
    for (const fields of [{}, ...values.map((a) => ({ a })), { a: "a", other: 1 }]) {
      const given = { ...random() < 0.5 && { b: "given" }, ...fields };
      const json = plainJsonOf(schema, given);
      if (json === undefined) continue;
      accepted++;
      const changes = state.changesOf({ a: "old", b: "old" }, {
        a: undefined,
        b: undefined,
        ...given,
      });
      assertEquals(readData(json), defined(changes), json);
    }
  }
  assert(accepted > 40, `only ${accepted} values were plain`);
});

Deno.test("a value that replaces one with a field of newer code is not plain", () => {
  const state = new StateSchema(z.object({ a: z.int(), b: z.int().default(2) }), "row");
  assertEquals(state.plainJsonOf({ a: 1 }, { a: 0, b: 0 }), '{"a":1,"b":2}');
  assertEquals(state.plainJsonOf({ a: 1 }, { a: 0, b: 0, newer: 1 }), undefined);
});
