import { assert, assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import type { AnyMessage } from "../../../core/contract/agent.ts";
import type { Json } from "../../../core/data/data.ts";
import { lengths } from "../../../core/data/lengths.ts";
import {
  type Fields,
  grantLease,
  keepAlive,
  openSeat,
  outcomeOf,
  put,
  request,
  Setting,
  times,
  withSession,
} from "../../../tests/gobby/server_rig.ts";
import { waitingMax } from "./state.ts";
import { gobbyService } from "../service.ts";

Deno.test("gobby_server begins its term and reads what it must time before it serves", () => {
  const setting = new Setting();
  setting.from("c1", { type: "checkMaster", client: "c" });
  const [first] = setting.sent();
  assertEquals(first?.message, { type: "master", mine: false, term: 0, master: null });
  const { store, first: origin, ...operation } = setting.operation;
  assertEquals([operation, origin], [{ kind: "beginTerm", master: "s1" }, 0]);
  setting.carryOut();
  assertEquals(setting.operation, { kind: "deadlines", term: 1, skip: 0 });
  setting.from("c1", openSeat);
  assertEquals(setting.types(), ["master"]);
  setting.carryOut();
  setting.from("c1", { type: "checkMaster" });
  const [second] = setting.sent();
  assertEquals(second?.message, { type: "master", mine: true, term: 1, master: "s1", store });
});

Deno.test("gobby_server that starts again waits for the longest lease, and numbers its questions anew", () => {
  const setting = new Setting();
  const first = setting.asked?.["id"];
  assertEquals(typeof first, "number");
  const result = gobbyService.apply(setting.state, { ...setting.operation });
  const { server } = setting;
  const questions = () => server.take().sent.filter(({ to }) => to === "group");
  server.restart();
  server.advance(times.maxLeaseMs - 1);
  assertEquals(questions(), []);
  server.advance(100);
  const second = setting.asked?.["id"];
  assertEquals([typeof second, setting.operation["kind"]], ["number", "beginTerm"]);
  assertNotEquals(second, first);
  // A late answer to the first question must not pass for an answer to the second.
  server.deliver("group", { type: "result", id: first, outcome: { kind: "applied", result } });
  assertEquals(questions(), []);
  setting.carryOut();
  assertEquals(setting.operation, { kind: "deadlines", term: 2, skip: 0 });
});

Deno.test("gobby_server refuses a lease that is longer than the longest", () => {
  assertThrows(() => new Setting(["s1"], { leaseMs: times.maxLeaseMs + 1 }), TypeError, "leaseMs");
});

Deno.test("gobby_server tells those who have looked for the master when it is that, and only once", () => {
  const setting = new Setting();
  setting.from("c1", { type: "checkMaster" }).from("c2", openSeat).sent();
  setting.serve();
  const told = setting.sent().filter(({ message }) => message["mine"] === true);
  assertEquals(told.map(({ to }) => to), ["c1", "c2"]);
  setting.from("c1", openSeat).serve();
  assertEquals(setting.types(), ["reply"]);
});

Deno.test("gobby_server gathers calls while a batch is under way, and answers each", () => {
  const setting = new Setting().serve().from("c1", openSeat);
  setting.from("c2", { type: "open", client: "d" }).serve().sent();
  setting.from("c1", request(1, put("a", "1")));
  setting.from("c2", request(1, put("b", "1"), "d"));
  setting.from("c1", request(1, put("a", "1")));
  const calls = setting.operation["calls"];
  assert(Array.isArray(calls) && calls.length === 1);
  setting.carryOut();
  assertEquals(outcomeOf(setting.sent()[0]), {
    kind: "done",
    result: { kind: "stored", revision: 2, version: 1 },
    repeated: false,
  });
  setting.serve();
  assertEquals(setting.sent().map(({ to }) => to), ["c2"]);
});

Deno.test("gobby_server does not refuse a request for want of room, since it may have been carried out", () => {
  const setting = new Setting().serve();
  const openAs = (client: string) => ({ type: "open", client });
  for (let count = 0; count < waitingMax; count++) setting.from("c2", openAs(`d${count}`));
  setting.sent();
  setting.from("c1", openAs("late"));
  assertEquals(setting.sent(), []);
  // A client that waits already may ask again, by another way.
  setting.from("c1", openAs("d1"));
  setting.carryOut();
  setting.from("c1", openAs("late")).serve();
  assertEquals(setting.sent().filter(({ to }) => to === "c1").length, 2);
});

Deno.test("gobby_server asks again for what the group has failed to answer", () => {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  setting.sent();
  setting.from("c1", request(1, put("a", "1")));
  const before = setting.operation;
  // The put was carried out, but the answer was lost.
  gobbyService.apply(setting.state, { ...before });
  setting.tell({ kind: "failed", certain: false, why: "no answer" });
  assertEquals(setting.operation, before);
  setting.serve();
  assertEquals(outcomeOf(setting.sent()[0]), {
    kind: "done",
    result: { kind: "stored", revision: 2, version: 1 },
    repeated: true,
  });
});

Deno.test("gobby_server asks again when its question or the answer was lost on the way", () => {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  setting.sent();
  setting.from("c1", request(1, put("a", "1")));
  const before = setting.operation;
  const id = setting.asked?.["id"];
  setting.server.advance(11_999);
  assertEquals(setting.asked?.["id"], id);
  setting.server.advance(1);
  assertNotEquals(setting.asked?.["id"], id);
  assertEquals(setting.operation, before);
  setting.carryOut();
  assertEquals(setting.types(), ["reply"]);
});

Deno.test("gobby_server lets another one try when the group fails again and again", () => {
  const setting = new Setting().serve().from("c1", openSeat);
  setting.tell({ kind: "failed", certain: false, why: "no answer" });
  setting.tell({ kind: "failed", certain: false, why: "no answer" });
  assertEquals(setting.types(), ["master"]);
  setting.from("c1", openSeat);
  assertEquals(setting.sent()[0]?.message, {
    type: "master",
    mine: false,
    term: 1,
    master: null,
  });
});

Deno.test("gobby_server rests when the group says that it was deposed, and begins anew later", () => {
  const look = { type: "checkMaster" };
  const setting = new Setting().from("c2", look).serve().from("c2", look).from("c1", openSeat);
  setting.sent();
  gobbyService.apply(setting.state, { kind: "beginTerm", master: "s2" });
  setting.carryOut();
  const rest = setting.server.notes.find(({ event }) => event === "gobby.rests");
  assertEquals(rest?.detail, { why: "there is another master" });
  assertEquals(setting.types(), ["master"]);
  assertEquals(setting.asked, undefined);
  setting.server.advance(3100);
  assertEquals(setting.operation["kind"], "beginTerm");
  // Neither of them looks for the master now.
  assertEquals(setting.serve().types(), []);
});

Deno.test("gobby_server says nothing as the master once its lease is over", () => {
  const setting = new Setting(["s1", "s2"]);
  grantLease(setting);
  setting.serve().from("c1", openSeat).from("c1", { type: "checkMaster" });
  const toClients = () => setting.sent().filter(({ to }) => to === "c1");
  assertEquals(toClients().map(({ message }) => message["mine"]), [true]);
  const id = setting.asked?.["id"];
  // The lease is not renewed.
  setting.server.advance(times.leaseMs);
  assertEquals(toClients().map(({ message }) => message["mine"]), [false]);
  const result = gobbyService.apply(setting.state, { ...setting.operation });
  setting.server.deliver("group", { type: "result", id, outcome: { kind: "applied", result } });
  setting.from("c1", keepAlive);
  assertEquals(toClients().map(({ message }) => message.type), ["master"]);
});

Deno.test("gobby_server does not become the master if its machine was suspended for too long", () => {
  const setting = new Setting(["s1", "s2"]).from("c1", { type: "checkMaster" });
  grantLease(setting);
  setting.carryOut();
  setting.sent();
  // The answer that it waits for is there before its timers.
  setting.server.suspend(times.leaseMs);
  setting.carryOut();
  assertEquals(setting.sent().filter(({ to }) => to === "c1"), []);
});

Deno.test("gobby_server refuses what is the master's, or too long", () => {
  const setting = withSession();
  const expire = { kind: "expireSession", session: 2, renewal: 0, term: 1 };
  setting.from("c1", request(2, expire));
  assertEquals(outcomeOf(setting.sent()[0]), {
    kind: "refused",
    why: "expireSession is for the master alone",
  });
  const call = { kind: "request", client: "c", seat: 1, request: 3, operation: put("a", "") };
  const room = lengths.answer - JSON.stringify(call).length;
  setting.from("c1", request(3, put("a", "x".repeat(room + 1))));
  assertEquals(outcomeOf(setting.sent()[0]), {
    kind: "refused",
    why: `the request has ${lengths.answer + 1} characters, expected at most ${lengths.answer}`,
  });
  assertEquals(setting.asked, undefined);
  setting.from("c1", request(3, put("a", "x".repeat(room))));
  assertNotEquals(setting.asked, undefined);
});

Deno.test("gobby_server keeps a session alive without the log, and ends it when its time is over", () => {
  const setting = withSession();
  setting.server.advance(200);
  setting.from("c1", keepAlive).serve();
  assertEquals(setting.sent()[0]?.message, {
    type: "keptAlive",
    client: "c",
    session: 2,
    number: 7,
    term: 1,
    ended: false,
  });
  assertEquals(setting.asked, undefined);
  setting.server.advance(299);
  assertEquals(setting.asked, undefined);
  setting.server.advance(1);
  const operation = { kind: "expireSession", session: 2, renewal: 0, term: 1 };
  assertEquals(setting.operation["calls"], [{ kind: "own", operation }]);
  setting.serve().from("c1", keepAlive).serve();
  assertEquals(setting.sent()[0]?.message["ended"], true);
});

Deno.test("gobby_server renews by the log a session whose expiry it has asked for", () => {
  const setting = withSession();
  setting.server.advance(300);
  setting.from("c1", keepAlive);
  assertEquals(setting.sent(), []);
  // It is unknown whether the expiry is carried out; the renewal decides.
  setting.tell({ kind: "failed", certain: false, why: "no answer" });
  const calls = setting.operation["calls"];
  assert(Array.isArray(calls));
  assertEquals(calls[0], { kind: "own", operation: { kind: "renewSession", session: 2 } });
  setting.serve();
  assertEquals(setting.sent()[0]?.message["ended"], false);
  setting.server.advance(299);
  assertEquals(setting.asked, undefined);
  setting.server.advance(1);
  const operation = { kind: "expireSession", session: 2, renewal: 1, term: 1 };
  assertEquals(setting.operation["calls"], [{ kind: "own", operation }]);
});

Deno.test("gobby_server lets a key live that was put anew when its time was over", () => {
  const setting = withSession();
  const passing = (ttlMs: number) => ({ ...put("a", "1"), ttlMs });
  setting.from("c1", request(2, passing(100))).serve();
  // It is under way when the first one's time is over.
  setting.from("c1", request(3, passing(150)));
  assert(setting.asked !== undefined);
  setting.server.advance(100);
  setting.carryOut();
  assertEquals(setting.asked, undefined);
  setting.server.advance(149);
  assertEquals(setting.asked, undefined);
  setting.server.advance(1);
  const operation = { kind: "expireKey", key: "a", modifyRevision: 4 };
  assertEquals(setting.operation["calls"], [{ kind: "own", operation }]);
});

function follow(next: number | null, more: Fields = {}): AnyMessage {
  const target = { kind: "key", key: "a" };
  return {
    type: "follow",
    client: "c",
    watch: 1,
    target,
    next,
    oneShot: false,
    again: false,
    ...more,
  };
}

/** The range of revisions of each `news` that was sent since the last look, and how many events it has. */
function news(
  setting: Setting,
): (readonly [from: Json | undefined, next: Json | undefined, events: number])[] {
  return setting.sent().filter(({ message }) => message.type === "news").map(({ message }) => {
    const { from, next, events } = message;
    return [from, next, Array.isArray(events) ? events.length : -1] as const;
  });
}

/** Puts a value by a second client. */
function change(setting: Setting, number: number, key = "a"): void {
  setting.from("c2", request(number, put(key, String(number)), "d")).serve();
}

function watched(first: AnyMessage): Setting {
  const setting = new Setting().serve().from("c1", openSeat);
  setting.from("c2", { type: "open", client: "d" }).serve().from("c1", first);
  return setting;
}

Deno.test("gobby_server lets a key expire even if masters change before its time is over", () => {
  let setting = new Setting().serve().from("c1", openSeat).serve();
  setting.from("c1", request(1, { ...put("k", "1"), ttlMs: 20_000 })).serve();
  const keys = () => Object(setting.state).gobby.entries.size;
  const pass = (ms: number) => {
    for (; ms > 0; ms -= 500) {
      setting.server.advance(500);
      setting.serve();
    }
  };
  for (let masters = 1; masters <= 2; masters++) {
    pass(9000);
    const next = new Setting();
    Object.assign(Object(next.state), setting.state);
    setting = next.serve();
  }
  // The two have served for 18 s, and told the group of all but some seconds.
  pass(1500);
  assertEquals(keys(), 1);
  pass(5000);
  assertEquals(keys(), 0);
});

Deno.test("gobby_server tells a watch what it is for, from where it began", () => {
  const setting = watched(follow(null));
  assertEquals(setting.sent().at(-1)?.message, {
    type: "following",
    client: "c",
    watch: 1,
    term: 1,
    next: 2,
  });
  change(setting, 1);
  change(setting, 2, "b");
  assertEquals(news(setting), [[2, 3, 1]]);
  // Its first event is still on its way.
  setting.from("c1", follow(null));
  assertEquals(setting.sent().map(({ message }) => message["next"]), [2]);
  // It has all its events, so the history is not read. A watch of locks hears nothing of values.
  setting.from("c1", follow(3));
  const target = { kind: "key", key: "a", only: "locks" };
  setting.from("c1", follow(null, { watch: 2, target }));
  assertEquals(setting.asked, undefined);
  change(setting, 3);
  assertEquals(news(setting), [[3, 5, 1]]);
});

Deno.test("gobby_server sends again what a watch says it has not got, and not what it has", () => {
  const setting = watched(follow(null));
  change(setting, 1);
  change(setting, 2);
  assertEquals(news(setting), [[2, 3, 1], [3, 4, 1]]);
  setting.from("c1", follow(3)).serve();
  assertEquals(news(setting), []);
  setting.from("c1", follow(3, { again: true })).serve();
  assertEquals(news(setting), [[3, 4, 1]]);
  setting.from("c1", follow(4, { again: true })).serve();
  assertEquals(news(setting), []);
});

Deno.test("gobby_server serves a watch of the past from the history, or says that it is forgotten", () => {
  const setting = watched(follow(null));
  change(setting, 1);
  change(setting, 2);
  setting.sent();
  const resumed = [null, 2].map((next) => {
    setting.from("c1", follow(next, { watch: next ?? 1000 }));
    return setting.server.notes.filter(({ event }) => event === "gobby.watch_resumed").length;
  });
  assertEquals(resumed, [0, 1]);
  assertEquals(news(setting.serve()), [[2, 4, 2]]);
  setting.from("c2", request(3, { kind: "compact", revision: 3 }, "d")).serve().sent();
  setting.from("c1", follow(2, { watch: 3 })).serve();
  assertEquals(setting.sent().map(({ message }) => message["end"]), [
    { why: "compacted", oldest: 3 },
  ]);
  change(setting, 4);
  assertEquals(setting.sent().filter(({ message }) => message["watch"] === 3), []);
});

Deno.test("gobby_server stops telling a watch that does not say what has arrived", () => {
  const setting = watched(follow(null));
  for (let number = 1; number <= 12; number++) change(setting, number);
  assertEquals(news(setting).length, 8);
  setting.from("c1", follow(10)).serve();
  assertEquals(news(setting), [[10, 14, 4]]);
});

Deno.test("gobby_server tells a watch for one event one, and again if that was lost", () => {
  const setting = watched(follow(null, { oneShot: true }));
  change(setting, 1);
  change(setting, 2);
  assertEquals(news(setting), [[2, 3, 1]]);
  setting.from("c1", follow(2, { oneShot: true, again: true })).serve();
  assertEquals(news(setting), [[2, 3, 1]]);
  setting.from("c1", follow(3, { oneShot: true, again: true }));
  change(setting, 3);
  assertEquals(news(setting), []);
});

Deno.test("gobby_server reads what it has missed before it tells anybody more", () => {
  const setting = watched(follow(null));
  setting.sent();
  setting.from("c2", request(1, put("a", "1"), "d"));
  gobbyService.apply(setting.state, { ...setting.operation });
  setting.tell({ kind: "failed", certain: false, why: "no answer" });
  setting.carryOut();
  assertEquals(setting.operation["kind"], "events");
  setting.serve();
  change(setting, 2);
  assertEquals(news(setting), [[2, 3, 1], [3, 4, 1]]);
});

Deno.test("gobby_server ends a watch from a revision that the store has not reached", () => {
  const setting = watched(follow(null));
  change(setting, 1);
  setting.sent();
  // A watch from the next revision waits; a later revision must come from another store.
  setting.from("c1", follow(3, { watch: 2 })).serve();
  assertEquals(setting.sent(), []);
  setting.from("c1", follow(4, { watch: 3 })).serve();
  assertEquals(setting.sent().map(({ message }) => message["end"]), [{ why: "future", next: 3 }]);
  // The first two watches go on.
  for (const number of [2, 3]) {
    change(setting, number);
    assertEquals(news(setting).length, 2);
  }
});
