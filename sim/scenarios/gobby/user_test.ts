// A user counts its increments, and the scenario compares that with the counters. A wrong count is
// a false alarm.

import { assertEquals } from "@std/assert";
import { initialState } from "../../../agents/gobby/machine/state.ts";
import { ScriptedWorld } from "../../../tests/rigs/scripted_world.ts";
import { GobbyUser } from "./user.ts";

const entry = (value: string) => ({ kind: "entry", entry: { value } });

/** A user that has read 4, has written 5 with the token 7, and has got no answer. */
function unanswered() {
  const world = new ScriptedWorld({});
  const judge = { granted() {}, read() {}, releases() {} };
  const stage = { world, judge, log: { state: initialState() }, random: () => 0.5, count() {} };
  const work = { locks: 1, turns: 1, onlyCounts: true, think: () => 0 };
  const user = new GobbyUser({ ...stage, ...work, clientOn() {}, name: "u", box: "u" });
  /** Answers the request that the user must make next. Without a result, its outcome is unknown. */
  function answer(request: string, result?: object) {
    const { id, operation } = JSON.parse(world.typed()[0]);
    assertEquals(`${operation.kind} ${operation.key}`, request);
    const outcome = result ? { kind: "done", result } : { kind: "failed", certain: false };
    const output = { type: "print", text: JSON.stringify({ type: "answer", id, outcome }) };
    world.report("u", "output", { output: { agent: "u", output: { output } } });
  }
  world.report("u", "start");
  answer("acquire lock1", { kind: "acquired", token: 7 });
  answer("get counter1", entry("4 6"));
  answer("put counter1");
  return { world, user, answer };
}

Deno.test("GobbyUser looks for an unanswered write only once a later one is done", () => {
  const { user, answer } = unanswered();
  answer("put settled.u");
  answer("put settled.u", { kind: "stored" });
  answer("get counter1", entry("5 7"));
  assertEquals([user.incremented, user.unsure], [1, 0]);
});

Deno.test("GobbyUser is unsure of an unanswered write if others have written since", () => {
  for (const [value, unsure] of [["4 6", 0], ["6 8", 1]] as const) {
    const { user, answer } = unanswered();
    answer("put settled.u", { kind: "stored" });
    answer("get counter1", entry(value));
    assertEquals([user.incremented, user.unsure], [0, unsure]);
  }
});

Deno.test("GobbyUser remembers an unanswered write when its box crashes", () => {
  const { world, user } = unanswered();
  world.report("u", "crash");
  assertEquals(user.lostWrites, 1);
});
