// Scrub and salvage of a tiny store. e2e/salvage_test.ts damages the pages of larger ones.

import { assertEquals, assertRejects } from "@std/assert";
import { encodeData } from "../../core/data/data.ts";
import { newLedger } from "../../core/host/records/ledger.ts";
import { blankMeta, metaKey, readMeta } from "../../core/host/store/meta.ts";
import { agentId } from "../../core/id.ts";
import { tables } from "../../core/store.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { StoreFolder } from "./folder.ts";
import { loadModules } from "./database.ts";

/** A store with one entity and one session, on which `sql` has run. */
function damagedBy(sql: string) {
  const workspace = new Workspace();
  const stores = new StoreFolder(workspace.path);
  const store = stores.open(stores.create(agentId("a")).name);
  const { name, path } = store;
  const ledger = newLedger();
  ledger.answers.sessions.latest = [900, 0, 0];
  store.commit([
    ["meta", metaKey, encodeData({ ...blankMeta(1), name, entities: 1, ledger })],
    ["entity", "a", "1"],
    ["session", "sessions ann", "{}"],
  ]);
  store.release();
  using database = new (loadModules().DatabaseSync)(path);
  database.exec(sql);
  return {
    store,
    async salvage() {
      await stores.salvage(name, { signal: new AbortController().signal, onProgress() {} });
      stores.endSalvage(name);
    },
    async scrub() {
      for (let at = { tables, from: "" }; at !== null;) at = await stores.scrub(name, at);
    },
    [Symbol.asyncDispose]: () => stores.close().finally(() => workspace[Symbol.dispose]()),
  };
}

Deno.test("a scrub finds a row that has vanished", async () => {
  await using rig = damagedBy("delete from entity");
  await assertRejects(rig.scrub, Error, "disagrees with its checksum table");
});

Deno.test("a scrub finds damage to SQLite's list of free pages", async () => {
  await using rig = damagedBy("");
  const { path } = rig.store;
  const freePagesOffset = 39;
  Deno.writeFileSync(path, Deno.readFileSync(path).with(freePagesOffset, 3));
  await assertRejects(rig.scrub, Error, "Freelist");
});

Deno.test("a salvage that loses a session keeps the entities, and raises the horizon", async () => {
  await using rig = damagedBy("update session set value = 'x'");
  const { store, salvage, scrub } = rig;
  await assertRejects(scrub, Error, "wrong checksum");
  await salvage();
  await scrub();
  assertEquals(store.get("entity", "a"), "1");
  assertEquals(readMeta(store, store.name).ledger.answers.sessions.latest, [900, 0, 900]);
});

Deno.test("a store can be salvaged a second time", async () => {
  await using rig = damagedBy("update session set value = 'x'");
  await rig.salvage();
  await rig.salvage();
  assertEquals(rig.store.get("entity", "a"), "1");
});
