import { assert, assertEquals } from "@std/assert";
import { accountOf, Accounts } from "../../tests/rigs/stored.ts";
import { Budget } from "./budget.ts";
import { rowsFactorMax } from "./disk/free_space.ts";
import { busyRows } from "./store/sweep_flushes.ts";
import { SweepPace } from "./sweep_pace.ts";

/** Runs sweeps for a virtual second, with a message in each millisecond. Returns their batches. */
function batchesOf({ count = 1, isUrgent = true, msPerRow = 0.01, message = undefined } = {}) {
  let spentMs = 0;
  const pace = new SweepPace({ now: () => spentMs });
  const sweeps = Array.from({ length: count }, () => ({ isUrgent, rowsPerMs: 0, batches: [] }));
  const timers = sweeps.map((sweep) => ({ sweep, at: 0 }));
  for (let now = 0, sentAt = 0; now < 1000;) {
    const { sweep, at } = timers.sort((a, b) => a.at - b.at).shift();
    now = Math.max(now, at);
    for (; message && sentAt <= now; sentAt++) pace.noteMessage(sentAt, message);
    const begunAt = spentMs;
    const waitMs = pace.run(now, sweep, ({ rows }) => {
      sweep.batches.push(rows);
      spentMs += rows * msPerRow;
    });
    assert(waitMs > 0);
    timers.push({ sweep, at: now + waitMs });
    now += spentMs - begunAt;
  }
  return sweeps.map(({ batches }) => batches);
}

const sum = (batches) => batches.flat().reduce((a, b) => a + b);
const call = { from: "ann", to: "orders/r0" };

Deno.test("sweeps use all of an idle box, also between the heartbeats of replicas", () => {
  for (const message of [undefined, { from: "orders/r1", to: "orders/r0" }]) {
    for (const isUrgent of [true, false]) assert(sum(batchesOf({ message, isUrgent })) > 95_000);
  }
});

Deno.test("the sweeps of a busy box share a small part of its time, and take turns", () => {
  for (const count of [1, 16]) {
    const batches = batchesOf({ count, message: call });
    assert(sum(batches) > 3000 && sum(batches) < 5000, `${sum(batches)}`);
    const turns = batches.map(({ length }) => length);
    assert(Math.max(...turns) - Math.min(...turns) <= 1, `${turns}`);
    assert(sum(batchesOf({ count, message: call, isUrgent: false })) < 1000);
  }
  assert(sum(batchesOf({ message: { from: "100", to: "200" } })) < 5000);
});

Deno.test("slow code gets small batches", () => {
  assertEquals(Math.max(...batchesOf({ msPerRow: 1 })[0]), 32);
  assertEquals(Math.max(...batchesOf({ msPerRow: 1, message: call })[0].slice(1)), 8);
});

Deno.test("slow code takes at most a fifth of a busy box", () => {
  const spentMs = sum(batchesOf({ msPerRow: 1, message: call })[0].slice(1));
  assert(spentMs > 150 && spentMs <= 200, `${spentMs}`);
});

Deno.test("a box whose thread has stalled stays busy, until its calls have really stopped", () => {
  for (const isUrgent of [true, false]) {
    for (const stallMs of [150, 5000]) {
      const pace = new SweepPace({ now: () => 0 });
      const sweep = { isUrgent, rowsPerMs: 0 };
      const boxes = [];
      const run = (now) => now + pace.run(now, sweep, ({ box }) => boxes.push(box));
      for (let count = 0; count < 25; count++) pace.noteCall(0);
      const resumedAt = run(0) + stallMs;
      let now = run(resumedAt);
      assertEquals(boxes, ["busy", "busy"]);
      while (boxes.at(-1) === "busy") now = run(now);
      assert(now - resumedAt > 50 && now - resumedAt < 155, `${now - resumedAt}`);
    }
  }
});

const size = 1500;
const index = ({ notes }) => ({ note: notes[0] });

/** An agent with a time budget, which has just started with other code. */
function deploy(before, after, count = size) {
  const agent = new Accounts(accountOf(before), { builtAtOnce: 0 });
  for (let number = 0; number < count; number++) agent.act(`k${number}`, `note:${number % 3}`);
  agent.checkpoint();
  agent.restart(accountOf(after));
  agent.host.limitBy(new Budget({ now: () => 0 }));
  return agent;
}

