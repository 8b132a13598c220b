import { assert, assertEquals } from "@std/assert";
import type { DurableImage } from "../../core/messages/envelope.ts";
import { discarding } from "../../core/host/records/discard.ts";
import { checkpointOfData, countRecords } from "../../core/host/records/image.ts";
import { type AgentId, agentId } from "../../core/id.ts";
import { seededRandom } from "../../core/random.ts";
import { LossyFiles } from "../../tests/rigs/lossy_files.ts";
import { type Journal, type OpenedJournal, openJournal } from "./journal.ts";
import { memoryJournal, MemoryStore } from "./memory.ts";

const [both, stateOnly, recordsOnly, running] = ["both", "state", "records", "running"].map(
  agentId,
);
const kept = new Set([both, stateOnly, recordsOnly]);
const state = { version: 2, durable: ["[1,", '"records"]'] };
const reached = Promise.resolve(true);

async function compact({ stores }: Journal, agents = kept): Promise<void> {
  const parts = new Map([[running, state]]);
  assert(await stores?.compact(parts, { names: new Set(), reached, kept: agents }));
  await stores?.prune(() => new Set());
}

async function fill(journal: Journal, records: readonly string[]): Promise<void> {
  await journal.compact(new Map([[both, state], [stateOnly, state]]));
  for (const agent of [both, recordsOnly]) {
    journal.append(records.map((record) => ({ agent, record })));
  }
  await journal.commit();
}

function assertWhole(images: ReadonlyMap<AgentId, DurableImage>, records: readonly string[]): void {
  const found = [...kept].map((agent) => images.get(agent)).map((
    image,
  ) => [image?.snapshot && { ...image.snapshot }, image?.records, countRecords(image)]);
  const { length } = records;
  assertEquals(found, [[state, records, length], [state, [], 0], [undefined, records, length]]);
}

function testBoth(name: string, test: (open: () => Promise<OpenedJournal>) => Promise<void>): void {
  Deno.test(`in memory, ${name}`, () => {
    const store = new MemoryStore();
    return test(() => Promise.resolve(memoryJournal(store)));
  });
  Deno.test(`on disk, ${name}`, async () => {
    const folder = await Deno.makeTempDir();
    await test(() => openJournal(folder, { streams: true }))
      .finally(() => Deno.remove(folder, { recursive: true }));
  });
}

const few = ['{"a":\t"é\\n"}', "records", "3"];
const many = Array.from({ length: 300 }, (_, index) => `"${index}${"é".repeat(4000)}"`);

for (const records of [few, many]) {
  testBoth(`snapshots carry states and ${records.length} records unchanged`, async (open) => {
    const { journal } = await open();
    await fill(journal, records);
    await compact(journal);
    const compacted = compact(journal);
    // The agents return while the snapshot is being written.
    journal.append([both, recordsOnly].map((agent) => ({ agent, record: "4" })));
    await Promise.all([journal.commit(), compacted]);
    await journal.close();
    const again = await open();
    assertWhole(again.images, [...records, "4"]);
    await again.journal.close();
  });
}

testBoth("a kept store stays until its agent is discarded", async (open) => {
  const { journal: first, journal: { stores } } = await open();
  assert(stores !== undefined);
  const store = stores.create(both);
  store.commit([["entity", "key", "row"]]);
  const durable = [JSON.stringify(checkpointOfData({ store, position: 0 }))];
  const names = new Set([store.name]);
  await stores.compact(new Map([[both, { version: 1, durable }]]), { names, reached });
  first.append([{ agent: both, record: "1" }]);
  await compact(first);
  assertEquals(stores.named, names);
  await first.close();

  const { journal } = await open();
  assertEquals(journal.stores?.open(store.name).get("entity", "key"), "row");
  journal.append(discarding([both]));
  assertEquals(await journal.read(both), { snapshot: undefined, records: [] });
  await compact(journal, new Set());
  assertEquals(journal.stores?.named, new Set());
  await journal.close();
});

Deno.test("kept data survive a crash at each disk operation of two snapshots", async () => {
  for (let step = 0, isDone = false; !isDone; step++) {
    const files = new LossyFiles(seededRandom(1n));
    const { journal } = await openJournal("folder", { files });
    await fill(journal, few);
    const failAt = files.operations + step;
    files.misbehaviour = { fails: (operation) => operation >= failAt };
    isDone = await compact(journal).then(() => compact(journal)).then(() => true, (error) => {
      assert(String(error).includes("was told to fail"), String(error));
      return false;
    });
    assert(!isDone || step > 20, `only ${step} operations`);
    await journal.close().catch(() => {});
    files.misbehaviour = {};
    for (const kind of ["kill", "power loss", "mixture"] as const) {
      const after = await openJournal("folder", {
        files: files.crash(kind, seededRandom(BigInt(step))),
      });
      assertWhole(after.images, few);
      await after.journal.close();
    }
  }
});
