import { assert, assertEquals, assertLess, assertThrows } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { finish } from "./capture.ts";
import { copyData, dataDepthMax, decodeData, encodeData } from "./data.ts";
import { copiesOf, type DataReader, newDataReader, readOn } from "./reader.ts";
import { copyInSlices } from "./copy.ts";
import { slow } from "../../tests/rigs/slow.ts";

const texts = fc.string({ unit: fc.constantFrom(...'"\\,:[]{}$a'), maxLength: 5 });
const names = fc.oneof(texts, fc.constantFrom("$map", "$object", "$bytes"));

const { data } = fc.letrec((tie) => {
  const items = fc.array(tie("data"), { maxLength: 4 });
  const pairs = (keys: fc.Arbitrary<unknown>) =>
    fc.array(fc.tuple(keys, tie("data")), { maxLength: 4 });
  return {
    data: fc.oneof(
      { maxDepth: 4 },
      fc.oneof(texts, fc.integer(), fc.bigInt(), fc.constantFrom(null, undefined, true)),
      fc.uint8Array({ maxLength: 4 }),
      items,
      items.map((items) => new Set(items)),
      pairs(tie("data")).map((pairs) => new Map(pairs)),
      pairs(names).map((pairs) => Object.fromEntries(pairs)),
    ),
  };
});

/** Reads a text in pieces of `size`. `between` may replace the reader after each. */
function read(text: string, size: number, between = (reader: DataReader) => reader) {
  let reader = newDataReader(2);
  for (let at = 0; at < text.length; at += size) {
    readOn(reader, text.slice(at, at + size), at + size >= text.length);
    reader = between(reader);
  }
  return copiesOf(reader);
}

function* objectsIn(value: unknown): Generator<object> {
  if (typeof value !== "object" || value === null) return;
  yield value;
  const parts = value instanceof Map
    ? [...value].flat()
    : value instanceof Set
    ? value
    : Object.values(value);
  for (const part of parts) yield* objectsIn(part);
}

/** Asserts that both values have this text, and that a change to one cannot reach the other. */
function assertTwins([one, other]: readonly unknown[], text: string): void {
  assertEquals([encodeData(one), encodeData(other)], [text, text]);
  assert(new Set(objectsIn(one)).isDisjointFrom(new Set(objectsIn(other))));
}

slow.test("readOn() makes two copies of any data, wherever the pieces end", () => {
  const property = fc.property(data, fc.integer({ min: 1, max: 40 }), (value, size) => {
    const text = encodeData(value);
    assertTwins(read(text, size), text);
    // As if the box had started again from a snapshot after each piece.
    assertTwins(read(text, size, copyData), text);
  });
  fc.assert(property, { numRuns: 500 });
});

Deno.test("readOn() leaves little for later, however large a collection is and however deep it lies", () => {
  const numbers = Array.from({ length: 2000 }, (_, index) => index);
  const text = encodeData({
    deep: new Map([["key", [{ $odd: new Map(numbers.map((n) => [`k${n}`, { n }])) }]]]),
    ...{ numbers, set: new Set(numbers), bytes: Uint8Array.from(numbers) },
    object: Object.fromEntries(numbers.map((n) => [`k${n}`, n])),
  });
  const copies = read(text, 100, (reader) => {
    assertLess(reader.rest.length, 30);
    return reader;
  });
  assertTwins(copies, text);
});

Deno.test("readOn() leaves little for later below a key of any length", () => {
  const text = encodeData({ ["k".repeat(2000)]: Array.from({ length: 5000 }, () => 1) });
  const copies = read(text, 100, (reader) => (assertLess(reader.rest.length, 2100), reader));
  assertTwins(copies, text);
});

Deno.test("readOn() reads the deepest data that encodeData() writes", () => {
  const wrappers = [(part: unknown) => [part], (part: unknown) => new Map([[1, part]])];
  for (const wrap of wrappers) {
    const text = encodeData(Array.from({ length: dataDepthMax }).reduce(wrap, 0));
    for (const size of [1, 7, text.length]) assertTwins(read(text, size), text);
  }
});

Deno.test("copiesOf() refuses what decodeData() refuses", () => {
  const malformed = [
    "[1,2",
    '{"a":[1,2}',
    "[1][2]",
    "1,2",
    "[1,x,2]",
    '{"a"x[1,2]}',
    '[[],{"$object":null,"same":[3]}]',
    "]",
  ];
  for (const text of malformed) {
    assertThrows(() => decodeData(text), SyntaxError);
    for (const size of [1, 3, 100]) assertThrows(() => read(text, size), SyntaxError);
  }
});

Deno.test("copyInSlices() makes a copy that shares nothing, and pauses within a large collection", () => {
  const padding = Array.from({ length: 100 }, (_, index) => index);
  fc.assert(fc.property(data, (small) => {
    const value = { $a: new Map([[[small], new Set([[small, padding]])]]), small };
    assertTwins([value, finish(copyInSlices(value))], encodeData(value));
  }));
  const large = { entries: new Map(Array.from({ length: 30_000 }, (_, key) => [key, "value"])) };
  const bushy = Array.from({ length: 90 }, () => Array.from({ length: 90 }, () => [1, 2, 3]));
  for (const value of [large, bushy]) assertLess(50, [...copyInSlices(value)].length);
});

Deno.test("copyInSlices() refuses a cycle that it cannot keep", () => {
  const ring: unknown[] = [];
  ring.push(ring);
  assertThrows(() => finish(copyInSlices(ring)), RangeError, "nested deeper");
});

Deno.test("copyInSlices() keeps a subclass and a getter, as a replay of the records does", () => {
  class Tally extends Map {}
  const row = {
    n: 1,
    get twice() {
      return 2 * this.n;
    },
  };
  const copy = finish(copyInSlices({ tally: new Tally([["a", 1]]), row }));
  copy.row.n = 4;
  assertEquals([copy.tally instanceof Tally, copy.tally.get("a"), copy.row.twice], [true, 1, 8]);
});
