// The product's locks, renames and removals, under the rules of Windows.

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { join } from "@std/path";
import { backupGrid } from "../admin/backup/backup.ts";
import { compactBoxes } from "../admin/compact.ts";
import { withGridSecret } from "../admin/keys/secret.ts";
import { loadGrid } from "../admin/load.ts";
import { restoreGrid } from "../admin/restore/restore.ts";
import { shareFolder } from "../admin/shared_folder.ts";
import { startBox } from "../admin/start/start.ts";
import { updateFile } from "../cli/shell/files.ts";
import { AgentClient } from "../client/agent_client.ts";
import { defineAgent } from "../core/definitions/define.ts";
import { agentId } from "../core/id.ts";
import { encodeData } from "../core/data/data.ts";
import { blankMeta, metaKey } from "../core/host/store/meta.ts";
import { freePorts } from "../tests/ports.ts";
import { linuxTest } from "../tests/rigs/linux.ts";
import { WindowsFiles } from "../tests/rigs/windows_files.ts";
import { tcp } from "../transport/tcp.ts";
import { exists, namesIn } from "./if_there.ts";
import { isLocked, lockData } from "./journal/data_lock.ts";
import { realFiles } from "./journal/files.ts";
import { openHeld } from "./operator/backup/hold.ts";
import { StoreFolder } from "./store/folder.ts";
import { loadModules } from "./store/database.ts";
import type { systemHas } from "./system.ts";
import { z } from "zod";

/** Real time after which a wait counts as hung. */
const hungMs = 60_000;

/** Declares a test, and its canary: the rules must refuse a product that assumes `feature`. */
function testWithout(
  feature: keyof typeof systemHas,
  claim: string,
  act: (files: WindowsFiles, open: AsyncDisposableStack) => void | Promise<void>,
): void {
  async function run(assumed: Partial<typeof systemHas>): Promise<void> {
    using files = new WindowsFiles(assumed);
    await using open = new AsyncDisposableStack();
    await act(files, open);
  }
  linuxTest(`as on Windows, ${claim}`, async () => {
    await run({});
    await assertRejects(() => run({ [feature]: true }), Error, "Windows refuses");
  });
}

testWithout("advisoryLocks", "a locked data folder names its holder", ({ folder }) => {
  const lock = lockData(folder);
  try {
    assert(isLocked(folder));
    assertThrows(() => lockData(folder), Error, "in use by this process already");
  } finally {
    lock.release();
  }
  assert(!isLocked(folder));
});

testWithout("advisoryLocks", "readers let a journal write and remove", async (files, open) => {
  const path = files.file("journal-1");
  const journal = open.adopt(await realFiles.open(path, "new"), (file) => file.close());
  // On Unix, a file of this size is truncated in steps before its removal.
  const bytes = 40 << 20;
  await journal.truncate(bytes);
  const held = openHeld({ path, bytes }, open.use(new DisposableStack()));
  const reader = open.adopt(realFiles.openToRead(path), (file) => file.close());
  await journal.write(Uint8Array.of(7), bytes - 1);
  await realFiles.remove(path);
  assertEquals([held.file.statSync().size, ...reader.read(bytes - 1, 1)], [bytes, 7]);
});

testWithout("advisoryLocks", "updateFile() leaves only its file", (files) => {
  const path = files.file("report");
  for (const letter of "ab") updateFile(path, (before = "") => before + letter);
  updateFile(path, () => undefined);
  assertEquals([Deno.readTextFileSync(path), namesIn(files.folder)], ["ab", ["report"]]);
});

testWithout("renamesWhileOpen", "a store is rewritten", async ({ folder }, open) => {
  const stores = open.adopt(new StoreFolder(folder), (stores) => stores.close());
  const store = stores.create(agentId("a"));
  await stores.write(store, [["entity", "a", "1"]]);
  await stores.rewrite(store.name);
  assertEquals(store.get("entity", "a"), "1");
});

testWithout("renamesWhileOpen", "a salvage waits for a view", async ({ folder }, open) => {
  const stores = open.adopt(new StoreFolder(folder), (stores) => stores.close());
  const store = stores.create(agentId("a"));
  const { name } = store;
  const meta = encodeData({ ...blankMeta(1), name, entities: 1 });
  store.commit([["meta", metaKey, meta], ["entity", "a", "1"]]);
  const view = stores.view(name);
  try {
    await stores.salvage(name, { signal: new AbortController().signal, onProgress() {} });
    if (!stores.isSalvageBlocked(name)) stores.endSalvage(name);
  } finally {
    view.close();
  }
  assert(!stores.isSalvageBlocked(name));
  stores.endSalvage(name);
  assertEquals(store.get("entity", "a"), "1");
});

testWithout("renamesWhileOpen", "an unused store stays while it is open", async (files) => {
  const path = files.file("store-a.sqlite");
  {
    using _reader = new (loadModules().DatabaseSync)(path);
    await realFiles.remove(path);
    assert(exists(path));
  }
  await realFiles.remove(path);
  assert(!exists(path));
});

testWithout("renamesWhileOpen", "the folder of a running box is not moved", (files, open) => {
  for (const box of ["old/a_1", "new/b_1"]) {
    const journal = join(files.folder, ".ovid", box, "journal");
    Deno.mkdirSync(journal, { recursive: true });
    open.adopt(lockData(journal), (lock) => lock.release());
  }
  const [from, to] = [files.file("old.json"), files.file("new.json")];
  assertThrows(() => shareFolder({ from, to, boxes: ["a:1"], added: ["b:1"] }), Error, "in WSL");
});

const counter = defineAgent({
  type: "counter",
  keyedBy: "key",
  protocol: { add: z.object({ key: z.string() }), added: z.object({ count: z.int() }) },
  requests: { add: "added" },
  durable: z.object({ count: z.int().default(0) }),
  on: {
    add({ durable }, _, ctx) {
      ctx.update({ count: durable.count + 1 });
      ctx.answer({ type: "added", count: durable.count });
    },
  },
});

linuxTest("as on Windows, a box is compacted, backed up in both ways, and restored", async () => {
  using files = new WindowsFiles();
  const box = `127.0.0.1:${freePorts(1)[0]}`;
  const content = { agents: { counters: { type: "counter", box } } };
  const load = (name: string) =>
    loadGrid(files.file(`${name}.json`), { definitions: [counter], content });
  async function add(): Promise<number> {
    await using client = new AgentClient({ agent: "counters", boxes: [box], deadlineMs: hungMs });
    return (await client.ask({ type: "add", key: "a" })).count;
  }
  {
    const loaded = await load("grid");
    await using _box = await startBox(loaded, box, { join: false, useSecret: true });
    await add();
    const transport = withGridSecret(tcp, loaded.grid);
    await compactBoxes(loaded.grid.boxes, { transport, addressOf: (box) => box });
    await add();
    await backupGrid(loaded, files.file("single"), { waitMs: hungMs });
    const stop = new AbortController();
    const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(hungMs)]);
    await backupGrid(loaded, files.file("continuous"), {
      everyMs: 100,
      signal,
      onPoint: () => stop.abort(),
    });
  }
  for (const backup of ["single", "continuous"]) {
    const restored = await load(backup);
    await restoreGrid(restored, files.file(backup));
    await using _box = await startBox(restored, box, { join: false, useSecret: true });
    assertEquals(await add(), 3);
  }
  assertEquals(files.refused, []);
});
