// What the master asks its group, one question at a time, and what it makes of late, wrong and partial answers.

import { assert, assertEquals } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import { lengths } from "../../../core/data/lengths.ts";
import {
  type Fields,
  keepAlive,
  openSeat,
  outcomeOf,
  put,
  request,
  Setting,
  withSession,
} from "../../../tests/gobby/server_rig.ts";
import { gobbyService } from "../service.ts";
import { gobbyServer } from "./server.ts";
import { batchCallsMax } from "./state.ts";

const calls = (setting: Setting): Fields[] => Object(setting.operation["calls"]);

/** Whether clients are told that this server is the master. */
function isMaster(setting: Setting): Json | undefined {
  setting.sent();
  setting.from("c1", { type: "checkMaster" });
  return setting.sent()[0]?.message["mine"];
}

Deno.test("gobby_server hurries the group only for its term, whose leader may have failed, too", () => {
  const setting = new Setting();
  const urgent: Json[] = [];
  for (let asked = 0; asked < 3; asked++) {
    setting.from("c1", openSeat);
    urgent.push(setting.asked?.["urgent"] ?? null);
    setting.carryOut();
  }
  assertEquals(urgent, [true, false, false]);
});

Deno.test("gobby_server begins its term again if the group has not answered", () => {
  const setting = new Setting();
  setting.tell({ kind: "failed", certain: false, why: "no answer" });
  assertEquals(setting.operation["kind"], "beginTerm");
  assertEquals(isMaster(setting.serve()), true);
});

Deno.test("gobby_server says in its status whether it is the master", () => {
  const status = ({ server }: Setting) =>
    gobbyServer.status?.(server.state as never, { now: server.now, self: server.id, attrs: {} });
  const setting = new Setting();
  assertEquals(status(setting), { master: false, term: 0, "ovid.awaits": "to begin its term" });
  assertEquals(status(setting.serve()), { master: true, term: 1 });
  const standby = new Setting(["s1", "s2"]);
  assertEquals(status(standby), { "ovid.awaits": "a master" });
  assertEquals(standby.server.notes.filter(({ event }) => event === "gobby.retired"), []);
});

Deno.test("gobby_server answers the latest request of a client, whatever it asked before or arrives late", () => {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  setting.sent();
  setting.from("c1", request(1, put("a", "1")));
  setting.from("c1", request(3, put("a", "3"))).from("c1", request(2, put("a", "2")));
  setting.carryOut();
  assertEquals(calls(setting).map(({ request }) => request), [3]);
  setting.serve();
  assertEquals(setting.sent().map(({ message }) => message["request"]), [3]);
});

Deno.test("gobby_server refuses a request without a number", () => {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  setting.sent();
  setting.from("c1", request(0, put("a", "1")));
  assertEquals(outcomeOf(setting.sent()[0]), {
    kind: "refused",
    why: "the request has the number 0, expected 1 or more",
  });
});

Deno.test("gobby_server puts as many calls into a batch as an answer has room for", () => {
  const setting = new Setting().serve().from("c1", openSeat);
  const long = put("a", "x".repeat(0.4 * lengths.answer));
  for (const client of ["d", "e", "f"]) setting.from("c2", request(1, long, client));
  // One call is sent, however long it is.
  const whole = put("a", "x".repeat(lengths.answer - 200));
  setting.from("c2", request(1, whole, "g"));
  const clients: Json[][] = [];
  while (setting.asked !== undefined) {
    clients.push(calls(setting).map(({ client = null }) => client));
    setting.carryOut();
  }
  assertEquals(clients, [["c"], ["d", "e"], ["f"], ["g"]]);
});

Deno.test("gobby_server takes an answer only from its group, and to its last question", () => {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  setting.sent();
  setting.from("c1", request(1, put("a", "1")));
  const first = setting.asked?.["id"];
  const refusal = { kind: "failed", certain: true, why: "no" };
  setting.from("c2", { type: "result", id: first, outcome: refusal });
  assertEquals(setting.asked?.["id"], first);
  // The group is silent, so the question is repeated. Then the first answer arrives.
  setting.server.advance(12_000);
  const second = setting.asked?.["id"];
  assert(second !== first);
  setting.from("group", { type: "result", id: first, outcome: refusal });
  assertEquals(setting.asked?.["id"], second);
  setting.serve();
  assertEquals(setting.types(), ["reply"]);
  // The answer ends the time that it had.
  setting.server.advance(11_999);
  assertEquals(isMaster(setting), true);
});

