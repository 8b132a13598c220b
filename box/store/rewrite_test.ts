import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { MapStore } from "../../core/host/store/map_store.ts";
import { agentId } from "../../core/id.ts";
import { seededRandom } from "../../core/random.ts";
import { type RowChange, rowsIn, tables } from "../../core/store.ts";
import { StoreFolder } from "./folder.ts";
import { loadModules } from "./database.ts";
import { slow } from "../../tests/rigs/slow.ts";

/** A store of several slices, whose rows with "SECRET" are deleted. */
async function filled() {
  const folder = Deno.makeTempDirSync();
  const stores = new StoreFolder(folder);
  const [store, model] = [stores.create(agentId("a")), new MapStore("model")];
  const write = (changes: RowChange[]) => {
    model.commit(changes);
    return stores.write(store, changes);
  };
  const rows = Array.from(
    { length: 600 },
    (_, at): RowChange => ["entity", `k${at}`, (at % 2 ? "SECRET" : "public").repeat(1500)],
  );
  await write([...rows, ["meta", "state", "1"], ["indexed", "SECRET", ""], [
    "entity",
    "",
    "first",
  ]]);
  await write(rows.flatMap(([table, key], at): RowChange[] => at % 2 ? [[table, key, null]] : []));
  await write([["indexed", "SECRET", null]]);
  const files = () => Array.from(Deno.readDirSync(folder), ({ name }) => join(folder, name));
  return {
    stores,
    store,
    model,
    write,
    hasDraft: () => files().some((path) => path.includes("-draft")),
    hasSecret: () => files().some((path) => Deno.readTextFileSync(path).includes("SECRET")),
    connect: () => new (loadModules().DatabaseSync)(join(folder, store.name)),
    async [Symbol.asyncDispose]() {
      await stores.close();
      Deno.removeSync(folder, { recursive: true });
    },
  };
}

slow.test("rewrite() drops deleted text, and keeps what is written meanwhile", async () => {
  await using rig = await filled();
  const { stores, store, model } = rig;
  assert(rig.hasSecret());
  const random = seededRandom(1n);
  let isDone = false;
  const both = Promise.all([stores.rewrite(store.name), stores.rewrite(store.name)])
    .finally(() => isDone = true);
  for (let round = 0; !isDone; round++) {
    await rig.write(
      tables.map((
        table,
      ) => [table, `k${Math.floor(random() * 700)}`, random() < 0.3 ? null : `v${round}`]),
    );
  }
  await both;
  assertEquals([...rowsIn(store)], [...rowsIn(model)]);
  assert(!rig.hasSecret() && !rig.hasDraft());
});

slow.test("rewrite() waits for a view and for another connection", async () => {
  await using rig = await filled();
  const { stores, store } = rig;
  const [view, other] = [stores.view(store.name), rig.connect()];
  other.exec("select 1 from meta");
  let waits = 0;
  await stores.rewrite(store.name, {
    onProgress({ isComplete }) {
      if (!isComplete) return;
      store.commit([["meta", "state", `wait ${++waits}`]]);
      if (waits <= 2) assertEquals(view.get("meta", "state"), "1");
      if (waits === 2) view.close();
      if (waits === 3) other.close();
    },
  });
  assertEquals(store.get("meta", "state"), "wait 3");
  assert(!rig.hasSecret());
});

slow.test("rewrite() says that it waits for a reader only if there is one", async () => {
  await using rig = await filled();
  const { stores, store } = rig;
  for (const reader of [undefined, () => stores.view(store.name), rig.connect]) {
    const opened = reader?.();
    opened?.exec?.("select 1 from meta");
    let waits = 0;
    await stores.rewrite(store.name, {
      onProgress({ waitsForReader }) {
        if (waitsForReader && waits++ === 0) opened?.close();
      },
    });
    assertEquals(waits, reader ? 1 : 0);
  }
});

slow.test("rewrite() never makes damage look sound", async () => {
  await using rig = await filled();
  const { stores, store } = rig;
  const damage = (sql: string) => {
    const other = rig.connect();
    other.exec(`pragma busy_timeout = 60000; ${sql}`);
    other.close();
  };
  damage("update entity set value = 'garbled' where key = 'k2'");
  assertEquals((await stores.rewrite(store.name)).damaged, 1);
  assertThrows(() => store.get("entity", "k2"), Error, "wrong checksum");
  damage("delete from entity where key = 'k98'");
  const reported: string[] = [];
  stores.onDamage = (name) => reported.push(name);
  await assertRejects(() => stores.rewrite(store.name), Error, "disagrees with its checksum table");
  assertEquals(reported, [store.name]);
  assertThrows(() => store.get("entity", "k98"), Error, "is missing");
  assert(!rig.hasDraft());
});

slow.test("rewrite() ends when its store closes, and leaves no draft", async () => {
  await using rig = await filled();
  let closed: Promise<unknown> | undefined;
  const onProgress = () => void (closed ??= rig.stores.closeAllBut(new Set()));
  await assertRejects(() => rig.stores.rewrite(rig.store.name, { onProgress }), Error, "no longer");
  await closed;
  assert(!rig.hasDraft());
});

slow.test("rewrite() waits for a reopening that has paused the store", async () => {
  await using rig = await filled();
  const { stores, store, model } = rig;
  let reopened: Promise<unknown> | undefined;
  await stores.rewrite(store.name, {
    onProgress({ isComplete }) {
      if (!isComplete) return;
      reopened ??= Promise.all([stores.reopen(store.name), rig.write([["meta", "state", "2"]])]);
    },
  });
  await reopened;
  assertEquals([...rowsIn(store)], [...rowsIn(model)]);
  assert(!rig.hasSecret());
});
