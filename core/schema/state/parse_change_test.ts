import { assert, assertEquals } from "@std/assert";
import { type } from "arktype";
import * as v from "valibot";
import { z } from "zod";
import type { Schema } from "../schema.ts";
import { differencesOf } from "./differences.ts";
import { parseChange } from "./parse_change.ts";
import { typeOf } from "./type_of.ts";

const orMissing = (text: string): string | undefined => text || undefined;

Deno.test("parseChange() takes what a transform gives for only some inputs, and it loads again", () => {
  const cases: [Schema<unknown>, given: unknown, wanted: unknown][] = [
    [z.object({ a: z.string().transform((text) => orMissing(text)) }), { a: "" }, { a: undefined }],
    [z.number().transform((count) => count > 9 ? "many" : count), 10, "many"],
    [z.enum(["a", "b-c"]).transform((name) => name.replace("-", "_")), "b-c", "b_c"],
    [z.array(z.string()).transform((all) => all.slice(1).map(Number)), ["1", "2"], [2]],
    [v.pipe(v.array(v.string()), v.mapItems((text) => text === "x" ? 0 : text)), ["x"], [0]],
  ];
  for (const [schema, given, value] of cases) {
    assertEquals(parseChange(typeOf(schema), given, undefined), { ok: true, value });
    assertEquals(differencesOf(typeOf(schema), value), []);
  }
});

Deno.test("differencesOf() sees the elements of a list that a transform filters", () => {
  const list = z.array(z.object({ n: z.int() })).transform((all) =>
    all.filter(({ n }) => n > 5 && n < 9)
  );
  assertEquals(differencesOf(typeOf(list), [{ n: "6" }]).map(({ path }) => path), ["[].n"]);
});

Deno.test("parseChange() chooses among options of one type as the library does", () => {
  const short = z.object({ a: z.string().max(1), n: z.int().default(1) });
  const union = typeOf(short.or(z.object({ a: z.string() })));
  assertEquals(parseChange(union, { a: "s" }, { a: "long" }), {
    ok: true,
    value: { a: "s", n: 1 },
  });
});

Deno.test("parseChange() refuses a new value that only the whole schema objects to", () => {
  const exclusive = z.xor([z.object({ a: z.int() }), z.object({ a: z.int().min(5) })]);
  assert(!parseChange(typeOf(exclusive), { a: 7 }, { a: 1 }).ok);
  const patterned = type({ a: "number", "[/^x/]": "string" });
  assert(!parseChange(typeOf(patterned), { a: 1, x: 5 }, { a: 1 }).ok);
});

Deno.test("parseChange() reads a stored element no more often in a deep field", () => {
  const readsAt = (depth: number): number => {
    let reads = 0;
    const old = new Proxy({ n: 2 }, {
      get: (target, name) => (reads++, Reflect.get(target, name)),
    });
    let schema: z.ZodType = z.array(z.object({ n: z.int().default(1) }));
    let [stored, given]: unknown[] = [[old], [old, {}]];
    for (let level = 0; level < depth; level++) {
      [schema, stored, given] = [z.object({ a: schema }), { a: stored }, { a: given }];
    }
    assert(parseChange(typeOf(schema), given, stored).ok);
    return reads;
  };
  assertEquals(readsAt(5), readsAt(1));
});

Deno.test("parseChange() transforms an element that has gained an undefined field, at any position", () => {
  const element = z.object({ a: z.int(), b: z.int().optional() });
  const list = typeOf(z.array(element.transform(({ a }) => ({ a: a * 2 }))));
  const changed = { a: 2, b: undefined };
  const cases = [
    [[changed], [{ a: 2 }], [{ a: 4 }]],
    [[changed, { a: 5 }], [{ a: 2 }, { a: 5 }], [{ a: 4 }, { a: 5 }]],
    [[{ a: 5 }, changed], [{ a: 2 }, { a: 5 }], [{ a: 5 }, { a: 4 }]],
  ];
  for (const [given, stored, value] of cases) {
    assertEquals(parseChange(list, given, stored), { ok: true, value });
  }
});
