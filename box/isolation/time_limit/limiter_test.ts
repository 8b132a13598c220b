import { assertEquals, assertThrows } from "@std/assert";
import { Interruption } from "../../../core/contract/time_limit.ts";
import { partType } from "../../../core/grid/parts.ts";
import { agentId, type BoxId } from "../../../core/id.ts";
import { runFor } from "./interrupt.ts";
import { briefMs, Limiter } from "./limiter.ts";

const [a, b] = ["a" as BoxId, "b" as BoxId];
const restart = new Error("The process restarts");
const beat = { from: agentId("x"), to: agentId("y"), message: { type: "beat" } };

/** A limiter in virtual time, for an agent on two boxes with a limit of 1000 ms. */
function newBox() {
  const time = { now: 0, processor: 0, share: 1, needed: 0, watched: 0, unlimited: 0 };
  const subjects = [];
  const limiter = new Limiter({
    now: () => time.now,
    processorMs: () => time.processor,
    logError() {},
    runFor(ms, act) {
      time.now += Math.min(ms, time.needed);
      time.processor += Math.min(ms, time.needed) * time.share;
      return time.needed > ms ? undefined : { value: act() };
    },
    watchdog: {
      start() {},
      register: (subject) => subjects.push(subject),
      begin(number, key) {
        const { ms, report } = subjects[number - 1];
        if (ms === Infinity) return void time.unlimited++;
        time.watched++;
        time.now += Math.min(ms, time.needed);
        if (time.needed <= ms) return;
        limiter.report({ ...report, ms, key });
        throw restart;
      },
      end() {},
    },
  });
  const entry = {
    type: partType("t", "executor"),
    attrs: { name: "it" },
    routes: new Map(),
    handlerMs: 1000,
  };
  const agents = new Map([a, b].map((box) => [agentId(box), { ...entry, id: agentId(box), box }]));
  const definitions = new Map([["t", { type: "t" }]]);
  limiter.follow({ grid: { agents }, definitions, sources: definitions });
  const instance = {};
  /** How a request ends whose handler needs `ms`, and how long it blocks the box. */
  const ask = (ms: number, key = "k", id = "1") => {
    const begunAt = time.now;
    time.needed = ms;
    const message = { type: "m", ms: String(ms) };
    const call = { kind: "message", name: "m", key, message, requestId: () => id, instance };
    try {
      return [limiter.ofAgent("it")?.run(call, () => "done", true), time.now - begunAt];
    } catch (error) {
      if (error === restart) return ["restarted", time.now - begunAt];
      if (!(error instanceof Interruption)) throw error;
      return [error.isFinal ? "failed" : "deferred", time.now - begunAt];
    }
  };
  return { limiter, time, ask };
}

/** A box that takes over while box `a` is silent. */
function newSuccessor() {
  const box = newBox();
  box.limiter.receive(a, beat);
  box.time.now += 150;
  assertEquals([box.ask(900, "slow"), box.ask(1)], [["deferred", briefMs], ["done", 1]]);
  return box;
}

Deno.test("Limiter gives the same call its whole limit once, and spares a slow one", () => {
  const { ask } = newBox();
  assertEquals(ask(Infinity), ["restarted", 1000]);
  assertEquals(ask(Infinity), ["failed", briefMs]);
  assertEquals(ask(Infinity), ["failed", 0]);
  assertEquals(ask(Infinity, "k", "2"), ["failed", briefMs]);
  assertEquals(ask(900, "k", "3"), ["done", 900]);
});

Deno.test("Limiter suspects all keys for a while after a series of overruns", () => {
  const { ask, time } = newBox();
  assertEquals([..."abcd"].map((key) => ask(Infinity, key)[1]), [1000, 1000, 1000, briefMs]);
  time.now += 70_000;
  assertEquals(ask(900), ["done", 900]);
});

Deno.test("Limiter keeps a request that blocks one box from blocking the next", () => {
  const [first, next] = [newBox(), newSuccessor()];
  assertEquals([next.ask(Infinity), next.ask(Infinity)], [["deferred", briefMs], ["deferred", 0]]);
  first.ask(Infinity);
  first.limiter.up(b, (report) => next.limiter.receive(a, report));
  next.limiter.receive(a, beat);
  assertEquals([next.ask(Infinity), next.ask(900, "slow")], [["failed", briefMs], ["done", 900]]);
});

Deno.test("Limiter runs a deferred call if the silent box never reports", () => {
  const { ask, time } = newSuccessor();
  time.now += 6000;
  assertEquals(ask(900, "slow"), ["done", 900]);
});

Deno.test("Limiter defers nothing after a peer's process has ended", () => {
  const { ask, time, limiter } = newBox();
  limiter.receive(a, beat);
  limiter.down(a);
  time.now += 150;
  assertEquals(ask(900), ["done", 900]);
});

Deno.test("Limiter excuses a call once whose process was suspended", () => {
  const { ask, time } = newBox();
  ask(Infinity, "other");
  time.share = 0;
  assertEquals([ask(Infinity)[0], ask(Infinity)[0]], ["deferred", "failed"]);
});

Deno.test("Limiter leaves calls to the watchdog, however rare they are, unless their code has overrun", () => {
  const { ask, time, limiter } = newBox();
  for (let count = 0; count < 7; count++, time.now += 60_000) ask(0);
  limiter.report({ agent: "it", ms: 1000, kind: "message", name: "m", key: "k" });
  time.now += 60_000;
  assertEquals([ask(Infinity), ask(0, "other"), time.watched], [
    ["failed", briefMs],
    ["done", 0],
    7,
  ]);
  assertEquals(time.unlimited, 2, "a signal can end the box in an interruptible call too");
  time.now += 1_000_000;
  assertEquals([ask(0), time.watched], [["done", 0], 8]);
});

Deno.test("Limiter gives suspected calls more time on a box that is short of processor time", () => {
  const { ask, time } = newSuccessor();
  time.share = 0.1;
  assertEquals([ask(200), ask(200), ask(200, "other")], [["deferred", briefMs], ["done", 200], [
    "done",
    200,
  ]]);
  time.share = 1;
  assertEquals([ask(Infinity, "a")[1], ask(Infinity, "b")[1]], [10 * briefMs, briefMs]);
});

Deno.test("Limiter lets no other loop restart a box that has just restarted", () => {
  const { ask, limiter } = newBox();
  limiter.report({ agent: "it", ms: 1000, kind: "function", name: "start" });
  assertEquals(ask(Infinity), ["failed", 1000]);
});

Deno.test("runFor() ends a pattern that backtracks, and passes results and errors on", () => {
  assertEquals(runFor(20, () => /^(a+)+$/.test(`${"a".repeat(60)}!`)), undefined);
  assertEquals(runFor(60_000, () => 7), { value: 7 });
  assertThrows(() => runFor(60_000, () => JSON.parse("{")), SyntaxError);
});
