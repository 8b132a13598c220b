// Backups of running boxes whose stores, journals or snapshots are damaged.

import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { basename, dirname, join } from "@std/path";
import { z } from "zod";
import { AgentClient } from "../../../client/agent_client.ts";
import { defineAgent } from "../../../core/definitions/define.ts";
import { eventually } from "../../../tests/eventually.ts";
import { freePorts } from "../../../tests/ports.ts";
import { assertCode, temporary } from "../../../tests/rigs/embedded.ts";
import { tcp } from "../../../transport/tcp.ts";
import { draftOf } from "../../../box/store/draft.ts";
import { loadModules } from "../../../box/store/database.ts";
import { backupGrid } from "../backup.ts";
import { compactBoxes } from "../../compact.ts";
import { dataFolder, gridFolder } from "../../folders.ts";
import { type LoadedGrid, loadGrid } from "../../load.ts";
import { restoreGrid, type RestoreGridOptions } from "../../restore/restore.ts";
import { withGridSecret } from "../../keys/secret.ts";
import { type RunningBox, startBox } from "../../start/start.ts";
import { listPoints } from "../list.ts";
import { ifThere } from "../../../box/if_there.ts";
import { StoreCopy } from "../../../box/store/copy.ts";
import { viewStore } from "../../../box/store/folder.ts";
import { lineOf } from "../../../box/store/row_lines.ts";
import { rowsIn } from "../../../core/store.ts";

const tabOf = (more = {}) =>
  defineAgent({
    type: "tab",
    keyedBy: "key",
    protocol: { add: z.object({ key: z.string() }), tab: z.object({ count: z.int() }) },
    requests: { add: "tab" },
    timers: ["idle"],
    record: z.int(),
    durable: () => ({ count: 0 }),
    apply: (durable, amount) => void (durable.count += amount),
    index: ({ count }) => ({ count }),
    on: {
      add({ durable }, _, ctx) {
        ctx.append(1);
        ctx.setAlarm("idle", ctx.wallNow + 1e10);
        ctx.answer({ type: "tab", count: durable.count });
      },
    },
    onTimer: { idle: (_, ctx) => ctx.delete() },
    ...more,
  });

const storeFile = /-\w{8}\.sqlite$/;

const keys = ["a", "b", "c", "d", "e"];

/** A grid in this process, whose entities have counted to 1, in stores that snapshots name. */
class Tabs implements AsyncDisposable {
  readonly folder = temporary();
  readonly backup = this.folder.file("backup");
  said = "";
  loaded: LoadedGrid;
  #running: RunningBox[] = [];

  static async on(count: number, more = {}): Promise<Tabs> {
    const tabs = new Tabs();
    await tabs.load(count, more);
    await tabs.start(true);
    await tabs.expectCount(1);
    await (count === 1 ? tabs.#compact() : tabs.#refound());
    return tabs;
  }

  async #compact(): Promise<void> {
    const { grid } = this.loaded;
    await compactBoxes(grid.boxes, {
      transport: withGridSecret(tcp, grid),
      addressOf: (box) => box,
    });
  }

  /** A restore without one replica gives each a snapshot, and is quicker than the compaction of a group. */
  async #refound(): Promise<void> {
    const [{ path, grid }, before] = [this.loaded, this.folder.file("before")];
    await this.stop();
    Deno.removeSync(dataFolder(path, grid.boxes[2]), { recursive: true });
    Deno.renameSync(gridFolder(path), before);
    await restoreGrid(this.loaded, before);
    await this.start();
  }

  async load(count: number, more = {}): Promise<void> {
    const boxes = freePorts(count).map((port) => `127.0.0.1:${port}`);
    const content = {
      agents: { tabs: { type: "tab", ...count === 1 ? { box: boxes[0] } : { boxes } } },
    };
    this.loaded = await loadGrid(this.folder.file("grid.json"), {
      definitions: [tabOf(more)],
      content,
    });
  }

  async start(isNew = false): Promise<void> {
    for (const box of this.loaded.grid.boxes) {
      this.#running.push(await startBox(this.loaded, box, { isNew, join: false, useSecret: true }));
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#running.splice(0).map((box) => box.stop()));
  }

  async expectCount(count: number, of = keys): Promise<void> {
    await using client = new AgentClient({
      agent: "tabs",
      boxes: this.loaded.grid.boxes,
      deadlineMs: 30_000,
    });
    for (const key of of) {
      const answer = await client.ask({ type: "add", key }, { idempotencyKey: `to ${count}` });
      assertEquals([key, answer.count], [key, count]);
    }
  }

  fileOf(box: number, pattern: RegExp): string {
    const journal = join(dataFolder(this.loaded.path, this.loaded.grid.boxes[box]), "journal");
    return join(
      journal,
      [...Deno.readDirSync(journal)].find(({ name }) => pattern.test(name)).name,
    );
  }

  /** Changes rows, and leaves their checksums as they are. */
  damage(box: number, table: string, ...patterns: string[]): void {
    const database = new (loadModules().DatabaseSync)(this.fileOf(box, storeFile));
    database.exec("pragma busy_timeout = 5000; pragma secure_delete = on");
    for (const pattern of patterns) {
      database.prepare(`update ${table} set value = 'x' where key like ?`).run(pattern);
    }
    // Without a checkpoint, a backup finds the sound rows in the file's pages.
    database.exec("pragma wal_checkpoint(full)");
    database.close();
  }

  backUp(options = {}, folder = this.backup): Promise<void> {
    return backupGrid(this.loaded, folder, {
      useSecret: true,
      onProgress: (text) => this.said += `${text}\n`,
      ...options,
    });
  }

  /** Runs a continuous backup until it has made two points. */
  addPoints(): Promise<void> {
    const stop = new AbortController();
    let count = 0;
    const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(30_000)]);
    return this.backUp({ everyMs: 100, signal, onPoint: () => ++count === 2 && stop.abort() });
  }

  /** Returns the warnings. */
  async restore(options?: RestoreGridOptions): Promise<string> {
    await this.stop();
    Deno.removeSync(gridFolder(this.loaded.path), { recursive: true });
    const { warnings } = await restoreGrid(this.loaded, this.backup, options);
    await this.start();
    return warnings.join("\n");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    this.folder[Symbol.dispose]();
  }
}

