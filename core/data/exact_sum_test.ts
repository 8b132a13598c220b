import { assertEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { exactOf, exactSumOf, formatSum, readSum } from "./exact_sum.ts";

const number = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.integer().map((cents) => cents / 100),
  fc.constantFrom(1, -1, 2 ** 53, 2 ** -53, 2 ** -1022, Number.MIN_VALUE, 2 ** 970),
  fc.constantFrom(Number.MAX_VALUE, -Number.MAX_VALUE),
);

Deno.test("a sum equals Math.sumPrecise, however its numbers are split into parts", () => {
  fc.assert(
    fc.property(fc.array(fc.array(number, { maxLength: 4 }), { maxLength: 4 }), (parts) => {
      const sent = parts.map((part) => JSON.parse(JSON.stringify(formatSum(exactSumOf(part)))));
      const expected = Math.sumPrecise(parts.flat()) + 0;
      const { sum } = formatSum(sent.reduce((sum, part) => sum + readSum(part), 0n));
      assertEquals(sum, Number.isFinite(expected) ? expected : null);
    }),
    { numRuns: 5000 },
  );
});

Deno.test("no numbers cancel an infinity", () => {
  for (const other of [-Infinity, -Number.MAX_VALUE]) {
    assertEquals(formatSum(exactSumOf([Infinity, other])).sum, null);
  }
});

Deno.test("readSum() takes the rounded sum of release 0.7.0, also beside an earlier exact one", () => {
  assertEquals([readSum({}), readSum({ sum: 0.1 })], [0n, exactOf(0.1)]);
  assertEquals(readSum({ ...formatSum(exactOf(0.1)), sum: 2.1 }), exactOf(2.1));
});
