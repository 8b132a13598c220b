import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { fc } from "../../tests/rigs/fast_check.ts";
import { Capture } from "./capture.ts";
import { copyData, encodeData } from "./data.ts";
import { beginDigest, continueDigest, digestOf, digestOfJsonEntry } from "./digest.ts";

Deno.test("digestOf() tells values apart, also by where they stand", () => {
  const long = "x".repeat(10_000);
  const values = [
    ...[
      null,
      undefined,
      true,
      false,
      0,
      1,
      -1,
      0.5,
      2 ** 40,
      2 ** 40 + 1,
      NaN,
      1n,
      "",
      "1",
      "null",
    ],
    ...[[], {}, new Map(), new Set(), new Uint8Array(), [[]], [[], []], [null], [1, 2], [2, 1]],
    ...[{ a: 1, b: 2 }, { a: 2, b: 1 }, { a: { b: 1 } }, { b: { a: 1 } }, { ab: 1 }, { a: null }],
    ...[new Map([["a", 1]]), new Map([["a", "a"]]), new Map([["a", undefined]]), new Map([[1, 1]])],
    ...[new Set(["a"]), new Set([{ a: 1 }]), new Set([{ a: 2 }]), new Date(1), new Date(2)],
    ...[Uint8Array.of(1, 2), Uint8Array.of(2, 1), long, `${long}x`, `y${long}`, `${long}y`],
  ];
  assertEquals(new Set(values.map((value) => digestOf(value))).size, values.length);
});

Deno.test("digestOf() ignores the order of keys, undefined fields, and the sign of zero", () => {
  const one = { a: 0, map: new Map([["x", [1]], ["y", [2]]]), set: new Set([1, { b: 1, c: 2 }]) };
  const other = {
    set: new Set([{ c: 2, b: 1 }, 1]),
    map: new Map([["y", [2]], ["x", [1]]]),
    a: -0,
    more: undefined,
  };
  assertEquals(digestOf(one), digestOf(other));
});

Deno.test("a digest in slices equals that of a stored copy, and changes with the data", () => {
  const data = fc.array(fc.tuple(fc.string(), fc.jsonValue()))
    .filter((entries) => !JSON.stringify(entries).includes("__proto__"));
  fc.assert(
    fc.property(data, fc.integer({ min: 1, max: 100 }), (entries, cost) => {
      const map = new Map<string, unknown>(entries);
      const digest = beginDigest(map);
      while (!continueDigest(digest, cost));
      assertEquals(digest.sum, digestOf(copyData(map)));
      assertNotEquals(digest.sum, digestOf(map.set("a key that is new", 0)));
    }),
    { seed: 1 },
  );
});

Deno.test("a digest by recursion equals one in slices, and takes only JSON for JSON", () => {
  const inSlices = (data: unknown) => {
    const digest = beginDigest(data);
    continueDigest(digest, Infinity);
    return digest.sum;
  };
  const key = fc.constantFrom("a", "b", "$map");
  const data = fc.anything({ key, withMap: true, withDate: true, withBigInt: true });
  const agrees = (value: unknown) => {
    assertEquals(digestOf(value), inSlices(value));
    const digest = digestOfJsonEntry("key", value);
    if (digest === undefined) return;
    assertEquals(digest, inSlices(new Map([["key", value]])));
    assertEquals(JSON.stringify(value), encodeData(value));
  };
  fc.assert(fc.property(data, agrees), { seed: 1, numRuns: 1000 });
  ["key", -0, "x".repeat(4096), "x".repeat(4097)].forEach(agrees);
  const shared = { a: [1.5, null] };
  assertNotEquals(digestOfJsonEntry("key", [shared]), undefined);
  assertEquals(digestOfJsonEntry("key", [shared, shared]), undefined);
});

Deno.test("no slice of a digest grows with the data", () => {
  const entries = Array.from({ length: 20_000 }, (_, key) => [`k${key}`, { key }] as const);
  const digest = beginDigest([new Map(entries), "x".repeat(1e6), new Uint8Array(1e6)]);
  for (let before = 0; !continueDigest(digest, 10_000); before = digest.cost) {
    assert(digest.cost - before < 15_000, `${digest.cost - before} at once`);
  }
  assert(digest.cost > 2e6);
});

Deno.test("a digest reads a Map during a snapshot without having it written at once", () => {
  let reads = 0;
  const counted = () => ({
    get field() {
      return ++reads && 1;
    },
  });
  const map = new Map(Array.from({ length: 1000 }, (_, key) => [key, counted()]));
  const capture = new Capture(map);
  continueDigest(beginDigest(map), 100);
  capture.release();
  assert(reads < 10, `${reads} values were read`);
});

Deno.test("digestOf() ends on cyclic data", () => {
  const list: unknown[] = [];
  list.push(list, list);
  assertEquals(digestOf(list), 0);
});

Deno.test("digestOf() gives what release 0.1.0 has stored in its rows", () => {
  const data = [
    { a: [1, -0.5, 2 ** 40, NaN, null, undefined], b: true },
    new Map([["k", { c: "x".repeat(5000) }]]),
    new Set([[1n]]),
    new Date(7),
    Uint8Array.of(1),
  ];
  assertEquals(digestOf(data), 642636163);
});
