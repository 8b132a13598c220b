// Alarms, activities and durable questions, on an agent with entities.

import {
  assert,
  assertEquals,
  assertNotEquals,
  assertStringIncludes,
  assertThrows,
} from "@std/assert";
import { z } from "zod";
import { Stepper } from "../../../tests/rigs/stepper.ts";
import { defineAgent } from "../../definitions/define.ts";

const order = z.union([z.string(), z.int()]);
const hourMs = 3_600_000;
let throws = false;

const orders = defineAgent({
  type: "order",
  keyedBy: "order",
  attrs: z.object({ first: z.string().default("new") }),
  protocol: {
    place: z.object({ order }),
    remind: z.object({
      order,
      ms: z.int(),
      key: z.string().optional(),
      volatile: z.boolean().optional(),
    }),
    move: z.object({ order, durable: z.boolean(), timeoutMs: z.int().optional() }),
    cancel: z.object({ order: order.optional() }),
    get: z.object({ order }),
    state: z.object({ log: z.array(z.string()) }),
    reserve: z.strictObject({ type: z.literal("reserve"), units: z.int() }),
    reserved: z.strictObject({ type: z.literal("reserved"), ok: z.boolean() }),
  },
  strict: false,
  requests: { place: "state" },
  queries: { get: "state" },
  asks: { reserve: "reserved" },
  routes: ["peer"],
  activities: {
    charge: {
      input: z.object({ cents: z.int() }),
      output: z.boolean(),
      attempts: 3,
      timeoutMs: 5000,
      concurrency: 2,
    },
  },
  timers: ["due"],
  record: z.string(),
  durable: ({ first }) => ({ log: [first] }),
  apply: (durable, line) => void durable.log.push(line),
  on: {
    place: (_state, _message, ctx) => void ctx.run("charge", { cents: 5 }),
    remind(_state, { ms, key, volatile }, ctx) {
      if (volatile) ctx.setTimer("due", ms, key);
      else if (ms < 0) ctx.clearAlarm("due", key);
      else ctx.setAlarm("due", ctx.wallNow + ms, key);
    },
    move(_state, { durable, timeoutMs }, ctx) {
      ctx.ask("peer", { type: "reserve", units: 1 }, { durable, ...timeoutMs && { timeoutMs } });
    },
    cancel: (_state, _message, ctx) => ctx.delete(),
    get: ({ durable }, _message, ctx) => ctx.answer({ type: "state", log: durable.log }),
  },
  onResult: {
    charge({ durable }, result, ctx, { cents }) {
      if (throws) throw new Error("not now");
      ctx.append(result.ok ? `paid ${cents} ${result.value}` : result.error);
      ctx.answer({ type: "state", log: durable.log });
    },
  },
  onTimer: {
    due(_state, ctx, key) {
      if (throws && ctx.key === "a") throw new Error("not now");
      ctx.append(key ?? "due");
    },
  },
  onAnswer: {
    reserve(_state, [{ ok }], ctx, question) {
      if (throws) throw new Error("not now");
      ctx.append(`${JSON.stringify(question)} ${ok}`);
    },
  },
  onTimeout: { reserve: (_state, _question, ctx) => ctx.append("late") },
});

function start(attrs = {}) {
  throws = false;
  const agent = new Stepper(orders, attrs);
  const logs = () =>
    Object.fromEntries([...agent.durable].map(([key, { log }]) => [key, log.slice(1)]));
  const tell = (type: string, order: string | number, more = {}) =>
    agent.deliver("ann", { type, order, ...more });
  return { agent, logs, tell };
}

Deno.test("entities: each key has its own state, and one that was only queried has none", () => {
  const { agent, tell } = start({ first: "fresh" });
  tell("remind", 7, { ms: 0 });
  agent.advance(1);
  assertEquals([tell("get", "7")[0]?.log, tell("get", "b")[0]?.log], [["fresh", "due"], ["fresh"]]);
  agent.restart();
  assertEquals([[...agent.durable.keys()], agent.status], [["7"], { entities: 1 }]);
});

Deno.test("entities: a message without its key is dropped, and no handler throws", () => {
  const { agent } = start();
  agent.deliver("ann", { type: "cancel" });
  assertEquals([agent.notes, agent.errors], [["mail.invalid"], []]);
});

