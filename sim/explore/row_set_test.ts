import { assertEquals } from "@std/assert";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { hashOf, RowSet } from "./row_set.ts";

Deno.test("RowSet agrees with a Set of texts while it grows, and keeps the order", () => {
  const random = seededRandom(1n);
  const rows = new RowSet(3);
  const texts = new Set();
  const row = new Int32Array(3);
  for (let count = 0; count < 20_000; count++) {
    row.set([0, 1, 2].map(() => randomInteger(random, -10, 10)));
    assertEquals(rows.add(row), !texts.has(row.join()));
    texts.add(row.join());
  }
  const read = Array.from({ length: rows.size }, (_, number) => {
    rows.read(number, row);
    return row.join();
  });
  assertEquals(read, [...texts]);
});

Deno.test("RowSet tells rows with the same hash apart", () => {
  const rowOf = (first: number) => Int32Array.of(first, hashOf(Int32Array.of(first)));
  const [a, b] = [rowOf(1), rowOf(2)];
  assertEquals(hashOf(a), hashOf(b));
  const rows = new RowSet(2);
  assertEquals([a, b, a, b].map((row) => rows.add(row)), [true, true, false, false]);
});
