import { assertEquals, assertObjectMatch } from "@std/assert";
import { z } from "zod";
import { accountOf, Accounts } from "../../../tests/rigs/stored.ts";
import { blockedLimits } from "./blocked_queues.ts";

/** An input such as `a.1` is in the queue `a`. */
function agentOf(concurrency: number, limits: object | null = null) {
  const queue = { by: (input: string) => input.split(".")[0], concurrency };
  const call = { input: z.string(), output: z.null(), retryMs: 60_000, concurrency: 1000, queue };
  return new Accounts(accountOf({ activities: { call, other: call } }), limits);
}

function run(agent: Accounts, ...inputs: string[]) {
  agent.act("k", ...inputs.map((input) => `call:${input}`));
  agent.advance(1);
  return agent.started();
}

const fail = (agent: Accounts, { id, run }) =>
  agent.end({ type: "failed", id, run, error: "down", isFinal: false });

function blockedIn(agent: Accounts) {
  const { blocked } = agent.inspect("failing", {});
  assertEquals(agent.status["ovid.pending"].blocked, blocked);
  return blocked;
}

for (const limits of [null, {}]) {
  const where = limits ? "in a store" : "in memory";

  Deno.test(`a queue ${where} is blocked once all its places have failing or held work`, () => {
    const agent = agentOf(2, limits);
    const started = run(agent, "a.1", "a.2", "a.3", "a.4", "a.5", "b.1", "b.2", "b.3");
    const [first, second] = started.filter(({ input }) => input.startsWith("a"));
    fail(agent, first);
    assertEquals(blockedIn(agent), undefined);
    fail(agent, second);
    const queues = [{ queue: "a", waiting: 3, id: first.id }];
    assertEquals(blockedIn(agent), [{ name: "call", behind: "failing", waiting: 3, queues }]);
    for (const { id } of [first, second]) agent.inspect("work", { action: "hold", work: id });
    agent.restart();
    assertEquals(blockedIn(agent), [{ name: "call", behind: "held", waiting: 3, queues }]);
    agent.inspect("work", { action: "cancel", work: first.id });
    agent.advance(1);
    assertEquals(blockedIn(agent), undefined);
  });
}

Deno.test("failing work blocks nothing in a queue without a limit", () => {
  const agent = agentOf(Infinity);
  for (const start of run(agent, "a.1", "a.2")) fail(agent, start);
  assertEquals(blockedIn(agent), undefined);
});

Deno.test("a blocked queue is found among many failing ones, and a cut search says so", () => {
  const agent = agentOf(1);
  const names = Array.from({ length: blockedLimits.examined + 50 }, (_, at) => `q${at}`);
  for (const start of run(agent, ...names)) fail(agent, start);
  run(agent, "q240.1", "q240.2", "q7.1");
  const [{ queues, ...few }] = blockedIn(agent);
  assertEquals(few, { name: "call", behind: "failing", waiting: 3 });
  assertEquals(queues.map(({ queue, waiting }) => [queue, waiting]), [["q240", 2], ["q7", 1]]);
  run(agent, ...names.map((name) => `${name}.3`));
  const [many] = blockedIn(agent);
  assertEquals([many.isLowerBound, many.queues.length], [true, blockedLimits.named]);
});

Deno.test("a very long queue is counted only up to a limit", () => {
  const agent = agentOf(1);
  const inputs = Array.from({ length: blockedLimits.counted + 5 }, (_, at) => `a.${at}`);
  fail(agent, run(agent, ...inputs)[0]);
  assertObjectMatch(blockedIn(agent)[0], { waiting: blockedLimits.counted, isLowerBound: true });
});
