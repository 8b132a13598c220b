import { assertEquals } from "@std/assert";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import { defineAgent } from "../definitions/define.ts";
import { anything, type Schema } from "../schema/schema.ts";
import { defineWorkflow } from "../workflow/define.ts";
import { keylessIn } from "./keyless.ts";

function faultOf(add: Schema<unknown>): string | undefined {
  const agent = defineAgent({
    type: "cart",
    keyedBy: "cart",
    protocol: { add, ok: z.object({}), price: z.object({}), priced: z.object({}) },
    requests: { add: "ok" },
    asks: { price: "priced" },
    durable: z.object({}),
    on: { add() {}, priced() {} },
  });
  const [first, ...others] = keylessIn(agent);
  assertEquals([first?.type ?? "add", others], ["add", []]);
  return first?.fault;
}

const [keyed, bare] = [z.object({ cart: z.string() }), z.object({ item: z.string() })];
const endless: z.ZodType = z.lazy(() => z.union([keyed, endless]));

const schemas: Record<string, Record<string, Schema<unknown>>> = {
  missing: {
    "zod": bare,
    "zod, strict": z.strictObject({}),
    "zod, refined and transformed": bare.refine(() => true).transform((each) => each),
    "zod, one option of a union": z.union([keyed, bare]),
    "zod, an intersection": z.intersection(bare, z.object({})),
    "zod, lazy": z.lazy(() => bare),
    "zod 3": z3.object({ item: z3.string() }),
    "valibot": v.object({ item: v.string() }),
    "valibot, a pipe": v.pipe(v.object({}), v.check(() => true)),
    "arktype": type({ item: "string" }),
    "arktype, a union": type({ cart: "string" }).or({ item: "string" }),
  },
  unfit: {
    "zod": z.object({ cart: z.object({ id: z.string() }) }),
    "valibot": v.object({ cart: v.array(v.string()) }),
    "arktype": type({ cart: { id: "string" } }),
  },
  none: {
    "zod": keyed,
    "zod, a number": z.object({ cart: z.int() }),
    "zod, an intersection": z.intersection(bare, keyed),
    "zod, a record": z.record(z.string(), z.string()),
    "zod, loose": z.looseObject({}),
    "zod, preprocessed": z.preprocess((each) => each, bare),
    "zod, a union that contains itself": endless,
    "zod 3": z3.object({ cart: z3.string() }),
    "valibot": v.object({ cart: v.string() }),
    "arktype": type({ cart: "string | number" }),
    "any value": anything,
  },
};

for (const [fault, all] of Object.entries(schemas)) {
  Deno.test(`keylessIn() reads the schemas of each library whose fault is ${fault}`, () => {
    for (const [name, schema] of Object.entries(all)) {
      assertEquals(faultOf(schema) ?? "none", fault, name);
    }
  });
}

Deno.test("keylessIn() wants no key in the signals of a workflow", () => {
  const workflow = defineWorkflow({
    type: "expense",
    input: z.null(),
    output: z.null(),
    signals: { decide: bare },
    *run(flow) {
      yield* flow.signal("decide");
      return null;
    },
  });
  assertEquals(keylessIn(workflow), []);
});
