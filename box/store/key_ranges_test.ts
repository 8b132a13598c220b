import { assert, assertEquals } from "@std/assert";
import { finish } from "../../core/data/capture.ts";
import type { RowChange } from "../../core/store.ts";
import { inKeyRanges } from "./key_ranges.ts";

const rowOf = ([table, key]: RowChange) => `${table} ${key}`;
const sorted = (changes: readonly RowChange[]) =>
  changes.toSorted((a, b) => Number(rowOf(a) > rowOf(b)) - Number(rowOf(a) < rowOf(b)));

Deno.test("inKeyRanges() puts each change near its place, and keeps the order within a row", () => {
  const changes = Array.from(
    { length: 20_000 },
    (_, at): RowChange => [at % 3 ? "entity" : "answer", `k${at * 7919 % 9001}`, `${at}`],
  );
  const ordered = finish(inKeyRanges(changes));
  assertEquals(sorted(ordered), sorted(changes));
  const places = new Map(sorted(changes).map((change, at) => [change, at]));
  assert(ordered.every((change, at) => Math.abs(places.get(change) - at) < 1024));
});
