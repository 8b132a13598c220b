import { assertEquals, assertMatch } from "@std/assert";
import { wideHashOf } from "./wide_hash.ts";

Deno.test("wideHashOf() returns what earlier releases did, whatever the order of fields", () => {
  assertEquals(wideHashOf({ a: [1, "é"], b: null }), "1c7d9my-7al62548p9-b67ld004w0");
  assertEquals(wideHashOf({ b: null, a: [1, "é"] }), "1c7d9my-7al62548p9-b67ld004w0");
});

Deno.test("wideHashOf() tells apart values that look alike, in each group of its result", () => {
  const alike = [null, "null", 1, "1", "", "\0", "a", "a\0", [], {}, [[]], [[], []], [[[]]]];
  const values = [...alike, ...alike.flatMap((a) => alike.map((b) => [a, { b }]))];
  const all = [...values, ...Array.from({ length: 2000 }, (_, n) => `k${n}`)].map(wideHashOf);
  for (const each of all) assertMatch(each, /^\w{7}-\w{10}-\w{10}$/);
  for (const group of [0, 1, 2]) {
    assertEquals(new Set(all.map((each) => each.split("-")[group])).size, all.length);
  }
});