Deno.test("gobby_server steps down if its group is one of another machine", () => {
  const batch = { kind: "batch", answers: [], before: 1, after: 1, events: [], place: 3 };
  const wrong = { kind: "events", events: [], next: 1, place: 1 };
  const begun = { kind: "termBegun", term: 2, revision: 2, place: 2 };
  for (const result of [5, { kind: "stored" }, wrong, begun]) {
    const setting = new Setting().serve().from("c1", openSeat);
    setting.tell({ kind: "applied", result });
    assertEquals([isMaster(setting), setting.asked], [false, undefined], JSON.stringify(result));
  }
  const behind = new Setting().serve().from("c1", openSeat);
  behind.tell({ kind: "applied", result: { ...batch, events: null } });
  assertEquals(behind.operation["kind"], "events");
  behind.tell({ kind: "applied", result: batch });
  assertEquals([isMaster(behind), behind.asked], [false, undefined]);
  const setting = new Setting();
  setting.tell({ kind: "applied", result: batch });
  assertEquals([isMaster(setting), setting.asked], [false, undefined]);
});

Deno.test("gobby_server notes what was carried out before, and nothing else", () => {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  const repeated = () => setting.server.notes.filter(({ event }) => event === "gobby.repeated");
  const ask = request(1, put("a", "1"));
  setting.from("c1", ask).carryOut();
  assertEquals(repeated(), []);
  setting.from("c1", ask).carryOut();
  assertEquals(repeated().length, 1);
});

/** A state with so many keys that a new master reads their deadlines in several pages. */
function manyKeys(): Setting {
  const before = new Setting().serve().from("c1", openSeat).serve();
  const key = "k".repeat(1000);
  for (let number = 1; number <= 300; number++) {
    before.from("c1", request(number, { ...put(key + number, ""), ttlMs: 5000 })).serve();
  }
  const setting = new Setting();
  Object.assign(Object(setting.state), before.state);
  setting.carryOut();
  return setting;
}

Deno.test("gobby_server reads all deadlines of the last master before it serves", () => {
  const setting = manyKeys();
  const skips: number[] = [];
  while (setting.asked !== undefined) {
    assertEquals(isMaster(setting), false);
    skips.push(Number(setting.operation["skip"]));
    setting.carryOut();
  }
  assert(skips.length > 2 && skips.every((skip, index) => skip > (skips[index - 1] ?? -1)));
  assertEquals(isMaster(setting), true);
  const keys = () => Object(setting.state).gobby.entries.size;
  setting.server.advance(4000);
  setting.serve();
  assertEquals(keys(), 300);
  // All keys are due at once, and their expiry takes several batches.
  setting.server.advance(1000);
  assertEquals(isMaster(setting), true);
  setting.serve();
  assertEquals(keys(), 0);
});

Deno.test("gobby_server reads the deadlines anew if the state changes meanwhile", () => {
  const setting = manyKeys();
  setting.carryOut();
  const { skip, term } = setting.operation;
  assert(Number(skip) > 0);
  // An earlier question of this master, whose answer was lost.
  const own = { kind: "own", operation: put("late", "1") };
  gobbyService.apply(setting.state, { kind: "batch", term: Number(term), calls: [own] });
  setting.carryOut();
  assertEquals(setting.operation["skip"], 0);
  setting.serve();
  assertEquals(isMaster(setting), true);
});

Deno.test("gobby_server expires no session that was kept alive while its expiry waited for the group", () => {
  const setting = withSession();
  setting.server.advance(250);
  setting.from("c1", request(2, put("a", "1")));
  assert(setting.asked !== undefined);
  // The session is due, but the group is busy.
  setting.server.advance(60);
  setting.from("c1", keepAlive);
  setting.carryOut();
  assertEquals(setting.operation, { kind: "reads", operations: [] });
  assertEquals(setting.serve().sent().at(-1)?.message["ended"], false);
  setting.server.advance(299);
  assertEquals(setting.asked, undefined);
  setting.server.advance(1);
  assertEquals(calls(setting).map(({ operation }) => Object(operation).kind), ["expireSession"]);
});

Deno.test("gobby_server counts an expiry as not asked for if its batch had no room for it", () => {
  const setting = withSession();
  setting.server.advance(300);
  // The events are missing too, so the master does not ask for the expiry again at once.
  const batch = { kind: "batch", answers: [], before: 2, after: 2, events: null, place: 4 };
  setting.tell({ kind: "applied", result: batch });
  const { timed } = Object(setting.server.state).clock;
  assertEquals([...timed.values()].map(({ askedFor }) => askedFor), [false]);
});

