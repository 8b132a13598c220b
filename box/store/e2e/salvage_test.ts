// Damage that the seeded soak of tests/nightly/damage_soak_test.ts rarely or never draws.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { encodeData } from "../../../core/data/data.ts";
import { isFinished } from "../../../core/host/records/answer_table.ts";
import { newLedger } from "../../../core/host/records/ledger.ts";
import { lostRowsIn } from "../../../core/host/store/lost_rows.ts";
import { blankMeta, readMeta } from "../../../core/host/store/meta.ts";
import { Rows } from "../../../core/host/rows/rows.ts";
import { StoredSessions } from "../../../core/host/rows/stored_sessions.ts";
import { agentId } from "../../../core/id.ts";
import { type RowChange, tables, valueUnlessLost } from "../../../core/store.ts";
import { temporary } from "../../../tests/rigs/embedded.ts";
import { pause } from "../../../transport/pause.ts";
import { draftOf } from "../draft.ts";
import { StoreFolder } from "../folder.ts";
import { pagesOf } from "../pages.ts";
import { scannerOf, type ScrubCursor, scrubSlice } from "../scrub.ts";
import { loadModules } from "../database.ts";
import { headKeyOf } from "../../../core/contract/owned_keys.ts";

const keys = Array.from({ length: 2500 }, (_, at) => `k${at}`);
const valueOf = (key: string) => `é ${key}`.repeat(key === "k1" ? 3000 : 2);

function filled(...more: RowChange[]) {
  const folder = temporary();
  const stores = new StoreFolder(folder.file());
  const store = stores.open(stores.create(agentId("a")).name);
  const { name, path } = store;
  const ledger = newLedger();
  ledger.answers.sessions.latest = [900, 0, 0];
  store.commit([
    ["meta", "state", encodeData({ ...blankMeta(1), name, entities: keys.length, ledger })],
    ...keys.map((key): RowChange => ["entity", key, valueOf(key)]),
    ...more,
  ]);
  store.release();
  const run = (sql: string) => {
    const database = new (loadModules().DatabaseSync)(path);
    const row = database.prepare(sql).get();
    database.close();
    return Number(Object.values(row ?? {})[0]);
  };
  const scrub = async () => {
    for (let at: ScrubCursor | null = { tables, from: "" }; at;) at = await stores.scrub(name, at);
  };
  return {
    store,
    stores,
    folder: folder.file(),
    run,
    zeroRoot(tree: string) {
      const page = run(`select rootpage from sqlite_schema where name = '${tree}'`) || 1;
      Deno.writeFileSync(path, Deno.readFileSync(path).fill(0, (page - 1) * 4096, page * 4096));
    },
    /** Resolves to the keys of the lost rows. */
    async salvage() {
      await assertRejects(scrub, Error, "Cannot read the store");
      await stores.salvage(name, { signal: new AbortController().signal, onProgress() {} });
      stores.endSalvage(name);
      await scrub();
      const lost = lostRowsIn(store).map(([, key]) => key);
      for (const key of keys) {
        assertEquals(
          valueUnlessLost(store, "entity", key),
          lost.includes(key) ? null : valueOf(key),
        );
      }
      return lost;
    },
    [Symbol.asyncDispose]: () => stores.close().finally(folder[Symbol.dispose]),
  };
}

for (
  const tree of ["sqlite_schema", "meta", "entity", "entity_checksums", "sqlite_autoindex_entity_1"]
) {
  Deno.test(`a salvage loses nothing with the root page of ${tree}`, async () => {
    await using rig = filled();
    rig.zeroRoot(tree);
    assertEquals(await rig.salvage(), []);
  });
}

for (const tree of ["sqlite_schema", "work", "work_checksums", "sqlite_autoindex_work_1"]) {
  Deno.test(`a salvage keeps tables of both layouts without the root page of ${tree}`, async () => {
    const rows = ["answer", "work", "indexed"].flatMap((table) =>
      keys.map((key): RowChange => [table, key, key.repeat(table === "answer" ? 1 : 300)])
    );
    await using rig = filled(...rows);
    // With row ids, this row is stored after those with higher keys.
    rows.push(["work", "a", "last"]);
    rig.store.commit(rows.slice(-1));
    rig.store.release();
    rig.zeroRoot(tree);
    assertEquals(await rig.salvage(), []);
    for (const [table, key, value] of rows) assertEquals(rig.store.get(table, key), value);
    const indexes = "select count(*) from sqlite_schema where name like 'sqlite_autoindex_%'";
    assertEquals(rig.run(`${indexes} and tbl_name in ('work', 'indexed')`), 2);
  });
}

