import { assert, assertEquals, assertRejects } from "@std/assert";
import { z } from "zod";
import { defineAgent } from "../core/definitions/define.ts";
import type { DurableImage, Input, Note, Outgoing, Output } from "../core/messages/envelope.ts";
import { OvidError } from "../core/error.ts";
import { Host } from "../core/host/host.ts";
import { type AgentId, agentId } from "../core/id.ts";
import { TestClock } from "../tests/rigs/clock.ts";
import { boxA, boxB, makeGrid } from "../tests/rigs/hosts.ts";
import { Driver, type Elsewhere } from "./driver.ts";
import type { Journal } from "./journal/journal.ts";
import { memoryJournal, MemoryStore } from "./journal/memory.ts";

const adder = defineAgent({
  type: "adder",
  version: 1,
  doc: "Adds what it gets, and says the total; faults on 13.",
  attrs: z.object({}),
  protocol: { add: z.object({ amount: z.int() }), total: z.object({ value: z.int() }) },
  timers: ["later"],
  devices: ["console"],
  routes: ["out"],
  record: z.object({ amount: z.int() }),
  durable: () => ({ total: 0 }),
  apply(durable, record) {
    durable.total += record.amount;
  },
  init: () => ({ seen: 0 }),
  on: {
    add(state, message, ctx) {
      state.seen++;
      if (message.amount !== 0) ctx.append({ amount: message.amount });
      if (message.amount === 13) throw new Error("thirteen");
      if (message.amount === 98) ctx.setTimer("later", 30);
      if (message.amount === 99) ctx.setTimer("later", 5);
      if (message.amount === 100) ctx.setTimer("later", 60_000);
      if (message.amount === 77) ctx.stop();
      ctx.output("console", { type: "print", text: `total ${state.durable.total}` });
      ctx.send("out", { type: "total", value: state.durable.total });
    },
    total() {},
  },
  onTimer: {
    later(state, ctx) {
      ctx.output("console", { type: "print", text: `later ${state.durable.total}` });
    },
  },
});

const adderId = agentId("adder");

function add(amount: number): Input {
  const message = { type: "add", amount };
  return { kind: "mail", envelope: { from: agentId("far"), to: adderId, message } };
}

interface Rigged {
  readonly driver: Driver;
  readonly host: Host;
  readonly clock: TestClock;
  readonly out: string[];
  readonly failures: unknown[];
  readonly faults: string[];
}

function drive(
  journal: Journal,
  images: ReadonlyMap<AgentId, DurableImage> = new Map(),
  compactBytes?: number,
  elsewhere?: Elsewhere,
): Rigged {
  const grid = makeGrid({
    adder: { type: "adder", routes: { out: { far: 0 } } },
    far: { type: "adder", box: boxB },
  });
  const host = new Host({ box: boxA, grid, definitions: new Map([["adder", adder]]), seed: 1n });
  const out: string[] = [];
  const failures: unknown[] = [];
  const faults: string[] = [];
  const clock = new TestClock();
  const driver = new Driver({
    host,
    journal,
    clock,
    send: ({ message }: Outgoing) => out.push(`sent ${message.value}`),
    output: ({ output }: Output) => {
      if (output.output.type === "print") out.push(output.output.text);
    },
    note: (_: Note) => {},
    fault: ({ then }) => faults.push(then),
    revived: (agent) => faults.push(`${agent} revived`),
    ended: (agent) => out.push(`${agent} ended`),
    failed: (error) => failures.push(error),
    ...compactBytes === undefined ? {} : { compactBytes },
    ...elsewhere === undefined ? {} : { elsewhere },
  });
  driver.boot(images);
  return { driver, host, clock, out, failures, faults };
}

/** A journal whose commits wait until the test releases them or makes them fail. */
function gated(journal: Journal): Journal & { commits: PromiseWithResolvers<void>[] } {
  const commits: PromiseWithResolvers<void>[] = [];
  return {
    commits,
    append: (records) => journal.append(records),
    async commit() {
      const gate = Promise.withResolvers<void>();
      commits.push(gate);
      await gate.promise;
      await journal.commit();
    },
    read: (agent) => journal.read(agent),
    compact: (snapshot) => journal.compact(snapshot),
    get bytesSinceSnapshot() {
      return journal.bytesSinceSnapshot;
    },
    get snapshotBytes() {
      return journal.snapshotBytes;
    },
    get stats() {
      return journal.stats;
    },
    close: () => journal.close(),
  };
}

async function turns(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await new Promise<void>((resolve) => setImmediate(resolve));
}

