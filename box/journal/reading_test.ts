// A long file is read in parts. That must give what the decoders give for the whole of it, also if it is damaged.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { join } from "@std/path";
import { messageOf } from "../../core/error.ts";
import { discardRecord } from "../../core/host/records/discard.ts";
import { recordsOf } from "../../core/host/records/image.ts";
import {
  concat,
  encodeGroup,
  encodeJournalHeader,
  encodeSnapshot,
  encodeSynced,
} from "../../core/host/journal/journal_format.ts";
import { agentId } from "../../core/id.ts";
import { randomInteger, seededRandom } from "../../core/random.ts";
import { Workspace } from "../../tests/e2e/shared/support.ts";
import { testSeed } from "../../tests/rigs/seed.ts";
import { type JournalFiles, realFiles } from "./files.ts";
import { openJournal } from "./journal.ts";
import { FolderReader } from "./reading.ts";
import { readData } from "./recovery.ts";

const random = seededRandom(BigInt(testSeed));
const draw = (below: number) => randomInteger(random, 0, below - 1);
const agents = ["big", "big", "big", "bi", "group", "größe", "gone"].map(agentId);
const { openToRead: _, ...wholeFiles } = realFiles;

const groups = Array.from(
  { length: 60 },
  (_, index) =>
    encodeGroup(
      5 + index,
      Array.from({ length: 1 + draw(30) }, () => {
        const agent = agents[draw(agents.length)];
        const text = `é${draw(1e6)}`.padEnd(agent === "big" ? 8000 : draw(700), "x");
        return {
          agent,
          record: agent === "gone" && draw(9) === 0 ? discardRecord : JSON.stringify(text),
        };
      }),
    ),
);
const journal = concat([encodeJournalHeader({ generation: 2, sequence: 5 }), ...groups]);
const pieces = Array.from({ length: 40 }, (_, index) => `${index}`.padEnd(30_000, "é"));
const snapshot = encodeSnapshot(
  2,
  new Map([
    [agentId("gone"), { version: 1, durable: ["{}"] }],
    [agentId("big"), { version: 3, durable: pieces }],
  ]),
);

async function read(files: JournalFiles, folder: string): Promise<unknown> {
  const reader = new FolderReader(files, folder);
  try {
    const found = [await reader.readSnapshot(2), await reader.readJournal(2)];
    const images = Array.from(
      reader.images({ view: () => assert(false) as never }, true),
      ([agent, { snapshot, records }]) => (
        [agent, snapshot?.version, snapshot?.durable.join("|"), records.join("|")].join(" ")
      ),
    );
    const plain = (_: string, value: unknown) => value instanceof Uint8Array ? value.join() : value;
    return [JSON.parse(JSON.stringify(found, plain)), images.sort()];
  } catch (error) {
    return messageOf(error);
  }
}

const changed = (bytes: Uint8Array, at: number, mask: number) => bytes.with(at, bytes[at] ^ mask);
const padded = (bytes: Uint8Array) => concat([bytes, new Uint8Array(8192 - bytes.length % 4096)]);

const cases: [what: string, journal: Uint8Array, snapshot?: Uint8Array][] = [
  ["whole files", journal],
  ["a journal in use", padded(concat([journal, encodeSynced(64)]))],
  ["a torn tail", padded(journal.subarray(0, -7))],
  ["a wrong bit in a group", changed(journal, journal.length - 200_000, 4)],
  ["a wrong bit in the first line", changed(journal, 30, 1)],
  ["a damaged group", changed(journal, journal.length - 200_000, 7)],
  [
    "a missing group",
    concat([journal.subarray(0, -groups[59].length - groups[58].length), groups[59]]),
  ],
  ["a wrong bit in the snapshot", journal, changed(snapshot, 2_200_000, 1)],
  ["a snapshot that is cut", journal, snapshot.subarray(0, -1)],
];

