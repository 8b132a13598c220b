import { assertEquals } from "@std/assert";
import {
  formatLedgerRecord,
  generationName,
  ledgerOf,
  newLedger,
  storedOf,
} from "../records/ledger.ts";
import { joinShares } from "./division.ts";
import { keepHighestMarkers } from "./highest_markers.ts";

const id = `alarm ${generationName} 7`;
const markerOf = (since: number) => (
  { kind: "alarm", name: generationName, origin: { entity: "" }, since, at: 0, isHeld: true }
);

Deno.test("a new shard keeps the highest generation of its old shards", () => {
  const counts = [2, 1, 5, 3];
  const keeps = keepHighestMarkers();
  const kept = counts.filter((each) => keeps(formatLedgerRecord(["begun", id, markerOf(each)])));
  assertEquals(kept, [2, 5]);
  const shares = counts.map((each) =>
    storedOf(new Map(), { ...newLedger(), work: new Map([[id, markerOf(each)]]) })
  );
  const joined = joinShares({ keyedBy: "key" }, shares, { from: 4, into: 1, shard: 0 });
  assertEquals(ledgerOf(joined)?.work.get(id)?.since, 5);
});
