// What a power cut leaves of a journal in real files. crash_test.ts tries many more crashes, but
// replaces the file operations.

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import { encodeData } from "../../core/data/data.ts";
import { checkpointOfData } from "../../core/host/records/image.ts";
import { agentId } from "../../core/id.ts";
import { linuxTest } from "../../tests/rigs/linux.ts";
import { WatchedDisk } from "../../tests/rigs/watched_disk.ts";
import { realFiles, syncNames } from "./files.ts";
import { readBirthRecord, writeBirthRecord } from "./birth_record.ts";
import { openJournal } from "./journal.ts";
import { drawRestoreName, readRestored, RestoreOrigin } from "./origin.ts";
import { readData } from "./recovery.ts";
import { replaceFile } from "./replace_file.ts";
import { readEntered, writeEntered } from "./version.ts";

const agent = agentId("a");
const snapshotOf = (text: string) => new Map([[agent, { version: 1, durable: [text] }]]);

/** The agent's snapshot, if any, and then its records. */
async function contentOf(folder: string): Promise<string[]> {
  const image = (await readData(realFiles, folder)).get(agent);
  return [...image?.snapshot?.durable ?? [], ...image?.records ?? []];
}

linuxTest("a commit, a snapshot and a close each survive a power cut", async () => {
  using disk = new WatchedDisk();
  const folder = disk.file("grid", "box", "journal");
  const left = () => contentOf(disk.afterPowerCut(folder));
  const { journal } = await openJournal(folder);
  for (const records of [["1"], ["1", "2"]]) {
    journal.append([{ agent, record: records.at(-1) }]);
    await journal.commit();
    assertEquals(await left(), records);
  }
  const { journal: restarted, repaired } = await openJournal(disk.afterPowerCut(folder));
  await restarted.close();
  assertEquals(repaired, undefined, "preallocated zeroes are no torn tail");
  await journal.compact(snapshotOf("[1,2]"));
  assertEquals(await left(), ["[1,2]"]);
  journal.append([{ agent, record: "3" }]);
  await journal.close();
  assertEquals(await left(), ["[1,2]", "3"]);
});

linuxTest("a new journal and a snapshot are synced before they get their names", async () => {
  using disk = new WatchedDisk();
  const { journal } = await openJournal(disk.file());
  disk.steps.length = 0;
  await journal.compact(snapshotOf("[]"));
  await journal.close();
  const stepsOf = (name: string) => [`sync ${name}.tmp`, `rename to ${name}`, "sync ."];
  assertEquals(disk.steps, ["journal-2", "snapshot-2"].flatMap(stepsOf));
});

linuxTest("a snapshot replaces no record if a store misses its checkpoint", async () => {
  using disk = new WatchedDisk();
  const { journal } = await openJournal(disk.file());
  journal.append([{ agent, record: "1" }]);
  const checkpoints = { names: new Set(), reached: Promise.resolve(false) };
  assertEquals(await journal.stores.compact(snapshotOf("[1]"), checkpoints), false);
  await journal.close();
  assertEquals(await contentOf(disk.file()), ["1"]);
});

linuxTest(
  "a start syncs the journal, store logs and names that a killed box has left",
  async () => {
    using disk = new WatchedDisk();
    const { journal } = await openJournal(disk.file());
    const { name } = journal.stores.folder.create(agent);
    const snapshot = snapshotOf(encodeData(checkpointOfData({ store: { name }, position: 0 })));
    await journal.stores.compact(snapshot, {
      names: new Set([name]),
      reached: Promise.resolve(true),
    });
    await journal.close();
    Deno.writeTextFileSync(disk.file(`${name}-wal`), "");
    disk.steps.length = 0;
    await (await openJournal(disk.file())).journal.close();
    assertEquals(disk.steps, ["sync journal-2", `sync ${name}-wal`, "sync ."]);
  },
);

linuxTest("a failed sync is an error, unless the file system has no such sync", async () => {
  using disk = new WatchedDisk();
  let code = "EIO";
  disk.onStep = (step) => {
    if (step.startsWith("sync")) throw Object.assign(new Error(code), { code });
  };
  const file = await realFiles.open(disk.file("journal"), "new");
  await assertRejects(() => file.sync().finally(() => file.close()), Error, code);
  await assertRejects(() => syncNames(realFiles, disk.file()), Error, code);
  assertThrows(() => replaceFile(disk.file("small"), ""), Error, code);
  assert(!disk.steps.includes("rename to small"));
  code = "EINVAL";
  assertEquals(await syncNames(realFiles, disk.file()), false);
  replaceFile(disk.file("small"), "");
  assert(disk.steps.includes("rename to small"));
});

linuxTest("what a box learns of its group and its grid survives a power cut", () => {
  using disk = new WatchedDisk();
  const folder = disk.file();
  const left = () => disk.afterPowerCut(folder);
  writeBirthRecord(folder, { disk: "d", roster: { a: "d" } });
  assertEquals(readBirthRecord(left()), { disk: "d", roster: { a: "d" } });
  const restored = drawRestoreName();
  new RestoreOrigin(folder, false).meet({ restored });
  assertEquals(readRestored(left()), restored);
  const renames = disk.steps.filter((step) => step.startsWith("rename to restored"));
  assertEquals(renames, ["rename to restored.sum", "rename to restored"]);
  writeEntered(folder, { box: "a", founded: ["a", "b"] });
  assertEquals(readEntered(left()).founded, ["a", "b"]);
});

linuxTest("a probe of the disk syncs a journal that has no new records", async () => {
  using disk = new WatchedDisk();
  const { journal } = await openJournal(disk.file());
  disk.steps.length = 0;
  await journal.stores.probe();
  assertEquals(disk.steps, ["sync journal-1"]);
  await journal.close();
});
