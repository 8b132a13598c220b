import { assert, assertEquals } from "@std/assert";
import { MapStore } from "../store/map_store.ts";
import { RowCounts } from "./row_counts.ts";

Deno.test("RowCounts is exact though rows come and go on both sides of its scan", () => {
  const prefixes = ["c ", "a "];
  const keys = ["a", "b", "c"].flatMap((head) =>
    Array.from({ length: 20 }, (_, n) => `${head} ${n}`)
  );
  for (const limit of [1, 2, 7, 20, 100]) {
    for (let stride = 1; stride < keys.length; stride++) {
      const store = new MapStore("it");
      store.commit(keys.map((key) => ["work", key, ""]));
      const counts = new RowCounts("work", prefixes, false);
      for (let turn = 0; turn < 100; turn++) {
        const key = keys[turn * stride % keys.length];
        const exists = store.get("work", key) !== undefined;
        store.commit([["work", key, exists ? null : ""]]);
        counts.note(key, exists ? -1 : 1);
        counts.scan(store, limit);
      }
      const left = store.keys("work", "", keys.length);
      assert(counts.isComplete);
      assertEquals(
        counts.counts,
        prefixes.map((prefix) => left.filter((key) => key.startsWith(prefix)).length),
      );
    }
  }
});
