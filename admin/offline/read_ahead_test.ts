import { assert, assertEquals, assertThrows } from "@std/assert";
import { MapStore } from "../../core/host/store/map_store.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { rowsOneByOne, storeError, type StoreView } from "../../core/store.ts";
import { readingAhead } from "./read_ahead.ts";

const keyOf = (number: number) => String(number).padStart(5, "0");

/** A view with a row for each even number, which counts its calls and the rows that it returns. */
function viewOf(count: number, damaged?: string) {
  const store = new MapStore("a");
  store.commit(Array.from({ length: count }, (_, at) => ["entity", keyOf(2 * at), `${2 * at}`]));
  const reader: Pick<StoreView, "get" | "keys"> = {
    keys: (...args) => store.keys(...args),
    get(table, key) {
      if (key === damaged) throw storeError("a", `${key} is damaged`);
      reads.rows++;
      return store.get(table, key);
    },
  };
  const reads = { calls: 0, rows: 0 };
  const view = readingAhead({
    keys: reader.keys,
    get: (...args) => (reads.calls++, reader.get(...args)),
    rows: (...args) => (reads.calls++, rowsOneByOne(reader, ...args)),
    close() {},
  });
  return { view, reads };
}

Deno.test("readingAhead() serves ascending reads from a few batches", () => {
  const { view, reads } = viewOf(5000);
  for (let at = 0; at < 10_000; at += 2) assertEquals(view.get("entity", keyOf(at)), `${at}`);
  assert(reads.calls < 20, `${reads.calls} calls`);
  assertEquals(reads.rows, 5000);
});

Deno.test("readingAhead() answers random reads rightly, and reads little ahead for them", () => {
  const { view, reads } = viewOf(500);
  const random = seededRandom(1n);
  for (let count = 0; count < 2000; count++) {
    const at = randomInteger(random, 0, 1100);
    assertEquals(view.get("entity", keyOf(at)), at % 2 === 0 && at < 1000 ? `${at}` : undefined);
  }
  assert(reads.rows < 3 * 2000, `${reads.rows} rows`);
});

Deno.test("readingAhead() fails only for the damaged row", () => {
  const { view } = viewOf(300, keyOf(200));
  for (let at = 0; at < 600; at += 2) {
    const read = () => view.get("entity", keyOf(at));
    if (at === 200) assertThrows(read, Error, "00200 is damaged");
    else assertEquals(read(), `${at}`);
  }
});
