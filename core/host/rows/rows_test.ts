import { assertEquals } from "@std/assert";
import { testSeed } from "../../../tests/rigs/seed.ts";
import { randomInteger, seededRandom } from "../../random.ts";
import { batchesIn } from "../../store.ts";
import { MapStore } from "../store/map_store.ts";
import { finish } from "../../data/capture.ts";
import { Rows } from "./rows.ts";

Deno.test("Rows: reads see all changes, whether they wait, are being flushed, or are in the store", () => {
  const random = seededRandom(BigInt(testSeed));
  const draw = (below: number) => randomInteger(random, 0, below - 1);
  const store = Object.assign(new MapStore("store"), {
    entries: (table, ...scan) => store.keys(table, ...scan).map((at) => [at, store.get(table, at)]),
  });
  const rows = new Rows(store);
  const model = new Map<string, string>();
  let isFlushing = false;
  for (let round = 0; round < 600; round++) {
    // Long runs of deleted keys too, which a scan has to get past.
    const [first, deletes] = [draw(400), draw(2) === 0];
    for (let at = first; at < first + draw(draw(4) === 0 ? 150 : 4); at++) {
      const key = String(at).padStart(3, "0");
      rows.set("queue", key, deletes ? null : String(round));
      if (deletes) model.delete(key);
      else model.set(key, String(round));
    }
    if (draw(5) === 0) {
      if (!isFlushing) rows.beginFlush();
      else {
        store.commit(finish(rows.transaction()));
        rows.endFlush();
      }
      isFlushing = !isFlushing;
    }
    const [from, limit] = [String(draw(400)).padStart(3, "0"), 1 + draw(8)];
    assertEquals(
      rows.keys("queue", from, limit),
      [...model.keys()].sort().filter((key) => key >= from).slice(0, limit),
    );
    assertEquals(rows.get("queue", from), model.get(from));
    const range = { below: String(draw(600)).padStart(3, "0"), isDescending: draw(2) === 0 };
    const within = [...model.keys()].sort().filter((key) => key >= from && key < range.below);
    assertEquals(
      rows.entries("queue", from, limit, range),
      (range.isDescending ? within.reverse() : within).slice(0, limit)
        .map((key) => [key, model.get(key)]),
    );
    assertEquals(
      [...batchesIn(rows, "queue", { rows: limit, length: 1 + draw(20) })].flat(),
      [...model].sort(([a], [b]) => a < b ? -1 : 1),
    );
  }
});

Deno.test("Rows: counts what waits for the next flush, and the reads of the store", () => {
  const rows = new Rows(new MapStore("store"));
  rows.set("work", "a", "12");
  rows.set("work", "a", null);
  rows.set("queue", "a", "");
  assertEquals([rows.count, rows.length], [2, 5]);
  rows.get("work", "a");
  rows.get("work", "b");
  rows.keys("work", "", 9);
  assertEquals(rows.reads, 2);
  rows.beginFlush();
  assertEquals([rows.count, rows.length], [0, 0]);
});

Deno.test("a row that is inserted and deleted between two flushes never reaches the store", () => {
  const rows = new Rows(new MapStore("store"));
  const flush = () => {
    rows.beginFlush();
    const transaction = finish(rows.transaction());
    rows.endFlush();
    return transaction;
  };
  for (const key of ["a", "b"]) rows.insert("work", key, "12");
  rows.set("work", "a", null);
  assertEquals([rows.count, rows.length, rows.keys("work", "", 9)], [1, 3, ["b"]]);
  assertEquals(flush(), [["work", "b", "12"]]);
  rows.set("work", "b", null);
  rows.insert("work", "b", "3");
  rows.set("work", "b", null);
  assertEquals(flush(), [["work", "b", null]]);
});

Deno.test("deferred work gets its rows when they are read or flushed, and none if it ends before", () => {
  const rows = new Rows(new MapStore("store"));
  const defer = (key) => rows.defer(key, () => rows.insert("work", key, key));
  ["a", "b", "c"].forEach(defer);
  rows.undefer("b");
  assertEquals([rows.count, rows.get("work", "a"), rows.undefer("a")], [6, "a", undefined]);
  assertEquals([rows.keys("work", "", 9), rows.count], [["a", "c"], 2]);
  defer("d");
  rows.beginFlush();
  assertEquals(finish(rows.transaction()).map(([, key]) => key), ["a", "c", "d"]);
});
