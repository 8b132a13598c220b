import { assertEquals, assertMatch, assertObjectMatch } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { restoreHold } from "../../messages/inspection.ts";
import { mergeHolds } from "./activity_holds.ts";

const actOnAll = (agent: Accounts, action: string, fields = {}) =>
  agent.inspect("work", { action, work: "call", isAll: true, ...fields });

function startedWithin(agent: Accounts, ms: number) {
  agent.advance(ms);
  return agent.commands.splice(0).filter(({ type }) => type === "start").map(({ key }) => key);
}

for (const limits of [null, {}]) {
  const where = limits ? "in a store" : "in memory";

  Deno.test(`a hold ${where} stops retries and new work over a restart, until it ends`, () => {
    const agent = new Accounts(accountOf(), limits);
    agent.act("a", "call:x");
    const [{ id, run }] = agent.started();
    assertEquals([actOnAll(agent, "hold").wasHeld, actOnAll(agent, "hold").wasHeld], [false, true]);
    agent.end({ type: "failed", id, run, error: "down", isFinal: false });
    agent.act("b", "call:y");
    assertEquals(startedWithin(agent, 100_000), []);
    agent.restart();
    assertEquals(startedWithin(agent, 100_000), []);
    const [view] = agent.inspect("entity", { key: "b" }).work;
    assertObjectMatch(view, { status: "held", isActivityHeld: true, attempts: 0 });
    assertObjectMatch(agent.inspect("failing", {}), { holds: [{ name: "call", pending: 2 }] });
    assertObjectMatch(agent.status["ovid.pending"], {
      alarms: 0,
      held: 2,
      heldActivities: ["call"],
    });
    assertMatch(actOnAll(agent, "retry").why, /only hold and release/);
    agent.inspect("work", { action: "retry", work: id });
    assertEquals(startedWithin(agent, 100_000), []);
    assertEquals(actOnAll(agent, "release").wasHeld, true);
    assertEquals(startedWithin(agent, 1).sort(), ["a", "b"]);
    assertEquals(agent.inspect("failing", {}).holds, undefined);
  });

  Deno.test(`each restore holds the activities ${where} until its own release`, () => {
    const agent = new Accounts(accountOf(), limits);
    const release = () => actOnAll(agent, "release", { work: restoreHold }).wasHeld;
    agent.act("a", "call:x");
    assertEquals([agent.started().length, release()], [1, false]);
    for (const restore of ["monday", "friday"]) {
      agent.options = { restoreOf: () => restore };
      agent.restart();
      agent.act(restore, "call:y", "alarm:10");
      assertEquals([startedWithin(agent, 1000), agent.notesOf(restore)], [[], ["bell"]]);
      agent.restart();
      assertEquals([startedWithin(agent, 1000), agent.status.holdsWork], [[], true]);
      const [view] = agent.inspect("entity", { key: "a" }).work;
      assertObjectMatch(view, { status: "held", isHeldByRestore: true });
      assertMatch(actOnAll(agent, "release").why, /only ovid release/);
      assertEquals([release(), release()], [true, false]);
      agent.advance(1);
      const started = agent.started();
      assertEquals(started.map(({ key }) => key).sort(), ["a", restore]);
      for (const { id, run } of started) agent.end({ type: "done", id, run, value: null });
      assertEquals([agent.status.holdsWork, agent.status["ovid.pending"]], [undefined, undefined]);
      agent.restart();
      agent.act("a", "call:x");
      assertEquals(startedWithin(agent, 1), ["a"]);
    }
  });

  Deno.test(`under a hold ${where}, a running attempt ends and work can be cancelled`, () => {
    const agent = new Accounts(accountOf(), limits);
    agent.act("a", "call:x");
    const [{ id, run }] = agent.started();
    actOnAll(agent, "hold");
    agent.end({ type: "done", id, run, value: null });
    agent.act("b", "call:y");
    const [held] = agent.inspect("entity", { key: "b" }).work;
    agent.inspect("work", { action: "cancel", work: held.id });
    assertEquals(startedWithin(agent, 1), []);
    assertEquals([agent.notesOf("a"), agent.notesOf("b")], [["x true"], ["y false"]]);
  });
}

Deno.test("a hold needs a declared activity, and no key", () => {
  const agent = new Accounts(accountOf(), null);
  assertMatch(actOnAll(agent, "hold", { work: "cal" }).why, /no activity "cal", expected .*call/);
  assertMatch(actOnAll(agent, "hold", { key: "a" }).why, /takes no key/);
  assertMatch(actOnAll(agent, "cancel").why, /only hold and release/);
});

/** An agent whose entities each have an activity that has failed, and must wait for a minute. */
function toldToWait(...keys: string[]) {
  const agent = new Accounts(accountOf(), {});
  const ids = keys.map((key) => {
    agent.act(key, "call:x");
    const [{ id, run }] = agent.started();
    agent.end({
      type: "failed",
      id,
      run,
      error: "busy",
      isFinal: false,
      retryAfter: { ms: 60_000 },
    });
    return id;
  });
  const act = (action: string, fields = {}) =>
    agent.inspect("work", { action, work: ids[0], ...fields });
  return { agent, act };
}

Deno.test("releasing an activity keeps the holds by id, and the waits that a service asked for", () => {
  const { agent, act } = toldToWait("suspect", "honest");
  act("hold");
  actOnAll(agent, "hold");
  assertEquals([actOnAll(agent, "release").wasHeld, actOnAll(agent, "release").wasHeld], [
    true,
    false,
  ]);
  assertEquals(startedWithin(agent, 59_000), []);
  assertEquals(startedWithin(agent, 8000), ["honest"]);
  act("release");
  assertEquals(startedWithin(agent, 1), ["suspect"]);
});

Deno.test("releasing one item keeps its wait, and the hold on its activity", () => {
  const { agent, act } = toldToWait("a");
  const actions = ["release", "hold", "hold", "release"];
  assertEquals(actions.map((action) => act(action).wasHeld), [false, false, true, true]);
  assertEquals(act("release", { ifFailing: true }).isSkipped, true);
  assertEquals(startedWithin(agent, 59_000), []);
  act("hold");
  actOnAll(agent, "hold");
  act("release");
  assertEquals(startedWithin(agent, 100_000), []);
  actOnAll(agent, "release");
  assertEquals(startedWithin(agent, 1), ["a"]);
});

Deno.test("release does not run an activity again whose result could not be stored", () => {
  const agent = new Accounts(accountOf(), null);
  agent.act("a", "call:x");
  const [{ id, run }] = agent.started();
  agent.end({ type: "done", id, run, unstorable: "its result is no JSON" });
  const release = { action: "release", work: id };
  assertMatch(agent.inspect("work", release).why, /has succeeded.*resolve it/);
  assertEquals(agent.inspect("work", { ...release, ifFailing: true }).isSkipped, true);
  assertEquals(startedWithin(agent, 100_000), []);
});

Deno.test("mergeHolds() counts the shards of a hold, also when it merges them one by one", () => {
  const own = { name: "call", since: 5, pending: 2 };
  const two = mergeHolds([...mergeHolds([own], 3), own], 3);
  assertEquals(two, [{ ...own, pending: 4, shards: { held: 2, all: 3 } }]);
  assertEquals(mergeHolds([...two, own], 3), [{ ...own, pending: 6 }]);
});
