import { assert, assertEquals } from "@std/assert";
import { type Data, encodeData } from "./data.ts";
import { isComplete, nextSlice, sliceData } from "./slices.ts";
import { type Random, randomInteger, seededRandom } from "../random.ts";
import { slow } from "../../tests/rigs/slow.ts";

function slicesOf(data: Data, length: number): string[] {
  const slices = sliceData(data);
  const texts: string[] = [];
  while (!isComplete(slices)) texts.push(nextSlice(slices, length));
  return texts;
}

/** Data of any kind, some of it in collections that are too large to be written in one go. */
function drawData(random: Random, depth: number): Data {
  const isLarge = depth > 0 && random() < 0.3 / depth;
  const count = isLarge ? randomInteger(random, 90, 200) : randomInteger(random, 0, 4);
  const items = (): Data[] => {
    return Array.from({ length: depth === 0 ? 0 : count }, () => drawData(random, depth - 1));
  };
  const key = (index: number) => `${["", "$", "$map", '"'][randomInteger(random, 0, 3)]}${index}`;
  const kinds: (() => Data)[] = [
    () => null,
    () => undefined,
    () => random() < 0.5,
    () => -0,
    () => randomInteger(random, -5, 5) / 4,
    () => 2n ** 70n,
    () => '"\\\n\ud800 $',
    () => Uint8Array.of(1, 255),
    items,
    () => new Set(items()),
    () => new Map(items().map((item, index) => [index % 2 === 0 ? index : key(index), item])),
    () => Object.fromEntries(items().map((item, index) => [key(index), item])),
  ];
  const kind = kinds[randomInteger(random, depth === 0 ? 0 : 7, depth === 0 ? 7 : 11)];
  return kind?.();
}

slow.test("nextSlice() returns, slice by slice, what encodeData() does", () => {
  const random = seededRandom(1n);
  let sliced = 0;
  for (let run = 0; run < 300; run++) {
    const data = drawData(random, 2);
    const length = randomInteger(random, 1, 300);
    const texts = slicesOf(data, length);
    assertEquals(texts.join(""), encodeData(data));
    assert(texts.slice(0, -1).every((text) => text.length >= length));
    if (texts.length > 1) sliced++;
  }
  assert(sliced > 30, `${sliced} values came in more than one slice`);
});

Deno.test("nextSlice() writes little more than it is asked for", () => {
  const entries = Array.from({ length: 5000 }, (_, index) => [`key${index}`, { value: index }]);
  for (const data of [new Map(entries as [string, Data][]), { deep: [{ a: entries }] }]) {
    const texts = slicesOf(data as Data, 1000);
    assert(texts.every((text) => text.length < 1100));
  }
});