for (const [what, journal, own = snapshot] of cases) {
  Deno.test(`reading in parts: ${what}`, async () => {
    using workspace = new Workspace();
    Deno.writeFileSync(workspace.file("journal-2"), journal);
    Deno.writeFileSync(workspace.file("snapshot-2"), own);
    assertEquals(await read(realFiles, workspace.path), await read(wholeFiles, workspace.path));
  });
}

Deno.test("long files are never read whole, and only a discard record discards", async () => {
  using workspace = new Workspace();
  const agent = agentId("other");
  const records = ["1", "2".repeat(discardRecord.length), "3"];
  const more = records.map((record, index) => encodeGroup(65 + index, [{ agent, record }]));
  Deno.writeFileSync(workspace.file("journal-2"), concat([journal, ...more]));
  Deno.writeFileSync(workspace.file("snapshot-2"), snapshot);
  const files = { ...realFiles, read: () => Promise.reject(new Error("it is read whole")) };
  assertEquals((await readData(files, workspace.path)).get(agent)?.records, records);
});

Deno.test("a long image stays in its files, and can be read after they are replaced if they are kept open", async () => {
  using workspace = new Workspace();
  Deno.writeFileSync(workspace.file("journal-2"), journal);
  Deno.writeFileSync(workspace.file("snapshot-2"), snapshot);
  using open = new DisposableStack();
  const images = await readData(realFiles, workspace.path, open);
  const streamed = [...images].filter(([, { stream }]) => stream !== undefined).map(([agent]) =>
    agent
  );
  assertEquals(streamed, ["big"]);
  const opened = await openJournal(workspace.path);
  await opened.journal.compact(new Map());
  await opened.journal.close();
  assertEquals(
    [...recordsOf(images.get(agentId("big")))],
    opened.images.get(agentId("big"))?.records,
  );
});

Deno.test("a start removes the stores that no snapshot names, but refuses a folder that has only stores", async () => {
  using workspace = new Workspace();
  const first = await openJournal(workspace.path);
  const [named, unnamed] = [0, 1].map(() => first.journal.stores?.create(agentId("a")));
  assert(named !== undefined && unnamed !== undefined);
  for (const store of [named, unnamed]) store.commit([["entity", "a", "1"]]);
  const durable = [JSON.stringify({ "ovid.store": { name: named.name, position: 0 } })];
  const compact = (isReached: boolean) =>
    first.journal.stores?.compact(new Map([[agentId("a"), { version: 1, durable }]]), {
      names: new Set([named.name]),
      reached: Promise.resolve(isReached),
    });
  assertEquals([await compact(false), first.journal.stores?.named], [false, new Set()]);
  assertEquals([await compact(true), first.journal.stores?.named], [true, new Set([named.name])]);
  await first.journal.close();
  const second = await openJournal(workspace.path);
  await second.journal.close();
  const files = () => Array.from(Deno.readDirSync(workspace.path), ({ name }) => name).sort();
  assertEquals(files(), ["journal-3", "lock", "snapshot-3", named.name]);
  for (const name of ["journal-3", "snapshot-3"]) Deno.removeSync(join(workspace.path, name));
  await assertRejects(
    () => openJournal(workspace.path),
    Error,
    `found ${named.name}, expected journal-1 too`,
  );
  assertEquals(files(), ["lock", named.name]);
});

Deno.test("a start syncs the log that a killed process has left of a store", async () => {
  using workspace = new Workspace();
  const { journal } = await openJournal(workspace.path);
  const name = "store-a-1.sqlite";
  const durable = [JSON.stringify({ "ovid.store": { name, position: 0 } })];
  await journal.stores?.compact(new Map([[agentId("a"), { version: 1, durable }]]), {
    names: new Set([name]),
    reached: Promise.resolve(true),
  });
  await journal.close();
  const log = workspace.file(`${name}-wal`);
  Deno.writeTextFileSync(log, "");
  const synced: string[] = [];
  const open: typeof realFiles.open = async (path, how) => ({
    ...await realFiles.open(path, how),
    sync: () => Promise.resolve(void synced.push(path)),
  });
  const second = await openJournal(workspace.path, { files: { ...realFiles, open } });
  await second.journal.close();
  assert(synced.includes(log));
});
