import { assertEquals, assertThrows } from "@std/assert";
import { linuxTest } from "../../tests/rigs/linux.ts";
import { WatchedDisk } from "../../tests/rigs/watched_disk.ts";
import { namesIn } from "../if_there.ts";
import { draftOf, installDraft, requireWholeDraft } from "./draft.ts";
import { installSalvaged } from "./salvage.ts";

linuxTest("no power cut leaves a draft beside the log of the store that it replaces", () => {
  using disk = new WatchedDisk();
  const path = disk.file("a.sqlite");
  for (const suffix of ["", "-wal", "-shm"]) Deno.writeTextFileSync(path + suffix, "old");
  Deno.writeTextFileSync(draftOf(path), "new");
  const left = [];
  disk.onStep = (step) => left.push([step, ...namesIn(disk.afterPowerCut(disk.file())).sort()]);
  installSalvaged(path);
  assertEquals(left, [
    ["sync .", "a-draft.sqlite", "a.sqlite"],
    ["rename to a.sqlite", "a-draft.sqlite", "a.sqlite"],
    ["sync .", "a.sqlite"],
  ]);
  assertEquals(Deno.readTextFileSync(path), "new");
});

linuxTest("a draft that still has a write-ahead log replaces no store", () => {
  using disk = new WatchedDisk();
  const path = disk.file("a.sqlite");
  for (const each of [path, draftOf(path), `${draftOf(path)}-wal`]) {
    Deno.writeTextFileSync(each, "");
  }
  assertThrows(() => requireWholeDraft(path), Error, "has not taken all");
  assertThrows(() => installDraft(path), Error, "a draft is one file");
  assertEquals(disk.steps, []);
});