Deno.test("a salvage counts a key with the owned prefix as an entity only if the store has no owned keys", async () => {
  for (const [more, entities] of [[{ hasOwned: true }, keys.length], [{}, keys.length + 1]]) {
    await using rig = filled(["entity", headKeyOf("k0"), "{}"]);
    const meta = () => readMeta(rig.store, rig.store.name);
    rig.store.commit([["meta", "state", encodeData({ ...meta(), ...more })]]);
    rig.store.release();
    rig.zeroRoot("entity");
    assertEquals(await rig.salvage(), []);
    assertEquals(meta().entities, entities);
  }
});

Deno.test("a salvage loses nothing by one wrong copy of a key or a checksum", async () => {
  await using rig = filled();
  rig.run("update entity set key = 'j5' where key = 'k5'");
  rig.run("update entity set checksum = 7 where key = 'k6'");
  rig.run("update entity_checksums set key = 'j7' where key = 'k7'");
  rig.run(
    "update entity_checksums set checksum = checksum + 1 - 2 * (checksum % 2) where key = 'k8'",
  );
  assertEquals(await rig.salvage(), []);
});

Deno.test("a reverted row is lost, and stays so in the next salvage", async () => {
  await using rig = filled();
  const { crc32 } = loadModules();
  const value = valueOf("k998");
  rig.run(
    `update entity set value = '${value}', checksum = ${
      crc32(value, crc32("k999"))
    } where key = 'k999'`,
  );
  assertEquals(await rig.salvage(), ["k999"]);
  rig.store.release();
  rig.zeroRoot("entity_checksums");
  assertEquals(await rig.salvage(), ["k999"]);
});

Deno.test("a store without checksum tables loses only its damaged entity", async () => {
  await using rig = filled();
  rig.run("delete from checked");
  rig.run("update entity set value = 'x' where key = 'k5'");
  assertEquals(await rig.salvage(), ["k5"]);
});

Deno.test("a salvage refuses if it cannot tell which keys are lost, and changes nothing", async () => {
  await using rig = filled(["answer", "1 a", "[1,null]"]);
  rig.zeroRoot("answer");
  rig.zeroRoot("answer_checksums");
  const before = Deno.readFileSync(rig.store.path);
  await assertRejects(rig.salvage, Error, "keys are unknown");
  assertEquals(Deno.readFileSync(rig.store.path), before);
});

Deno.test("a store has SQLite's lock again after a failed salvage beside a view", async () => {
  await using rig = filled(["answer", "1 a", "[1,null]"]);
  rig.zeroRoot("answer");
  rig.zeroRoot("answer_checksums");
  const { store, stores } = rig;
  const view = stores.view(store.name);
  const changes = Deno.watchFs(rig.folder);
  const failed = assertRejects(rig.salvage, Error, "keys are unknown");
  for await (const { kind, paths } of changes) {
    if (kind === "remove" && paths.includes(draftOf(store.path))) break;
  }
  await pause(0);
  await assertRejects(() => stores.write(store, []), Error, "it is being salvaged");
  view.close();
  await failed;
  assertEquals(store.get("entity", "k0"), valueOf("k0"));
  const lock = new RegExp(`READ ${Deno.pid} \\S+:${Deno.statSync(store.path).ino} `);
  assertMatch(Deno.readTextFileSync("/proc/locks"), lock);
});

Deno.test("after the loss of sessions, no earlier request can run again", async () => {
  await using rig = filled(["session", "peers p", "{}"], ["session", "sessions c", "{}"]);
  rig.zeroRoot("session");
  assertEquals(await rig.salvage(), ["peers p"]);
  const { answers } = readMeta(rig.store, rig.store.name).ledger ?? newLedger();
  assertEquals(answers.sessions.latest, [900, 0, 900]);
  new StoredSessions(new Rows(rig.store)).read(answers, 1);
  const peer = answers.peers.get("p");
  assert(peer !== undefined && isFinished(peer, 12345));
});

Deno.test("a salvage gives up a page only if it stays unreadable", () => {
  let isFailing = true;
  const readSync = () => {
    if (isFailing) throw new Error("EIO");
    return 8;
  };
  const reader = pagesOf({ readSync, seekSync() {}, statSync: () => ({ size: 8192 }) });
  assertEquals([...reader.readTree(2)], [null]);
  assertEquals(reader.confirmBadPages(), true);
  isFailing = false;
  assertEquals(reader.confirmBadPages(), false);
});

Deno.test("a slice of the scrub ends early if its rows are slow to read", async () => {
  await using rig = filled();
  const modules = loadModules();
  const checksumOf = (key: string, value: string) => {
    if (key === "k0") Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 150);
    return modules.checksumOf(key, value);
  };
  const parts = { ...modules, checksumOf, scannerOf, lostChecksum: -1 };
  const next = scrubSlice(parts, rig.store.path, { tables, from: "" });
  assertEquals(next, { tables: tables.slice(1), from: keys.toSorted()[64] });
});
