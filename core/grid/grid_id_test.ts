import { assert, assertEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { isSameGrid, joinIds, readGridId } from "./grid_id.ts";

Deno.test("joinIds(): boxes that meet in any order end with the earliest id, and never lose each other", () => {
  const pairs = [0, 1, 2, 3].flatMap((a) => [0, 1, 2, 3].flatMap((b) => a < b ? [[a, b]] : []));
  const times = fc.array(fc.nat(2), { minLength: 4, maxLength: 4 });
  const orders = fc.shuffledSubarray(pairs, { minLength: pairs.length });
  fc.assert(fc.property(times, orders, (times, order) => {
    const ids = times.map((foundedAt, box) => ({ id: `${box}`, foundedAt, aliases: [] }));
    for (const [index, [a, b]] of order.entries()) {
      [ids[a], ids[b]] = [joinIds(ids[a], ids[b]), joinIds(ids[b], ids[a])];
      assert(order.slice(0, index + 1).every(([a, b]) => isSameGrid(ids[a], ids[b])));
    }
    assertEquals(
      new Set(ids.map(({ id }) => id)),
      new Set([`${times.indexOf(Math.min(...times))}`]),
    );
  }));
});

Deno.test("isSameGrid() is false for boxes that have never met", () => {
  const of = (id, ...aliases) => ({ id, foundedAt: 1, aliases });
  assertEquals(isSameGrid(of("a", "b"), of("c", "d")), false);
});

Deno.test("readGridId() finds no id in a hello without one", () => {
  assertEquals([undefined, { id: 1 }, { id: "a" }].map(readGridId), Array(3).fill(undefined));
});
