import { assertEquals } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { type CommitDuties, CommitPath, compactBytesWithStores } from "../commit.ts";
import { storeError, unavailableError } from "../../store.ts";
import { listedAtOnce } from "../rows/rows.ts";
import { SnapshotStatus } from "./snapshot_status.ts";

/** A commit path whose disk and timers wait for the test. */
function bench(rowsFactor = 1, { limits = {}, jitter = 1 } = {}) {
  const agent = new Accounts(accountOf(), { rows: 3, ...limits });
  const { data } = agent;
  const log: string[] = [];
  const timers: [ms: number, act: () => void][] = [];
  const writes: ((refusal?: string) => void)[] = [];
  const journal = { bytesSinceSnapshot: 0, snapshotBytes: 0 };
  const stored = new Map(agent.host.stored);
  const duties = {
    journal,
    append() {},
    sync() {},
    note: ({ event, detail }) => log.push(`${event} ${detail}`),
    compact: () => log.push("compact"),
    flushing: {
      stored: () => stored,
      rowsFactor: () => rowsFactor,
      write(store, changes, done) {
        log.push(`write ${changes.filter(([table]) => table === "entity").map(([, key]) => key)}`);
        writes.push((refusal) => (refusal ?? store.commit(changes), done(refusal)));
      },
      after: (ms, act) => timers.push([ms, act]),
      resume: () => log.push("resume"),
      abandoned: () => log.push("abandoned"),
    },
  } satisfies Partial<CommitDuties>;
  const path = new CommitPath(duties as unknown as CommitDuties, {
    compactBytes: 1e9,
    jitter,
    flushes: { sliceLength: 1 },
  });
  const nothing = { sends: [], outputs: [], notes: [], faults: [], endings: [] };
  return {
    agent,
    data,
    path,
    journal,
    stored,
    timers,
    change(...keys: string[]) {
      for (const key of keys) agent.act(key, "note:1");
      path.take({ ...nothing, appends: [{ agent: "agent" as never, record: "" }] });
    },
    /** Runs the timers up to this length, and returns the log since the last call. */
    pass(ms = 0) {
      for (let at; (at = timers.findIndex(([each]) => each <= ms)) >= 0;) {
        timers.splice(at, 1)[0][1]();
      }
      return log.splice(0);
    },
    endWrite: (refusal?: string) => writes.shift()?.(refusal),
  };
}

Deno.test("a flush is written once the journal has synced its records, and has none of the later ones", () => {
  const { agent, data, path, change, pass, endWrite } = bench();
  change("a", "b", "c");
  change("a", "d");
  assertEquals(pass(), []);
  path.synced();
  assertEquals(pass(), ["write a,b,c"]);
  endWrite();
  assertEquals([pass(), data.flushed], [["resume"], 1]);
  assertEquals([JSON.parse(data.store.get("entity", "a") ?? "").state.notes, agent.notesOf("a")], [[
    "1",
  ], ["1", "1"]]);
});

Deno.test("a factor lets more rows wait for a flush, the first one too, which encodes them in order", () => {
  const { path, change, pass, endWrite } = bench(2);
  const logAfter = (...keys) => (change(...keys), path.synced(), pass());
  assertEquals(logAfter("a", "b", "c"), []);
  assertEquals(logAfter("x", "y", "z"), ["write a,b,c,x,y,z"]);
  endWrite();
  assertEquals(logAfter("f", "e", "d", "c", "b"), ["resume"]);
  assertEquals(logAfter("a"), ["write a,b,c,d,e,f"]);
});

Deno.test("a snapshot comes early if it can take the place of a flush", () => {
  const { path, journal, change, pass } = bench(10);
  const logAfter = (...keys) => (change(...keys), path.synced(), pass());
  journal.bytesSinceSnapshot = compactBytesWithStores / 2;
  assertEquals(logAfter(...Array.from({ length: 28 }, (_, at) => `k${at}`)), []);
  assertEquals(logAfter("a"), ["compact"]);
});

for (
  const [fault, errorOf] of Object.entries({ unavailable: unavailableError, damaged: storeError })
) {
  const waits = fault === "unavailable";
  const verb = waits ? "waits" : "does not wait";

  Deno.test(`a snapshot ${verb} for a replica whose store is ${fault}`, () => {
    const { data, path, stored, pass } = bench();
    Object.assign(data, { group: {} }).stop(errorOf("store", "on purpose"));
    path.compact();
    assertEquals(pass(), waits ? [] : ["compact"]);
    stored.clear();
    path.compact();
    assertEquals(pass(), waits ? ["compact"] : []);
  });

  Deno.test(`a running snapshot ${waits ? "fails" : "goes on"} if such a store turns out ${fault}`, () => {
    const { data, change, pass } = bench();
    change("a", "b", "c");
    Object.assign(data, { group: {} }).stop(errorOf("store", "on purpose"));
    assertEquals(pass(), waits ? ["abandoned", "resume"] : ["resume"]);
  });
}

Deno.test("the factor applies twice to index rows and answers", () => {
  const { data } = bench();
  data.rowsFactor = 2;
  for (const key of "abcdef") {
    data.rows.set("indexed", key, "");
    data.rows.set("answer", key, "");
  }
  assertEquals(data.load, 1);
});

Deno.test("a few changes are flushed after a while, and nothing is flushed without any", () => {
  const { path, change, pass, endWrite } = bench();
  change("a");
  path.synced();
  assertEquals([pass(999), pass(1000)], [[], ["write a"]]);
  endWrite();
  assertEquals(pass(9999), ["resume"]);
  // The last flush was not empty, so the next one waits longer.
  change("b");
  path.synced();
  assertEquals([pass(1000), pass(1001)], [[], ["write b"]]);
});

