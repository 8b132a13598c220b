// How the master gathers reads for its replica, what it does with answers that are missing, late or meant for another
// question, and how a server knows how old its replica's copy is.

import { assertEquals, assertNotEquals } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import { lengths } from "../../../core/data/lengths.ts";
import {
  type Fields,
  lease,
  openSeat,
  put,
  Reading,
  request,
  Setting,
} from "../../../tests/gobby/server_rig.ts";
import { gobbyService } from "../service.ts";
import { batchCallsMax, evidenceMax, questionsMax, staleReadsMax } from "./state.ts";

const get = (key: string) => ({ kind: "get", key });

/** The reads of one look. */
const readsIn = (look: Fields | undefined): Json[] => Object(look?.["operation"]).operations;

/** Who was answered since the last look, with the number of the request. */
const answered = (setting: Setting) =>
  setting.sent().filter(({ message }) => message.type === "reply")
    .map(({ message }) => [message["client"], message["request"]]);

/** A master that has sent a read of client c to its replica. */
function looking(): { setting: Reading; first: Fields | undefined } {
  const setting = new Reading();
  setting.from("c1", request(1, get("a")));
  const [first] = setting.looks();
  return { setting, first };
}

Deno.test("gobby_server sends its replica all reads together that came during the last look", () => {
  const { setting, first } = looking();
  for (const key of ["b", "c", "d"]) setting.from("c2", request(1, get(key), `client ${key}`));
  assertEquals(setting.looks(), []);
  const [second, ...others] = setting.looked(first, setting.state).looks();
  assertEquals(others, []);
  assertEquals(readsIn(second), ["b", "c", "d"].map(get));
  setting.looked(second, setting.state);
  assertEquals(answered(setting), [["client b", 1], ["client c", 1], ["client d", 1]]);
  assertEquals(setting.asked, undefined);
});

Deno.test("gobby_server asks its replica for no more at once than one answer can have", () => {
  const { setting, first } = looking();
  for (let client = 0; client < batchCallsMax + 3; client++) {
    setting.from("c2", request(1, get("b"), `client ${client}`));
  }
  const [second] = setting.looked(first, setting.state).looks();
  assertEquals(readsIn(second).length, batchCallsMax);
  const [third] = setting.looked(second, setting.state).looks();
  assertEquals(readsIn(third).length, 3);
  setting.looked(third, setting.state).sent();
  setting.from("c1", request(2, get("a")));
  const [fourth] = setting.looks();
  const long = "k".repeat(0.4 * lengths.answer);
  for (let client = 0; client < 4; client++) {
    setting.from("c2", request(2, get(long), `client ${client}`));
  }
  const [fifth] = setting.looked(fourth, setting.state).looks();
  assertEquals(readsIn(fifth).length, 3);
});

Deno.test("gobby_server takes an answer only from its replica, to its last look, and once", () => {
  const { setting, first } = looking();
  const result = gobbyService.apply(setting.state, { kind: "reads", operations: [get("a")] });
  const looked = { type: "leaderResult", id: Number(first?.["id"]), result };
  setting.from("c2", looked).from("replica", { ...looked, id: looked.id + 1 });
  assertEquals(answered(setting), []);
  setting.from("replica", looked).from("replica", looked);
  assertEquals(answered(setting), [["c", 1]]);
  // The client did not get the answer. That is no reason to doubt the replica.
  setting.from("c1", request(1, get("a")));
  assertEquals(setting.looks().length, 1);
});

Deno.test("gobby_server does not answer a later read of a client by an earlier one", () => {
  const { setting, first } = looking();
  setting.from("c1", request(2, get("b")));
  const [second] = setting.looked(first, setting.state).sent().map(({ message }) => message);
  assertEquals(readsIn(second), [get("b")]);
  setting.looked(second, setting.state);
  assertEquals(answered(setting), [["c", 2]]);
});

