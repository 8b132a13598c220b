import { assertEquals, assertMatch, assertObjectMatch } from "@std/assert";
import { z } from "zod";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";

/** The activity `call` has no handler, and `other` has one. */
function definitionOf(options = {}) {
  const other = { input: z.string(), output: z.null() };
  return accountOf({
    activities: { call: { ...other, attempts: 2, ...options }, other },
    onResult: { other() {} },
  });
}

for (const limits of [null, {}]) {
  const test = (claim: string, check, options = {}) =>
    Deno.test(`an unhandled failure ${limits ? "in a store" : "in memory"} ${claim}`, () => {
      const agent = new Accounts(definitionOf(options), limits);
      const started = (ms = 1) => (agent.advance(ms), agent.started());
      const fail = ({ id, run }, isFinal = true) =>
        agent.end({ type: "failed", id, run, error: "down", isFinal });
      agent.act("a", "call:x");
      const [first] = started();
      fail(first);
      check({
        agent,
        first,
        started,
        fail,
        finish: ({ id, run }) => agent.end({ type: "done", id, run, value: null }),
        act: (action, more) => agent.inspect("work", { action, work: first.id, ...more }),
        listed: () => agent.inspect("failing").items,
      });
    });

  test("is retried with its input and idempotency key, also after a restart", (rig) => {
    const { agent, first, started, act, finish, listed } = rig;
    agent.restart();
    assertEquals(started(100_000), []);
    assertObjectMatch(listed()[0], { status: "givenUp", input: "x", canRetry: true });
    act("retry");
    const [retry] = started();
    assertObjectMatch(retry, { id: first.id, key: "a", input: "x" });
    finish(retry);
    assertEquals([listed(), agent.status["ovid.pending"]], [[], undefined]);
  });

  test("gets all its attempts again, and can give up again", ({ started, act, fail, listed }) => {
    act("retry", { ifFailing: true });
    fail(started()[0], false);
    fail(started(1000)[0], false);
    assertObjectMatch(listed()[0], { status: "givenUp", attempts: 2, canRetry: true });
  });

  test("shows in the status until it is dismissed, unlike a handled one", (rig) => {
    const { agent, started, act, fail } = rig;
    agent.act("b", "other:y");
    fail(started()[0]);
    assertObjectMatch(agent.status["ovid.pending"], {
      givenUp: 2,
      unhandled: 1,
      oldestUnhandled: [{ name: "call", key: "a", attempt: 1, error: "down" }],
    });
    assertMatch(act("hold").why, /retry runs it again/);
    act("cancel", { ifFailing: true });
    const { givenUp, unhandled } = agent.status["ovid.pending"];
    assertEquals([givenUp, unhandled], [1, undefined]);
  });

  test("blocks no queue, and its retry is next in line", ({ agent, started, act, finish }) => {
    agent.act("a", "call:y", "call:z");
    let running = started();
    act("retry");
    assertEquals(started(), []);
    for (const expected of ["y", "x", "z"]) {
      assertEquals(running.map(({ input }) => input), [expected]);
      finish(running[0]);
      running = started();
    }
  }, { queue: { by: (_input, key) => key } });

  test("stays listed if new code cannot run it", ({ agent, act, listed }) => {
    agent.restart(definitionOf({ input: z.int() }));
    assertMatch(act("retry").why, /schema refuses the stored input/);
    agent.restart(definitionOf({ queue: { by: () => null } }));
    assertMatch(act("retry").why, /queue.by returned null/);
    assertObjectMatch(listed()[0], { status: "givenUp", input: "x" });
  });

  test("gives the result of its retry to a handler that was added", (rig) => {
    const { agent, act, started, finish } = rig;
    agent.restart(accountOf());
    act("retry");
    finish(started()[0]);
    assertEquals(agent.notesOf("a"), ["x true"]);
  });
}