Deno.test("a refused transaction is tried again, and noted once", () => {
  const { agent, path, change, pass, endWrite } = bench();
  change("a", "b", "c");
  path.synced();
  pass();
  endWrite("no room");
  assertEquals([pass(), pass(1000)], [["store.refused no room"], ["write a,b,c"]]);
  endWrite("no room");
  assertEquals([pass(1000), agent.status?.["ovid.store"]], [["write a,b,c"], "no room"]);
  endWrite();
  assertEquals(agent.status?.["ovid.store"], undefined);
});

Deno.test("flushAll() waits for all changes so far, also of an agent that ends meanwhile", () => {
  const { data, path, stored, change, pass, endWrite } = bench();
  let count = 0;
  path.flushAll(() => count++);
  change("a", "b", "c");
  path.synced();
  change("d");
  path.synced();
  path.flushAll(() => count++);
  stored.clear();
  assertEquals([pass(), path.hasOrphans, path.storesInUse], [
    ["write a,b,c"],
    true,
    new Set([data.store.name]),
  ]);
  endWrite();
  assertEquals([count, pass()], [1, ["resume", "write d"]]);
  endWrite();
  assertEquals([count, path.hasOrphans, path.storesInUse], [2, false, new Set()]);
});

Deno.test("a snapshot is due early while a store has no name, and at once if it has imported data", () => {
  const { agent, data, path, journal, change, pass } = bench();
  const isDue = () => (change("a"), path.synced(), pass().includes("compact"));
  Object.assign(journal, { bytesSinceSnapshot: compactBytesWithStores - 1, snapshotBytes: 1e8 });
  assertEquals(isDue(), false);
  journal.bytesSinceSnapshot++;
  assertEquals([isDue(), path.storesNamed], [true, new Set()]);
  agent.host.capture();
  assertEquals(path.storesNamed, new Set([data.store.name]));
  path.compacted(true);
  assertEquals(isDue(), false);
  Object.assign(data, { snapshot: new SnapshotStatus(false) });
  data.snapshot.markImported();
  journal.bytesSinceSnapshot = 0;
  assertEquals(isDue(), true);
  // Not again and again, if that fails.
  path.compacted(false);
  assertEquals(isDue(), false);
});

Deno.test("flushAll() waits for the last of several stores", () => {
  const { path, stored, change, pass, endWrite } = bench();
  const other = new Accounts(accountOf(), { rows: 3 });
  stored.set(other.data, "other");
  other.act("b", "note:1");
  change("a");
  path.synced();
  let count = 0;
  path.flushAll(() => count++);
  assertEquals(pass(), ["write a", "write b"]);
  endWrite();
  assertEquals(count, 0);
  endWrite();
  assertEquals(count, 1);
});

Deno.test("boxes with different jitter flush the same changes at different times", () => {
  const timesOf = (jitter: number) => {
    const { data, timers, change } = bench(1, { limits: { rows: 40 }, jitter });
    let count = 0;
    while (data.begun === 0) change(`k${count++}`);
    return { count, idleMs: Math.round(timers[0][0]) };
  };
  assertEquals([1, 1.5].map(timesOf), [{ count: 40, idleMs: 1000 }, { count: 33, idleMs: 816 }]);
});

Deno.test("a flush lists the rows of its transaction in slices", () => {
  const { data, timers, change } = bench();
  for (let at = 0; at < 5 * listedAtOnce; at++) data.rows.set("answer", `k${at}`, "");
  change();
  let slices = 0;
  for (; timers.length > 0; slices++) timers.shift()[1]();
  assertEquals(slices, 6);
});

Deno.test("a long flush rests between its slices, until a snapshot or further changes wait", () => {
  for (const waiting of ["snapshot", "changes"]) {
    const { agent, path, timers, change, pass } = bench();
    for (const key of "abcde") agent.act(key, `note:${"x".repeat(20_000)}`);
    change();
    path.synced();
    assertEquals([pass(), timers.map(([ms]) => ms)], [[], [1]]);
    if (waiting === "snapshot") path.flushAll(() => {});
    else change("f");
    assertEquals([pass(), pass(1)], [["write a,b,c,d,e"], []]);
  }
});

Deno.test("minor changes wait a minute, unless they grow or the journal lacks them", () => {
  const secondsAfter = (act: (rig: ReturnType<typeof bench>) => void) => {
    const rig = bench(1, { limits: { rows: 320, recordsLength: 1e6 } });
    rig.data.beginFlush();
    rig.data.endFlush();
    rig.change("a");
    act(rig);
    let seconds = 0;
    for (const { begun } = rig.data; rig.data.begun === begun; seconds++) rig.timers.shift()[1]();
    return seconds;
  };
  assertEquals(secondsAfter(() => {}), 60);
  assertEquals(secondsAfter(({ change }) => change(..."bcdefghijk")), 2);
  assertEquals(secondsAfter(({ data }) => data.touch()), 1);
});

Deno.test("rows that were encoded before a flush put off the next idle flush too", () => {
  const { data, path, timers, change, pass, endWrite } = bench();
  data.rows.set("answer", "k", "x".repeat(2e6));
  change("a");
  path.synced();
  pass(1000);
  endWrite();
  change("b");
  assertEquals(timers.map(([ms]) => Math.round(ms / 1000)), [3]);
});
