// Long searches for a crash that loses a record: crashes during recovery, and in generated stories.

import { assert, assertEquals } from "@std/assert";
import { seededRandom } from "../../../core/random.ts";
import { fc } from "../../../tests/rigs/fast_check.ts";
import {
  append,
  disk,
  folder,
  salvage,
  type Step,
  story,
  wrecksOf,
  Writer,
  writerAfter,
} from "../../../tests/rigs/journal_crashes.ts";
import { openJournal } from "../journal.ts";

const stories = fc.array(
  fc.oneof(
    {
      weight: 3,
      arbitrary: fc.array(fc.nat(2), { minLength: 1, maxLength: 4 }).map((a) => append(...a)),
    },
    { weight: 2, arbitrary: fc.boolean().map((wait): Step => ({ do: "commit", wait })) },
    { weight: 1, arbitrary: fc.boolean().map((wait): Step => ({ do: "compact", wait })) },
    { weight: 1, arbitrary: fc.boolean().map((wait): Step => ({ do: "read", wait })) },
  ),
  { maxLength: 20 },
);

Deno.test("openJournal: recovers from a crash between any two operations, and during recovery", async () => {
  const torn = new Set<boolean>();
  for (const [i, wreck] of (await wrecksOf(disk(1), new Writer(), story, 1)).entries()) {
    const inside = await wrecksOf(
      wreck.files.crash("kill", seededRandom(2n)),
      writerAfter(wreck),
      [],
      i,
    );
    for (const second of inside) await salvage(second);
    const { journal, repaired } = await openJournal(folder, {
      files: wreck.files.crash("kill", seededRandom(3n)),
    });
    torn.add(repaired !== undefined);
    await journal.close();
    await salvage(wreck);
  }
  assertEquals(torn.size, 2, "some crashes must tear a tail, and some must not");
});

Deno.test("openJournal: recovers from a crash at any point of any story", async () => {
  await fc.assert(
    fc.asyncProperty(stories, fc.nat(), fc.boolean(), async (steps, seed, shortWrites) => {
      const writer = new Writer();
      const wrecks = await wrecksOf(disk(seed, { shortWrites }), writer, steps, seed);
      assertEquals(writer.errors, []);
      for (const wreck of wrecks) await salvage(wreck);
    }),
    { numRuns: 60 },
  );
});

Deno.test("openJournal: goes on after crash upon crash, losing nothing that was acknowledged", async () => {
  await fc.assert(
    fc.asyncProperty(
      fc.array(stories, { minLength: 2, maxLength: 5 }),
      fc.nat(),
      async (all, seed) => {
        let files = disk(seed);
        let writer = new Writer();
        for (const [i, steps] of all.entries()) {
          const wrecks = await wrecksOf(files, writer, steps, seed + i);
          assertEquals(writer.errors, []);
          const wreck = wrecks[(seed + 31 * i) % wrecks.length];
          assert(wreck !== undefined);
          writer = writerAfter(wreck);
          files = wreck.files;
        }
        await salvage({
          files,
          writer,
          acknowledged: writer.acknowledged,
          owners: writer.owners.length,
        });
      },
    ),
    { numRuns: 100 },
  );
});
