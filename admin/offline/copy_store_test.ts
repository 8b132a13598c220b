import { assert, assertEquals, assertRejects } from "@std/assert";
import { encodeData } from "../../core/data/data.ts";
import { blankMeta, metaKey } from "../../core/host/store/meta.ts";
import { rowsIn } from "../../core/store.ts";
import { StoreCopy } from "../../box/store/copy.ts";
import { FileStore, viewStore } from "../../box/store/folder.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { copyStore } from "./copy_store.ts";
import { headKeyOf } from "../../core/contract/owned_keys.ts";

const name = "store-a.sqlite";
const rows = [
  ["meta", metaKey, encodeData({ ...blankMeta(1), name, entities: 1, hasOwned: true })],
  ["entity", "a", "the value"],
  ["entity", headKeyOf("a"), "no entity"],
] as const;

function backUpTo(folder: string) {
  using copy = new StoreCopy(folder, name);
  copy.apply(rows);
  copy.finish();
  return { records: [], stores: { view: () => viewStore(folder, name) } };
}

Deno.test("copyStore() takes the file of a read-only backup, and makes it writable", async () => {
  using from = new Workspace();
  using to = new Workspace();
  const image = backUpTo(from.path);
  Deno.chmodSync(from.file(name), 0o400);
  await copyStore(image, name, to.path, { isFromBackup: true });
  assert((Deno.statSync(to.file(name)).mode ?? 0o200) & 0o200);
  const view = viewStore(to.path, name);
  assertEquals([...rowsIn(view)], rows);
  view.close();
});

for (const isFromBackup of [true, false]) {
  const source = isFromBackup ? "a backup" : "a stopped box";
  Deno.test(`copyStore() finds a damaged row in the store of ${source}`, async () => {
    using from = new Workspace();
    using to = new Workspace();
    const image = backUpTo(from.path);
    const bytes = Deno.readFileSync(from.file(name));
    bytes[new TextDecoder("latin1").decode(bytes).indexOf("the value")] ^= 1;
    Deno.writeFileSync(from.file(name), bytes);
    await assertRejects(() => copyStore(image, name, to.path, { isFromBackup }), Error, "checksum");
  });
}

Deno.test("copyStore() leaves out the deleted text of a stopped box", async () => {
  using from = new Workspace();
  using to = new Workspace();
  const store = new FileStore(from.path, name);
  store.commit([...rows, ["entity", "b", "secret".repeat(10_000)]]);
  store.commit([["entity", "b", null]]);
  store.close();
  assert(Deno.readTextFileSync(from.file(name)).includes("secret"));
  const image = { records: [], stores: { view: () => viewStore(from.path, name) } };
  await copyStore(image, name, to.path, {});
  assert(!Deno.readTextFileSync(to.file(name)).includes("secret"));
});
