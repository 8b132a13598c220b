import { assert, assertEquals, assertThrows } from "@std/assert";
import { OvidError } from "../../core/error.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { batchesIn, isStoreError, tables } from "../../core/store.ts";
import { testSeed } from "../../tests/rigs/seed.ts";
import { openToWrite, restartLog, SqliteReader } from "./sqlite.ts";
import { commitTo, loadCommitParts } from "./transaction.ts";

const modules = loadCommitParts();
const sumOf = (key, value) => modules.crc32(value, modules.crc32(key));

function storeWith(changes) {
  const folder = Deno.makeTempDirSync();
  const path = `${folder}/store.sqlite`;
  const closing = (resource, act) => {
    try {
      return act(resource);
    } finally {
      resource.close();
    }
  };
  const commit = (changes) =>
    closing(openToWrite(modules, path, tables), (database) => commitTo(modules, database, changes));
  commit(changes);
  return {
    path,
    commit,
    exec: (sql) => closing(new modules.DatabaseSync(path), (database) => database.exec(sql)),
    read: (act) => closing(new SqliteReader(path, "view"), act),
    [Symbol.dispose]: () => Deno.removeSync(folder, { recursive: true }),
  };
}

Deno.test("openToWrite() syncs the write-ahead log at each commit, in a new store and an old one", () => {
  using store = storeWith([]);
  for (const path of [store.path, `${store.path}.new`]) {
    using database = openToWrite(modules, path, tables);
    const setting = (name) => database.prepare(`pragma ${name}`).get()[name];
    const full = 2;
    assertEquals([setting("journal_mode"), setting("synchronous")], ["wal", full]);
    commitTo(modules, database, [["entity", "a", "1"]]);
    restartLog(database);
    assertEquals([setting("journal_mode"), setting("synchronous")], ["wal", full]);
  }
});

Deno.test("commitTo() writes nothing of a transaction that fails, and takes the next one", () => {
  using store = storeWith([["entity", "a", "old"]]);
  using database = openToWrite(modules, store.path, tables);
  const failing = [["entity", "a", "new"], ["missing", "a", "new"]];
  assertThrows(() => commitTo(modules, database, failing), Error, "no such table");
  commitTo(modules, database, [["entity", "b", "next"]]);
  const rows = store.read((reader) => ["a", "b"].map((key) => reader.get("entity", key)));
  assertEquals(rows, ["old", "next"]);
});

Deno.test("a row that is lost, reverted or back from its deletion is an error, and its neighbours are not", () => {
  const names = tables.filter((table) => table !== "meta");
  using store = storeWith(names.flatMap((table) => ["", ..."bcz"].map((key) => [table, key, "2"])));
  store.exec(
    names.map((table) =>
      `delete from ${table} where key = 'b';
    update ${table} set value = '1', checksum = ${sumOf("c", "1")} where key = 'c';
    insert into ${table} values ('d', ${sumOf("d", "1")}, '1')`
    ).join(";"),
  );
  store.read((reader) => {
    for (const table of names) {
      assertThrows(() => reader.get(table, "b"), OvidError, "is missing");
      assertThrows(() => reader.get(table, "c"), OvidError, "is not the one last written");
      assertThrows(() => reader.get(table, "d"), OvidError, "is not in its checksum table");
      assertThrows(() => reader.keys(table, "", 3), OvidError, `"b" of table ${table} is missing`);
      assertThrows(() => reader.keys(table, "c", 3), OvidError, `"d" of table ${table} is not in`);
      const rowsFrom = (from, rows) => reader.rows(table, from, { rows, length: 9 });
      assertThrows(() => rowsFrom("", 2), OvidError, `"b" of table ${table} is missing`);
      assertThrows(() => rowsFrom("c", 1), OvidError, "is not the one last written");
      assertThrows(() => rowsFrom("d", 2), OvidError, `"d" of table ${table} is not in`);
      const entriesFrom = (from, below) => reader.entries(table, from, 3, { below });
      assertThrows(() => entriesFrom("", "c"), OvidError, `"b" of table ${table} is missing`);
      assertThrows(() => entriesFrom("d", "e"), OvidError, `"d" of table ${table} is not in`);
      assertEquals([entriesFrom("c", "d"), entriesFrom("e", "~")], [[["c"]], [["z", "2"]]]);
      assertEquals([rowsFrom("", 1), rowsFrom("e", 9)], [[["", "2"]], [["z", "2"]]]);
      assertEquals([reader.get(table, ""), reader.get(table, "bb")], ["2", undefined]);
      assertEquals([reader.keys(table, "", 1), reader.keys(table, "e", 9)], [[""], ["z"]]);
    }
  });
});

Deno.test("a scan gives the values of short and sound rows, in both directions", () => {
  const values = { a: "1", b: "2".repeat(5000), c: "3", d: "4", e: "5" };
  using store = storeWith(Object.entries(values).map((row) => ["entity", ...row]));
  store.exec("update entity set value = 'x' where key = 'c'");
  store.read((reader) => {
    const scan = (isDescending) => reader.entries("entity", "a", 3, { below: "e", isDescending });
    assertEquals(scan(false), [["a", "1"], ["b", undefined], ["c", undefined]]);
    assertEquals(scan(true), [["d", "4"], ["c", undefined], ["b", undefined]]);
  });
});