Deno.test("a backup is whole if each replica has another damaged row, and they repair their stores", async () => {
  await using tabs = await Tabs.on(3);
  const before = tabs.fileOf(0, storeFile);
  for (const box of [0, 1, 2]) tabs.damage(box, "entity", keys[box]);
  await tabs.backUp();
  assertStringIncludes(tabs.said, "is damaged, so the backup reads the other replicas");
  await eventually(
    "a copy has replaced the store",
    () => tabs.fileOf(0, storeFile) !== before,
    30_000,
  );
  assertEquals(await tabs.restore(), "");
  await tabs.expectCount(2);
});

for (const count of [1, 3]) {
  Deno.test(`a box starts on a store without list tables, as a backup has, though an index row is damaged: ${count} boxes`, async () => {
    await using tabs = await Tabs.on(count);
    await tabs.stop();
    for (let box = 0; box < count; box++) {
      const path = tabs.fileOf(box, storeFile);
      const copy = tabs.folder.file(`copy${box}`);
      Deno.mkdirSync(copy);
      const view = viewStore(dirname(path), basename(path));
      using store = new StoreCopy(copy, basename(path));
      store.write(Array.from(rowsIn(view), lineOf).join(""));
      store.finish();
      view.close();
      for (const suffix of ["-wal", "-shm"]) ifThere(() => Deno.removeSync(path + suffix));
      Deno.copyFileSync(store.path, path);
      tabs.damage(box, "indexed", "fields c");
    }
    await tabs.start();
    await tabs.expectCount(2, ["a"]);
    await using client = new AgentClient({ agent: "tabs", boxes: tabs.loaded.grid.boxes });
    const listed = await eventually(
      "the index is whole",
      () => client.list({ where: { count: 1 } }).catch(() => undefined),
      30_000,
    );
    assertEquals(listed.entities.map(({ key }) => key), keys.slice(1));
  });
}

Deno.test("a backup is whole if all replicas have lost SQLite's index of their entities", async () => {
  await using tabs = await Tabs.on(3);
  await tabs.stop();
  for (const path of [0, 1, 2].map((box) => tabs.fileOf(box, storeFile))) {
    const database = new (loadModules().DatabaseSync)(path);
    const sql = "select rootpage from sqlite_schema where name = 'sqlite_autoindex_entity_1'";
    const end = 4096 * database.prepare(sql).get().rootpage;
    database.close();
    Deno.writeFileSync(path, Deno.readFileSync(path).fill(0, end - 4096, end));
  }
  await tabs.start();
  await tabs.backUp();
  assertEquals(await tabs.restore(), "");
  await tabs.expectCount(2);
});

Deno.test("a backup names the rows that all replicas have lost, and has all others", async () => {
  await using tabs = await Tabs.on(3);
  for (const box of [0, 1, 2]) {
    tabs.damage(box, "entity", "a", keys[box + 1]);
    tabs.damage(box, "indexed", "%e");
  }
  const named = 'tabs has lost "entity a". ';
  assertStringIncludes(await assertCode("backup.incomplete", () => tabs.backUp()), named);
  assertStringIncludes(await tabs.restore(), named);
  await assertRejects(() => tabs.expectCount(2, ["a"]), Error, "is lost");
  await tabs.expectCount(2, keys.slice(1));
  tabs.said = "";
  Deno.removeSync(tabs.backup, { recursive: true });
  await tabs.addPoints();
  assertStringIncludes(tabs.said, 'incomplete: tabs has lost "entity a"');
  assert(!tabs.said.includes("damaged"), tabs.said);
  assertStringIncludes(await tabs.restore({ dropLost: true }), "has deleted them");
  await tabs.expectCount(3, keys.slice(1));
  await tabs.backUp({}, tabs.folder.file("whole"));
});