Deno.test("gobby_server asks again for reads that the replica's answer had no room for", () => {
  const { setting, first } = looking();
  for (const key of ["b", "c"]) setting.from("c2", request(1, get(key), `client ${key}`));
  const [second] = setting.looked(first, setting.state).looks();
  setting.sent();
  const result = gobbyService.apply(setting.state, { kind: "reads", operations: [get("b")] });
  setting.from("replica", { type: "leaderResult", id: second?.["id"], result });
  const [answer, third] = setting.sent().map(({ message }) => message);
  assertEquals(answer?.["client"], "client b");
  assertEquals(readsIn(third), [get("c")]);
});

Deno.test("gobby_server doubts its replica if a read that it was sent is repeated, and only then", () => {
  const { setting, first } = looking();
  const later = request(1, get("b"), "later");
  // This one was not sent to the replica yet.
  setting.from("c2", later).from("c2", later);
  const { type: _type, ...call } = later;
  assertEquals(setting.operation["calls"], [{ ...call, kind: "request" }]);
  setting.serve();
  assertEquals(answered(setting), [["later", 1]]);
  setting.looked(first, setting.state);
  assertEquals(answered(setting), [["c", 1]]);
  // Two reads of one look: both go through the log.
  setting.from("c1", request(2, get("a")));
  const [look] = setting.looks();
  for (const name of ["x", "y"]) setting.from("c2", request(1, get(name), name));
  setting.looked(look, setting.state).sent();
  setting.from("c2", request(1, get("y"), "y"));
  const { calls } = setting.operation;
  assertEquals(Object(calls).map(({ client }: Fields) => client), ["x", "y"]);
});

Deno.test("gobby_server says how far it is while it is the master, and nothing otherwise", () => {
  const setting = new Reading();
  const place = () => {
    const [told] = setting.from("c2", { type: "howFar", number: 5 }).sent();
    assertEquals([told?.to, told?.message.type, told?.message["number"]], ["c2", "soFar", 5]);
    return Number(told?.message["place"]);
  };
  const before = place();
  setting.from("c1", request(1, put("a", "1"))).serve().sent();
  assertEquals(place(), before + 1);
  const standby = new Setting(["s1", "s2", "s3"]);
  standby.sent();
  assertEquals(standby.from("c2", { type: "howFar", number: 5 }).types(), []);
});

const staleRead = { type: "staleRead", client: "d", number: 4, operation: get("a") };

/** A server beside the master s2. Its replica's copy has reached `place`. */
class Beside {
  readonly setting = new Setting(["s1", "s2", "s3"], { replica: "replica", freshMs: 100 });
  #ballot = 1000;

