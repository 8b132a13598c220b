// A store that is a symbolic link. compaction/e2e/compact_test.ts runs a box on one.

import { assert, assertEquals } from "@std/assert";
import { encodeData } from "../../core/data/data.ts";
import { blankMeta, metaKey } from "../../core/host/store/meta.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { exists, isLink, namesIn } from "../if_there.ts";
import { FileStore, StoreFolder, viewStore } from "./folder.ts";
import { commitTo, loadCommitParts } from "./transaction.ts";
import { storeFileOf } from "./store_file.ts";

const name = "store-a-1.sqlite";

/** A store with a deleted row, whose file is `disk/rows`. */
function linked() {
  const workspace = new Workspace();
  const folder = workspace.file("journal");
  for (const each of ["journal", "disk"]) Deno.mkdirSync(workspace.file(each));
  const link = `${folder}/${name}`;
  const target = `${Deno.realPathSync(workspace.file("disk"))}/rows`;
  const store = new FileStore(folder, name);
  const meta = encodeData({ ...blankMeta(1), name, entities: 1 });
  store.commit([["meta", metaKey, meta], ["entity", "a", "1"], ["entity", "b", "SECRET"]]);
  store.commit([["entity", "b", null]]);
  store.close();
  Deno.renameSync(link, target);
  Deno.symlinkSync("../disk/rows", link);
  const stores = new StoreFolder(folder);
  return {
    folder,
    target,
    stores,
    hasSecret: (path = target) => Deno.readTextFileSync(path).includes("SECRET"),
    isIntact: () => isLink(link) && String(namesIn(folder)) === name,
    [Symbol.asyncDispose]: () => stores.close().finally(() => workspace[Symbol.dispose]()),
  };
}

Deno.test("a rewrite replaces the target of a link, and leaves another hard link whole", async () => {
  await using rig = linked();
  const copy = `${rig.target}.copy`;
  Deno.linkSync(rig.target, copy);
  const store = rig.stores.open(name);
  await rig.stores.rewrite(name);
  assertEquals(store.get("entity", "a"), "1");
  assertEquals([rig.isIntact(), rig.hasSecret(), rig.hasSecret(copy)], [true, false, true]);
});

Deno.test("a salvage replaces the target of a link, and keeps the old file beside it", async () => {
  await using rig = linked();
  const store = rig.stores.open(name);
  await rig.stores.salvage(name, { signal: new AbortController().signal, onProgress() {} });
  assertEquals(rig.stores.endSalvage(name), `${rig.target}.damaged`);
  assertEquals(store.get("entity", "a"), "1");
  assertEquals([rig.isIntact(), rig.hasSecret()], [true, false]);
});

Deno.test("a view of a linked store sees the rows in its log", async () => {
  await using rig = linked();
  const modules = loadCommitParts();
  using database = new modules.DatabaseSync(rig.target);
  commitTo(modules, database, [["entity", "a", "2"]]);
  assert(exists(`${rig.target}-wal`));
  const view = viewStore(rig.folder, name);
  assertEquals(view.get("entity", "a"), "2");
  view.close();
});

Deno.test("storeFileOf() names a target that is missing", async () => {
  await using rig = linked();
  Deno.removeSync(rig.target);
  assertEquals(storeFileOf(rig.folder, name), rig.target);
});
