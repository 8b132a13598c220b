import { assert, assertEquals } from "@std/assert";
import { z } from "zod";
import { differencesOf } from "./differences.ts";
import { quickFitOf } from "./quick_fit.ts";
import { typeOf } from "./type_of.ts";
import { slow } from "../../../tests/rigs/slow.ts";

slow.test("quickFitOf() passes no value with a difference, and each other one that is in order", () => {
  const type = typeOf(z.object({
    a: z.string().optional(),
    b: z.array(z.object({ n: z.int().default(1) })),
    c: z.enum(["x"]).default("x"),
    d: z.boolean().optional(),
  }));
  const values = [null, "x", "y", true, [], [{}], [{ n: 2 }], [{ n: "2" }]];
  const all = [..."abcd"].reduce(
    (objects, name) =>
      objects.flatMap((each) => [each, ...values.map((value) => ({ ...each, [name]: value }))]),
    [{}],
  );
  const fits = quickFitOf(type);
  assertEquals(all.filter(fits).length, 12);
  for (const object of all) {
    const isSound = differencesOf(type, object).length === 0;
    assertEquals(fits(object), isSound);
    assert(isSound || !fits(Object.fromEntries(Object.entries(object).reverse())));
  }
});