  /** The question to the master, which was sent 10 ms ago. */
  ask(): Json {
    lease(this.setting, "s2", ++this.#ballot);
    this.setting.sent();
    this.setting.server.advance(100);
    const asked = this.setting.sent().filter(({ message }) => message.type === "howFar");
    assertEquals(asked.map(({ to }) => to), ["s2"]);
    return asked[0]?.message["number"] ?? null;
  }

  answer(number: Json, place: number, from = "s2"): void {
    this.setting.from(from, { type: "soFar", number, place });
  }

  /** The age that a client is told of a copy that has reached `place`. */
  age(place: number): Json | undefined {
    const copy = gobbyService.initial();
    while (place-- > 0) gobbyService.apply(copy, { kind: "beginTerm", master: "s2" });
    this.setting.from("c1", staleRead);
    const id = this.setting.sent().find(({ to }) => to === "replica")?.message["id"];
    const result = gobbyService.apply(copy, { kind: "reads", operations: [get("a")] });
    const looked = { type: "looked", id, result };
    const [told, ...others] = this.setting.from("replica", looked).from("replica", looked).sent();
    assertEquals(others, []);
    return told?.message["ageMs"];
  }
}

Deno.test("gobby_server forgets questions that the master does not answer, and trusts servers alone", () => {
  const beside = new Beside();
  const numbers = Array.from({ length: questionsMax + 2 }, () => beside.ask());
  beside.answer(numbers[0] ?? null, 1);
  assertEquals(beside.age(1), null);
  beside.answer(numbers.at(-1) ?? null, 1, "c1");
  assertEquals(beside.age(1), null);
  beside.answer(numbers.at(-1) ?? null, 1);
  assertEquals(beside.age(1), 10);
});

Deno.test("gobby_server learns from each answer of the master, however late", () => {
  const beside = new Beside();
  const [first, second, third] = [beside.ask(), beside.ask(), beside.ask()];
  beside.answer(first, 1);
  assertEquals(beside.age(1), 210);
  beside.answer(second, 1);
  assertEquals(beside.age(1), 110);
  beside.answer(third, 2);
  assertEquals([beside.age(1), beside.age(2)], [110, 10]);
});

Deno.test("gobby_server takes no copy for older because an answer was overtaken by a later one", () => {
  for (const late of [1, 2]) {
    const beside = new Beside();
    const [first, second] = [beside.ask(), beside.ask()];
    beside.answer(second, 2);
    beside.answer(first, late);
    assertEquals(beside.age(2), 10, `${late}`);
  }
});

Deno.test("gobby_server knows the age of a copy that has long been behind, and of one that catches up", () => {
  const beside = new Beside();
  const questions = evidenceMax + 4;
  for (let place = 1; place <= questions; place++) beside.answer(beside.ask(), place);
  assertEquals(beside.age(0), null);
  assertEquals(beside.age(1), 100 * (questions - 1) + 10);
  assertEquals(beside.age(questions - 1), 110);
  assertEquals(beside.age(questions), 10);
});

Deno.test("gobby_server keeps only the latest moment while the master stays at one place", () => {
  const beside = new Beside();
  // The server's own check fails if it keeps more than evidenceMax.
  for (let count = 0; count <= evidenceMax; count++) beside.answer(beside.ask(), 1);
  assertEquals(beside.age(1), 10);
});

Deno.test("gobby_server gives up the oldest of too many reads that its replica does not answer", () => {
  const { setting } = new Beside();
  for (let number = 1; number <= staleReadsMax; number++) {
    setting.from("c1", { ...staleRead, number });
  }
  const told = () => setting.sent().filter(({ to }) => to === "c1").map(({ message }) => message);
  assertEquals(told(), []);
  setting.from("c1", { ...staleRead, number: 5000 });
  assertEquals(told(), [
    { type: "staleReply", client: "d", number: 1, result: null, ageMs: null },
  ]);
});

Deno.test("gobby_server never gives two questions the same number", () => {
  const setting = new Reading();
  const numbers: Json[] = [];
  for (let round = 1; round <= 6; round++) {
    setting.from("c1", request(round, round % 2 === 0 ? put("a", "1") : get("a")));
    setting.from("c2", staleRead);
    numbers.push(setting.asked?.["id"] ?? -round);
    const looks = setting.looks();
    numbers.push(...looks.map(({ id = null }) => id));
    for (const look of looks) setting.looked(look, setting.state);
    setting.serve();
  }
  assertEquals(new Set(numbers).size, numbers.length);
  const beside = new Beside();
  const read = () => {
    beside.setting.from("c1", staleRead);
    return beside.setting.sent().find(({ to }) => to === "replica")?.message["id"];
  };
  const [first, , second] = [read(), beside.ask(), read()];
  assertNotEquals(first, second);
});

Deno.test("gobby_server without a replica reads by the log", () => {
  const setting = new Setting().serve().from("c1", openSeat).serve();
  setting.sent();
  setting.from("c1", request(1, get("a"))).serve();
  assertEquals(answered(setting), [["c", 1]]);
  // It need not know how far the master is.
  const standby = new Setting(["s1", "s2"], { freshMs: 10 });
  lease(standby, "s2");
  standby.server.advance(100);
  assertEquals(standby.types().includes("howFar"), false);
});
