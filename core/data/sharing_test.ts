// Every way to write or copy a state gives what structuredClone() gives.

import {
  assert,
  assertEquals,
  assertInstanceOf,
  assertLess,
  assertStrictEquals,
  assertThrows,
} from "@std/assert";
import { Capture, finish } from "./capture.ts";
import { copyData, decodeData, encodeData } from "./data.ts";
import { copyInSlices } from "./copy.ts";
import { copiesOf, newDataReader, readOn, readPieces } from "./reader.ts";
import { keepShared } from "./sharing.ts";
import { isComplete, nextSlice, sliceData } from "./slices.ts";
import { digestOf } from "./digest.ts";
import { type Random, randomInteger, seededRandom } from "../random.ts";
import { slow, verySlow } from "../../tests/rigs/slow.ts";
import { searchSize } from "../../tests/rigs/search_size.ts";

const pick = <T>(random: Random, all: readonly T[]) =>
  all[randomInteger(random, 0, all.length - 1)] as T;

/** A state with every kind of value, in which many objects are held twice, some within themselves. */
function drawState(random: Random): object {
  const made: object[] = [];
  const draw = (depth: number): unknown => {
    if (made.length > 0 && random() < 0.15) return pick(random, made);
    if (depth === 0 || random() < 0.2) {
      const simple = [1, "a", NaN, Infinity, -Infinity, undefined, null, 2n];
      const value = pick<unknown>(random, [
        ...simple,
        new Date(-5),
        new Date(NaN),
        Uint8Array.of(1),
      ]);
      if (value instanceof Object) made.push(value);
      return value;
    }
    const into = pick<object>(random, [[], {}, new Map(), new Set()]);
    made.push(into);
    const isLarge = depth === 2 && random() < 0.1;
    for (let n = isLarge ? 300 : randomInteger(random, 0, 4); n > 0; n--) {
      const key = random() < 0.1 ? pick(random, ["__proto__", "$map", "7"]) : `k${n}`;
      if (Array.isArray(into)) into.push(draw(depth - 1));
      else if (into instanceof Set) into.add(draw(depth - 1));
      else if (into instanceof Map) into.set(random() < 0.2 ? draw(0) : key, draw(depth - 1));
      else {
        const field = { writable: true, enumerable: true, configurable: true };
        Object.defineProperty(into, key, { ...field, value: draw(depth - 1) });
      }
    }
    return into;
  };
  return keepShared({ first: draw(3), second: draw(3), third: draw(2) });
}

/** All that a program can see of a value, with the identity of its objects. */
function described(value: unknown, seen = new Map<object, number>()): string {
  if (typeof value !== "object" || value === null) return `${typeof value} ${value}`;
  if (seen.has(value)) return `#${seen.get(value)}`;
  seen.set(value, seen.size);
  const parts = value instanceof Map
    ? [...value].flat()
    : value instanceof Set
    ? [...value]
    : value instanceof Date
    ? [value.getTime()]
    : Object.entries(value).flat();
  const kind = Object.getPrototypeOf(value).constructor.name;
  return `${kind}(${parts.map((part) => described(part, seen))})`;
}

function slicesOf(data: unknown, length: number): string[] {
  const slices = sliceData(data);
  const texts: string[] = [];
  while (!isComplete(slices)) texts.push(nextSlice(slices, length));
  return texts;
}

verySlow.test("each copy of a state is like that of structuredClone(), and so is a copy of the copy", () => {
  const random = seededRandom(1n);
  for (let run = 0; run < searchSize(50, 200); run++) {
    // As in the checkpoint of a replica.
    const whole = { before: [{}], state: drawState(random), after: new Map([[1, {}]]) };
    const wanted = described(structuredClone(whole));
    const text = encodeData(whole);
    const slices = slicesOf(whole, randomInteger(random, 1, 3000));
    assertEquals(slices.join(""), text);
    let reader = newDataReader(2);
    for (const [index, slice] of slices.entries()) {
      readOn(reader, slice, index === slices.length - 1);
      // The box starts again from a snapshot.
      if (random() < 3 / slices.length) reader = decodeData(encodeData(reader)) as never;
    }
    const copies = [
      decodeData(text),
      copyData(whole),
      finish(copyInSlices(whole)),
      finish(readPieces([...new Capture(whole)])),
      ...copiesOf(reader),
    ];
    for (const copy of copies) {
      assertEquals(described(copy), wanted, `run ${run}`);
      assertEquals(encodeData(copy), text);
      assertEquals([...new Capture(copy, { entriesMin: 1, length: 9 })].join(""), text);
    }
  }
});