Deno.test("Driver lets nothing out before the sync of what it follows from", async () => {
  const journal = gated(memoryJournal().journal);
  const { driver, out } = drive(journal);
  driver.take(add(1));
  await turns(3);
  assertEquals([journal.commits.length, out], [1, []]);
  // The first input appends nothing, and its output needs what is being synced.
  driver.take(add(0));
  driver.take(add(2));
  await turns(3);
  assertEquals([journal.commits.length, out], [1, []]);
  journal.commits[0]?.resolve();
  await turns(3);
  assertEquals(out, ["sent 1", "total 1", "sent 1", "total 1"]);
  journal.commits[1]?.resolve();
  await turns(3);
  assertEquals(out.slice(4), ["sent 3", "total 3"]);
  assertEquals(journal.commits.length, 2, "both waiting inputs share one sync");
  await driver.close();
});

Deno.test("Driver lets an agent's words wait for its own sync, whatever other hosts write", async () => {
  const journal = gated(memoryJournal().journal);
  const { driver, out } = drive(journal);
  const carried = { appends: [], sends: [], outputs: [], notes: [], endings: [], faults: [] };
  driver.carry({ ...carried, appends: [{ agent: agentId("neighbour"), record: "1" }] });
  driver.carry(carried);
  driver.take(add(1));
  await turns(3);
  journal.commits[0]?.resolve();
  await turns(3);
  assertEquals([journal.commits.length, out], [2, []]);
  journal.commits[1]?.resolve();
  await turns(3);
  assertEquals(out, ["sent 1", "total 1"]);
  await driver.close();
});

Deno.test("Driver lets out at once what needs no sync", async () => {
  const journal = gated(memoryJournal().journal);
  const { driver, out } = drive(journal);
  driver.take(add(0));
  await turns(2);
  assertEquals([journal.commits.length, out], [0, ["sent 0", "total 0"]]);
  await driver.close();
});

Deno.test("Driver ends its box when a sync fails, and lets nothing more out", async () => {
  const journal = gated(memoryJournal().journal);
  const { driver, out, failures } = drive(journal);
  driver.take(add(1));
  await turns(2);
  driver.take(add(2));
  await turns(2);
  journal.commits[0]?.reject(new Error("disk full"));
  await turns(3);
  assertEquals([out, failures.map(String)], [[], ["Error: disk full"]]);
  driver.take(add(3));
  await turns(3);
  assertEquals([out, failures.length, journal.commits.length], [[], 1, 1]);
  await driver.close();
});

Deno.test("Driver rebuilds an agent that threw from what the disk holds", async () => {
  const { driver, host, out, faults } = drive(memoryJournal().journal);
  driver.take(add(5));
  driver.take(add(13));
  await driver.idle();
  assertEquals(faults, ["rebuild", "adder revived"]);
  driver.take(add(1));
  await driver.idle();
  assertEquals(out, ["sent 5", "total 5", "sent 6", "total 6"]);
  assertEquals(host.inspect(adderId)?.state, { seen: 1, durable: { total: 6 } });
  await driver.close();
});

Deno.test("Driver serves an agent's neighbours while it reads a long journal for one that threw", async () => {
  const { journal } = memoryJournal();
  const gate = Promise.withResolvers<void>();
  const slow = { ...gated(journal), commit: () => journal.commit() };
  slow.read = async (agent) => (await gate.promise, await journal.read(agent));
  const { driver, out, faults } = drive(slow);
  driver.take(add(13));
  await turns(3);
  assertEquals(faults, ["rebuild"]);
  const neighbour = agentId("neighbour");
  const message = { type: "total", value: "fine" };
  driver.carry({
    appends: [{ agent: neighbour, record: "1" }],
    sends: [{ box: boxB, from: neighbour, to: adderId, message }],
    ...{ outputs: [], notes: [], endings: [], faults: [] },
  });
  await turns(3);
  assertEquals(out, ["sent fine"]);
  gate.resolve();
  await driver.idle();
  assertEquals(faults, ["rebuild", "adder revived"]);
  await driver.close();
});

Deno.test("Driver goes on committing while a snapshot is written", async () => {
  const { journal } = memoryJournal();
  const gate = Promise.withResolvers<void>();
  const slow = { ...gated(journal), commit: () => journal.commit() };
  slow.compact = async (snapshot) => (await gate.promise, await journal.compact(snapshot));
  const { driver, out } = drive(slow);
  driver.take(add(1));
  driver.compact();
  for (let total = 2; total < 10; total++) {
    driver.take(add(1));
    await turns(3);
    assertEquals(out.at(-1), `total ${total}`);
  }
  gate.resolve();
  await driver.idle();
  assertEquals(journal.stats.compactions, 1);
  await driver.close();
});