Deno.test("entities: deleting one ends its timers and alarms, and no other's", () => {
  const { agent, logs, tell } = start();
  tell("remind", "a", { ms: 0 });
  agent.advance(1);
  for (const order of ["a", "b"]) {
    for (const key of [undefined, "x"]) tell("remind", order, { ms: 50, key });
  }
  agent.restart();
  for (const key of [undefined, "y"]) tell("remind", "a", { ms: 50, key, volatile: true });
  tell("cancel", "a");
  agent.advance(100);
  agent.restart();
  assertEquals([logs(), agent.ledger.work.size], [{ b: ["x", "due"] }, 0]);
});

Deno.test("entities: an upgrade converts each, and data without keys are refused", () => {
  const { agent, tell } = start();
  for (const order of ["a", "b"]) tell("remind", order, { ms: 0 });
  agent.advance(1);
  agent.compact();
  const next = (more: object) =>
    defineAgent({
      type: "order",
      keyedBy: "order",
      protocol: {},
      on: {},
      record: z.string(),
      apply() {},
      durable: () => ({ n: 0 }),
      ...more,
    });
  assertThrows(() => agent.restart(next({})), Error, 'the state has no "n"');
  agent.restart(next({ version: 2, upgrade: (old: { log: string[] }) => ({ n: old.log.length }) }));
  assertEquals(agent.durable, new Map([["a", { n: 2 }], ["b", { n: 2 }]]));
  agent.image = { records: ['"due"'] };
  assertThrows(() => agent.restart(next({})), Error, "written without keyedBy");
  assertThrows(() => next({ start() {} }), TypeError, "start cannot be used with keyedBy");
});

Deno.test("alarms: one fires once and never early, over restarts and snapshots, months ahead", () => {
  const { agent, logs, tell } = start();
  const ms = 90 * 24 * hourMs;
  tell("remind", "a", { ms });
  agent.restart();
  agent.compact();
  agent.restart();
  agent.wallNow += ms - hourMs;
  agent.advance(hourMs - 1);
  assertEquals(logs(), {});
  agent.advance(1);
  agent.restart();
  agent.advance(hourMs);
  assertEquals(logs(), { a: ["due"] });
});

Deno.test("alarms: one can be moved and cleared, and waits for a clock that was set back", () => {
  const { agent, logs, tell } = start();
  for (let ms = 1000; ms > 100; ms--) tell("remind", "a", { ms });
  tell("remind", "b", { ms: 10 });
  tell("remind", "b", { ms: -1 });
  agent.wallNow -= 500;
  agent.advance(600);
  assertEquals(logs(), {});
  agent.advance(2000);
  assertEquals(logs(), { a: ["due"] });
});

Deno.test("alarms: an agent without durable state can set one", () => {
  const agent = new Stepper(defineAgent({
    type: "bell",
    protocol: { ring: z.object({}) },
    routes: ["peer"],
    timers: ["ring"],
    on: { ring: (_state, _message, ctx) => ctx.setAlarm("ring", ctx.wallNow + 10) },
    onTimer: { ring: (_state, ctx) => ctx.send("peer", { type: "ring" }) },
  }));
  agent.deliver("ann", { type: "ring" });
  agent.restart();
  agent.compact();
  agent.restart();
  assertEquals(agent.advance(100), [{ to: "peer", type: "ring" }]);
});

Deno.test("pending work whose handler throws waits longer each time, and stops neither its agent nor other keys", () => {
  const { agent, logs, tell } = start();
  for (const order of ["a", "b"]) tell("remind", order, { ms: 10 });
  throws = true;
  agent.advance(60_000);
  assertEquals([logs(), agent.errors.length, agent.sent], [{ b: ["due"] }, 6, []]);
  assertStringIncludes(JSON.stringify(agent.status), "its handler threw: not now");
  throws = false;
  agent.advance(60_000);
  assertEquals(logs(), { b: ["due"], a: ["due"] });
});

