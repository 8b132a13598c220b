import { assertEquals, assertMatch, assertObjectMatch } from "@std/assert";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";

const definition = () => accountOf({ onFailure: { ping: (_, __, ctx, why) => ctx.append(why) } });

/** Entity `a` begins one piece of work. */
function test(claim: string, begin: string, check) {
  for (const limits of [null, {}]) {
    Deno.test(`work ${limits ? "in a store" : "in memory"}: ${claim}`, () => {
      const agent = new Accounts(definition(), limits);
      agent.act("a", begin);
      const view = () => agent.inspect("entity", { key: "a" }).work[0];
      const { id } = view();
      const [{ run } = {}] = agent.started();
      check({
        agent,
        id,
        view,
        act: (action: string, value) => agent.inspect("work", { action, work: id, value }),
        end: (fields = {}) =>
          agent.end({ type: "failed", id, run, error: "down", isFinal: false, ...fields }),
        /** What the agent sends and commands within some time. */
        within: (ms: number) =>
          [...agent.advance(ms), ...agent.commands.splice(0)].map(({ type }) => type),
        notes: () => agent.notesOf("a"),
      });
    });
  }
}

const done = { type: "done", value: null };

test(
  "an activity shows its error, and retry starts it now",
  "call:x",
  ({ agent, view, act, end, within }) => {
    assertObjectMatch(view(), {
      kind: "activity",
      name: "call",
      status: "running",
      input: "x",
      attempts: 0,
    });
    end();
    assertObjectMatch(view(), { status: "waiting", attempts: 1, error: "down" });
    assertEquals(view().nextAt >= agent.wallNow + 1000, true);
    act("retry");
    assertEquals(within(1), ["start"]);
    act("retry");
    assertEquals(within(1), ["cancel", "start"]);
  },
);

test(
  "a held activity waits over a restart, until it is retried",
  "call:x",
  ({ agent, view, act, end, within }) => {
    act("hold");
    end();
    agent.restart();
    assertEquals([within(100_000), view().status, agent.status["ovid.pending"].held], [
      [],
      "held",
      1,
    ]);
    act("retry");
    assertEquals(within(1), ["start"]);
  },
);

test(
  "cancel aborts the attempt, and its handler is told once",
  "call:x",
  ({ view, act, end, within, notes }) => {
    act("cancel");
    end(done);
    assertEquals([within(100_000), notes(), view(), act("cancel").work], [
      ["cancel"],
      ["x false"],
      undefined,
      undefined,
    ]);
  },
);

test("resolve takes only what the schema accepts", "call:x", ({ agent, act, within, notes }) => {
  assertMatch(act("resolve", 5).why, /^its schema refuses this value: output/);
  act("resolve", null);
  agent.restart();
  assertEquals([within(1), notes()], [[], ["x true"]]);
});

test(
  "a repeated action has no second effect, and gets its first answer",
  "call:x",
  ({ agent, id, within }) => {
    const cancel = () =>
      agent.request("otto", 1, { type: "ovid.work", action: "cancel", work: id });
    const first = cancel();
    within(1);
    assertEquals([cancel(), agent.notes.filter((note) => note === "work.action").length], [
      first,
      1,
    ]);
  },
);

test(
  "ctx.cancel counts once, for its own entity, and not if its step throws",
  "call:x",
  ({ agent, id, within, notes }) => {
    agent.act("a", `cancel:${id}`, "throw");
    agent.act("b", `cancel:${id}`);
    assertEquals([within(1).includes("cancel"), agent.notesOf("b")], [false, ["cancel false"]]);
    agent.act("a", `cancel:${id}`, `cancel:${id}`);
    assertEquals([within(1), notes()], [["cancel"], ["cancel true", "cancel false", "x false"]]);
  },
);

test("a cancelled attempt makes room for the next", "call:x", ({ agent, act, within }) => {
  agent.act("b", "call:1", "call:2");
  act("cancel");
  assertEquals(within(1), ["start", "cancel", "start"]);
});

