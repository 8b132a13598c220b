import { assert, assertEquals } from "@std/assert";
import { isFarLongerThan, isFarLongerWithoutStrings } from "./least_length.ts";

Deno.test("isFarLongerThan() is exact for short JSON without escapes", () => {
  for (const value of ["abc", 1, [1, "a", [2]], { a: 1, b: { c: "d" }, e: undefined }]) {
    const { length } = JSON.stringify(value);
    assertEquals([length - 1, length].map((max) => isFarLongerThan(value, max)), [true, false]);
  }
});

Deno.test("isFarLongerThan() ends for values that no walk could finish", () => {
  const cyclic: unknown[] = [];
  cyclic.push(cyclic, cyclic);
  for (const value of [cyclic, Array(2 ** 32 - 1), new Map([[1, cyclic]]), new Set([cyclic])]) {
    assert(isFarLongerThan(value, 10_000) && isFarLongerWithoutStrings(value, 10_000));
  }
});

Deno.test("isFarLongerThan() skips the parts that an earlier value has in the same place", () => {
  const part = { text: "x".repeat(100) };
  const known = { list: [part] };
  assert(!isFarLongerThan({ list: [part, 1] }, 50, known));
  assert(isFarLongerThan({ list: [part, part] }, 50, known));
});
