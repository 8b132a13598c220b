import { assert, assertEquals, assertThrows } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { Capture, finish, slicingDefault } from "./capture.ts";
import { copyData, decodeData, encodeData } from "./data.ts";
import { readPieces } from "./reader.ts";
import { slow } from "../../tests/rigs/slow.ts";

const fine = { entriesMin: 1, length: 1 };

function textOf(pieces: Iterable<string>): string {
  return [...pieces].join("");
}

Deno.test("Capture writes what encodeData() writes, and readPieces() reads it", () => {
  const values = [
    1,
    "text",
    [],
    {},
    { a: undefined },
    [{ a: undefined, b: { c: undefined } }],
    [new Map([["a", 1]])],
    new Map(),
    new Map<unknown, unknown>([["a", new Map([[1, 2n]])], [2, new Set(["\t"])]]),
    { before: 1, entries: new Map([["a", "\t\n"]]), after: { more: new Map([["b", { c: 1 }]]) } },
    { $map: [0], plain: new Map([["a", 1]]) },
    [[], [[]], ["]"], [["]", [1n]]], new Map([[[1], [2]]])],
    { texts: ["a", "b,c", "]", "{"], deep: { list: [{ a: [1] }, new Set([1]), undefined, -0] } },
    { 2: new Map([["two", 2]]), b: new Map([["b", "b"]]), 1: new Map([["one", 1]]) },
  ];
  for (const value of values) {
    const wanted = encodeData(value);
    const pieces = [...new Capture(value, fine)];
    assertEquals(textOf(pieces), wanted);
    assertEquals(finish(readPieces(pieces)), decodeData(wanted));
    assertEquals(Object.getPrototypeOf(value), Object.getPrototypeOf(copyData(value)));
  }
});

Deno.test("Capture keeps pieces short whatever has many parts, and writes small data at once", () => {
  const texts = Array.from({ length: 1000 }, (_, i) => `${i}`.padEnd(1000, "x"));
  const large = new Map(texts.map((text, i) => [i, text]));
  const members = Object.fromEntries(texts.map((text, i) => [`m${i}`, text]));
  const states = [
    { large },
    { members },
    { seen: new Set(texts) },
    new Map([["lobby", { topic: "", texts }]]),
    { shards: [new Map([["a", large]]), new Map()] },
  ];
  for (const state of states) {
    const pieces = [...new Capture(state)];
    assert(pieces.length > 10);
    for (const piece of pieces) assert(piece.length < slicingDefault.length + 1100);
    assertEquals(finish(readPieces(pieces)), state);
  }
  assertEquals([...new Capture({ small: new Map([[1, 2]]) })].length, 1);
});

slow.test("Capture writes the state as it was, whatever its owner does meanwhile", () => {
  type Entries = Map<string, { count: number; tags: string[] }>;
  const keys = ["a", "b", "c", "d", "e"];
  const started = {
    entries: new Map() as Entries,
    list: [{ step: 0 }],
    revision: 0,
    byKey: {} as Record<string, { steps: Set<number> }>,
  };
  const act = fc.record({
    kind: fc.constantFrom(
      "set",
      "delete",
      "change",
      "insert",
      "each",
      "values",
      "spread",
      "clear",
      "piece",
    ),
    key: fc.constantFrom(...keys),
  });
  const run = (
    { entries, list, byKey }: typeof started,
    kind: string,
    key: string,
    step: number,
  ) => {
    if (kind === "delete") delete byKey[key];
    else (byKey[key] ??= { steps: new Set() }).steps.add(step);
    if (kind === "delete") list.shift();
    else list.push({ step });
    for (const each of list) each.step++;
    switch (kind) {
      case "set":
        return void entries.set(key, { count: step, tags: [key] });
      case "delete":
        return void entries.delete(key);
      case "change":
        entries.get(key)?.tags.push(`${step}`);
        return;
      case "insert":
        entries.getOrInsert(key, { count: 0, tags: [] }).count++;
        entries.getOrInsertComputed(key, () => ({ count: 0, tags: [] })).tags.push("more");
        return;
      case "each":
        return entries.forEach((each) => each.count++);
      case "values":
        for (const each of entries.values()) each.tags.pop();
        return;
      case "spread":
        for (const [, each] of entries) each.count += 2;
        return;
      case "clear":
        return entries.clear();
    }
  };
  fc.assert(
    fc.property(fc.array(act, { maxLength: 30 }), fc.nat(30), (acts, start) => {
      const state = copyData(started);
      const twin = copyData(started);
      let pieces: Iterator<string> | undefined;
      let text = "";
      let wanted = "";
      for (const [step, { kind, key }] of acts.entries()) {
        if (step === start) {
          wanted = encodeData(state);
          pieces = new Capture(state, fine)[Symbol.iterator]();
        }
        if (kind === "piece") text += pieces?.next().value ?? "";
        run(state, kind, key, step);
        run(twin, kind, key, step);
        state.revision = twin.revision = step;
      }
      for (let next = pieces?.next(); next?.done === false; next = pieces?.next()) {
        text += next.value;
      }
      assertEquals(text, wanted);
      assertEquals(encodeData(state), encodeData(twin), "its owner notices nothing");
      assertEquals(Object.getPrototypeOf(state.entries), Map.prototype);
    }),
    { numRuns: 2000 },
  );
});

Deno.test("Capture leaves the Maps as they were once it is released", () => {
  const state = new Map([["a", 1]]);
  const capture = new Capture(state, fine);
  assertEquals(textOf(new Capture(state, fine)), encodeData(state), "the second one is a copy");
  capture.release();
  assertEquals(Object.getPrototypeOf(state), Map.prototype);
  assertEquals(textOf(new Capture(state, fine)), encodeData(state));
});

Deno.test("readPieces() refuses what no capture writes", () => {
  const bad = ["", "{", "[|{|]", "[|1", '{"$map":[|[1]', '{"$map":[|nonsense|]}'];
  for (const text of ["", ...bad]) {
    assertThrows(() => finish(readPieces(text.split("|"))), SyntaxError, undefined, text);
  }
});
