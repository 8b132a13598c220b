import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { Interruption } from "../../../core/contract/time_limit.ts";
import { partType } from "../../../core/grid/parts.ts";
import { agentId, type BoxId } from "../../../core/id.ts";
import { runFor } from "./interrupt.ts";
import { briefMs, cautiousMs, Limiter } from "./limiter.ts";

const [a, b] = ["a" as BoxId, "b" as BoxId];
const restart = new Error("The process restarts");
const beat = { from: agentId("x"), to: agentId("y"), message: { type: "beat" } };

/** A limiter in virtual time, for an agent on two boxes. */
function newBox(handlerMs = 1000) {
  let begunAt = 0;
  const time = { now: 0, processor: 0, share: 1, needed: 0, watched: 0, unlimited: 0 };
  const [subjects, warnings] = [[], []];
  const limiter = new Limiter({
    now: () => time.now,
    processorMs: () => time.processor,
    log: { warn: (text) => warnings.push(text), error() {} },
    runFor(ms, act) {
      time.now += Math.min(ms, time.needed);
      time.processor += Math.min(ms, time.needed) * time.share;
      return time.needed > ms ? undefined : { value: act() };
    },
    watchdog: {
      start() {},
      register: (subject) => subjects.push(subject),
      begin(number, key, id) {
        begunAt = time.now;
        const { ms, report } = subjects[number - 1];
        if (ms === Infinity) return void time.unlimited++;
        time.watched++;
        time.now += Math.min(ms, time.needed);
        if (time.needed <= ms) return;
        limiter.inherit([{ ...report, key, id }]);
        begunAt = time.now;
        throw restart;
      },
      end: () => time.now - begunAt,
    },
  });
  const entry = {
    type: partType("t", "executor"),
    attrs: { name: "it" },
    routes: new Map(),
    handlerMs,
  };
  const agents = new Map([a, b].map((box) => [agentId(box), { ...entry, id: agentId(box), box }]));
  const definitions = new Map([["t", { type: "t" }]]);
  limiter.follow({ grid: { agents }, definitions, sources: definitions });
  const instance = { lengthOfEntity: (key) => key === "large" ? 4_000_000 : 0 };
  /** How a call ends whose handler needs `ms`, and how long it blocks the box. */
  const run = (ms: number, call) => {
    const begunAt = time.now;
    time.needed = ms;
    try {
      return [limiter.ofAgent("it")?.run(call, () => "done", true), time.now - begunAt];
    } catch (error) {
      if (error === restart) return ["restarted", time.now - begunAt];
      if (!(error instanceof Interruption)) throw error;
      return [error.isFinal ? "failed" : "deferred", time.now - begunAt];
    }
  };
  const ask = (ms: number, key = "k", id = 1) => {
    const message = { type: "m", ms: String(ms) };
    return run(ms, { kind: "message", name: "m", key, message, id, instance });
  };
  const ring = (ms: number, id = 1) => run(ms, { kind: "alarm", name: "m", id, instance });
  return { limiter, time, ask, ring, run, instance, warnings };
}

/** A box that takes over while box `a` is silent. */
function newSuccessor() {
  const box = newBox();
  box.limiter.receive(a, beat);
  box.time.now += 150;
  assertEquals([box.ask(900, "slow"), box.ask(300)], [["deferred", cautiousMs], ["done", 300]]);
  return box;
}

Deno.test("Limiter gives the same call its whole limit once, and spares a slow one", () => {
  const { ask } = newBox();
  assertEquals(ask(Infinity), ["restarted", 1000]);
  assertEquals(ask(Infinity), ["failed", briefMs]);
  assertEquals(ask(Infinity), ["failed", 0]);
  assertEquals(ask(Infinity, "k", 2), ["failed", briefMs]);
  assertEquals(ask(900, "k", 3), ["done", 900]);
});

Deno.test("Limiter defers no call for the time that its large values take", () => {
  const { ask, run, instance } = newSuccessor();
  const message = { type: "m", text: "x".repeat(4_000_000) };
  assertEquals(ask(800, "large", 2), ["done", 800]);
  assertEquals(run(800, { kind: "message", name: "m", message, instance }), ["done", 800]);
  assertEquals(run(800, { kind: "result of", name: "m", values: [message], instance }), [
    "done",
    800,
  ]);
  assertEquals(ask(Infinity, "large", 3), ["deferred", briefMs + 800]);
});

