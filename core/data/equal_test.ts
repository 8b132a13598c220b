import { assertEquals } from "@std/assert";
import { isEqual } from "./equal.ts";

class Money {
  cents = 1;
}

Deno.test("isEqual() compares the content of all kinds of data", () => {
  const cases: [unknown, unknown, boolean][] = [
    [{ a: 1, b: [NaN] }, { b: [NaN], a: 1 }, true],
    [[undefined], [], false],
    [[], {}, false],
    [Object.create(null), {}, true],
    [new Map([[1, { a: 1 }]]), new Map([[1, { a: 1 }]]), true],
    [new Set([1, 2]), new Set([2, 1]), false],
    [new Set(), new Map(), false],
    [new Date(1), new Date(2), false],
    [new Date(NaN), new Date(NaN), true],
    [Uint8Array.of(1), Uint8Array.of(1), true],
    [Uint8Array.of(1), [1], false],
    [new Money(), new Money(), true],
    [{ cents: 1 }, new Money(), false],
  ];
  for (const [at, [one, other, wanted]] of cases.entries()) {
    assertEquals([isEqual(one, other), isEqual(other, one)], [wanted, wanted], `case ${at}`);
  }
  assertEquals(isEqual([{ cents: 1 }], [new Money()], { ignoresClasses: true }), true);
});

Deno.test("isEqual() takes an undefined field for a missing one, unless it is to count it", () => {
  for (const [one, other] of [[{ a: undefined }, {}], [{}, { a: undefined }]]) {
    assertEquals(isEqual([one], [other]), true);
    assertEquals(isEqual([one], [other], { countsUndefined: true }), false);
  }
});
