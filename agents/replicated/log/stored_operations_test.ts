// The operations of stored_journal.ts on one replica, without a group.

import { assert, assertEquals } from "@std/assert";
import { finish } from "../../../core/data/capture.ts";
import { encodeData } from "../../../core/data/data.ts";
import { formatLedgerRecord, ownOf } from "../../../core/host/records/ledger.ts";
import {
  arrivedRecord,
  formatArriving,
  formatEntityRow,
} from "../../../core/host/records/row_records.ts";
import { MapStores } from "../../../core/host/store/map_store.ts";
import { ReplicaStore } from "../../../core/host/store/replica_store.ts";
import { storeLimits, storeRules } from "../../../core/host/store/rules.ts";
import { wholeOf } from "../../../core/host/store/view.ts";
import { storeError } from "../../../core/store.ts";
import { tillOf } from "../../../tests/rigs/replicated_tills.ts";
import { bundle } from "./bundle.ts";
import { journalOf } from "./journal.ts";
import { storedJournalOf } from "./stored_journal.ts";

const sale = (key: string) => JSON.stringify([key, ""]);
const row = (key: string, sales: number) =>
  formatEntityRow(key, JSON.stringify({ version: 1, state: { sales, notes: "" } }));

/** A replica with the code of a version, in the first term of a group with version 1. */
function replicaOf(version = 1) {
  const definition = tillOf(version);
  const code = { definition, attrs: { first: 0 }, given: {} };
  const options = {
    agent: "r",
    stores: new MapStores(),
    limits: storeLimits,
    rules: storeRules,
    cacheMb: 0,
    code,
  };
  const store = new ReplicaStore(options, undefined);
  const machine = storedJournalOf(journalOf(definition), undefined, store);
  const state = machine.initial();
  const apply = (kind: string, more = {}) =>
    machine.apply(state, { kind, term: state.term, ...more });
  apply("take", { attrs: {} });
  return {
    store,
    apply,
    content: () => apply("copy", { slice: 0 }).stored,
    sales: () =>
      Object.fromEntries(
        Array.from(ownOf(wholeOf(store.data)), ([key, { sales }]) => [key, sales]),
      ),
    /** Writes all changes, after which no row of this table can be read. */
    damage(damaged: string) {
      const { data } = store;
      data.store.commit(finish(data.beginFlush()));
      data.endFlush();
      const get = data.store.get.bind(data.store);
      data.store.get = (table, key) => {
        if (table === damaged) throw storeError("it", "a wrong checksum");
        return get(table, key);
      };
    },
  };
}

Deno.test("entities that were in memory move to the store, and are unsettled if other code has had them", () => {
  for (const version of [1, 2]) {
    const { apply, content, sales, store } = replicaOf(version);
    apply("append", { records: [sale("a"), sale("b")] });
    apply("store");
    assertEquals([content(), store.data.group.unsettled], ["filled", version === 1 ? 0 : 2]);
    apply("append", { records: [sale("a")] });
    assertEquals(sales(), { a: 2, b: 1 });
  }
});

Deno.test("a journal without data stays blank in a store and in a new version, and adopts a whole state", () => {
  const { apply, content, sales } = replicaOf(2);
  apply("store");
  apply("store", { version: 2 });
  assertEquals(content(), "blank");
  const text = encodeData(new Map([["a", { sales: 5, notes: "" }]]));
  apply("adopt", { offset: 0, length: text.length, version: 1, text });
  assertEquals([content(), sales()], ["filled", { a: 5 }]);
});

Deno.test("rows arrive in whole bundles, may begin again, and count no more after the last", () => {
  const { apply, content, sales } = replicaOf();
  const send = (...records: string[]) => apply("rows", { records: bundle(records) });
  apply("store");
  send(formatArriving(new Map()), row("gone", 1));
  send(formatArriving(new Map()), row("a", 1));
  apply("rows", { records: bundle([sale("a"), row("x".repeat(100_000), 1)]).slice(0, 1) });
  apply("take", { attrs: {} });
  assertEquals([content(), sales()], ["arriving", { a: 1 }]);
  for (let count = 0; count < 2; count++) send(sale("a"), arrivedRecord);
  assertEquals([content(), sales()], ["filled", { a: 2 }]);
});

Deno.test("a store takes no record of an earlier term, and none after the close", () => {
  const { apply, sales } = replicaOf();
  apply("store");
  apply("take", { attrs: {} });
  apply("append", { term: 1, records: [sale("late")] });
  apply("close");
  apply("append", { records: [sale("closed")] });
  assertEquals(sales(), {});
});

Deno.test("a store goes on without a damaged entity, and remembers that", () => {
  const { apply, damage, store } = replicaOf();
  apply("store");
  apply("append", { records: [sale("a"), sale("b"), sale("c"), sale("d")] });
  damage("entity");
  apply("append", { records: [sale("a")] });
  assert(store.canServe && store.data.summary.damage.includes("a wrong checksum"));
  assertEquals(finish(store.beginAudit()), null);
});

Deno.test("a store stops at damaged work, which would otherwise never end", () => {
  const { apply, damage, store } = replicaOf();
  const work = { kind: "alarm", name: "x", origin: { entity: "a" }, since: 0, at: 1 };
  apply("store");
  apply("append", { records: [formatLedgerRecord(["begun", "alarm x", work])] });
  damage("work");
  apply("append", { records: [formatLedgerRecord(["ended", "alarm x"])] });
  assertEquals([store.canServe, store.data.isChanged], [false, false]);
});
