import { assert, assertEquals, assertThrows } from "@std/assert";
import { tables } from "../../core/store.ts";
import { pacerOf, requireCopies, resetIndex, restIn, stopWriting, writeAhead } from "./pacing.ts";
import { openToWrite, restartLog, SqliteReader } from "./sqlite.ts";
import { commitTo, loadCommitParts } from "./transaction.ts";

const modules = loadCommitParts();
const rows = Array.from({ length: 2000 }, (_, at) => ["entity", `k${at}`, "x".repeat(500)]);
const paceOf = (hurried = 0) => ({ restMs: 100, number: 1, hurried: Int32Array.from([hurried]) });

/**
 * A pacer that never sleeps. `steps` has its hints, its direct syncs, and each statement that adds
 * to SQLite's log, with whether SQLite has synced the log for it.
 */
function watched(failure = undefined, failing = "user_version") {
  const folder = Deno.makeTempDirSync();
  const path = `${folder}/store.sqlite`;
  const real = openToWrite(modules, path, tables);
  const steps = [];
  const logBytes = () => Deno.statSync(`${path}-wal`).size;
  const copied = {};
  /** How many pages of the log the main file lacks, by the header of SQLite's shared memory. */
  const uncopiedPages = () => {
    const words = new Uint32Array(Deno.readFileSync(`${path}-shm`).buffer);
    return words[4] - words[24];
  };
  const isSyncing = () => real.prepare("pragma synchronous").get().synchronous === 2;
  const database = {
    prepare: (sql) => real.prepare(sql),
    close: () => real.close(),
    exec(sql) {
      if (failure && sql.includes(failing)) throw new Error(failure);
      const before = logBytes();
      real.exec(sql);
      if (logBytes() > before) steps.push(isSyncing() ? "synced commit" : "unsynced commit");
    },
  };
  const pacer = pacerOf(
    {
      ...modules,
      stopWriting,
      resetIndex,
      restIn: () => true,
      syncLog: () => steps.push("sync of the log"),
      writeAhead(file) {
        steps.push(`hint for store${file.slice(path.length)}`);
        if (file !== path) return;
        Object.assign(copied, { bytes: Deno.statSync(path).size, pages: uncopiedPages() });
      },
    },
    database,
    path,
    paceOf(),
  );
  const checkpoint = () => {
    pacer.copyAhead();
    requireCopies({ ...modules, stopWriting, resetIndex }, database, path, restartLog(database));
  };
  return {
    path,
    steps,
    copied,
    uncopiedPages,
    real,
    checkpoint,
    isSyncing,
    commit(changes) {
      const rest = pacer.begin();
      pacer.commit(() => commitTo(modules, database, changes, rest));
    },
    [Symbol.dispose]() {
      Reflect.get(globalThis, `reader of ${path}`)?.close();
      if (real.isOpen) pacer.copyAhead(), real.close();
      Reflect.get(globalThis, `index of ${path}`)?.close();
      Deno.removeSync(folder, { recursive: true });
    },
  };
}

Deno.test("a paced transaction returns only after a commit that SQLite has synced", () => {
  using store = watched();
  store.commit(rows);
  assertEquals(store.steps, ["unsynced commit", "hint for store-wal", "synced commit"]);
});

Deno.test("a paced transaction is synced even if the disk has no room for a further page", () => {
  using store = watched("database or disk is full");
  store.commit(rows);
  assertEquals(store.steps.at(-1), "sync of the log");
});

Deno.test("after a paced transaction has failed, later ones are synced again", () => {
  using store = watched();
  assertThrows(() => store.commit([["missing", "a", "1"]]), Error, "no such table");
  assert(store.isSyncing());
});

Deno.test("a paced checkpoint copies the rows before the one that syncs, which empties the log", () => {
  using store = watched();
  store.commit(rows);
  store.checkpoint();
  assert(store.copied.bytes > 1_000_000);
  assertEquals([store.copied.pages, store.uncopiedPages()], [1, 0]);
});

for (const failing of ["user_version", "wal_checkpoint(restart)"]) {
  Deno.test(`a failed sync in "${failing}" is fatal, and the log outlasts the box's connections`, () => {
    using store = watched("disk I/O error", failing);
    const live = new SqliteReader(store.path, "live");
    const error = assertThrows(() => (store.commit(rows), store.checkpoint()));
    assertEquals(error.cause, "fatal");
    live.close();
    const key = `reader of ${store.path}`;
    Reflect.get(globalThis, key).close();
    Reflect.deleteProperty(globalThis, key);
    // The disk has lost what the checkpoint had copied.
    Deno.writeFileSync(store.path, Deno.readFileSync(store.path).fill(0, 4096 * 40));
    const next = new SqliteReader(store.path, "live");
    assertEquals(rows.map(([table, key]) => next.get(table, key)), rows.map((row) => row[2]));
    next.close();
  });
}

Deno.test("a failed checkpoint is fatal only after one that a reader has held back", () => {
  using store = watched("disk I/O error", "wal_checkpoint(restart)");
  commitTo(modules, store.real, rows);
  store.checkpoint();
  {
    using backup = new modules.DatabaseSync(store.path, { readOnly: true });
    backup.exec("begin; select 1 from sqlite_schema");
    commitTo(modules, store.real, [["entity", "later", "1"]]);
    restartLog(store.real);
  }
  const { uncopiedPages } = store;
  const held = uncopiedPages();
  assertEquals(assertThrows(store.checkpoint).cause, "fatal");
  assert(uncopiedPages() > held + 100, "the last connection to close copies all pages again");
});

Deno.test("a transaction that is hurried rests no more, and a later one does", () => {
  const hurried = new Int32Array(new SharedArrayBuffer(4)).fill(1);
  assertEquals([1, 2].map((number) => restIn({ number, hurried }, 1)), [false, true]);
});

Deno.test("writeAhead() does nothing for a file that it cannot find or use", () => {
  const rests = [];
  writeAhead("/no/such/store", 100, (ms) => rests.push(ms));
  assertEquals(rests, []);
});