Deno.test("Limiter blames no other request or key for overruns", () => {
  const { ask } = newBox();
  assertEquals([ask(Infinity), ask(900, "k", 2)], [["restarted", 1000], ["done", 900]]);
  assertEquals([..."abcd"].map((key) => ask(Infinity, key)[1]), [1000, 1000, 1000, 1000]);
  assertEquals(ask(900, "e"), ["done", 900]);
});

Deno.test("Limiter gives a message that keeps coming its whole limit for a tenth of the time", () => {
  const { ask, time } = newBox(10_000);
  let wholeRuns = 0;
  for (let id = 1; time.now < 1_000_000; id++, time.now += 1000) {
    if (ask(Infinity, "k", id)[1] > briefMs) wholeRuns++;
  }
  assertEquals([wholeRuns, time.watched], [10, 1]);
});

Deno.test("Limiter does not let a handler that loops for every key block its box", () => {
  const { ask, ring, time } = newBox(10_000);
  const blockedMs = Array.from({ length: 100 }, (_, id) => ask(Infinity, `key${id}`, id)[1]);
  assertEquals(blockedMs, [...Array(6).fill(10_000), ...Array(94).fill(briefMs)]);
  assertEquals([ask(10, "quick"), ring(900)], [["done", 10], ["done", 900]]);
  time.now += 100_000;
  assertEquals(ask(900, "slow"), ["done", 900]);
});

Deno.test("Limiter suspects work however late it comes again, but not its retry", () => {
  const { ring, time } = newBox();
  ring(Infinity);
  time.now += 86_400_000;
  assertEquals([ring(Infinity), ring(900, 2)], [["failed", briefMs], ["done", 900]]);
});

Deno.test("Limiter warns of a slow call, and its peers wait for the next for half a minute", () => {
  const [first, next] = [newBox(10_000), newBox(10_000)];
  first.limiter.up(b, (report) => next.limiter.receive(a, report));
  for (let count = 0; count < 2; count++) assertEquals(first.ring(8000), ["done", 8000]);
  assertEquals(first.warnings.length, 1);
  assertMatch(first.warnings[0], /alarm "m" of agent it took up to 8 s, and held up all other/);
  assertEquals(["it", "other"].map((name) => next.limiter.slowCallMs(name, 0)), [8000, 0]);
  next.time.now += 31_000;
  assertEquals([0, 2000].map((agoMs) => next.limiter.slowCallMs("it", agoMs)), [0, 8000]);
});

Deno.test("Limiter tells no peer to wait for a loop", () => {
  const { ask, limiter } = newBox();
  ask(Infinity);
  assertEquals([ask(Infinity, "other"), limiter.slowCallMs("it", 0)], [["failed", 1000], 0]);
});

Deno.test("Limiter refuses a call that has filled the heap twice", () => {
  const { ring, limiter } = newBox();
  const overrun = { agent: "it", ms: 1000, kind: "alarm", name: "m", id: 1, cause: "memory" };
  limiter.inherit([overrun]);
  assertEquals(ring(1), ["done", 1], "a leak elsewhere may have filled it");
  limiter.inherit([overrun]);
  assertEquals([ring(1), ring(1, 2)], [["failed", 0], ["done", 1]]);
});

Deno.test("Limiter suspects work that a crash has lost, and that begins again under another id", () => {
  const { ring, limiter } = newBox();
  const overrun = { agent: "it", ms: 1000, kind: "alarm", name: "m", id: 1, cause: "memory" };
  limiter.inherit([overrun]);
  assertEquals([ring(1, 2), ring(Infinity, 3)], [["done", 1], ["failed", briefMs]]);
  assertEquals(ring(900, 4), ["done", 900], "a retry gets the whole limit");
});

Deno.test("Limiter refuses such work once, if even a brief run has filled the heap", () => {
  const { ring, limiter } = newBox();
  const overrun = { agent: "it", ms: 1000, kind: "alarm", name: "m", cause: "memory" };
  limiter.inherit([{ ...overrun, id: 1 }, { ...overrun, id: 2 }]);
  assertEquals([ring(1, 3), ring(1, 4)], [["failed", 0], ["done", 1]]);
});

