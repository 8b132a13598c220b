// A replica whose code is older than its group's keeps records, and applies them after its upgrade.

import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { accountOf } from "../../../tests/rigs/stored.ts";
import { formatAttrsRecord } from "../records/recorded_attrs.ts";
import { formatRowRecord } from "../records/row_records.ts";
import { MapStores } from "./map_store.ts";
import { ReplicaStore } from "./replica_store.ts";
import { replicaOptionsOf } from "./storage.ts";
import { backlogLengthMax } from "./keyed_data.ts";

function startReplica() {
  const storage = { stores: new MapStores() };
  const optionsOf = (more = {}, attrs = {}) => {
    const agent = { definition: accountOf({ upgrade: (old) => old, ...more }), attrs };
    const entry = { id: "replica", type: "replica" };
    return replicaOptionsOf({ entry, storage, definition: { system: { replicaOf: () => agent } } });
  };
  const store = new ReplicaStore(optionsOf(), undefined);
  const deploy = (more = {}, attrs = {}) => store.start(optionsOf(more, attrs), () => {});
  deploy();
  return { store, deploy, apply: (...records) => store.apply(store.position, records) };
}

Deno.test("kept records are applied with their own attrs, and the grid fills in a new attr", () => {
  const { store, deploy, apply } = startReplica();
  const given = { plan: "gold", region: "eu" };
  apply(formatRowRecord("version", 2));
  apply(formatAttrsRecord({ plan: "free" }), '["a","note"]');
  apply(formatAttrsRecord(given), '["b","note"]');
  apply(formatAttrsRecord({ plan: "trial" }));
  deploy({
    version: 2,
    attrs: z.object({ plan: z.string(), region: z.string() }),
    durable: ({ plan, region }) => ({ notes: [plan, region] }),
  }, given);
  assertEquals(store.data.entities.get("a").notes, ["free", "eu", "note"]);
  assertEquals(store.data.entities.get("b").notes, ["gold", "eu", "note"]);
});

Deno.test("the limit on kept records applies to each upgrade separately", () => {
  const { deploy, apply } = startReplica();
  const record = JSON.stringify(["a", "x".repeat(backlogLengthMax / 64)]);
  const overHalf = [...Array(33).fill(record), '["a"]'];
  apply(formatRowRecord("version", 2), ...overHalf);
  deploy({ version: 2 });
  apply(formatRowRecord("version", 3), ...overHalf);
  assertThrows(() => apply(...overHalf), RangeError, "wait for version 3");
});
