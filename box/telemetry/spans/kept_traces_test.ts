import { assertEquals } from "@std/assert";
import { KeptTraces, keptTracesMin } from "./kept_traces.ts";

Deno.test("KeptTraces drops the oldest traces, and counts no deleted ones", () => {
  const kept = new KeptTraces();
  kept.set("old", "trace");
  for (let count = 0; count < 2 * keptTracesMin; count++) {
    kept.set("brief", "other");
    kept.delete("brief");
  }
  for (let count = 0; count < keptTracesMin; count++) kept.set(`a${count}`, "other");
  assertEquals(kept.get("old"), "trace");
  for (let count = 0; count < keptTracesMin; count++) kept.set(`b${count}`, "other");
  assertEquals([kept.get("old"), kept.get("b0")], [undefined, "other"]);
});
