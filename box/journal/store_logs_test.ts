import { assert, assertEquals, assertRejects } from "@std/assert";
import { Buffer } from "node:buffer";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { WatchedDisk } from "../../tests/rigs/watched_disk.ts";
import { realFiles } from "./files.ts";
import { secureStoreLog } from "./store_logs.ts";

/** Real files that list their writes and syncs. `before` is called ahead of each. */
function watched(before = (_step: string) => {}) {
  const steps: string[] = [];
  const open = async (path, how) => {
    const file = await realFiles.open(path, how);
    const step = (name: string) => (before(name), steps.push(name));
    return {
      ...file,
      write: (bytes, at) => (step(`${bytes.length} at ${at}`), file.write(bytes, at)),
      sync: () => (step("sync"), file.sync()),
    };
  };
  return { steps, files: { ...realFiles, open } };
}

function storeIn(workspace: Workspace, logBytes: number) {
  const path = workspace.file("store.sqlite");
  const log = Uint8Array.from({ length: logBytes }, (_, at) => 1 + at % 251);
  Deno.writeFileSync(`${path}-wal`, log);
  Deno.writeFileSync(`${path}-shm`, new Uint8Array(200).fill(1));
  return { path, log };
}

const mebibyte = 1 << 20;

Deno.test("a start writes all of a log again, a part at a time, and then resets its index", async () => {
  using workspace = new Workspace();
  const { path, log } = storeIn(workspace, 32 + 2 * mebibyte + 5);
  const { steps, files } = watched();
  await secureStoreLog(files, path);
  const parts = [
    `${mebibyte} at 32`,
    `${mebibyte} at ${32 + mebibyte}`,
    `5 at ${32 + 2 * mebibyte}`,
  ];
  assertEquals(steps, [...parts, "32 at 0", "sync"]);
  assert(Buffer.compare(Deno.readFileSync(`${path}-wal`), log) === 0);
  assertEquals(Deno.readFileSync(`${path}-shm`).indexOf(1), 48);
});

Deno.test("a log that another process empties meanwhile gets no header together with pages", async () => {
  for (const moment of [`${mebibyte} at 32`, `100 at ${32 + mebibyte}`, "32 at 0"]) {
    using workspace = new Workspace();
    const { path } = storeIn(workspace, 32 + mebibyte + 100);
    const { files } = watched((step) => step === moment && Deno.truncateSync(`${path}-wal`));
    await secureStoreLog(files, path);
    const log = Deno.readFileSync(`${path}-wal`);
    assert(!(log[0] && log[32]), moment);
  }
});

Deno.test("a start fails if it cannot make a log durable, and a closed store needs nothing", async () => {
  using workspace = new Workspace();
  const { path } = storeIn(workspace, 100);
  for (const failing of ["68 at 32", "sync"]) {
    const { files } = watched((step) => {
      if (step === failing) throw new Error("I/O error");
    });
    await assertRejects(() => secureStoreLog(files, path), Error, `"${path}-wal": I/O error`);
  }
  const { steps, files } = watched();
  await secureStoreLog(files, workspace.file("closed.sqlite"));
  assertEquals(steps, []);
});

Deno.test("a start syncs a log that it may not write", async () => {
  using disk = new WatchedDisk();
  Deno.writeTextFileSync(disk.file("store.sqlite-wal"), "pages");
  disk.steps.length = 0;
  const open = () => Promise.reject(new Deno.errors.PermissionDenied());
  await secureStoreLog({ ...realFiles, open }, disk.file("store.sqlite"));
  assertEquals(disk.steps, ["sync store.sqlite-wal"]);
});
