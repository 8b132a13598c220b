// The stores of replicas on real boxes: how the data of a release get into them, and how a replica replaces its own.

import { assert, assertEquals } from "@std/assert";
import { basename } from "@std/path";
import { Buffer } from "node:buffer";
import { DatabaseSync } from "node:sqlite";
import { AgentClient } from "../../../client/agent_client.ts";
import { randomInteger, seededRandom } from "../../../core/random.ts";
import { eventually } from "../../eventually.ts";
import { testSeed } from "../../rigs/seed.ts";
import { clientClassOf, hasCommit, sourcesOf } from "../shared/older.ts";
import { ReplicatedTabs } from "./replicated_tabs.ts";
import { ovidCommand, type Running } from "../shared/support.ts";
import type { RealBoxes } from "../shared/real_boxes.ts";

const release = "8cd9f530";
const smallCache = { cacheMb: 1 };
const snapshotPattern = /^snapshot-\d+$/;

/** Runs a test, which fails as soon as a box ends by itself. A failure shows the logs. */
async function withTabs(entry: object, test: (tabs: ReplicatedTabs) => Promise<void>) {
  await using tabs = new ReplicatedTabs(entry);
  try {
    await Promise.race([test(tabs), tabs.boxes.crash]);
  } catch (error) {
    console.error(tabs.boxes.lastLines());
    throw error;
  }
}

/** The stores that a snapshot of the box names. A start ignores all others. */
function namedStores(boxes: RealBoxes, box: string): string[] {
  try {
    const snapshots = boxes.filesOf(box, snapshotPattern)
      .map((path) => Buffer.from(Deno.readFileSync(path)));
    return boxes.storesOf(box)
      .filter((store) => snapshots.some((bytes) => bytes.includes(basename(store))));
  } catch (error) {
    // The box has just replaced a snapshot.
    if (error instanceof Deno.errors.NotFound) return [];
    throw error;
  }
}

/** Writes until the condition holds for each box. Only a growing journal leads to a snapshot. */
async function writeUntil(tabs: ReplicatedTabs, what: string, holds: (box: string) => boolean) {
  // A snapshot may need 64 MB of journal, which takes minutes on a slow machine.
  await eventually(what, async () => {
    await tabs.growJournals();
    return tabs.boxes.addresses.every(holds);
  }, 300_000);
}

function writeUntilStored(tabs: ReplicatedTabs, shards = 1): Promise<void> {
  const isStored = (box: string) => namedStores(tabs.boxes, box).length === shards;
  return writeUntil(tabs, "snapshots name a store for each replica", isStored);
}

async function found(tabs: ReplicatedTabs, entities = 400): Promise<void> {
  for (const box of tabs.boxes.addresses) tabs.boxes.startBox(box, "--new");
  await tabs.beginWork();
  await tabs.boxes.whole();
  await tabs.fill(entities);
}

async function noted(box: Running, note: string): Promise<void> {
  await eventually(`the box notes ${note}`, () => box.stderr.includes(note));
}

/** Restarts each other leader until this box runs the agent. In VR, the replicas lead in turn. */
async function moveTo(boxes: RealBoxes, box: string): Promise<void> {
  await eventually(`${box} runs the agent`, async () => {
    const leader = /^tabs +(\S+) +leads/m.exec(await boxes.whole())?.[1];
    if (leader === undefined || leader === box) return leader === box;
    await boxes.stop(leader, "SIGTERM");
    boxes.startBox(leader);
    return false;
  });
}

async function verifyAll(tabs: ReplicatedTabs): Promise<void> {
  await Promise.all([tabs.verify(), tabs.finishWork()]);
  await tabs.verifyAlarms();
}

/** The box must have all entities and all pending work, and need no further copy for that. */
async function verifyOn(tabs: ReplicatedTabs, box: string, running: Running): Promise<void> {
  await moveTo(tabs.boxes, box);
  const logged = running.stderr.length;
  await verifyAll(tabs);
  assert(!running.stderr.includes("store.copying", logged), "the box has copied its store again");
}

const upgrades = [
  { name: "VR", entry: {}, shards: 1 },
  {
    name: "Paxos with shards",
    entry: { consensus: "paxos", shard: { by: "key", into: 2 } },
    shards: 2,
  },
];

for (const { name, entry, shards } of upgrades) {
  Deno.test({
    name:
      `${name}: entities and pending work of ${release} move into stores when all boxes restart`,
    ignore: !hasCommit(release),
    fn: () => withTabs(entry, (tabs) => upgrade(tabs, shards)),
  });
}