Deno.test("activities: the key stays over attempts and restarts, and the result answers the request once", () => {
  const { agent, logs } = start();
  agent.request("ann", 1, { type: "place", order: "a" });
  const [first] = agent.started();
  assertEquals([first.name, first.input, first.attempt, first.key], [
    "charge",
    { cents: 5 },
    1,
    "a",
  ]);
  agent.end({ ...first, type: "failed", error: "503", isFinal: false });
  agent.advance(99);
  assertEquals(agent.started(), []);
  assertEquals(agent.status?.["ovid.pending"], {
    ...{ alarms: 0, activities: 1, questions: 0, failing: 1 },
    oldest: [{ kind: "activity", name: "charge", key: "a", ageMs: 99, attempt: 2, error: "503" }],
  });
  agent.restart();
  agent.advance(60);
  const [second] = agent.started();
  assertEquals([second.id, second.attempt], [first.id, 2]);
  const answer = { to: "ann", type: "state", log: ["new", "paid 5 true"], "ovid.answer": 1 };
  assertEquals(agent.end({ ...second, type: "done", value: true }), [answer]);
  agent.end({ ...first, type: "done", value: true });
  agent.restart();
  agent.advance(hourMs);
  assertEquals([logs(), agent.started()], [{ a: ["paid 5 true"] }, []]);
  assertEquals(agent.request("ann", 1, { type: "place", order: "a" }), [answer]);
});

Deno.test("activities: one fails after its attempts, at once by a final error, or by a wrong value", () => {
  const { agent, logs, tell } = start();
  tell("place", "hangs");
  agent.advance(hourMs);
  assertEquals(
    agent.commands.splice(0).map(({ type }) => type).join(" "),
    "start cancel ".repeat(3).trim(),
  );
  tell("place", "final");
  agent.end({ ...agent.started()[0], type: "failed", error: "declined", isFinal: true });
  tell("place", "wrong");
  agent.end({ ...agent.started()[0], type: "done", value: 3 });
  const { hangs, final, wrong } = logs();
  assertEquals([hangs, final], [["it did not end within 5000 ms"], ["declined"]]);
  assertEquals(wrong ?? [], []);
  assertStringIncludes(
    agent.status["ovid.pending"].oldest[0].error,
    "it has succeeded, but it returned what its schema refuses: output:",
  );
  assertEquals(agent.errors, []);
});

Deno.test("activities: no more run at once than concurrency allows, in order, each with its own key", () => {
  const { agent, tell } = start();
  for (const order of "abcd") tell("place", order);
  const [a, b, ...more] = agent.started();
  assertEquals([a.key, b.key, more], ["a", "b", []]);
  assertNotEquals(a.id, b.id);
  agent.end({ ...b, type: "done", value: true });
  assertEquals(agent.started().map(({ key }) => key), ["c"]);
  agent.end({ ...a, run: -1, type: "failed", error: "of an earlier attempt", isFinal: true });
  assertEquals(agent.started(), []);
  agent.end({ ...a, type: "failed", error: "503", isFinal: false });
  assertEquals(agent.started().map(({ key }) => key), ["d"]);
});

const reserved = (asked: Record<string, unknown>) => ({
  type: "reserved",
  ok: true,
  "ovid.answer": asked["ovid.request"][0],
});
const taken = '{"type":"reserve","units":1} true';

Deno.test("questions: a durable one is asked under one identity until it is answered, and its answer counts once", () => {
  const { agent, logs, tell } = start();
  const [first] = tell("move", "a", { durable: true });
  const [second] = tell("move", "b", { durable: true });
  agent.restart();
  const again = agent.advance(1);
  assertEquals(again, [first, second]);
  assert(agent.advance(10_000).length > 10);
  agent.deliver("ann", reserved(first));
  for (const _ of [1, 2]) agent.deliver("peer", reserved(first));
  const [later] = agent.advance(3000);
  assertEquals(later["ovid.request"][2], second["ovid.request"][0] - 1);
  agent.deliver("peer", reserved(second));
  agent.restart();
  assertEquals([logs(), agent.advance(hourMs)], [{ a: [taken], b: [taken] }, []]);
});

Deno.test("questions: copies of an answer whose handler throws add no wait", () => {
  const { agent, logs, tell } = start();
  const [question] = tell("move", "a", { durable: true });
  throws = true;
  for (let copy = 0; copy < 10; copy++) agent.deliver("peer", reserved(question));
  assertEquals([agent.advance(999), agent.advance(1)], [[], [question]]);
  agent.deliver("peer", reserved(question));
  assertEquals([agent.advance(1999), agent.advance(1)], [[], [question]]);
  throws = false;
  agent.deliver("peer", reserved(question));
  assertEquals(logs(), { a: [taken] });
});

