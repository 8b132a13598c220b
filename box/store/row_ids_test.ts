import { assertEquals } from "@std/assert";
import { agentId } from "../../core/id.ts";
import { type RowChange, rowsIn, tables } from "../../core/store.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { slow } from "../../tests/rigs/slow.ts";
import { StoreCopy } from "./copy.ts";
import { loadModules } from "./database.ts";
import { StoreFolder } from "./folder.ts";

function rigOf() {
  const workspace = new Workspace();
  const stores = new StoreFolder(workspace.path);
  const store = stores.open(stores.create(agentId("a")).name);
  return {
    folder: workspace.path,
    stores,
    store,
    withRowIds: ({ reader } = store) =>
      reader.unchecked("select name from pragma_table_list where not wr").flat()
        .filter((name) => tables.includes(name)).sort(),
    [Symbol.asyncDispose]: () => stores.close().finally(() => workspace[Symbol.dispose]()),
  };
}

Deno.test("a table gets row ids with its first long row, while a view keeps its state", async () => {
  await using rig = rigOf();
  const { stores, store } = rig;
  const short = tables.map((table): RowChange => [table, "a", "x".repeat(989)]);
  await stores.write(store, short);
  assertEquals(rig.withRowIds(), ["entity"]);
  const view = stores.view(store.name);
  // The length in bytes counts.
  const long = tables.map((table): RowChange => [table, "b", "é".repeat(495)]);
  await stores.write(store, long);
  assertEquals(rig.withRowIds(), tables.toSorted());
  assertEquals([...rowsIn(view)], short);
  view.close();
  assertEquals([...rowsIn(store)], short.flatMap((row, at) => [row, long[at]]));
  store.reader.verify();

  // A write by a release without checksum tables must still be noticed.
  using other = new (loadModules().DatabaseSync)(store.path);
  other.exec("pragma busy_timeout = 60000; update meta set value = value");
  assertEquals(other.prepare("select 1 from checked").all(), []);
});

slow.test("a large table gets row ids in a rewrite, and loses them with its long rows", async () => {
  await using rig = rigOf();
  const { stores, store } = rig;
  const value = "x".repeat(900);
  store.commit(Array.from({ length: 17_000 }, (_, at) => ["answer", `k${at}`, value]));
  store.commit([["answer", "k5", value.repeat(2)]]);
  assertEquals(rig.withRowIds(), ["entity"]);
  await stores.rewrite(store.name);
  assertEquals(rig.withRowIds(), ["answer", "entity"]);
  assertEquals([store.get("answer", "k5"), [...rowsIn(store)].length], [value.repeat(2), 17_000]);
  store.commit([["answer", "k5", null]]);
  await stores.rewrite(store.name);
  assertEquals(rig.withRowIds(), ["entity"]);
});

Deno.test("a copy has row ids in the tables with long rows", async () => {
  await using rig = rigOf();
  using copy = new StoreCopy(rig.folder, "store-copy.sqlite");
  copy.apply([["answer", "a", "short"], ["work", "a", "long".repeat(250)]]);
  copy.finish();
  assertEquals(rig.withRowIds(rig.stores.open("store-copy.sqlite")), ["entity", "work"]);
});
