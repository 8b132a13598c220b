import { assert, assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { z } from "zod";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { Capture } from "../../data/capture.ts";
import { decodeData, encodeData } from "../../data/data.ts";
import { keepShared } from "../../data/sharing.ts";
import { agentId } from "../../id.ts";
import { keysIn } from "../../store.ts";
import { versionOfRow } from "../records/entity_row.ts";
import { checkpointOf } from "../records/image.ts";
import { storedIn } from "../records/ledger.ts";
import { arrivedRecord, formatArriving, formatRowRecord } from "../records/row_records.ts";
import { withoutStore } from "./export.ts";
import { type Chunk, firstBookmark, readChunk } from "./stream.ts";

const self = agentId("agent");
const keys = Array.from({ length: 150 }, (_, index) => `k${String(index).padStart(3, "0")}`);

/** A store with an entity for each key, which a snapshot names. */
function filled(limits = {}): Accounts {
  const agent = new Accounts(accountOf(), limits);
  for (const key of keys) agent.act(key, `note:${key}`);
  agent.checkpoint();
  return agent;
}

/** Version 2 marks what it has upgraded, and cannot upgrade the entities `broken`. */
function versionTwo(broken: readonly string[] = [], more = {}) {
  const upgraded: string[] = [];
  const upgrade = (old: { notes: string[] }) => {
    upgraded.push(old.notes[0]);
    if (broken.includes(old.notes[0])) throw new Error("a bug in upgrade()");
    return { ...old, notes: [...old.notes, "two"] };
  };
  return { upgraded, definition: accountOf({ version: 2, upgrade, ...more }) };
}

const versionsIn = ({ data: { rows } }: Accounts) =>
  new Set([...keysIn(rows, "entity")].map((key) => versionOfRow(rows.get("entity", key) ?? "")));

Deno.test("a start applies only the records that the store lacks", () => {
  const applied: string[] = [];
  const apply = ({ notes }: { notes: string[] }, note: string) =>
    void (applied.push(note), notes.push(note));
  const agent = new Accounts(accountOf({ apply }));
  agent.act("a", "note:1");
  agent.checkpoint();
  agent.act("a", "note:2");
  agent.flush();
  agent.act("a", "note:3");
  applied.length = 0;
  agent.restart();
  assertEquals([applied, agent.notesOf("a")], [["3"], ["1", "2", "3"]]);
});

Deno.test("a start refuses a store that does not go with its journal", () => {
  const agent = filled();
  const { store } = agent.data;
  const meta = store.get("meta", "state") ?? "";
  const refusal = (change: object | null) => {
    store.commit([[
      "meta",
      "state",
      change && encodeData({ ...decodeData(meta) as object, ...change }),
    ]]);
    return assertThrows(
      () => agent.restart(),
      Error,
      "Cannot start agent agent: Cannot read the store",
    ).message;
  };
  const { position } = agent.data;
  assertStringIncludes(refusal({ position: position - 1 }), "is older than the journal");
  assertStringIncludes(refusal({ position: position + 1 }), "is newer than the journal");
  assertStringIncludes(refusal({ name: "other" }), 'it is a copy of "other"');
  assertStringIncludes(refusal({ format: 5 }), "A newer version of Ovid wrote it");
  assertStringIncludes(refusal(null), "it is empty");
});

Deno.test("a start names the record that new code refuses", () => {
  const agent = filled();
  agent.act("a", "note:1");
  assertThrows(
    () => agent.restart(accountOf({ record: z.number() })),
    Error,
    "record 1 of 2 in its journal does not apply",
  );
});

for (const isShared of [false, true]) {
  Deno.test(`the snapshot of a release moves into a store, ${isShared ? "with" : "without"} shared objects`, () => {
    const old = new Accounts(accountOf(), null);
    for (const key of keys.slice(0, 40)) old.once("old", key, `note:${key}`, "alarm:9000000000");
    old.skip(24 * 3_600_000);
    for (const key of keys.slice(0, 40)) old.once("new", key, "note:2");
    if (isShared) old.durable.get("k039").notes = old.durable.get("k000").notes;
    const stored = keepShared(storedIn(old.host.stateOf(self) ?? {}));
    const snapshot = {
      version: 1,
      durable: [...new Capture(stored, { entriesMin: 1, length: 100 })],
    };
    old.image = { snapshot, records: [] };
    old.act("k001", "note:3");

    const agent = new Accounts(accountOf(), { rows: 8 });
    [agent.image, agent.wallNow] = [old.image, old.wallNow];
    agent.restart();
    assert(agent.data.snapshot.isImported && agent.data.flushed > 3, "it is written on the way");
    agent.checkpoint();
    agent.restart();
    assertEquals([agent.durable, agent.ledger], [old.durable, old.ledger]);
  });
}

Deno.test("data that were written without keyedBy are refused, and so is code without it", () => {
  const agent = filled();
  const whole = accountOf({ keyedBy: undefined });
  assertThrows(() => agent.restart(whole), Error, "the state is a Map");
  agent.image = { snapshot: { version: 1, durable: ['{"notes":[]}'] }, records: [] };
  assertThrows(() => agent.restart(accountOf()), Error, "the state is an object");
});

Deno.test("an upgrade converts an entity when it is used, and the others in the background, once", () => {
  const agent = filled({ entities: 2 });
  const { definition, upgraded } = versionTwo();
  agent.restart(definition);
  assert(!upgraded.includes("k149"));
  assertEquals([agent.act("k149", "note:x")[0].notes, agent.status?.upgraded], [[
    "k149",
    "two",
    "x",
  ], 64]);
  agent.checkpoint();
  // The sweep goes on where it was.
  upgraded.length = 0;
  agent.restart();
  agent.advance(1000);
  assertEquals([upgraded, versionsIn(agent)], [keys.slice(64, 149), new Set([2])]);
  // It says so only once the store has all of them.
  assertEquals([agent.notes.includes("entities.upgraded"), agent.data.load], [false, 1]);
  agent.flush();
  agent.advance(1000);
  assertEquals(agent.notes.filter((note) => note === "entities.upgraded").length, 1);
  // Nothing needs upgrade() any more, and the old code cannot come back.
  agent.restart(accountOf({ version: 2 }));
  assertEquals([agent.notesOf("k070"), agent.status?.upgraded], [["k070", "two"], undefined]);
  assertThrows(() => agent.restart(accountOf()), Error, "has version 2, expected 1");
});

Deno.test("an entity that upgrade() cannot convert fails alone, keeps its records, and comes back with mended code", () => {
  const agent = filled();
  agent.act("k100", "note:late");
  agent.act("k101", "delete");
  agent.restart(versionTwo([...keys.slice(0, 20), "k100", "k101"]).definition);
  agent.advance(1000);
  assertEquals(agent.notesOf("k100"), 'Cannot upgrade entity "k100": a bug in upgrade()');
  assertEquals([agent.notesOf("k099"), agent.notesOf("k101"), agent.status?.outdated], [
    ["k099", "two"],
    [],
    21,
  ]);
  agent.checkpoint();
  agent.restart(versionTwo().definition);
  agent.advance(1000);
  assertEquals([agent.notesOf("k100"), versionsIn(agent)], [["k100", "two", "late"], new Set([2])]);
});

Deno.test("a start refuses code that can read no entity", () => {
  const agent = filled();
  const refuses = (more: object, text: string) =>
    assertThrows(() => agent.restart(accountOf(more)), Error, text);
  refuses({ version: 2 }, "has version 1, expected 2 or an upgrade()");
  refuses(
    { durable: () => ({ notes: [], total: 0 }) },
    'the state has no "total", as if another version',
  );
  refuses({ version: 2, upgrade: (old: object) => ({ ...old, total: NaN }) }, 'NaN in "total"');
  refuses({ version: 2, upgrade: () => undefined }, "returns nothing");
  assertThrows(() => agent.restart(versionTwo(keys).definition), Error, "a bug in upgrade()");
});

Deno.test("new code replaces that of a running agent only if it reads its entities", () => {
  const agent = filled();
  agent.act("k149", "note:x");
  const replace = (broken: string[]) =>
    agent.host.replace(0, [self], versionTwo(broken).definition);
  assertThrows(() => replace(["k100"]), Error, 'Cannot upgrade entity "k100"');
  assertEquals(agent.notesOf("k149"), ["k149", "x"]);
  agent.act("k148", "note:y");
  replace([]);
  assertEquals([agent.notesOf("k149"), agent.notesOf("k148")], [["k149", "x", "two"], [
    "k148",
    "y",
    "two",
  ]]);
});

Deno.test("an entity begins by the attrs that the agent had then, whatever the store has", () => {
  const definition = accountOf({
    attrs: z.object({ first: z.string() }),
    durable: ({ first }: { first: string }) => ({ notes: [first], request: "" }),
  });
  for (const flushes of [false, true]) {
    const agent = new Accounts(definition, {}, { first: "old" });
    agent.act("a", "note:1");
    agent.checkpoint();
    agent.act("b", "note:1", "throw");
    agent.act("b", "note:1");
    if (flushes) agent.flush();
    agent.act("c", "note:1");
    agent.attrs = { first: "new" };
    agent.restart();
    agent.act("c", "note:2", "throw");
    agent.act("d", "note:1");
    agent.attrs = { first: "newest" };
    agent.restart();
    const firsts = ["a", "b", "c", "d", "e"].map((key) => (agent.notesOf(key) as string[])[0]);
    assertEquals(firsts, ["old", "old", "old", "new", "newest"]);
  }
});

Deno.test("rows that have arrived as records are the agent's data, with a store and without, but only all of them", () => {
  const source = filled();
  const { data } = source;
  const chunk = readChunk(data, firstBookmark(data.position), {
    reader: "",
    length: Infinity,
  }) as Chunk;
  const records = [
    formatArriving(new Map()),
    ...chunk.records,
    formatRowRecord("ledger", data.ledger.ledger),
  ];
  for (const limits of [{}, null]) {
    const target = new Accounts(accountOf(), limits);
    target.image = { records };
    assertThrows(() => target.restart(accountOf()), Error, "only a part of its data has arrived");
    target.image = { records: [...records, arrivedRecord] };
    target.restart(accountOf());
    assertEquals([target.durable, target.ledger], [source.durable, source.ledger]);
  }
});

Deno.test("a host without stores reads the rows of several versions", () => {
  const agent = filled();
  const { definition } = versionTwo();
  agent.restart(definition);
  agent.flush();
  assertEquals(versionsIn(agent), new Set([1, 2]));
  const plain = new Accounts(accountOf(), null);
  plain.image = {
    ...withoutStore(agent.image),
    records: [...withoutStore(agent.image)?.records ?? []],
  };
  plain.restart(definition);
  assertEquals([plain.notesOf("k000"), plain.notesOf("k149")], [["k000", "two"], ["k149", "two"]]);
});

Deno.test("a stream whose records are not read ends, and takes no more memory", () => {
  const { data } = filled();
  const read = () => readChunk(data, firstBookmark(data.position), { reader: "slow", length: 1 });
  read();
  const [log, record] = [data.keepLog(), JSON.stringify(["a", "x".repeat(1024 * 1024)])];
  for (let count = 0; count < 31; count++) log.add(record);
  assertEquals(typeof read(), "object");
  for (let count = 0; count < 20; count++) log.add(record);
  assertEquals([read(), log.end - log.base], ["gone", 0]);
});

Deno.test("a store that has got no record since it was imported is still named by each snapshot", () => {
  const agent = new Accounts();
  agent.image = {
    snapshot: { version: 1, durable: ['{"$map":[["a",{"notes":[],"request":""}]]}'] },
    records: [],
  };
  for (let count = 0; count < 2; count++) {
    agent.restart();
    agent.checkpoint();
    assertEquals(checkpointOf(agent.image)?.position, 0);
  }
});

Deno.test("older code does not replace newer code, even while there is no entity", () => {
  const agent = new Accounts(accountOf({ version: 2 }));
  assertThrows(
    () => agent.host.replace(0, [self], accountOf()),
    Error,
    "has version 2, expected 1",
  );
});
