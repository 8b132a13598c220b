// How much a start writes before it serves, and how much it holds in memory instead.

import { assert, assertEquals } from "@std/assert";
import { accountOf } from "../../../tests/rigs/stored.ts";
import { finish } from "../../data/capture.ts";
import { MapStores } from "./map_store.ts";
import type { KeyedData } from "./keyed_data.ts";
import { openData, type OpenOptions } from "./open.ts";
import { formatEntityRow } from "../records/row_records.ts";
import { ReplicaStore } from "./replica_store.ts";
import { storeRules } from "./rules.ts";

const limits = { entities: Infinity, rows: 10, recordsLength: 50_000 };

const optionsOf = (): OpenOptions => ({
  agent: "agent",
  stores: new MapStores(),
  limits,
  rules: storeRules,
  cacheMb: 0,
  code: { definition: accountOf(), attrs: {}, given: {} },
});

const replays: Record<string, (records: string[]) => KeyedData> = {
  "one box": (records) => finish(openData({ records }, optionsOf())),
  "a replica"(records) {
    const store = new ReplicaStore(optionsOf(), undefined);
    for (const record of records) store.apply(store.position, [record]);
    return store.data;
  },
};

const keysOf = (count: number) => Array.from({ length: count }, (_, index) => `k${index}`);
const notesFor = (count: number) => keysOf(count).map((key) => JSON.stringify([key, "note"]));

for (const [place, replay] of Object.entries(replays)) {
  Deno.test(`${place} replays without a flush as many rows as a running agent may hold`, () => {
    const flushesFor = (count: number) => replay(notesFor(count)).flushed;
    assertEquals([159, 160, 500].map(flushesFor), [0, 1, 3]);
  });

  Deno.test(`${place} takes writes while it flushes what it has replayed`, () => {
    const data = replay(notesFor(150));
    assert(data.load >= 1 && !data.isBehind, "a flush is due");
    const encoding = data.beginFlush();
    for (const record of notesFor(2 * limits.rows)) {
      assert(!data.isBehind);
      data.replay(record, data.entities.code);
    }
    assertEquals(finish(encoding).filter(([table]) => table === "entity").length, 150);
    assertEquals(data.entities.get("k0").notes, ["note", "note"]);
  });

  Deno.test(`${place} holds few large entities, however short their records are`, () => {
    const large = "x".repeat(limits.recordsLength);
    const row = JSON.stringify({ version: 1, state: { notes: [large], request: "" } });
    const rows = keysOf(20).map((key) => formatEntityRow(key, row));
    const held = keysOf(20).map((_, last) =>
      replay([...rows, ...notesFor(last + 1)]).entities.changes
    );
    assertEquals(Math.max(...held), 4);
    assertEquals(replay([...rows, ...notesFor(20)]).entities.get("k0").notes, [large, "note"]);
  });
}