Deno.test("Limiter suspects no other work once the work that filled the heap has come again", () => {
  const { ring, limiter } = newBox();
  limiter.inherit([{ agent: "it", ms: 1000, kind: "alarm", name: "m", id: 1, cause: "memory" }]);
  assertEquals([ring(1), ring(900, 2)], [["done", 1], ["done", 900]]);
});

Deno.test("Limiter takes a report without an id", () => {
  const { ring, limiter, time } = newBox();
  const message = {
    type: "ovid.overrun",
    overrun: { agent: "it", ms: 1000, kind: "alarm", name: "m" },
  };
  limiter.receive(a, { from: message.type, to: message.type, message });
  assertEquals(ring(Infinity), ["failed", briefMs]);
  time.now += 60_000;
  assertEquals(ring(900, 2), ["done", 900]);
});

Deno.test("Limiter keeps a request that blocks one box from blocking the next", () => {
  const [first, next] = [newBox(), newSuccessor()];
  assertEquals([next.ask(Infinity), next.ask(Infinity)], [["deferred", cautiousMs], [
    "deferred",
    0,
  ]]);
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

Deno.test("Limiter waits only for a peer that has been silent since the takeover", () => {
  const ends = [false, true].map((isHeardSince) => {
    const { ask, time, limiter, instance } = newBox();
    limiter.receive(a, beat);
    time.now += 150;
    limiter.ofAgent("it").noteStart(instance);
    if (isHeardSince) limiter.receive(a, beat);
    time.now += 150;
    return ask(900);
  });
  assertEquals(ends, [["deferred", cautiousMs], ["done", 900]]);
});

Deno.test("Limiter fails a call that is sent once, and does not suspect it afterwards", () => {
  const { run, limiter, instance } = newSuccessor();
  const call = { kind: "message", name: "m", message: { type: "m" }, instance, isSentOnce: true };
  assertEquals([run(900, call), run(900, call)], [["failed", cautiousMs], ["failed", 0]]);
  limiter.receive(a, beat);
  assertEquals(run(900, call), ["done", 900]);
});

Deno.test("Limiter excuses a call once whose process was suspended", () => {
  const { ask, time } = newBox();
  ask(Infinity, "other");
  time.share = 0;
  assertEquals([ask(Infinity)[0], ask(Infinity)[0]], ["deferred", "failed"]);
});

Deno.test("Limiter leaves calls to the watchdog, however rare they are, unless their code has overrun", () => {
  const { ask, ring, time, limiter } = newBox();
  for (let count = 0; count < 7; count++, time.now += 60_000) ask(0);
  limiter.report({ agent: "it", ms: 1000, kind: "message", name: "m", key: "k" });
  time.now += 60_000;
  assertEquals([ask(Infinity), ask(0, "other"), time.watched], [
    ["failed", 1000],
    ["done", 0],
    7,
  ]);
  assertEquals(time.unlimited, 2, "a signal can end the box in an interruptible call too");
  time.now += 60_000;
  assertEquals([ring(0), time.watched], [["done", 0], 8]);
});

Deno.test("Limiter gives suspected calls more time on a box that is short of processor time", () => {
  const { ask, time } = newSuccessor();
  time.share = 0.05;
  assertEquals([ask(750), ask(750), ask(750, "other")], [["deferred", cautiousMs], ["done", 750], [
    "done",
    750,
  ]]);
  time.share = 1;
  assertEquals([ask(Infinity, "a")[1], ask(Infinity, "b")[1]], [16 * briefMs, cautiousMs]);
});

Deno.test("Limiter lets no other loop restart a box that has just restarted", () => {
  const { ask, limiter } = newBox();
  limiter.report({ agent: "it", ms: 1000, kind: "function", name: "start" });
  assertEquals(ask(Infinity), ["failed", 1000]);
});

Deno.test("Limiter lets no other loop restart the successor of such a box", () => {
  const [first, next] = [newBox(), newBox()];
  first.limiter.up(b, (report) => next.limiter.receive(a, report));
  assertEquals([first.ring(Infinity)[0], next.ask(Infinity)[0]], ["restarted", "failed"]);
});

Deno.test("runFor() ends a pattern that backtracks, and passes results and errors on", () => {
  assertEquals(runFor(20, () => /^(a+)+$/.test(`${"a".repeat(60)}!`)), undefined);
  assertEquals(runFor(60_000, () => 7), { value: 7 });
  assertThrows(() => runFor(60_000, () => JSON.parse("{")), SyntaxError);
});
