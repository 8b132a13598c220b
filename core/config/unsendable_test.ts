import { assertEquals } from "@std/assert";
import { toStandardJsonSchema } from "@valibot/to-json-schema";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import { noFields, type Schema, toJsonSchema } from "../schema/schema.ts";
import { defineWorkflow } from "../workflow/define.ts";
import { unsendableIn } from "./unsendable.ts";

const foundIn = (m: Schema<unknown>): string[] =>
  unsendableIn({ type: "a", doc: "", attrs: noFields, protocol: { m } })
    .map(({ path, kind, isOptional }) =>
      `${path.slice("protocol.m.".length)}${isOptional ? "?" : ""} ${kind}`
    );

const zodOf = (zod: typeof z): Schema<unknown> =>
  zod.object({
    a: zod.array(zod.object({ at: zod.date() })),
    b: zod.tuple([zod.bigint()]),
    c: zod.map(zod.string(), zod.string()).optional(),
    d: zod.union([zod.date(), zod.string()]),
    e: zod.coerce.date(),
  });

const valibot = v.object({
  a: v.array(v.object({ at: v.date() })),
  b: v.tuple([v.bigint()]),
  c: v.optional(v.map(v.string(), v.string())),
  d: v.union([v.date(), v.string()]),
  e: v.pipe(v.string(), v.toDate(), v.date()),
});

const described = {
  zod: zodOf(z),
  "valibot with JSON Schema": toStandardJsonSchema(valibot),
  arktype: type({
    a: type({ at: "Date" }).array(),
    b: ["bigint"],
    "c?": "Map",
    d: "Date | string",
    e: "string.date.parse",
  }),
};

for (
  const [name, schema] of Object.entries({ ...described, valibot, "zod 3": zodOf(z3 as never) })
) {
  Deno.test(`unsendableIn() names the parts that no JSON fits: ${name}`, () => {
    assertEquals(foundIn(schema), ["a[].at Date", "b[0] bigint", "c? Map"]);
  });
}

Deno.test("toJsonSchema() keeps all fields beside one that cannot be sent", () => {
  for (const schema of Object.values(described)) {
    assertEquals(Object.keys(toJsonSchema(schema)?.properties ?? {}).sort(), [..."abcde"]);
  }
});

Deno.test("unsendableIn() follows recursion and unions, and accepts conversions", () => {
  const tree: z.ZodType = z.lazy(() =>
    z.object({
      parts: z.array(tree),
      bytes: z.instanceof(Uint8Array),
      event: z.union([z.object({ at: z.date() }), z.object({ id: z.int() })]),
      before: z.preprocess((text) => new Date(String(text)), z.date()),
      after: z.string().transform(BigInt).pipe(z.bigint()),
    })
  );
  assertEquals(foundIn(tree), ["bytes Uint8Array", "event.at? Date"]);
});

Deno.test("unsendableIn() sees the schemas of a workflow", () => {
  const at = z.object({ at: z.date() });
  const job = defineWorkflow({
    type: "job",
    input: at,
    output: at,
    signals: { go: at },
    activities: { call: { input: at, output: at } },
    run: (flow) => flow.signal("go"),
  });
  assertEquals(unsendableIn(job).map(({ path }) => path), [
    "input.at",
    "output.at",
    "signals.go.at",
    "activities.call.input.at",
    "activities.call.output.at",
  ]);
});
