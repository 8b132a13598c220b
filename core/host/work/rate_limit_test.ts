// `perSecond` across outages, restarts, throws, holds and wrong clocks.

import { assert, assertEquals, assertObjectMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";
import { MapStores } from "../store/map_store.ts";

const hourMs = 3_600_000;

const callerOf = (options) =>
  defineAgent({
    type: "caller",
    keyedBy: "key",
    protocol: {
      begin: z.object({ key: z.string(), count: z.int() }),
      break: z.object({ key: z.string() }),
    },
    activities: { call: { input: z.int(), output: z.null(), ...options } },
    durable: z.object({}),
    on: {
      begin(_state, { count }, ctx) {
        for (let index = 0; index < count; index++) ctx.run("call", index);
      },
      break: () => JSON.parse("{"),
    },
  });

const success = () => ({ type: "done", value: null });

/** Ends each attempt at once, and keeps the times of their starts. */
class Caller extends Stepper {
  times: number[] = [];
  starts = [];
  outcomeOf = success;
  #asked = 0;

  begin(count: number, key = "a"): void {
    this.deliver("ann", { type: "begin", key, count });
    this.run(0);
  }

  run(ms: number, strideMs = 1): void {
    for (let left = ms; left >= 0; left -= strideMs) {
      this.advance(left < ms ? strideMs : 0);
      for (let all = this.started(); all.length > 0; all = this.started()) {
        for (const start of all) {
          this.times.push(this.wallNow);
          this.starts.push(start);
          this.end({ id: start.id, run: start.run, ...this.outcomeOf(start) });
        }
      }
    }
  }

  /** The most starts within any `ms`. */
  mostWithin(ms: number): number {
    let first = 0;
    return this.times.reduce((most, time, index) => {
      while (this.times[first] <= time - ms) first++;
      return Math.max(most, index - first + 1);
    }, 0);
  }

  inspect(type: string, fields = {}) {
    return this.request("op", ++this.#asked, { type: `ovid.${type}`, ...fields }).at(-1);
  }
}

function test(claim: string, options: object, check) {
  for (const hasStore of [false, true]) {
    Deno.test(`perSecond ${hasStore ? "in a store" : "in memory"}: ${claim}`, () =>
      check(new Caller(callerOf(options), {}, hasStore ? { stores: new MapStores() } : undefined)));
  }
}

for (const perSecond of [0.5, 2.5, 25, 5000]) {
  test(`${perSecond} is reached, and not exceeded`, { perSecond }, (agent) => {
    const ms = Math.max(1100, Math.min(20_000, 100_000 / perSecond));
    const count = perSecond * ms / 1000;
    agent.begin(Math.ceil(count) + 5);
    // Timers fire up to 5 ms late.
    while (agent.wallNow < agent.times[0] + ms) {
      agent.skip(5);
      agent.run(0);
    }
    assert(agent.times.length >= 0.97 * count, `${agent.times.length} of ${count}`);
    assertEquals(agent.mostWithin(1000) <= Math.ceil(perSecond), true);
  });
}

test("retries count, and waiting uses no attempt and no timeout", {
  perSecond: 2,
  attempts: 2,
  timeoutMs: 100,
  retryMs: 1,
}, (agent) => {
  agent.outcomeOf = ({ attempt }) =>
    attempt === 1 ? { type: "failed", error: "no", isFinal: false } : success();
  agent.begin(10);
  agent.run(11_000, 10);
  assertEquals(agent.starts.map(({ attempt }) => attempt).sort().join(""), "11111111112222222222");
  assertEquals([agent.mostWithin(1000), agent.status["ovid.pending"]], [2, undefined]);
});

const outages = {
  "a pause of the box": (agent) => agent.skip(60_000),
  "a restart": (agent) => agent.restart(),
  "a late restart": (agent) => (agent.skip(60_000), agent.restart()),
  "a throw": (agent) => agent.deliver("ann", { type: "break", key: "b" }),
  "a hold"(agent) {
    agent.inspect("work", { action: "hold", work: "call", isAll: true });
    agent.run(5000, 100);
    agent.inspect("work", { action: "release", work: "call", isAll: true });
  },
};

for (const [outage, suffer] of Object.entries(outages)) {
  for (const perSecond of [4, 25]) {
    test(`${perSecond} has no burst after ${outage}`, { perSecond }, (agent) => {
      agent.begin(2 * perSecond);
      for (let round = 0; round < 4; round++) {
        agent.run(310);
        suffer(agent);
      }
      agent.run(1200);
      assertEquals([agent.times.length, agent.mostWithin(1000 / perSecond)], [2 * perSecond, 1]);
    });
  }
}

test("one an hour neither bursts nor starves under restarts", { perSecond: 1 / 3600 }, (agent) => {
  agent.begin(10);
  for (let round = 0; round < 31; round++) {
    agent.run(7 * 60_000, 60_000);
    agent.restart();
  }
  assertEquals([agent.times.length, agent.mostWithin(hourMs)], [4, 1]);
  assertObjectMatch(agent.status["ovid.pending"], { alarms: 0, activities: 6 });
  assertEquals(agent.status["ovid.pending"].held, undefined);
});

test("a clock that is set back costs one interval", { perSecond: 1 / 3600 }, (agent) => {
  agent.begin(2);
  agent.wallNow -= 100 * hourMs;
  for (let round = 0; round < 3; round++) {
    assertEquals(agent.times.length, 1);
    agent.restart();
    agent.run(21 * 60_000, 60_000);
  }
  assertEquals(agent.times.length, 2);
});

test("a new rate applies at once, and no rate stores nothing", { perSecond: 1 / 3600 }, (agent) => {
  agent.begin(3);
  agent.restart(callerOf({ perSecond: 1 }));
  agent.run(1100, 10);
  assertEquals(agent.times.length, 2);
  agent.restart(callerOf({}));
  agent.run(0);
  assertEquals([agent.times.length, [...agent.data?.ledger.queues.keys() ?? []]], [3, []]);
});

test("starts do not pile up behind a stalled commit", { perSecond: 20 }, (agent) => {
  agent.options = { confirmsStarts: true };
  agent.restart();
  agent.deliver("ann", { type: "begin", key: "a", count: 100 });
  agent.advance(5000);
  const stalled = agent.started();
  assertEquals(stalled.map(({ wantsStarted }) => wantsStarted), Array(5).fill(true));
  for (const { id, run } of stalled) agent.end({ type: "started", id, run });
  agent.run(1000);
  assertEquals(agent.times.length, 20 - stalled.length);
  agent.run(1000);
  assertEquals(agent.times.length, 40 - stalled.length);
});

test("queues share it fairly", {
  perSecond: 10,
  queue: { by: (_input, key) => key, concurrency: Infinity },
}, (agent) => {
  agent.begin(50, "a");
  agent.begin(3, "b");
  agent.run(900);
  assertEquals(agent.starts.filter(({ key }) => key === "b").length, 3);
});

for (const option of ["perSecond", "concurrency"]) {
  test(`operators see that work waits for ${option}`, { [option]: 1 }, (agent) => {
    agent.deliver("ann", { type: "begin", key: "a", count: 3 });
    assertEquals(agent.inspect("failing").limits, [{ name: "call", option, value: 1, waiting: 2 }]);
    const waits = agent.inspect("entity", { key: "a" }).work.map(({ waitsFor }) => waitsFor);
    assertEquals(waits, [undefined, ...Array(2).fill(`its turn under ${option}: 1`)]);
    agent.run(3000, 10);
    assertEquals(agent.inspect("failing").limits, undefined);
  });
}

Deno.test("perSecond: a wrong value is refused", () => {
  const wrong = [[0, "0"], [-1, "-1"], [NaN, "NaN"], ["25", '"25"'], [null, "null"]];
  for (const [perSecond, shown] of wrong) {
    const message = `activities.call.perSecond is ${shown}, expected a number above 0`;
    assertThrows(() => callerOf({ perSecond }), Error, message);
  }
});
