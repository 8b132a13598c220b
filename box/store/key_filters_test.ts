import { assert, assertEquals, assertThrows } from "@std/assert";
import { digestOf } from "../../core/data/digest.ts";
import { MapStore } from "../../core/host/store/map_store.ts";
import { storeError } from "../../core/store.ts";
import { KeyFilters } from "./key_filters.ts";

const small = { missesMin: 2, missesPerScan: 1, keysPerScan: 3, capacityMin: 8, capacityMax: 128 };

function storeWith(count) {
  const store = new MapStore("store");
  store.commit(Array.from({ length: count }, (_, at) => ["answer", `k${at}`, "old"]));
  const counts = { gets: 0, scans: 0 };
  const reader = {
    get: (table, key) => (counts.gets++, store.get(table, key)),
    keys: (table, from, limit) => (counts.scans++, store.keys(table, from, limit)),
  };
  return { store, reader, counts };
}

function miss(filters, reader, count) {
  for (let at = 0; at < count; at++) {
    assertEquals(filters.get(reader, "answer", `absent ${at}`), undefined);
  }
}

/** Reads between the beginning, the commit and the end of each transaction. */
function compareWithStore(newFilters) {
  for (let seed = 0; seed < 50; seed++) {
    const [{ store, reader }, filters] = [storeWith(seed), newFilters()];
    let draws = 0;
    const draw = (count) => digestOf([seed, draws++]) % count;
    const read = () => {
      for (let left = draw(12); left > 0; left--) {
        const key = `k${draw(200)}`;
        assertEquals(filters.get(reader, "answer", key), store.get("answer", key), `seed ${seed}`);
      }
    };
    for (let round = 0; round < 100; round++) {
      const changes = ["new", "new", null].map((value) => ["answer", `k${draw(200)}`, value]);
      filters.beginWrite();
      for (const change of changes) {
        filters.add([change]);
        read();
      }
      if (draw(10) > 0) store.commit(changes);
      read();
      filters.endWrite();
      read();
    }
  }
}

Deno.test("KeyFilters hides no row while filters are built, outgrown and given up", () => {
  compareWithStore(() => new KeyFilters(small));
});

Deno.test("KeyFilters canary: a filter that is made during a transaction hides its rows", () => {
  class Hasty extends KeyFilters {
    beginWrite() {}
    endWrite() {}
  }
  assertThrows(() => compareWithStore(() => new Hasty(small)), Error, "seed");
});

Deno.test("KeyFilters spares nearly all reads of absent keys, until it is cleared", () => {
  const [{ reader, counts }, filters] = [storeWith(60_000), new KeyFilters()];
  miss(filters, reader, 5000);
  counts.gets = 0;
  miss(filters, reader, 10_000);
  assert(counts.gets < 200, `${counts.gets} reads`);
  filters.clear();
  counts.gets = 0;
  miss(filters, reader, 100);
  assertEquals(counts.gets, 100);
});

Deno.test("KeyFilters grows a filter without another scan", () => {
  const { reader, counts } = storeWith(0);
  const filters = new KeyFilters(small);
  miss(filters, reader, 2);
  filters.beginWrite();
  filters.add(Array.from({ length: 100 }, (_, at) => ["answer", `k${at}`, "new"]));
  filters.endWrite();
  miss(filters, reader, 200);
  assertEquals(counts.scans, 1);
  assert(counts.gets < 20, `${counts.gets} reads`);
});

Deno.test("KeyFilters stops scanning a table that is too large", () => {
  const [{ reader, counts }, filters] = [storeWith(1000), new KeyFilters(small)];
  miss(filters, reader, 200);
  counts.gets = counts.scans = 0;
  miss(filters, reader, 200);
  assertEquals(counts, { gets: 200, scans: 0 });
});

Deno.test("KeyFilters fails no read for damage that only its scan meets", () => {
  const [{ reader, counts }, filters] = [storeWith(5), new KeyFilters(small)];
  reader.keys = () => {
    counts.scans++;
    throw storeError("store", "a row is missing");
  };
  miss(filters, reader, 20);
  assertEquals([filters.get(reader, "answer", "k4"), counts], ["old", { gets: 21, scans: 1 }]);
});
