import { assert, assertEquals } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { storeError } from "../../store.ts";
import { requestTagOf } from "../../contract/tags.ts";
import { watchedMax } from "../../messages/loss_detector.ts";
import { timedQuestionsMax } from "./agenda.ts";
import type { PendingStatus } from "./pending_status.ts";

const pendingOf = (agent: Accounts) => agent.status?.["ovid.pending"] as PendingStatus | undefined;

/** Moves all to the store, and starts from that. */
function reopen(agent: Accounts): void {
  agent.checkpoint();
  agent.commands.length = 0;
  agent.restart();
}

Deno.test("alarms fire at their times, once, and a start reads only the first", () => {
  const agent = new Accounts();
  for (let index = 0; index < 300; index++) {
    agent.act(`k${index}`, `alarm:${1000 + 10 * (299 - index)}`);
  }
  reopen(agent);
  agent.advance(999);
  assert(agent.data.rows.reads < 10 && agent.host.timers.length === 1);
  assertEquals(pendingOf(agent), {
    alarms: 300,
    activities: 0,
    questions: 0,
    nextAlarmAt: agent.wallNow + 1,
    oldest: [],
  });
  agent.act("k298", "alarm:5000");
  agent.act("k297", "clear");
  agent.act("k0", "alarm:-50");
  agent.advance(1 + 10 * 99);
  assertEquals([...agent.durable.keys()].length, 99);
  agent.advance(5000);
  const rung = [...agent.durable.values()].filter(({ notes }) => notes.join() === "bell");
  assertEquals([rung.length, pendingOf(agent), agent.host.timers], [299, undefined, []]);
});

Deno.test("many alarms that throw delay no other, and wait longer each time", () => {
  const agent = new Accounts();
  for (let index = 0; index < 100; index++) agent.act(`k${index}`, "note:broken", "alarm:10");
  agent.act("healthy", "alarm:1010");
  agent.advance(1010);
  assertEquals([agent.errors.length, agent.notesOf("healthy")], [200, ["bell"]]);
  reopen(agent);
  agent.advance(1999);
  assertEquals(agent.errors.length, 200);
  agent.advance(1);
  const { alarms, oldest = [] } = pendingOf(agent) ?? {};
  assertEquals([agent.errors.length, alarms, oldest.length], [300, 100, 10]);
});

Deno.test("an entity that is deleted takes its alarms along, and no others", () => {
  const agent = new Accounts();
  for (const key of ["a", "ab", 'a"']) agent.act(key, "alarm:10", "alarms:20", "alarms:30");
  reopen(agent);
  agent.act("a", "delete");
  assertEquals(pendingOf(agent)?.alarms, 6);
  agent.advance(100);
  assertEquals(["a", "ab"].map((key) => agent.notesOf(key)), [[], ["bell", "bell20", "bell30"]]);
});

Deno.test("activities wait in the store for room, in order, and delay none of another name", () => {
  const agent = new Accounts();
  const inputs = Array.from({ length: 100 }, (_, index) => String(index));
  for (const input of inputs) agent.act("a", `call:${input}`);
  reopen(agent);
  agent.act("b", "other:x");
  let running = agent.started();
  assertEquals(running.map(({ input }) => input), ["0", "1", "x"]);
  assertEquals([pendingOf(agent)?.activities, pendingOf(agent)?.oldest.length], [101, 10]);
  for (; running.length > 0; running = agent.started()) {
    for (const { id, run } of running) agent.end({ type: "done", id, run, value: null });
  }
  assertEquals(agent.notesOf("a"), inputs.map((input) => `${input} true`));
});

Deno.test("an activity that has failed is tried again at its time, beside new ones", () => {
  const agent = new Accounts();
  agent.act("a", "call:old");
  const [{ id, run }] = agent.started();
  agent.end({ type: "failed", id, run, error: "no", isFinal: false });
  reopen(agent);
  agent.act("b", "call:1", "call:2", "call:3", "call:4");
  const first = agent.started();
  assertEquals(first.map(({ input }) => input), ["1", "2"]);
  agent.advance(1500);
  assertEquals(agent.started(), []);
  for (const { id, run } of first) agent.end({ type: "done", id, run, value: null });
  assertEquals(agent.started().map(({ input, attempt }) => [input, attempt]), [["old", 2], [
    "3",
    1,
  ]]);
});