/** Changes an object that it finds on a random way from the root. */
function change(state: object, random: Random): void {
  let at = state;
  for (let steps = randomInteger(random, 0, 5); steps > 0; steps--) {
    const key = at instanceof Map ? pick(random, [...at.keys()]) : undefined;
    const next = at instanceof Map
      ? random() < 0.8 ? at.get(key) : key
      : pick(random, at instanceof Set ? [...at] : Object.values(at));
    if (next instanceof Object) at = next;
  }
  const value = random() < 0.5 ? { fresh: at } : 5;
  if (at instanceof Date) at.setTime(9);
  else if (at instanceof Uint8Array) at.fill(9);
  else if (at instanceof Set) at.add(value);
  else if (Array.isArray(at)) at.unshift(value);
  else if (!(at instanceof Map)) Object.assign(at, { k1: value });
  else if (random() < 0.5) at.delete(pick(random, [...at.keys()]));
  else at.set("k2", value);
}

slow.test("Capture writes shared objects as they were, by whichever way they are changed", () => {
  const random = seededRandom(2n);
  for (let run = 0; run < 500; run++) {
    const state = drawState(random);
    const wanted = encodeData(state);
    const capture = new Capture(state, { entriesMin: pick(random, [1, 3, 256]), length: 20 });
    change(state, random);
    let text = "";
    for (const piece of capture) {
      text += piece;
      change(state, random);
    }
    assertEquals(text, wanted, `run ${run}`);
  }
});

slow.test("Capture cuts a state that may share objects into short pieces, and then frees its Maps", () => {
  const accounts = Array.from({ length: 20_000 }, (_, number) => ({ number }));
  const [byNumber, byName] = [
    new Map(accounts.entries()),
    new Map(accounts.map((a) => [`n${a.number}`, a])),
  ];
  const state = keepShared({ indexes: [byNumber, new Map([["name", byName]])], accounts });
  const pieces = [...new Capture(state, { entriesMin: 256, length: 1000 })];
  for (const piece of pieces) assertLess(piece.length, 1100);
  assertEquals(Object.getPrototypeOf(byName), Map.prototype);
  assertEquals(described(finish(readPieces(pieces))), described(state));
});

Deno.test("a tree has the same text whether or not it may share, and other data is written as a tree", () => {
  const part = { a: [1] };
  assertEquals(encodeData(keepShared({ part })), '{"part":{"a":[1]}}');
  assertEquals(encodeData([part, part]), '[{"a":[1]},{"a":[1]}]');
  assertEquals(encodeData(keepShared([part, part])), '[{"a":[1]},{"$object":null,"same":[2]}]');
  for (const back of [0, 2]) {
    assertThrows(
      () => decodeData(`[{"$object":null,"same":[${back}]}]`),
      SyntaxError,
      "leads nowhere",
    );
  }
});

Deno.test("a copy within the process keeps functions and class instances, which no text can hold", () => {
  class Purse {
    coins = [new Date(1)];
    *[Symbol.iterator]() {
      yield* this.coins;
    }
  }
  const purse = new Purse();
  const state = keepShared({ purse, all: new Set([purse]), round: Math.round, pattern: /a/g });
  const copy = finish(copyInSlices(state)) as typeof state;
  assertInstanceOf(copy.purse, Purse);
  assert(copy.purse !== purse && copy.purse.coins !== purse.coins && copy.all.has(copy.purse));
  assertEquals([[...copy.purse], copy.pattern], [[new Date(1)], /a/g]);
  assertStrictEquals(copy.round, Math.round);
  assertThrows(() => slicesOf(state, 10), TypeError, "a Purse");
  assertThrows(() => [...new Capture(state)], TypeError, "a Purse");
});

Deno.test("digestOf() ends on a cycle of Sets", () => {
  const all = new Set<object>();
  all.add({ all }).add({ all });
  assertEquals(digestOf(all), 0);
});