Deno.test("Driver goes on while the disk has no room for a snapshot, and makes one later", async () => {
  const { journal } = memoryJournal();
  const full = { ...gated(journal), commit: () => journal.commit() };
  let tries = 0;
  full.compact = async (snapshot) => {
    if (++tries < 3) throw new OvidError("journal.full", "the disk is full");
    await journal.compact(snapshot);
  };
  Object.defineProperty(full, "bytesSinceSnapshot", { get: () => journal.bytesSinceSnapshot });
  const { driver, out, failures } = drive(full, new Map(), 100);
  let total = 0;
  for (; journal.stats.compactions === 0; total++) {
    driver.take(add(1));
    await driver.idle();
  }
  assertEquals([out.at(-1), failures, tries], [`total ${total}`, [], 3]);
  await driver.close();
});

Deno.test("Driver goes on while an agent keeps what no snapshot can hold, and makes one later", async () => {
  const { journal } = memoryJournal();
  const { driver, host, out, failures } = drive(journal, new Map(), 100);
  const add20 = async () => {
    for (let i = 0; i < 20; i++) driver.take(add(1));
    await driver.idle();
  };
  const { durable } = host.inspect(adderId)?.state as { durable: { at?: unknown } };
  // No step searches so large a field.
  durable.at = [...Array(300).keys(), () => 0];
  await add20();
  durable.at = Array.from({ length: 300 }).reduce((inner) => [inner], 0);
  await add20();
  assertEquals([out.at(-1), failures, journal.stats.compactions], ["total 40", [], 0]);
  delete durable.at;
  await add20();
  await add20();
  assertEquals([out.at(-1), failures, journal.stats.compactions > 0], ["total 80", [], true]);
  await driver.close();
});

Deno.test("Driver recovers what was let out", async () => {
  const store = new MemoryStore();
  const first = drive(memoryJournal(store).journal);
  for (let i = 0; i < 20; i++) first.driver.take(add(1));
  await first.driver.idle();
  const { journal, images } = memoryJournal(store);
  const second = drive(journal, new Map(images));
  second.driver.take(add(0));
  await second.driver.idle();
  assertEquals(second.out, ["sent 20", "total 20"]);
  await first.driver.close();
  await second.driver.close();
});

Deno.test("Driver compacts a journal that has grown", async () => {
  const store = new MemoryStore();
  const { driver } = drive(memoryJournal(store).journal, new Map(), 100);
  for (let i = 0; i < 20; i++) driver.take(add(1));
  await driver.idle();
  assertEquals(store.agents.get(adderId)?.durable, ['{"total":20}']);
  await driver.close();
});

Deno.test("Driver's snapshots keep the data of agents that the grid lacks, until they are discarded", async () => {
  const store = new MemoryStore();
  const [gone, moved] = [agentId("gone"), agentId("moved")];
  const snapshot = { version: 3, durable: ["[1]"] };
  store.agents = new Map([[gone, snapshot]]);
  store.records = [{ agent: gone, record: "2" }, { agent: moved, record: "3" }];
  const { journal } = memoryJournal(store);
  const images = new Map([gone, agentId("moved/old")].map((id) => [id, { records: [] }]));
  const { driver } = drive(journal, images, 100);
  for (let i = 0; i < 20; i++) driver.take(add(1));
  await driver.idle();
  assertEquals(store.agents.get(adderId)?.durable, ['{"total":20}']);
  assertEquals(await journal.read(gone), { snapshot, records: ["2"] });
  driver.discard([gone]);
  driver.compact();
  await driver.idle();
  assertEquals([[...store.agents.keys()], store.records], [[adderId], [{
    agent: moved,
    record: "3",
  }]]);
  await driver.close();
});

Deno.test("Driver does not compact a journal that is shorter than the last snapshot", async () => {
  const store = new MemoryStore();
  store.agents = new Map([[adderId, { version: 1, durable: ['{"total":7}'] }]]);
  store.snapshotBytes = 2000;
  const { journal, images } = memoryJournal(store);
  const { driver } = drive(journal, new Map(images), 100);
  const compacted = () => store.agents.get(adderId)?.durable[0] !== '{"total":7}';
  while (journal.bytesSinceSnapshot < 1900) {
    driver.take(add(1));
    await driver.idle();
    assertEquals(compacted(), false, `after ${journal.bytesSinceSnapshot} bytes`);
  }
  for (let i = 0; i < 20; i++) {
    driver.take(add(1));
    await driver.idle();
  }
  assert(compacted(), "once it is as long it is compacted");
  await driver.close();
});

