import { assert, assertEquals } from "@std/assert";
import { seededRandom } from "../../../core/random.ts";
import { nearby, respelled } from "./variants.ts";

const random = seededRandom(1n);
const drawAll = (draw: () => unknown) => new Set(Array.from({ length: 500 }, draw));

Deno.test("respelled() varies case, space and Unicode form, as far as the rule allows", () => {
  const supply = { random, spellingShare: 1, keyFields: new Set() };
  const spellingsOf = (text: string, rule = {}) =>
    drawAll(() => respelled({ name: "title", type: "string", rule }, text, supply));
  assertEquals(spellingsOf("zoë"), new Set(["ZOË", "Zoë", " zoë", "zoë ", "zoe\u0308"]));
  assertEquals(spellingsOf("zoë", { maxLength: 3 }), new Set(["ZOË", "Zoë"]));
  assertEquals(spellingsOf("ann", { pattern: "^[a-z]+$" }), new Set(["ann"]));
  assertEquals(spellingsOf("2025-06-02"), new Set(["2025-06-02"]));
});

Deno.test("nearby() lands on and beside a number, a sum and a difference, within the rule", () => {
  const field = { name: "cents", type: "integer", rule: { multipleOf: 5, maximum: 130 } } as const;
  const all = drawAll(() => nearby(field, 100, [100, 30, "ann"], random));
  assert(all.isSupersetOf(new Set([95, 100, 105, 65, 70, 75, 125, 130])));
  assert(!all.has(135));
});