Deno.test("a restore deletes the idempotency keys that all replicas have lost only if it is told to", async () => {
  await using tabs = await Tabs.on(3);
  for (const box of [0, 1, 2]) tabs.damage(box, "answer", "%");
  assertStringIncludes(
    await assertCode("backup.incomplete", () => tabs.backUp()),
    "idempotency key",
  );
  const aside = tabs.folder.file("aside.json");
  const copy = { ...tabs.loaded, path: aside };
  assertStringIncludes(
    await assertCode("restore.incomplete", () => restoreGrid(copy, tabs.backup)),
    "idempotency key",
  );
  assertStringIncludes(await tabs.restore({ dropLost: true }), "idempotency key");
  await tabs.expectCount(2);
  await tabs.backUp({}, tabs.folder.file("whole"));
});

Deno.test("a backup does without a replica whose store is missing, and cannot be repaired", async () => {
  await using tabs = await Tabs.on(3);
  await tabs.stop();
  Deno.removeSync(tabs.fileOf(0, storeFile));
  for (const box of [1, 2]) tabs.damage(box, "entity", "a");
  await tabs.start();
  await assertCode("backup.incomplete", () => tabs.backUp());
  assertStringIncludes(tabs.said, "it is missing");
  await tabs.restore();
  await tabs.expectCount(2, keys.slice(1));
});

for (const canSalvage of [true, false]) {
  Deno.test(`the backups of a box that ${canSalvage ? "salvages" : "cannot salvage"} its store keep its lost entity as lost`, async () => {
    await using tabs = await Tabs.on(1);
    // The draft cannot be written where a folder is.
    if (!canSalvage) {
      Deno.mkdirSync(join(draftOf(tabs.fileOf(0, storeFile)), "inner"), { recursive: true });
    }
    tabs.damage(0, "entity", "a");
    tabs.damage(0, "queue", "%");
    const named = 'tabs has lost "entity a"';
    assertStringIncludes(
      await assertCode("backup.incomplete", () => tabs.backUp({}, tabs.folder.file("once"))),
      `${named}. `,
    );
    // The second run knows of the loss only from its folder.
    for (const _ of [1, 2]) await tabs.addPoints();
    assertStringIncludes(tabs.said, named);
    const { points } = await listPoints(tabs.backup);
    assertEquals(points.map(({ isIncomplete }) => isIncomplete), [true, true, true, true]);
    assertStringIncludes(await tabs.restore(), named);
    await assertRejects(() => tabs.expectCount(2, ["a"]), Error, "is lost");
    await tabs.expectCount(2, keys.slice(1));
  });
}

function zeroSome(path: string): void {
  using file = Deno.openSync(path, { write: true });
  file.seekSync(100, Deno.SeekMode.Start);
  file.writeSync(new Uint8Array(10));
}

Deno.test("a box replaces a damaged journal or snapshot before a backup has its point", async () => {
  await using tabs = await Tabs.on(1);
  let count = 1;
  for (const pattern of [/^journal-\d+$/, /^snapshot-\d+$/]) {
    for (const harm of [zeroSome, Deno.removeSync, Deno.truncateSync]) {
      await tabs.expectCount(++count);
      harm(tabs.fileOf(0, pattern));
      tabs.said = "";
      await (count % 2 === 0 ? tabs.addPoints() : tabs.backUp());
      assertStringIncludes(tabs.said, "a new snapshot has to replace it");
      assertEquals(await tabs.restore(), "");
      Deno.removeSync(tabs.backup, { recursive: true });
    }
  }
  zeroSome(tabs.fileOf(0, /^agents.json$/));
  await tabs.backUp();
  assertStringIncludes(tabs.said, "left out a file");
  await tabs.restore();
  await tabs.expectCount(++count);
});

Deno.test("a restore says that the code is older than the data, or cannot apply their records", async () => {
  const newer = { version: 2, upgrade: (old: unknown) => old };
  await using tabs = await Tabs.on(3, newer);
  await tabs.expectCount(2);
  await tabs.backUp();
  await tabs.stop();
  const refuse = () => {
    throw new Error("a bug");
  };
  for (
    const [more, why] of [[{}, "its code only version 1"], [
      { ...newer, apply: refuse },
      "cannot apply",
    ]] as const
  ) {
    await tabs.load(3, more);
    await assertRejects(
      () => restoreGrid(tabs.loaded, tabs.backup),
      Error,
      why,
    );
  }
});
