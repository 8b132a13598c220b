import { assertEquals, assertMatch } from "@std/assert";
import { defineAgent } from "../core/definitions/define.ts";
import { agentId } from "../core/id.ts";
import { eventually } from "../tests/eventually.ts";
import { verySlow } from "../tests/rigs/slow.ts";
import { startLoneBox } from "../tests/rigs/lone_box.ts";
import { type JournalFiles, realFiles } from "./journal/files.ts";
import { openJournal } from "./journal/journal.ts";

function makeFolder(stack: AsyncDisposableStack): string {
  return stack.adopt(Deno.makeTempDirSync(), (folder) => Deno.remove(folder, { recursive: true }));
}

Deno.test("probes before, beside and after commits leave a journal whole", async () => {
  await using stack = new AsyncDisposableStack();
  const folder = makeFolder(stack);
  const agent = agentId("a");
  for (const expected of [[], ["1"], ["1", "1"]]) {
    const { journal, images, repaired } = await openJournal(folder);
    assertEquals([[...images.get(agent)?.records ?? []], repaired], [expected, undefined]);
    await journal.stores?.probe?.();
    const probed = journal.stores?.probe?.();
    journal.append([{ agent, record: "1" }]);
    await Promise.all([probed, journal.commit()]);
    await Promise.all([journal.stores?.probe?.(), journal.close()]);
  }
});

verySlow.test("an idle box is not ready while the syncs of its journal hang", async () => {
  await using stack = new AsyncDisposableStack();
  let stall = Promise.resolve();
  const files: JournalFiles = {
    ...realFiles,
    async open(path, how) {
      const file = await realFiles.open(path, how);
      return { ...file, sync: () => stall.then(() => file.sync()) };
    },
  };
  const idler = defineAgent({ type: "idler", protocol: {}, on: {} });
  const journal = await openJournal(makeFolder(stack), { files });
  const box = stack.adopt(await startLoneBox({ agents: { idler }, journal }), (box) => box.close());
  const { promise, resolve } = Promise.withResolvers<void>();
  stack.defer(resolve);
  stall = promise;
  assertEquals(await eventually("the disk's trouble", () => box.status().disk), "stalled");
  assertMatch(box.status().awaits.join(), /^its disk, which is stalled: a write to the journal/);
  resolve();
  await eventually("the recovery", () => box.status().awaits.length === 0);
});
