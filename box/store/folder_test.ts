import {
  assert,
  assertEquals,
  assertRejects,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { join } from "@std/path";
import { OvidError } from "../../core/error.ts";
import { agentId } from "../../core/id.ts";
import { type RowChange, rowsIn, tables } from "../../core/store.ts";
import { testStores } from "../../tests/rigs/store_contract.ts";
import { StoreCopy } from "./copy.ts";
import { lineOf } from "./row_lines.ts";
import { StoreFolder, storeOfFile, viewStore } from "./folder.ts";
import { openToWrite } from "./sqlite.ts";
import { commitTo, loadCommitParts } from "./transaction.ts";
import { partSizes, waitingPartsMax } from "./writer.ts";

const agent = agentId("orders");

function open() {
  const path = Deno.makeTempDirSync();
  const stores = new StoreFolder(path);
  const files = () => Array.from(Deno.readDirSync(path), ({ name }) => name);
  return {
    path,
    stores,
    files,
    async [Symbol.asyncDispose]() {
      await stores.close();
      Deno.removeSync(path, { recursive: true });
    },
  };
}

testStores("StoreFolder", open);

Deno.test("StoreFolder: a transaction of several messages stays whole, and keeps its turn", async () => {
  await using place = open();
  const [kept, refused] = [place.stores.create(agent), place.stores.create(agent)];
  const rows = Array.from(
    { length: 2 * partSizes.hurried + 1 },
    (_, at) => ["entity", `k${at}`, "old"],
  );
  await Promise.all([
    // By their keys, one of the bad rows is in the first part, and one in the last.
    ...["b", "z"].map((key) =>
      assertRejects(() => place.stores.write(refused, [...rows, ["entity", key, {}]]), OvidError)
    ),
    place.stores.write(refused, []),
    place.stores.write(kept, rows),
    place.stores.write(kept, [["entity", "k0", "new"]]),
  ]);
  const counts = [kept, refused].map((store) => store.keys("entity", "", 1e6).length);
  assertEquals([counts, kept.get("entity", "k0")], [[rows.length, 0], "new"]);
});

Deno.test("StoreFolder: a file that vanishes while it is open is damage, and is not made anew", async () => {
  await using place = open();
  for (const [why, harm] of [["missing", Deno.removeSync], ["empty", Deno.truncateSync]]) {
    const store = place.stores.open(place.stores.create(agent).name);
    store.commit([["entity", "a", "1"]]);
    store.release();
    harm(store.path);
    await assertRejects(() => place.stores.write(store, [["entity", "b", "2"]]), OvidError, why);
    assertThrows(() => store.commit([]), OvidError, why);
    await assertRejects(
      () => place.stores.scrub(store.name, { tables: [], from: "" }),
      OvidError,
      why,
    );
  }
});

Deno.test("StoreFolder: new rows are found after many reads of absent ones", async () => {
  await using place = open();
  const store = place.stores.create(agent);
  store.commit([["answer", "a", "1"]]);
  for (let at = 0; at < 5000; at++) store.get("answer", `absent ${at}`);
  store.commit([["answer", "b", "2"]]);
  await place.stores.write(store, [["answer", "c", "3"]]);
  assertEquals(["a", "b", "c"].map((key) => store.get("answer", key)), ["1", "2", "3"]);
});

Deno.test("StoreFolder: another thread writes a transaction, which reads see from then on", async () => {
  await using place = open();
  const store = place.stores.create(agent);
  assertEquals(place.files(), []);
  for (const value of ["1", "2"]) {
    await place.stores.write(store, [["entity", "a", value]]);
    assertEquals(store.get("entity", "a"), value);
  }
  // A transaction that fails writes nothing, and the next one works.
  const wrong = ["entity", "b", {}] as unknown as RowChange;
  const error = await assertRejects(
    () => place.stores.write(store, [["entity", "a", "3"], wrong]),
    OvidError,
  );
  assertEquals([error.code, store.get("entity", "a")], ["store.refused", "2"]);
  await place.stores.write(store, [["entity", "a", null]]);
  assertEquals(store.keys("entity", "", 9), []);
});

Deno.test("StoreFolder: a store stays open while a view reads it", async () => {
  await using place = open();
  const [viewed, other] = [place.stores.create(agent), place.stores.create(agent)];
  for (const store of [viewed, other]) store.commit([["entity", "a", "1"]]);
  const view = place.stores.view(viewed.name);
  const isKept = await place.stores.closeAllBut(new Set());
  assertEquals([isKept(viewed.name), isKept(other.name)], [true, false]);
  view.close();
  assertEquals((await place.stores.closeAllBut(new Set()))(viewed.name), false);
});

Deno.test("a store that is closed is one file, and a view leaves it as it is", async () => {
  await using place = open();
  const store = place.stores.create(agent);
  const rows: RowChange[] = [["entity", "a b", '"é😀"'], ["queue", "", ""]];
  store.commit(rows);
  const text = [...rowsIn(store).map(lineOf)].join("");
  const copy = new StoreCopy(place.path, "store-copy.sqlite");
  for (const unit of text.split("")) copy.write(unit);
  copy.finish();
  await place.stores.close();
  const view = viewStore(place.path, "store-copy.sqlite");
  view.verify();
  assertEquals([...rowsIn(view)], rows);
  view.close();
  assertEquals(place.files().sort(), ["store-copy.sqlite", store.name]);
});

Deno.test("damage gives an error that names the file, and says where to read on", async () => {
  await using place = open();
  const store = place.stores.create(agent);
  store.commit([["entity", "a", "a needle"], ["entity", "b", "whole"]]);
  await place.stores.close();
  const path = join(place.path, store.name);
  const bytes = Deno.readFileSync(path);
  bytes[new TextDecoder("latin1").decode(bytes).indexOf("needle")] ^= 1;
  Deno.writeFileSync(path, bytes);
  const view = viewStore(place.path, store.name);
  assertEquals(view.get("entity", "b"), "whole");
  assertThrows(
    () => view.get("entity", "a"),
    OvidError,
    'the row "a" of table entity has a wrong checksum',
  );
  view.close();
  for (const content of [bytes.subarray(0, 5000), bytes.fill(7, 0, 50), new Uint8Array()]) {
    Deno.writeFileSync(path, content);
    const { message } = assertThrows(() => viewStore(place.path, store.name), OvidError, path);
    assertStringIncludes(message, '"A damaged store" in docs/reference/recovery.md');
  }
  assertThrows(
    () => viewStore(place.path, "../store-a.sqlite"),
    OvidError,
    "not the name of a store",
  );
});

Deno.test("storeOfFile() knows the files that SQLite keeps beside a store", () => {
  const names = [
    "store-a-1.sqlite",
    "store-a-1.sqlite-wal",
    "store-a-1.sqlite-shm",
    "journal-1",
    "store-a.sqlite.bak",
  ];
  assertEquals(names.map(storeOfFile), [
    ...new Array(3).fill("store-a-1.sqlite"),
    undefined,
    undefined,
  ]);
});

Deno.test("StoreFolder: a view keeps its moment, also if the file was closed when it began", async () => {
  await using place = open();
  const store = place.stores.open(place.stores.create(agent).name);
  store.commit([["entity", "a", "1"]]);
  store.release();
  const view = place.stores.view(store.name);
  store.commit([["entity", "a", "2"]]);
  assertEquals(view.get("entity", "a"), "1");
  view.close();
});

Deno.test("StoreFolder: one turn works on one part of a transaction", async () => {
  await using place = open();
  const store = place.stores.open(place.stores.create(agent).name);
  const rows = Array.from(
    { length: 2 * partSizes.hurried + 1 },
    (_, at) => ["entity", `k${at}`, ""],
  );
  let parts = 0;
  store.onPart = () => parts++;
  const written = place.stores.write(store, rows);
  assertEquals(parts, 1);
  await written;
  assertEquals(parts, Math.ceil(rows.length / partSizes.paced));
});

Deno.test("StoreFolder: only a few parts of a transaction wait for the writer's thread", async () => {
  await using place = open();
  const store = place.stores.open(place.stores.create(agent).name);
  const value = "x".repeat(1_000_000);
  const rows = Array.from({ length: 3 * waitingPartsMax }, (_, at) => ["entity", `k${at}`, value]);
  const waiting: number[] = [];
  let taken = 0;
  place.stores.onProgress = () => taken++;
  store.onPart = () => waiting.push(waiting.length + 1 - taken);
  place.stores.hurry();
  await place.stores.write(store, rows);
  assertEquals(waiting.length, rows.length);
  assertEquals(waiting.filter((count) => count > waitingPartsMax), []);
});

Deno.test("a start reads from a store's log, and leaves its copy to the writer's thread", async () => {
  const folder = Deno.makeTempDirSync();
  const stores = new StoreFolder(folder);
  const name = "store-a-1.sqlite";
  const path = join(folder, name);
  const killed = openToWrite(loadCommitParts(), path, tables);
  commitTo(loadCommitParts(), killed, [["entity", "a", "x".repeat(100_000)]]);
  // A read-only connection that closes last leaves the log as a kill would.
  const view = viewStore(folder, name);
  killed.close();
  view.close();
  await stores.buildMissingTables(name, () => {});
  assert(Deno.statSync(path).size < 100_000);
  assertEquals(stores.open(name).get("entity", "a")?.length, 100_000);
  assertEquals(stores.busy, [name]);
  await stores.close();
  assertEquals(stores.busy, []);
  assert(Deno.statSync(path).size > 100_000);
  Deno.removeSync(folder, { recursive: true });
});