Deno.test("an idle box builds an index without pauses, and a busy one with them", () => {
  const idle = deploy({}, { index });
  idle.advance(20);
  idle.flush();
  assertEquals(idle.inspect("count", { where: { note: "1" } }).count, size / 3);
  const busy = deploy({}, { index });
  for (let ms = 0; ms < 100; ms++) {
    busy.advance(1);
    busy.notesOf("k1");
  }
  assert(busy.status.indexed > 200 && busy.status.indexed < 600, `${busy.status.indexed}`);
  busy.advance(120);
  busy.flush();
  assertEquals(busy.inspect("count", { where: { note: "1" } }).count, size / 3);
});

Deno.test("an idle box upgrades an entity once, for its row and for its index", () => {
  let count = 0;
  const upgrade = (old) => {
    count++;
    return { ...old, notes: [`new ${old.notes[0]}`] };
  };
  const agent = deploy({ index }, { index, version: 2, upgrade });
  agent.advance(20);
  assertEquals(agent.status.toUpgrade, 0);
  // The first batch of the index precedes the budget.
  assert(count >= size && count < 1.1 * size, `${count}`);
  agent.flush();
  assertEquals(agent.inspect("count", { where: { note: "new 1" } }).count, size / 3);
});

/**
 * Calls an agent in each virtual millisecond, and runs the flushes that are due, until `isDone`.
 * Returns the most rows that the store has lacked.
 */
function serveUntil(agent, flushMs, isDone) {
  const { data } = agent;
  let flush;
  let unflushedMax = 0;
  for (let ms = 0; !isDone(); ms++) {
    assert(ms < 10_000, "the sweep ends");
    agent.notesOf("k1");
    agent.advance(1);
    if (flush !== undefined) assert(data.load < 0.5 || isDone(), "no flush is hurried");
    else if (data.load >= 1) flush = { rows: data.rows.count, end: agent.beginFlush(), at: ms };
    unflushedMax = Math.max(unflushedMax, data.rows.count + (flush?.rows ?? 0));
    if (flush !== undefined && ms >= flush.at + flushMs) flush = void flush.end();
  }
  return unflushedMax;
}

/** Sets the limits of a box with a small store, which alone would flush none of the sweep's rows. */
function withLargeFlushes(agent) {
  agent.data.rowsFactor = rowsFactorMax;
  return agent;
}

const manyRows = 3 * busyRows;
const unflushedLimit = 2 * (busyRows + 64);

Deno.test("a busy box builds an index in small flushes, and the first list finds all rows stored", () => {
  const agent = withLargeFlushes(deploy({}, { index }, manyRows));
  const unflushed = serveUntil(agent, 700, () => !agent.data.index.isBuilding);
  assert(unflushed >= busyRows && unflushed <= unflushedLimit, `${unflushed}`);
  assertEquals(agent.data.index.pendingKeys, []);
  const { count, resume } = agent.inspect("count", { where: { note: "1" } });
  assertEquals([count, resume], [manyRows / 3, undefined]);
});

Deno.test("a busy box upgrades its entities in small flushes", () => {
  const agent = withLargeFlushes(deploy({}, { version: 2, upgrade: (old) => old }, manyRows));
  const unflushed = serveUntil(agent, 700, () => agent.status.toUpgrade === 0);
  assert(unflushed >= busyRows && unflushed <= unflushedLimit, `${unflushed}`);
});

Deno.test("a build on a busy box ends although new entities keep coming after the last one", () => {
  const agent = deploy({}, { index });
  let number = 10_000;
  serveUntil(agent, 100, () => {
    agent.act(`z${number++}`, "note:new");
    return !agent.data.index.isBuilding;
  });
});

Deno.test("a build on a busy box does not wait for a flush that the store refuses", () => {
  const agent = deploy({}, { index });
  agent.beginFlush();
  agent.data.noteWrite("the disk is full");
  for (let ms = 0; ms < 500; ms++) {
    agent.notesOf("k1");
    agent.advance(1);
  }
  assertEquals(agent.data.index.isBuilding, false);
});