Deno.test("a batch that ends at its length leaves no read open", () => {
  using store = storeWith([..."abc"].map((key) => ["entity", key, "12"]));
  using open = new DisposableStack();
  const reader = open.adopt(new SqliteReader(store.path, "live"), (reader) => reader.close());
  assertEquals(reader.rows("entity", "", { rows: 9, length: 3 }), [["a", "12"], ["b", "12"]]);
  reader.refresh();
  store.commit([["entity", "a", "new"]]);
  assertEquals(reader.get("entity", "a"), "new");
});

Deno.test("a store that 0.1.0 has written to is read whole, and checked again after a transaction", () => {
  using store = storeWith([["meta", "state", "1"], ["entity", "a", "1"]]);
  store.exec(`insert into entity values ('', ${sumOf("", "2")}, '2');
    update meta set value = '2', checksum = ${sumOf("state", "2")}`);
  store.read((reader) => assertEquals(reader.keys("entity", "", 9), ["", "a"]));
  store.commit([["meta", "state", "3"]]);
  store.exec("delete from entity where key = 'a'");
  store.read((reader) => {
    assertEquals(reader.get("entity", ""), "2");
    assertThrows(() => reader.get("entity", "a"), OvidError, "is missing");
  });
});

Deno.test("after a wrong bit, or a page that is zeroed or out of date, each read is right or an error", () => {
  const keys = Array.from({ length: 60 }, (_, at) => `${100 + at}`.padEnd(200, "k"));
  const names = ["entity", "answer"];
  const rowsOf = (keys, value) => names.flatMap((table) => keys.map((key) => [table, key, value]));
  using store = storeWith(rowsOf(keys.filter((_, at) => at % 2), "old"));
  const old = Deno.readFileSync(store.path);
  store.commit(rowsOf(keys, "new"));
  const sound = Deno.readFileSync(store.path);
  const random = seededRandom(BigInt(testSeed));
  const draw = (below) => randomInteger(random, 0, below - 1);
  let errors = 0;
  const unlessNoticed = (act) => {
    try {
      act();
    } catch (error) {
      if (!isStoreError(error)) throw error;
      errors++;
    }
  };
  for (let round = 0; round < 200; round++) {
    const [bytes, page] = [sound.slice(), 4096 * draw(sound.length / 4096)];
    if (round % 4 === 0) bytes.fill(0, page, page + 4096);
    else if (round % 4 === 1) bytes.set(old.subarray(page, page + 4096), page);
    // The header of a page and its pointers come first.
    else bytes[page + draw(round % 4 === 2 ? 24 : 4096)] ^= 1 << draw(8);
    Deno.writeFileSync(store.path, bytes);
    unlessNoticed(() =>
      store.read((reader) => {
        for (const table of names) {
          unlessNoticed(() => assertEquals(reader.keys(table, "", 99), keys));
          unlessNoticed(() => {
            const rows = [...batchesIn(reader, table, { rows: 25, length: 60 })].flat();
            assertEquals(rows, keys.map((key) => [key, "new"]));
          });
          for (const key of keys) unlessNoticed(() => assert(reader.get(table, key) === "new"));
        }
      })
    );
  }
  assert(errors > 0);
});

Deno.test("a writer and a live reader have fullfsync for the checkpoint at their close", () => {
  using store = storeWith([]);
  const { prototype } = modules.DatabaseSync;
  const { close } = prototype;
  const settings = [];
  prototype.close = function () {
    settings.push(this.prepare("pragma fullfsync").get().fullfsync);
    close.call(this);
  };
  try {
    store.commit([["entity", "a", "1"]]);
    new SqliteReader(store.path, "live").close();
  } finally {
    prototype.close = close;
  }
  assertEquals(settings, [1, 1]);
});

Deno.test("checksum tables that do not fit on the disk give its room back", () => {
  using store = storeWith(
    Array.from({ length: 500 }, (_, at) => ["entity", `${at}`.padEnd(500), "1"]),
  );
  store.exec("delete from checked; drop table entity_checksums; vacuum");
  const limit = `pragma max_page_count = ${Deno.statSync(store.path).size / 4096 + 40}`;
  function DatabaseSync(path) {
    const database = new modules.DatabaseSync(path);
    return {
      exec: (sql) => database.exec(`${limit}; pragma cache_size = 1; ${sql}`),
      prepare: (sql) => database.prepare(sql),
      close: () => database.close(),
    };
  }
  const reader = new SqliteReader(store.path, "live");
  reader.refresh();
  assertThrows(() => openToWrite({ ...modules, DatabaseSync }, store.path, tables), Error, "full");
  assertEquals(Deno.statSync(`${store.path}-wal`).size, 0);
  assertEquals(reader.keys("entity", "", 999).length, 500);
  reader.close();
});
