import { assert, assertEquals } from "@std/assert";
import { accountOf, Accounts } from "../../tests/rigs/stored.ts";
import { Budget } from "./budget.ts";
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

const size = 1500;
const index = ({ notes }) => ({ note: notes[0] });

/** An agent with a time budget, which has just started with other code. */
function deploy(before, after) {
  const agent = new Accounts(accountOf(before), { builtAtOnce: 0 });
  for (let number = 0; number < size; number++) agent.act(`k${number}`, `note:${number % 3}`);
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
