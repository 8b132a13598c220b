import { assert, assertEquals, assertStrictEquals } from "@std/assert";
import { sharingCopy } from "./sharing_copy.ts";

const samples = (): unknown[] => [
  ...[undefined, null, NaN, [], [undefined], [1], [1, [2]], [1, [3]]],
  ...[{}, { a: undefined }, { b: undefined }, { a: {}, b: 1 }, { a: [], b: 1 }],
  ...[new Map(), new Map([[1, undefined]]), new Map([[2, undefined]]), new Map([[1, [1]]])],
  ...[new Set(), new Set([{}]), new Date(1), new Date(2), Uint8Array.of(1), Uint8Array.of(2)],
];

Deno.test("sharingCopy() equals its value, and is the earlier copy only if that does too", () => {
  for (const [index, value] of samples().entries()) {
    const earlier = samples();
    const copies = earlier.map((each) => sharingCopy(value, each));
    for (const copy of copies) assertEquals(copy, value);
    assertStrictEquals(copies[index], earlier[index]);
    assertEquals(earlier, samples());
    if (value instanceof Object) assert(!copies.includes(value));
  }
});

Deno.test("sharingCopy() shares unchanged parts, and ends at a circular reference", () => {
  const state = { log: [{ term: 1 }], self: {} };
  state.self = state;
  const first = sharingCopy(state, undefined);
  state.log.push({ term: 2 });
  const second = sharingCopy(state, first);
  assertEquals([first.log.length, second.log.length], [1, 2]);
  assertStrictEquals(second.log[0], first.log[0]);
});

Deno.test("sharingCopy() holds no object of its value, whichever fields have changed", () => {
  const earlier = { a: [1], b: [2], c: [3] };
  for (const value of [{ a: [1], b: [9], c: [3] }, { c: [3], a: [1] }, { d: [4], a: [1] }]) {
    const copy = sharingCopy(value, earlier);
    assertEquals(Object.entries(copy), Object.entries(value));
    assertStrictEquals(copy.a, earlier.a);
    for (const key in value) assert(copy[key] !== value[key], key);
  }
});