Deno.test("gobby_server lets keys expire after many others were deleted just when they were due", () => {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  const ask = (number: number, operation: Json) => setting.from("c1", request(number, operation));
  for (let key = 1; key <= batchCallsMax; key++) {
    ask(key, { ...put(`${key}`, ""), ttlMs: 100 }).serve();
  }
  ask(1000, { kind: "deleteRange", range: { prefix: "" }, limit: batchCallsMax });
  setting.server.advance(100);
  setting.serve();
  ask(1001, { ...put("last", ""), ttlMs: 100 }).serve().server.advance(100);
  assertEquals(Object(setting.serve().state).gobby.entries.size, 0);
});

Deno.test("gobby_server says that a session has ended if its expiry came before the keep-alive", () => {
  const setting = withSession();
  setting.server.advance(300);
  assert(setting.asked !== undefined);
  setting.from("c1", keepAlive);
  assertEquals(setting.sent(), []);
  setting.serve();
  assertEquals(setting.sent().map(({ message }) => message["ended"]), [true]);
});

Deno.test("gobby_server says nothing of sessions and watches as long as it has missed events", () => {
  const setting = withSession();
  setting.from("c1", request(2, put("a", "1")));
  // It was carried out, but the answer was lost.
  gobbyService.apply(setting.state, { ...setting.operation });
  setting.tell({ kind: "failed", certain: false, why: "no answer" });
  setting.carryOut();
  assertEquals(setting.operation["kind"], "events");
  setting.sent();
  const watch = { type: "follow", client: "c", watch: 1, target: { kind: "all" }, next: null };
  setting.from("c1", keepAlive).from("c1", { ...watch, oneShot: false, again: false });
  assertEquals(setting.sent(), []);
  setting.serve().from("c1", keepAlive).serve();
  assertEquals(setting.sent().at(-1)?.message["ended"], false);
});

Deno.test("gobby_server soon asks for another leader on its box if the group does not answer", () => {
  const leads = (isAnswered: boolean) => {
    const setting = new Setting(["s1"], { replica: "replica", freshMs: 10 }).serve();
    setting.from("c1", openSeat);
    const times: number[] = [];
    setting.sent();
    for (const begin = setting.server.now; setting.server.now < begin + 2000;) {
      // There is always a question under way, but a new one each time.
      if (isAnswered) setting.serve().from("c1", openSeat);
      setting.server.advance(50);
      const { length } = setting.sent().filter(({ message }) => message.type === "lead");
      if (length > 0) times.push(setting.server.now - begin);
    }
    return times.map((time, index) => time - (times[index - 1] ?? 0));
  };
  assertEquals(leads(true), []);
  assertEquals(leads(false), [300, 300, 300, 300, 300, 300]);
});

/** A master with a seated client, and a request of several operations. */
function several(...[operation, ...more]: Json[]): Setting {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  setting.sent();
  return setting.from("c1", { ...request(1, operation), more });
}

Deno.test("gobby_server leaves out the further operations that it would refuse, and all after them", () => {
  const taken = (...operations: Json[]) => calls(several(...operations))[0].more?.length;
  const [a, get] = [put("a", "1"), { kind: "get", key: "a" }];
  assertEquals(taken(a, get, { kind: "expireKey", key: "a", modifyRevision: 1 }, a), 1);
  assertEquals(taken(get, get, a, get), 1);
  assertEquals(taken(a, ...Array(4).fill(put("a", "x".repeat(60_000)))), 2);
  assertEquals(taken(a, put("a", "x".repeat(lengths.answer))), undefined);
});

Deno.test("gobby_server tells a watch that began during a batch of the events that it had not asked for", () => {
  const setting = several(put("a", "1"), put("b", "2"));
  assertEquals(setting.operation["isUnwatched"], true);
  const target = { kind: "all" };
  setting.from("c2", {
    type: "follow",
    client: "d",
    watch: 1,
    target,
    next: null,
    oneShot: false,
    again: false,
  });
  const told = setting.serve().sent().flatMap(({ message }) => message.events ?? []);
  assertEquals(told.map(({ entry }) => entry.key), ["a", "b"]);
});

Deno.test("gobby_server times a key that was put among others without a watch", () => {
  const setting = several(put("a", "1"), { ...put("b", "2"), ttlMs: 50 }).serve();
  setting.server.advance(50);
  assertEquals(calls(setting).map(({ operation }) => operation.kind), ["expireKey"]);
});

Deno.test("gobby_server logs one operation of a request while a replica may be of a release", () => {
  const setting = Object.assign(new Setting(), { version: 1 }).serve().from("c1", openSeat).serve();
  setting.from("c1", { ...request(1, put("a", "1")), more: [put("b", "2")] });
  assertEquals(Object.keys(setting.operation), ["kind", "term", "calls"]);
  assertEquals(calls(setting)[0].more, undefined);
});