async function upgrade(tabs: ReplicatedTabs, shards: number): Promise<void> {
  const { boxes } = tabs;
  const sources = await sourcesOf(release);
  boxes.build = (args) => ovidCommand(args, sources);
  await tabs.useClient(await clientClassOf(release));
  await found(tabs);
  const hasSnapshot = (box: string) => boxes.filesOf(box, snapshotPattern).length > 0;
  // That takes 64 MB of journal. The grid with shards starts from its journals alone.
  if (shards === 1) await writeUntil(tabs, "the release has written snapshots", hasSnapshot);

  async function killAll(): Promise<void> {
    await boxes.stopAll("SIGKILL");
    for (const box of boxes.addresses) boxes.startBox(box);
    await boxes.whole();
    await tabs.serves();
  }

  boxes.build = ovidCommand;
  await tabs.useClient(AgentClient);
  await boxes.stopAll("SIGKILL");
  boxes.startBoxes();
  await tabs.underLoad(async () => {
    await boxes.whole();
    await tabs.serves();
    const hasStores = (box: string) => boxes.storesOf(box).length >= shards;
    await eventually("each replica has a store", () => boxes.addresses.every(hasStores));
    // The first start may have to repeat the move. The second one must read the stores.
    await killAll();
    await writeUntilStored(tabs, shards);
    await killAll();
  });
  await verifyAll(tabs);
}

/** Goes through SQLite, since the file may have stale copies of the row. Its checksum stays. */
function changeByte(store: string): void {
  using database = new DatabaseSync(store);
  const { changes } = database.prepare(
    "update entity set value = replace(value, 'k77x', 'k77y') where instr(value, 'k77x')",
  ).run();
  assertEquals(changes, 1);
}

/** Overwrites the second quarter of the file, which has rows of entities. */
function overwritePages(store: string): void {
  {
    using database = new DatabaseSync(store);
    database.exec("pragma wal_checkpoint(truncate)");
  }
  const [bytes, random] = [Deno.readFileSync(store), seededRandom(BigInt(testSeed))];
  const page = Uint8Array.from({ length: 4096 }, () => randomInteger(random, 0, 255));
  const quarter = Math.floor(bytes.length / page.length / 4);
  for (let index = quarter; index < 2 * quarter; index++) bytes.set(page, index * page.length);
  Deno.writeFileSync(store, bytes);
}

const damages = {
  "has a wrong byte in a row": changeByte,
  "has pages of garbage": overwritePages,
  "was deleted": (store: string) => Deno.removeSync(store),
};

for (const [name, damage] of Object.entries(damages)) {
  Deno.test(`a replica whose store ${name} repairs it, and can serve all entities`, () =>
    withTabs(smallCache, async (tabs) => {
      const { boxes, boxes: { addresses: [, box] } } = tabs;
      await found(tabs);
      await writeUntilStored(tabs);
      await boxes.stop(box, "SIGTERM");
      damage(namedStores(boxes, box)[0]);
      const repairing = boxes.startBox(box, "--debug");
      await repairing.up();
      await tabs.addToAll();
      await tabs.underLoad(() => noted(repairing, "store.copied"));
      await verifyOn(tabs, box, repairing);
    }));
}

Deno.test("a lost disk is refilled under load, though its box is killed during the copy", () =>
  withTabs(smallCache, async (tabs) => {
    const { boxes, boxes: { addresses: [, box] } } = tabs;
    await found(tabs, 1500);
    await writeUntilStored(tabs);
    await tabs.underLoad(async () => {
      await boxes.stop(box, "SIGKILL");
      Deno.removeSync(boxes.folderOf(box), { recursive: true });
      const first = boxes.startBox(box, "--debug");
      await noted(first, "store.copying");
      await boxes.stop(box, "SIGKILL");
      assert(!first.stderr.includes("store.copied"), "the copy has ended before the kill");

      // The second kill comes when the copy has reached the disk.
      await noted(boxes.startBox(box, "--debug"), "store.copying");
      await eventually("the copy has a file", () => boxes.storesOf(box).length > 0);
      await boxes.stop(box, "SIGKILL");
    });
    const last = boxes.startBox(box, "--debug");
    await tabs.underLoad(async () => void await boxes.whole());
    await verifyOn(tabs, box, last);
  }));
