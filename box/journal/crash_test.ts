// Crashes between any two operations, and failures of any single one: everything acknowledged is recovered, and the
// recovered records are a prefix of the appended ones. nightly/crash_test.ts has the long searches.

import { assert, assertEquals, assertStrictEquals } from "@std/assert";
import { seededRandom } from "../../core/random.ts";
import {
  disk,
  folder,
  kinds,
  salvage,
  type Step,
  story,
  wrecksOf,
  Writer,
} from "../../tests/rigs/journal_crashes.ts";
import type { Operation } from "../../tests/rigs/lossy_files.ts";
import { openJournal } from "./journal.ts";

Deno.test("openJournal: recovers from a crash between any two operations", async () => {
  for (const shortWrites of [false, true]) {
    const writer = new Writer();
    const wrecks = await wrecksOf(disk(1, { shortWrites }), writer, story, 1);
    assertEquals(writer.errors, []);
    for (const wreck of wrecks) await salvage(wreck);
  }
});

for (
  const [which, failing] of [
    ["an operation", (failAt: number) => (operation: number) => operation === failAt],
    ["all operations from one on", (failAt: number) => (operation: number) => operation >= failAt],
  ] as const
) {
  Deno.test(`Journal: after the failure of ${which} everything rejects with the first error`, async () => {
    const total = await operationsOf(story);
    const failed = new Set<Operation>();
    for (let failAt = 0; failAt < total; failAt++) {
      const files = disk(7, { fails: failing(failAt) });
      const writer = new Writer();
      await writer.run(files, story);
      for (const operation of files.failed) failed.add(operation);
      assertEquals(writer.errors.length > 0, true);
      for (const error of writer.errors) {
        // Records and a snapshot are written concurrently: of two failures, either may be noticed first.
        const [, failed] = /operation (\d+), was told to fail/.exec(String(error)) ?? [];
        assert(Number(failed) === failAt || failing(failAt)(failAt + 1), String(error));
        assert(Number(failed) >= failAt, String(error));
        assertStrictEquals(error, writer.errors[0]);
      }
      // No acknowledged record is lost, whether the process restarts or the machine.
      files.misbehaviour = {};
      for (const kind of kinds) {
        await salvage({
          files: files.crash(kind, seededRandom(BigInt(failAt))),
          writer,
          acknowledged: writer.acknowledged,
          owners: writer.owners.length,
        });
      }
      // The lock is free again, even after a failure to open.
      await (await openJournal(folder, { files })).journal.close();
    }
    const every: Operation[] = ["makeFolder", "lock", "list", "read", "open", "write", "sync"];
    const wanted: Operation[] = [...every, "rename", "syncFolder", "remove"];
    assertEquals(wanted.filter((operation) => !failed.has(operation)), []);
  });
}

Deno.test("Journal: a failure of any operation of a recovery leaves it to the next", async () => {
  const wrecks = await wrecksOf(disk(3), new Writer(), story, 3);
  const tornWrecks = wrecks.filter((_, i) => i % 5 === 2).slice(-60);
  for (const wreck of tornWrecks) {
    for (let failAt = 0;; failAt++) {
      const files = wreck.files.crash("kill", seededRandom(4n));
      files.misbehaviour = { fails: (operation) => operation === failAt };
      let opened;
      try {
        opened = await openJournal(folder, { files });
      } catch (error) {
        assert(String(error).includes("was told to fail"), String(error));
      }
      files.misbehaviour = {};
      if (opened !== undefined) {
        await opened.journal.close();
        break;
      }
      await salvage({ ...wreck, files });
    }
  }
});

async function operationsOf(steps: readonly Step[]): Promise<number> {
  const files = disk(7);
  const writer = new Writer();
  await writer.run(files, steps);
  assertEquals(writer.errors, []);
  return files.operations;
}

for (const lie of ["sync", "syncFolder"] as const) {
  Deno.test(`canary: a disk whose ${lie} does nothing is found out`, async () => {
    const wrecks = await wrecksOf(disk(5, { lies: [lie] }), new Writer(), story, 5);
    let losses = 0;
    for (const wreck of wrecks) {
      try {
        await salvage(wreck);
      } catch {
        losses += 1;
      }
    }
    assert(losses > 0, "the loss was not noticed");
  });
}
