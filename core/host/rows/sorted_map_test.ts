import { assertEquals } from "@std/assert";
import { fc } from "../../../tests/rigs/fast_check.ts";
import { SortedMap } from "./sorted_map.ts";
import { slow } from "../../../tests/rigs/slow.ts";

Deno.test("SortedMap.keys() lists a range in both directions while blocks split and empty", () => {
  const keyOf = (number) => String(10_000 + number);
  const move = fc.tuple(fc.boolean(), fc.nat(1500), fc.nat(700), fc.nat(2000), fc.nat(2300));
  fc.assert(
    fc.property(fc.array(move, { minLength: 20, maxLength: 20 }), (moves) => {
      const [map, plain] = [new SortedMap(), new Map()];
      for (const [isAdded, first, count, low, high] of moves) {
        for (let number = first; number < first + count; number++) {
          for (const each of [map, plain]) each[isAdded ? "set" : "delete"](keyOf(number), "");
        }
        const [from, below] = [keyOf(low), keyOf(high)];
        const keys = [...plain.keys()].sort().filter((key) => key >= from && key < below);
        assertEquals(map.keys(from, 600, { below }).join(), keys.slice(0, 600).join());
        assertEquals(
          map.keys(from, 600, { below, isDescending: true }).join(),
          keys.reverse().slice(0, 600).join(),
        );
      }
    }),
    { seed: 1, numRuns: 20 },
  );
});

slow.test("SortedMap.keysInRuns() gives each key of a large Map once, while they are deleted", () => {
  const map = new SortedMap();
  for (let number = 40_000; number > 0; number--) map.set(`${number}`, 0);
  for (const key of map.keysInRuns()) assertEquals(map.delete(key), true);
  assertEquals(map.size, 0);
});