Deno.test("questions: the timeout of a durable one lasts over a restart", () => {
  const { agent, logs, tell } = start();
  tell("move", "a", { durable: true, timeoutMs: 1000 });
  agent.advance(999);
  agent.restart();
  assertEquals(logs(), {});
  agent.advance(1);
  assertEquals(logs(), { a: ["late"] });
});

Deno.test("questions: a volatile one without an id has an identity, and goes on for its entity", () => {
  const { agent, logs, tell } = start();
  const [first] = tell("move", "a", { durable: false });
  agent.deliver("peer", reserved(first));
  const [second] = tell("move", "b", { durable: false });
  assertEquals([logs(), second["ovid.request"][2]], [{ a: [taken] }, first["ovid.request"][0]]);
  agent.restart();
  assertEquals(agent.advance(hourMs), []);
});

for (const hasHandler of [true, false]) {
  const then = hasHandler ? "goes to onFailure" : "is asked again, but not at once";
  Deno.test(`questions: a durable one for which the same agent throws ${then}`, () => {
    const heard: string[] = [];
    let tries = 0;
    const empty = z.object({});
    const agent = new Stepper(defineAgent({
      type: "doubter",
      protocol: { go: empty, take: empty, taken: empty },
      strict: false,
      requests: { take: "taken" },
      asks: { take: "taken" },
      on: {
        go: (_state, _, ctx) => void ctx.askTo(ctx.self, { type: "take" }, { durable: true }),
        take(_state, _, ctx) {
          if (++tries < 3) throw new Error("not now");
          ctx.answer({ type: "taken" });
        },
      },
      onAnswer: { take: () => void heard.push("taken") },
      onFailure: hasHandler ? { take: (_state, _question, _ctx, why) => void heard.push(why) } : {},
    }));
    agent.deliver("ann", { type: "go" });
    agent.advance(999);
    assertEquals(tries, 1);
    agent.advance(hourMs);
    assertEquals([heard, agent.ledger.work.size], [[hasHandler ? "not now" : "taken"], 0]);
  });
}

Deno.test("questions: a durable one whose receiver throws waits longer each time, also over a restart", () => {
  const { agent, tell } = start();
  let [sent, tries] = [tell("move", "a", { durable: true }), 0];
  for (let ms = 0; ms < 60_000; ms += 100, sent = agent.advance(100)) {
    for (const asked of sent) {
      tries++;
      agent.deliver("peer", { type: "ovid.failed", asked: asked["ovid.request"][0], why: "boom" });
      agent.restart();
    }
  }
  assertEquals(tries, 6);
  assertStringIncludes(JSON.stringify(agent.status), '"error":"boom"');
});

Deno.test("questions: the refusal of a signal ends one, even without onFailure", () => {
  for (const durable of [true, false]) {
    const { agent, tell } = start();
    const [{ "ovid.request": [asked] }] = tell("move", "a", { durable });
    agent.deliver("peer", { type: "ovid.failed", asked, code: "unexpected", why: "it has ended" });
    assertEquals([agent.advance(hourMs), agent.ledger?.work.size ?? 0], [[], 0]);
  }
});

Deno.test("questions: a number `id` that the answer lacks is data, so two questions may share it", () => {
  const protocol = { go: z.object({}), add: z.object({ id: z.int() }), done: z.object({}) };
  const agent = new Stepper(defineAgent({
    type: "asker",
    protocol,
    routes: ["peer"],
    asks: { add: "done" },
    on: { go: (_state, _message, ctx) => void ctx.ask("peer", { type: "add", id: 7 }) },
    onAnswer: { add: (_state, _answers, ctx) => ctx.note("answered") },
  }));
  const [first, second] = [1, 2].flatMap(() => agent.deliver("ann", { type: "go" }));
  assertEquals([first.id, second.id, second["ovid.request"][0] - first["ovid.request"][0]], [
    7,
    7,
    1,
  ]);
  agent.deliver("peer", { type: "done", "ovid.answer": second["ovid.request"][0] });
  agent.deliver("peer", { type: "done", id: 7 });
  assertEquals([agent.notes, agent.advance(10_000)], [["answered", "answered"], []]);
});
