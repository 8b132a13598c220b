import { assert, assertEquals, assertLessOrEqual } from "@std/assert";
import { pick, randomInteger, seededRandom } from "../random.ts";
import { hostOf, leadersOf, placeShards } from "./placement.ts";
import { slow } from "../../tests/rigs/slow.ts";

const boxesOn = (hosts, each = 1) =>
  Array.from({ length: hosts * each }, (_, n) => `10.0.0.${1 + Math.floor(n / each)}:${5000 + n}`);

const loadsOf = (boxes, all) => boxes.map((box) => all.filter((each) => each === box).length);
const spreadOf = (loads) => Math.max(...loads) - Math.min(...loads);

const movesOf = (before, after) =>
  after.flatMap((own, shard) => own.filter((box) => !before[shard].includes(box))).length;

function assertSound(placing, placement) {
  const { name, boxes, copies } = placing;
  const what = JSON.stringify(placing);
  assertEquals(placement.length, placing.into);
  for (const own of placement) {
    assertEquals(new Set(own).intersection(new Set(boxes)).size, copies, what);
    assertEquals(own.length, copies, what);
  }
  assertLessOrEqual(spreadOf(loadsOf(boxes, placement.flat())), 1, what);
  const leaders = leadersOf(name, boxes, placement).map((place, shard) => placement[shard][place]);
  assertLessOrEqual(spreadOf(loadsOf(boxes, leaders)), 1, what);
}

Deno.test("placeShards() spreads replicas and leaders evenly, and each shard over hosts", () => {
  for (const [hosts, each] of [[1, 5], [5, 1], [3, 2], [3, 8], [2, 3], [9, 1], [30, 1]]) {
    for (const into of [1, 6, 7, 30]) {
      for (const copies of [1, 3, 5]) {
        const placing = { name: "orders", boxes: boxesOn(hosts, each), into, copies };
        const placement = placeShards(placing);
        assertSound(placing, placement);
        for (const own of placement) {
          const most = Math.max(...Map.groupBy(own, hostOf).values().map(({ length }) => length));
          assertEquals(most, Math.ceil(copies / hosts));
        }
      }
    }
  }
});

Deno.test("placeShards() keeps a majority off one host, even if the boxes are then uneven", () => {
  const boxes = ["a:1", "a:2", "a:3", "a:4", "b:1", "c:1"];
  const placement = placeShards({ name: "orders", boxes, into: 8, copies: 3 });
  assertEquals(loadsOf(boxes, placement.flat()), [2, 2, 2, 2, 8, 8]);
});

Deno.test("placeShards() gives each shard all boxes in their order, if it has as many copies", () => {
  const boxes = boxesOn(3);
  const placement = placeShards({ name: "orders", boxes, into: 5, copies: 3 });
  assertEquals(placement, Array(5).fill(boxes));
  assertEquals(leadersOf("orders", boxes, placement), [0, 1, 2, 0, 1]);
});

slow.test("placeShards() moves hardly more than the replicas of the box that comes or goes", () => {
  const random = seededRandom(1n);
  let [moved, needed] = [0, 0];
  for (let trial = 0; trial < 40; trial++) {
    const [into, copies] = [randomInteger(random, 6, 40), pick(random, [3, 3, 5])];
    let boxes = boxesOn(copies + 2);
    let placement = placeShards({ name: "orders", boxes, into, copies });
    for (let change = 0; change < 8; change++) {
      const isAdded = boxes.length === copies || random() < 0.55;
      const box = isAdded ? `10.0.1.${change}:5000` : pick(random, boxes);
      boxes = isAdded
        ? boxes.toSpliced(randomInteger(random, 0, boxes.length), 0, box)
        : boxes.filter((each) => each !== box);
      const placing = { name: "orders", boxes, into, copies };
      const next = placeShards(placing, placement);
      assertSound(placing, next);
      const least = isAdded
        ? Math.floor(into * copies / boxes.length)
        : loadsOf([box], placement.flat())[0];
      assertLessOrEqual(movesOf(placement, next), least + 2, JSON.stringify(placing));
      const staysInPlace = (own, shard) =>
        own.every((each, place) => [-1, place].includes(placement[shard].indexOf(each)));
      assert(next.every(staysInPlace));
      assertEquals(placeShards({ ...placing, boxes: boxes.toReversed() }, next), next);
      [moved, needed] = [moved + movesOf(placement, next), needed + least];
      placement = next;
    }
  }
  assertLessOrEqual(moved, 1.02 * needed);
});

Deno.test("placeShards() keeps boxes that have the data, when a shard gets fewer copies", () => {
  const boxes = boxesOn(5);
  const placing = { name: "orders", boxes, into: 10, copies: 3 };
  assertSound(placing, placeShards(placing, Array(10).fill(boxes)));
  const five = placeShards({ ...placing, boxes: boxesOn(9), copies: 5 });
  assertLessOrEqual(movesOf(five, placeShards({ ...placing, boxes: boxesOn(9) }, five)), 1);
});

// The data of a grid lie where this says, so another result would be another stored format.
Deno.test("placeShards() gives the placement that it has always given", () => {
  const shown = (boxes, into) =>
    placeShards({ name: "orders", boxes, into, copies: 3 })
      .map((own) => own.map((box) => boxes.indexOf(box)).join("")).join(" ");
  assertEquals(shown(boxesOn(5), 6), "102 132 124 034 023 034");
  assertEquals(shown(boxesOn(3, 3), 12), "136 138 246 047 056 038 157 258 058 247 246 137");
});