Deno.test("a result whose handler throws frees its room, and other attempts go on", () => {
  const agent = new Accounts();
  agent.act("a", "note:broken", "call:a");
  agent.act("b", "call:1", "call:2");
  const [broken, running] = agent.started();
  agent.end({ type: "done", ...broken, value: null } as never);
  const [next, ...others] = agent.started();
  assertEquals([next.input, others], ["2", []]);
  for (const { id, run } of [running, next]) agent.end({ type: "done", id, run, value: null });
  assertEquals(agent.notesOf("b"), ["1 true", "2 true"]);
  agent.advance(999);
  assertEquals(agent.errors.length, 1);
  agent.advance(1);
  assertEquals([agent.errors.length, agent.started()], [2, []]);
});

Deno.test("durable questions are asked again after a start, and acknowledge only those below the lowest open one", () => {
  const agent = new Accounts();
  const [first, second] = ["a", "b"].map((key) => Number(agent.act(key, "ask")[0].id));
  reopen(agent);
  const acks = (sent: { type: string }[]) =>
    sent.flatMap((each) =>
      each.type === "ping" ? [[requestTagOf(each)?.[0], requestTagOf(each)?.[2]]] : []
    );
  assertEquals(acks(agent.advance(0)), [[first, first - 1], [second, first - 1]]);
  agent.deliver("peer", { type: "pong", id: first });
  assertEquals(acks(agent.advance(150)), [[second, second - 1]]);
  agent.deliver("peer", { type: "ovid.failed", asked: second, why: "a bug" });
  assertEquals([acks(agent.advance(999)).length, acks(agent.advance(1)).length], [0, 1]);
  agent.deliver("peer", { type: "pong", id: second });
  assertEquals([agent.notesOf("a"), agent.notesOf("b"), agent.host.timers], [
    ["pong"],
    ["pong"],
    [],
  ]);
});

Deno.test("a question whose answer makes its handler throw stays the lowest open one", () => {
  const agent = new Accounts(accountOf({
    onAnswer: {
      ping(_: unknown, _answers: unknown, ctx: { ask(...all: unknown[]): void }) {
        ctx.ask("peer", { type: "ping", key: "a" }, { durable: true });
        throw new Error("a bug");
      },
    },
  }));
  const first = Number(agent.act("a", "ask")[0].id);
  assertEquals(agent.deliver("peer", { type: "pong", id: first }), []);
  assertEquals(requestTagOf(agent.act("b", "ask")[0])?.[2], first - 1);
});

Deno.test("questions beyond those that have timers or are watched are asked in rounds", () => {
  const agent = new Accounts();
  const { tries, losses } = agent.host.instanceOf("agent" as never)?.agenda ?? {};
  for (let number = 0; number < timedQuestionsMax; number++) tries?.set(number, 1);
  for (let number = 0; number < watchedMax; number++) losses?.watched.set(number, {});
  const asked = agent.act("a", ...new Array(300).fill("ask")).slice(0, 300).map(({ id }) => id);
  assertEquals(agent.host.timers.length, 1);
  assertEquals(agent.advance(100).map(({ id }) => id), asked);
  for (const id of asked.slice(1)) agent.deliver("peer", { type: "pong", id });
  assertEquals([agent.advance(1999).length, agent.advance(1).length], [0, 1]);
  // With room, it gets a timer, and the rounds end.
  tries?.clear();
  agent.advance(2000);
  assertEquals(agent.host.timers.map(({ name }) => name), ["ovid.work"]);
});

Deno.test("no work is taken up while the store is behind", () => {
  const agent = new Accounts(accountOf(), { rows: 2 });
  const endFlush = agent.beginFlush();
  agent.act("a", "alarm:5", "call:x");
  agent.advance(100);
  assertEquals([agent.started(), agent.durable.size], [[], 0]);
  endFlush();
  agent.advance(10);
  assertEquals([agent.started().length, agent.notesOf("a")], [1, ["bell"]]);
});

Deno.test("a question acknowledges no open one, also if their numbers were drawn by a handler that threw", () => {
  const agent = new Accounts();
  agent.act("a", "call:x", "ask", "throw");
  const [first, second] = agent.act("a", "ask", "ask");
  assertEquals(requestTagOf(second)?.[2], Number(first.id) - 1);
});

Deno.test("work whose row is damaged is left out, and the other work goes on", () => {
  const agent = new Accounts();
  for (const key of ["a", "b"]) agent.act(key, "alarm:10");
  reopen(agent);
  const { store } = agent.data;
  const get = store.get.bind(store);
  store.get = (table, key) => {
    if (table === "work" && key.includes('"a"')) throw storeError("here", "a wrong checksum");
    return get(table, key);
  };
  agent.advance(10);
  assertEquals([agent.notesOf("a"), agent.notesOf("b"), agent.notes], [[], ["bell"], [
    "store.damaged",
  ]]);
});
