import { assertEquals } from "@std/assert";
import { RecentMap } from "./recent_map.ts";

Deno.test("RecentMap drops the oldest entries, and counts no deleted ones", () => {
  const sizeMin = 10;
  const kept = new RecentMap(sizeMin);
  kept.set("old", "trace");
  for (let count = 0; count < 2 * sizeMin; count++) {
    kept.set("brief", "other");
    kept.delete("brief");
  }
  for (let count = 0; count < sizeMin; count++) kept.set(`a${count}`, "other");
  assertEquals(kept.get("old"), "trace");
  for (let count = 0; count < sizeMin; count++) kept.set(`b${count}`, "other");
  assertEquals([kept.get("old"), kept.get("b0")], [undefined, "other"]);
});
