// The readers, through their three uses: the type of a state, unknown fields, and values that cannot be sent.

import { assertEquals, assertThrows } from "@std/assert";
import { type } from "arktype";
import { z } from "zod";
import { z as z3 } from "zod/v3";
import { unsendableIn } from "../config/unsendable.ts";
import { dropUnknown } from "./fields/unknown.ts";
import { noFields, type Schema } from "./schema.ts";
import { differencesOf } from "./state/differences.ts";
import { typeOf } from "./state/type_of.ts";
import { StateSchema } from "./updates/state_schema.ts";
import { slow } from "../../tests/rigs/slow.ts";

const counter = z.object({ n: z.int().default(0) });

const laterVersions: Record<string, readonly object[]> = {
  zod: [
    {},
    { _zod: {} },
    { _zod: { def: { type: "struct" } } },
    { _zod: { def: { type: "readonly" } } },
    { _def: { typeName: "ZodObject", shape: {} } },
  ],
  valibot: [{}, { kind: "schema", type: "object" }, { kind: "schema", pipe: [{}, {}] }],
  arktype: [{}, { kind: "intersection", inner: { structure: {} } }, { kind: "morph", inner: {} }],
};

for (const [vendor, versions] of Object.entries(laterVersions)) {
  Deno.test(`a version of ${vendor} with other internals validates and drops fields`, () => {
    for (const internals of versions) {
      const schema: Schema<unknown> = {
        ...internals,
        "~standard": { ...counter["~standard"], vendor },
      };
      const state = new StateSchema(schema);
      assertEquals(state.changesOf(state.defaults, { n: 1 }), { n: 1 });
      assertThrows(() => state.changesOf(state.defaults, { n: "1" }), TypeError, "durable.n");
      assertEquals(dropUnknown(schema, { n: 1, role: "admin" }), { n: 1 });
      assertEquals(unsendableIn({ type: "a", doc: "", attrs: noFields, protocol: { schema } }), []);
    }
  });
}

Deno.test("dropUnknown() reads a morph of arktype 3, whose first step is its input", () => {
  const input = type({ n: "number" });
  const morph = {
    "~standard": input["~standard"],
    kind: "morph",
    inner: { morphs: [input, String] },
  };
  assertEquals(dropUnknown(morph, { n: 1, role: "admin" }), { n: 1 });
});

Deno.test("dropUnknown() reads zod 3, also for an invalid value", () => {
  const list = z3.array(z3.object({ n: z3.number() }).transform(({ n }) => n));
  assertEquals(dropUnknown(list, [{ n: "1", role: "admin" }]), [{ n: "1" }]);
});

slow.test("typeOf() ends for getters that make a new schema each time", () => {
  const tree = (): z.ZodType =>
    z.object({
      get left() {
        return tree().optional();
      },
      get right() {
        return tree().optional();
      },
    });
  const found = differencesOf(typeOf(tree()), { right: { left: 1 } });
  assertEquals(found.map(({ path }) => path), ["right.left"]);
});