test(
  "an activity that has given up is seen for a day",
  "call:x",
  ({ agent, view, act, end, within, notes }) => {
    end({ isFinal: true });
    end(done);
    agent.restart();
    assertEquals(within(86_399_000), []);
    assertObjectMatch(view(), { status: "givenUp", error: "down", attempts: 1 });
    assertEquals(agent.status["ovid.pending"], {
      alarms: 0,
      activities: 0,
      questions: 0,
      givenUp: 1,
      oldest: [],
    });
    assertMatch(act("retry").why, /has given up/);
    assertEquals([within(1000), view(), notes()], [[], undefined, ["x false"]]);
  },
);

test(
  "an alarm can be held, and retry never fires it early",
  "alarm:1000",
  ({ act, within, notes }) => {
    assertMatch(act("resolve", 1).why, /has no result/);
    act("retry");
    within(999);
    act("hold");
    within(5000);
    assertEquals(notes(), []);
    act("retry");
    within(1);
    assertEquals(notes(), ["bell"]);
  },
);

test("a resolved alarm fires at once, and only once", "alarm:1000", ({ act, within, notes }) => {
  act("hold");
  act("resolve", null);
  within(1);
  assertEquals(notes(), ["bell"]);
  within(5000);
  assertEquals(notes(), ["bell"]);
});

test("a cancelled alarm never fires", "alarm:1000", ({ act, within, notes, view }) => {
  act("cancel");
  assertEquals([within(5000), notes(), view()], [[], [], undefined]);
});

test("a question can be held, retried and resolved", "ask", ({ act, within, notes }) => {
  act("hold");
  assertEquals(within(10_000), []);
  act("retry");
  assertEquals(within(1).includes("ping"), true);
  assertEquals(act("resolve", 5).code, "invalid");
  act("resolve", {});
  assertEquals([within(10_000), notes()], [[], ["pong"]]);
});

test("a cancelled question fails", "ask", ({ act, within, notes }) => {
  act("cancel");
  assertEquals([within(10_000), notes()], [[], ["it was cancelled"]]);
});

test("no agent can act as an operator", "call:x", ({ agent, id, within }) => {
  agent.options = { checks: false };
  agent.restart();
  const [{ why }] = agent.request("peer", 1, { type: "ovid.work", action: "cancel", work: id });
  assertEquals([why, within(1)], ["only an operator may ask that, and no agent", ["start"]]);
});

test("an entity too large for a message is shown in part", "call:x", ({ agent }) => {
  agent.act("a", `note:${"€".repeat(400_000)}`, ...Array(300).fill("call:y"));
  const { problem, excerpt, work, hasMoreWork } = agent.inspect("entity", { key: "a" });
  assertMatch(`${problem} ${excerpt}`, /^the state has 400027 characters.* \{"notes":\["€/);
  assertEquals([work.length, hasMoreWork], [200, true]);
});

test(
  "an activity that has succeeded cannot be cancelled",
  "call:x",
  ({ agent, view, act, end, within, notes }) => {
    agent.act("a", "note:broken");
    end(done);
    // The handler has thrown, which stops any other attempt.
    assertEquals(within(1), ["cancel"]);
    const before = view();
    assertMatch(act("cancel").why, /^it has succeeded/);
    assertEquals(view(), before);
    // The mended handler gets the success once, and the activity does not run again.
    agent.restart(accountOf({
      onResult: { call: (_, { ok }, ctx) => ctx.append(`mended ${ok}`), other() {} },
    }));
    act("retry");
    assertEquals([within(100_000), notes(), view()], [[], ["broken", "mended true"], undefined]);
  },
);

Deno.test("a request fails if its question is cancelled, and no handler takes that", () => {
  const agent = new Accounts();
  const [{ id }] = agent.act("a", "ask", "wait");
  agent.inspect("work", { action: "cancel", work: `question ${id}` });
  assertEquals(agent.advance(1).map(({ why }) => why), ["its question ping was cancelled"]);
});

test(
  "a stack is shown with its own error alone, and is not stored",
  "call:x",
  ({ agent, view, act, end }) => {
    const thrownAt = { place: "bank.ts:3:7", stack: "at file:///bank.ts:3:7" };
    end({ thrownAt });
    assertObjectMatch(view(), { error: "down", thrownAt });
    assertEquals(act("retry").work.thrownAt, undefined);
    agent.advance(1);
    end({ run: agent.started()[0].run, error: "slow" });
    assertEquals([view().error, view().thrownAt], ["slow", undefined]);
  },
);
