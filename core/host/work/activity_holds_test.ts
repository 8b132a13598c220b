import { assertEquals, assertMatch, assertObjectMatch } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";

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
    assertEquals(actOnAll(agent, "retry").wasHeld, true);
    assertEquals(startedWithin(agent, 1).sort(), ["a", "b"]);
    assertEquals(agent.inspect("failing", {}).holds, undefined);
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
  assertMatch(actOnAll(agent, "cancel").why, /only hold, release and retry/);
});