Deno.test("Driver fires a timer that was moved when it is due, not before, and not when it was due first", async () => {
  const { driver, clock, out } = drive(memoryJournal().journal);
  driver.take(add(99));
  driver.take(add(98));
  await clock.advance(29);
  assertEquals(out.filter((text) => text.startsWith("later")), [], "it waits for the later time");
  await clock.advance(1);
  assertEquals(out.at(-1), "later 197");
  // From a minute to 5 ms.
  driver.take(add(100));
  await driver.idle();
  driver.take(add(99));
  await clock.advance(5);
  assertEquals(out.at(-1), "later 396");
  await driver.close();
});

Deno.test("Driver.idle() waits for all inputs, even if a wake-up is overdue", async () => {
  const { driver, clock, out } = drive(memoryJournal().journal);
  driver.take(add(99));
  await undefined;
  // The timer falls due while the box cannot hear its wake-up.
  clock.stall(10);
  for (let count = 0; count < 20_000; count++) driver.take(add(0));
  await clock.run(driver.idle());
  assertEquals(out.filter((line) => line === "sent 99").length, 20_001);
  await driver.close();
});

Deno.test("Driver fires timers, and tells of an end once everything before it is out", async () => {
  const { driver, clock, out } = drive(memoryJournal().journal);
  driver.take(add(99));
  await clock.advance(5);
  assertEquals(out, ["sent 99", "total 99", "later 99"]);
  driver.take(add(77));
  await driver.idle();
  assertEquals(out.slice(3), ["sent 176", "total 176", "adder ended"]);
  await driver.close();
  assert(driver.idle() !== undefined);
});

Deno.test("Driver replaces a definition, waits for what faulted, and puts on disk what upgrade() made", async () => {
  const store = new MemoryStore();
  const { driver, clock, host, out, faults } = drive(memoryJournal(store).journal);
  driver.take(add(2));
  driver.take(add(13));
  const newer = { ...adder, version: 2, upgrade: () => ({ total: 100 }) };
  // By then the agent has faulted, and the disk has not been read.
  await Promise.resolve();
  await driver.replace([adderId], newer);
  const folded = driver.foldRecords();
  await driver.idle();
  await clock.advance(5);
  assert(await folded);
  assertEquals(faults, ["rebuild", "adder revived", "adder revived"]);
  assertEquals(host.inspect(adderId)?.definition.version, 2);
  driver.take(add(1));
  await driver.idle();
  assertEquals(out, ["sent 2", "total 2", "sent 101", "total 101"]);
  assertEquals(store.agents.get(adderId)?.version, 2);
  const failing = () =>
    Promise.resolve(driver.replace([adderId], { ...newer, version: 3, upgrade: fail }));
  await assertRejects(failing, Error, "not this one");
  driver.take(add(1));
  await driver.idle();
  assertEquals(out.slice(4), ["sent 102", "total 102"]);
  await driver.close();
});

function fail(): never {
  throw new Error("not this one");
}

Deno.test("Driver carries out batches of agents elsewhere, and compacts with their states", async () => {
  const store = new MemoryStore();
  const { journal } = memoryJournal(store);
  const far = agentId("sandboxed");
  let held = 0;
  const states = new Map<AgentId, { version: number; durable: readonly string[] }>();
  const elsewhere = {
    has: (agent: AgentId) => agent === far,
    async hold() {
      held++;
      await turns(3);
      return states.size === 0 ? undefined : { parts: states, release: () => void held-- };
    },
  };
  const images = new Map([[far, { records: ["1"] }]]);
  const { driver, out } = drive(journal, images, 40, elsewhere);
  const message = { type: "total", value: "far" };
  const carried = {
    appends: [{ agent: far, record: "2" }],
    sends: [{ box: boxB, from: far, to: adderId, message }],
    outputs: [],
    notes: [],
    endings: [far],
    faults: [],
  };
  driver.carry(carried);
  assertEquals(out, [], "its sends wait for its records");
  driver.take(add(5));
  await driver.idle();
  assertEquals(out, ["sent far", "sandboxed ended", "sent 5", "total 5"]);

  // While one agent's state is not available there is no compaction, and the driver does not wait for it.
  for (let i = 0; i < 3; i++) {
    driver.take(add(1));
    await driver.idle();
  }
  await turns(10);
  assertEquals([journal.stats.compactions, held > 0], [0, true]);
  states.set(far, { version: 3, durable: ["null"] });
  held = 1;
  driver.compact();
  await driver.idle();
  await turns(10);
  assertEquals([journal.stats.compactions, held], [1, 1], "it is released again");
  assertEquals(store.agents.get(far), states.get(far));
  assertEquals(store.agents.has(adderId), true);
  await driver.close();
});
