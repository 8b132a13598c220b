import { assert, assertEquals, assertMatch } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { inverted, sortKeyOf, valueOfSortKey } from "./sort_key.ts";

const compare = (a, b) => a < b ? -1 : Number(a > b);

Deno.test("sort keys sort as their values do, in both directions, whatever follows them", () => {
  const unit = fc.constantFrom(...'\0 !"a\\}~\x7f\xe9\uffff', "\ud83d", "\ude00");
  const kinds = [
    fc.string({ unit, maxLength: 3 }),
    fc.double({ noNaN: true, noDefaultInfinity: true }),
    fc.constantFrom(-2, -1.5, -1, -0, 0, 5e-324, 1, 1.5, 2, 2 ** 53),
  ];
  for (const kind of kinds) {
    fc.assert(
      fc.property(kind, kind, (a, b) => {
        const [ofA, ofB] = [sortKeyOf(a), sortKeyOf(b)];
        assertMatch(ofA, /^[!-~]+ $/);
        assert(valueOfSortKey(ofA) === a);
        assertEquals(compare(`${ofA}\uffff`, ofB), compare(a, b) || 1);
        assertEquals(compare(`${inverted(ofA)}\uffff`, inverted(ofB)), compare(b, a) || 1);
      }),
      { seed: 1, numRuns: 1000 },
    );
  }
});

Deno.test("values of different types sort by their types", () => {
  const values = [undefined, null, false, true, -1e300, 1e300, "", "0"];
  const keys = values.map(sortKeyOf);
  assertEquals(keys.map(valueOfSortKey), values);
  assert(keys.every((key, at) => at === 0 || keys[at - 1] < key));
});
