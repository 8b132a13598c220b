import { assertEquals, assertThrows } from "@std/assert";
import type { Json } from "../../../core/data/data.ts";
import { lengths } from "../../../core/data/lengths.ts";
import type { Rig } from "../../../sim/rig/rig.ts";
import { executorOf } from "./executor.ts";
import {
  act,
  add,
  answer,
  append,
  back,
  boxes,
  confirm,
  executor,
  follow,
  get,
  hand,
  innerAgentOf,
  lead,
  looked,
  mail,
  proxy,
  setJournal,
  till,
  told,
} from "../../../tests/rigs/executor.ts";

Deno.test("an executor says what it needs until it runs the agent", () => {
  const agent = executor();
  const { status } = executorOf(till, { agents: new Map() } as never, new Map());
  const needs = () => status?.(agent.state, { now: agent.now })["ovid.awaits"];
  assertEquals(needs(), undefined);
  agent.take();
  lead(agent);
  assertEquals(needs(), "to begin its term");
  const id = Number(agent.take().sent[0]?.message["id"]);
  answer(agent, id, 4);
  assertEquals(needs(), "to copy its state");
  looked(agent, id + 1, setJournal(agent, 4, { total: 1 }));
  assertEquals(needs(), undefined);
});

Deno.test("an executor runs the agent once its replica leads and has executed the beginning of its term", () => {
  const agent = executor();
  assertEquals(told(agent), [follow, 'c1 #1 {"kind":"confirm"}']);
  answer(agent, 1, 3);
  agent.deliver("till/r2of3", { type: "leading", leads: true });
  agent.deliver("till/r1of3", { type: "leading", leads: false });
  assertEquals(told(agent), []);
  lead(agent);
  lead(agent);
  assertEquals(told(agent), ['c1 #2 {"kind":"take","attrs":{}}']);
  answer(agent, 1, 3);
  assertEquals(told(agent), []);
  answer(agent, 2, 4);
  const look = (id: number) =>
    `r1 look {"id":${id},"operation":{"kind":"copy","term":4,"slice":0}}`;
  assertEquals(told(agent), [look(3)]);
  agent.advance(39);
  assertEquals(told(agent), []);
  agent.advance(1);
  assertEquals(told(agent), [look(4)]);
  looked(agent, 3, { term: 4 });
  looked(agent, 4, { term: 3 });
  agent.advance(4);
  assertEquals(told(agent), []);
  agent.advance(1);
  assertEquals(told(agent), [look(5)]);
  looked(agent, 5, { term: 4 });
  assertEquals(told(agent), [1, 2, 3, 4].map((port) => `at/${port} acting {"term":4}`));
  looked(agent, 5, { term: 4 });
  assertEquals(told(agent), [], "a copy of the answer");
});

const large = { total: 7, list: Array.from({ length: 3000 }, (_, index) => index) };

/** Makes an idle executor begin term 4, and the copy of a large state. */
function beginCopy(agent: Rig): void {
  agent.take();
  lead(agent);
  const id = Number(agent.take().sent[0]?.message["id"]);
  answer(agent, id, 4);
  agent.take();
  looked(agent, id + 1, setJournal(agent, 4, large));
}

Deno.test("an executor copies a large state one slice a step, says so, and then wants its replica to lead", () => {
  const agent = executor();
  beginCopy(agent);
  const others = ["at/1", "at/2", "at/3", "at/4", "2", "3"];
  assertEquals(told(agent), others.map((other) => `${other} busy {"term":4}`));
  agent.advance(0);
  assertEquals(told(agent), ["r1 lead {}", ...others.map((other) => `${other} acting {"term":4}`)]);
  assertEquals(innerAgentOf(agent)?.state, { durable: large });
  mail(agent, add(1));
  assertEquals(large.total, 7, "the replica's state is as it was");
});

Deno.test("an executor asks again if its replica has restarted since its answer", () => {
  const agent = executor();
  lead(agent);
  answer(agent, 2, 4);
  agent.take();
  setJournal(agent, 3, { total: 1 });
  looked(agent, 3, { term: 4, version: 1 });
  assertEquals(told(agent), []);
  agent.advance(5);
  looked(agent, 4, setJournal(agent, 4, { total: 2 }));
  assertEquals(innerAgentOf(agent)?.state, { durable: { total: 2 } });
});

Deno.test("an executor drops its half of a copy when another one has begun a term", () => {
  const agent = executor();
  beginCopy(agent);
  setJournal(agent, 5, large);
  agent.advance(0);
  act(agent, 6, 9);
  assertEquals(innerAgentOf(agent)?.state, { durable: { total: 9 } });
});

Deno.test("an executor does not take over within a second after another one of its agent was busy", () => {
  const agent = executor();
  const takesAfter = (from: string, ms: number) => {
    agent.deliver(from, { type: "ovid.busy", term: 4 });
    agent.advance(ms);
    lead(agent);
    return told(agent).some((each) => each.includes("take"));
  };
  assertEquals(takesAfter("till/2", 999), false);
  assertEquals(takesAfter("clock/2", 1), true);
});

Deno.test("an executor that waits for a busy one goes on when the wait ends, or when that one acts", () => {
  const agent = executor();
  agent.advance(500);
  agent.deliver("till/2", { type: "ovid.busy", term: 4 });
  lead(agent);
  agent.take();
  agent.advance(999);
  assertEquals(told(agent), []);
  agent.advance(1);
  assertEquals(told(agent), [follow]);
  agent.deliver("till/2", { type: "ovid.busy", term: 4 });
  agent.deliver("till/2", { type: "ovid.acting", term: 4 });
  lead(agent);
  assertEquals(told(agent), ['c1 #2 {"kind":"take","attrs":{}}']);
});

Deno.test("an executor pauses with the agent's prepare, and gives up if a later executor is busy meanwhile", () => {
  // Code without types may yield values.
  const prepare = () => Array.from({ length: 100 }, () => 1 as never);
  for (const term of [3, 5]) {
    const agent = executor({}, { ...till, prepare });
    act(agent, 4, 7);
    assertEquals(innerAgentOf(agent), undefined);
    agent.deliver("till/2", { type: "ovid.busy", term });
    for (let ms = 0; ms < 30; ms++) agent.advance(1);
    assertEquals(innerAgentOf(agent)?.term, term < 4 ? 4 : undefined);
  }
});

Deno.test("an executor follows its replica again if it cannot run the agent", () => {
  const agent = executor();
  const follows = (ms: number) => {
    agent.take();
    agent.advance(ms - 1);
    assertEquals(told(agent), []);
    agent.advance(1);
    assertEquals(told(agent), [follow]);
  };
  follows(1000);
  lead(agent);
  answer(agent, 2);
  follows(40);
  lead(agent);
  answer(agent, 4, 5);
  looked(agent, 5, { term: 6 });
  follows(40);
  lead(agent);
  answer(agent, 7, 7);
  for (let read = 0; read < 100; read++) {
    looked(agent, 8 + read, { term: 6 });
    agent.take();
    agent.advance(5);
    assertEquals(told(agent).length, 1);
  }
  looked(agent, 108, { term: 6 });
  follows(40);
});

Deno.test("an executor hands out what the agent sends once the group has committed what it follows from", () => {
  const agent = executor();
  const id = act(agent, 4, 10);
  mail(agent, add(1));
  assertEquals(told(agent), [append(id + 1, 1)]);
  mail(agent, add(2));
  mail(agent, get);
  mail(agent, add(3));
  answer(agent, id, 4);
  assertEquals(told(agent), []);
  assertEquals(innerAgentOf(agent)?.isCommitted, false);
  answer(agent, id + 1, 4);
  assertEquals(told(agent), [hand(4, "ann", 11), append(id + 2, 2, 3)]);
  assertEquals(innerAgentOf(agent)?.isCommitted, false);
  answer(agent, id + 2, 4);
  assertEquals(told(agent), [13, 13, 16].map((total) => hand(4, "ann", total)));
  const { term, state, isCommitted } = innerAgentOf(agent) ?? {};
  assertEquals([term, state, isCommitted], [4, { durable: { total: 16 } }, true]);
  // Another executor may run the agent by now, so that even an answer without records has to wait.
  mail(agent, get);
  assertEquals(told(agent), [confirm(id + 3)]);
  answer(agent, id + 3, 4);
  assertEquals(told(agent), [hand(4, "ann", 16)]);
});

Deno.test("an executor asks the group for as much at once as one operation can hold", () => {
  const agent = executor();
  let id = act(agent);
  const half = lengths.operation / 2;
  const sizes = [1, half * 0.4, half * 0.4, half * 0.4, half * 1.2, half * 0.4];
  for (const size of sizes) mail(agent, add(1, "x".repeat(size)));
  const counts: number[] = [];
  for (;;) {
    const asked = agent.take().sent.findLast(({ message }) => message.type === "invoke");
    if (asked === undefined) break;
    counts.push(Reflect.get(Object(asked.message["command"]), "operation").records.length);
    answer(agent, ++id, 4);
  }
  assertEquals(counts, [1, 2, 1, 1, 1]);
});

Deno.test("an executor answers through the proxy of the receiver's box, or the one that a client came through", () => {
  const agent = executor();
  let id = act(agent);
  const answered = (from: string, port: number) => {
    mail(agent, get, from, port);
    answer(agent, ++id, 4);
    return told(agent).at(-1);
  };
  assertEquals(answered("ann", 2), hand(4, "ann", 0));
  assertEquals(answered("guest", 2), hand(2, "guest", 0));
  assertEquals(answered("guest", 3), hand(3, "guest", 0));
  // An agent on several boxes may run anywhere, and this box has a proxy to it.
  assertEquals(answered("clock", 3), hand(1, "clock", 0));
  mail(agent, { type: "ring", to: "stranger" });
  agent.advance(30);
  answer(agent, ++id, 4);
  assertEquals(told(agent).at(-1), hand(1, "stranger", agent.now));
});

Deno.test("an executor remembers the proxies of the latest 10,000 clients", () => {
  const agent = executor();
  let id = act(agent);
  const pass = (client: number, port: number) =>
    mail(agent, { type: "ring", to: "ann" }, `guest${client}`, port);
  for (let client = 0; client < 10_000; client++) pass(client, 2);
  pass(0, 3);
  pass(10_000, 2);
  const portOf = (client: number) => {
    mail(agent, { type: "ring", to: `guest${client}` });
    agent.take();
    agent.advance(30);
    answer(agent, ++id, 4);
    return agent.take().sent.at(-1)?.to;
  };
  assertEquals([0, 1, 2, 10_000].map(portOf), [3, 1, 2, 2].map(proxy));
});

Deno.test("an executor takes mail from the agent's proxies alone, and returns it unless it runs the agent", () => {
  const agent = executor();
  agent.take();
  mail(agent, add(1));
  assertEquals(told(agent), [back(2, "ann", add(1))]);
  const id = act(agent);
  const message = {
    type: "ovid.mail",
    door: proxy(2),
    from: "ann",
    message: add(1),
    number: 0,
    term: 0,
  };
  agent.deliver("ann", message);
  assertEquals(told(agent), []);
  // The proxy on the same box has the agent's name.
  agent.deliver("till", message);
  assertEquals(told(agent), [append(id + 1, 1)]);
});

Deno.test("a deposed executor returns the mail of which nothing was committed", () => {
  for (const term of [undefined, 5]) {
    const agent = executor();
    const id = act(agent);
    mail(agent, add(1));
    mail(agent, add(2), "guest", 3);
    mail(agent, { type: "ring", to: "ann" });
    agent.advance(30);
    // One more, which rings when it is too late.
    mail(agent, { type: "ring", to: "ann" });
    agent.take();
    answer(agent, id + 1, term);
    // Without an answer, the first addition may have been committed.
    const first = term === undefined ? [] : [back(2, "ann", add(1))];
    assertEquals(told(agent), [...first, back(3, "guest", add(2))]);
    assertEquals(innerAgentOf(agent), undefined);
    agent.advance(40);
    assertEquals(told(agent), [follow]);
    const next = act(agent, 6);
    mail(agent, get);
    answer(agent, id + 1, 6);
    assertEquals(told(agent), [confirm(next + 1)]);
  }
});

Deno.test("an executor learns from a proxy that it was replaced", () => {
  const agent = executor();
  const who = (term: number) => agent.deliver(proxy(4), { type: "ovid.who", door: proxy(4), term });
  agent.take();
  who(0);
  assertEquals(told(agent), []);
  act(agent);
  who(4);
  assertEquals(told(agent), ['at/4 acting {"term":4}']);
  who(5);
  assertEquals([told(agent), innerAgentOf(agent)], [[], undefined]);
  who(0);
  assertEquals(told(agent), []);
});

Deno.test("an executor that was replaced still answers what the group commits, and returns the rest", () => {
  for (const term of [4, 5]) {
    const agent = executor();
    const id = act(agent);
    mail(agent, add(1));
    mail(agent, add(2));
    agent.take();
    agent.deliver(proxy(4), { type: "ovid.who", door: proxy(4), term: 5 });
    assertEquals(told(agent), []);
    answer(agent, id + 1, term);
    const first = term === 4 ? hand(4, "ann", 1) : back(2, "ann", add(1));
    assertEquals(told(agent), [first, back(2, "ann", add(2))]);
    answer(agent, id + 1, term);
    assertEquals(told(agent), []);
  }
});

Deno.test("an executor commits again in a later term though an answer of the group was lost", () => {
  const agent = executor();
  act(agent);
  mail(agent, add(1));
  mail(agent, add(2));
  agent.deliver(proxy(4), { type: "ovid.who", door: proxy(4), term: 5 });
  const id = act(agent, 6);
  mail(agent, get);
  assertEquals(told(agent), [confirm(id + 1)]);
});

Deno.test("an idle executor has its replica lead if a proxy on another box reaches no other", () => {
  const agent = executor();
  const ask = (port: number) =>
    agent.deliver(proxy(port), { type: "ovid.lead", door: proxy(port) });
  agent.take();
  ask(1);
  assertEquals(told(agent), []);
  ask(2);
  assertEquals(told(agent), ["r1 lead {}"]);
  act(agent);
  ask(2);
  assertEquals(told(agent), []);
});

Deno.test("the executor that is preferred has its replica lead every ten seconds while another one does", () => {
  const askedAt = (preferred: boolean) => {
    const agent = executor({}, till, preferred ? boxes.toReversed() : boxes);
    const times: number[] = [];
    while (agent.now < 25_000) {
      agent.take();
      agent.deliver("till/r1of3", { type: "leading", leads: false });
      if (told(agent).includes("r1 lead {}")) times.push(agent.now);
      agent.advance(500);
    }
    return times;
  };
  assertEquals([askedAt(true), askedAt(false)], [[10_000, 20_000], []]);
});

Deno.test("an agent on several boxes has its timers, and the time of day", () => {
  const agent = executor();
  agent.advance(100);
  const id = act(agent);
  agent.suspend(500);
  mail(agent, { type: "ring", to: "ann" });
  agent.advance(29);
  assertEquals(told(agent), []);
  agent.advance(1);
  assertEquals(agent.notes.map(({ event }) => event), ["rings"]);
  assertEquals(told(agent), [confirm(id + 1)]);
  answer(agent, id + 1, 4);
  assertEquals(told(agent), [hand(4, "ann", agent.now + 500)]);
});

Deno.test("an agent on several boxes has other random numbers in each term, and may write to itself", () => {
  const agent = executor();
  const draw = (term: number) => {
    const id = act(agent, term);
    mail(agent, { type: "draw", after: 1500 });
    agent.advance(0);
    answer(agent, id + 1, term);
    const [drawn] = agent.take().sent.slice(-1);
    mail(agent, { type: "draw", after: 0 });
    answer(agent, id + 2, term + 1);
    return Reflect.get(Object(drawn?.message["message"]), "total");
  };
  const [first, second] = [draw(4), draw(6)];
  assertEquals([typeof first, typeof second, first === second], ["number", "number", false]);
});

Deno.test("an executor commits what the agent appends without an answer, and checks its state", () => {
  const agent = executor();
  const id = act(agent);
  mail(agent, { type: "drop", amount: 5 });
  assertEquals(told(agent), [append(id + 1, 5)]);
  answer(agent, id + 1, 4);
  mail(agent, add(-6));
  assertEquals([agent.notes.at(-1)?.detail, innerAgentOf(agent)], [
    { why: "the till owes money" },
    undefined,
  ]);
});

Deno.test("an agent that throws by itself starts again from its records, but not five times in ten seconds", () => {
  const agent = executor();
  for (let fault = 1; fault <= 8; fault++) {
    act(agent);
    mail(agent, { type: "spoil", forGood: false }, "till");
    assertEquals([told(agent), innerAgentOf(agent)], [[], undefined]);
    if (fault === 4) agent.advance(10_000);
  }
  const last = executor();
  for (const [failing, forGood] of [[agent, false], [last, true]] as const) {
    act(failing);
    mail(failing, { type: "spoil", forGood }, "till");
    assertEquals(told(failing), ["r1 stepDown {}"]);
    assertThrows(() => failing.advance(0), Error, "till has failed");
  }
});

Deno.test("the first executor on new boxes fetches the data that the agent has on its old one", () => {
  const agent = executor({ former: "till/old" });
  const text = JSON.stringify({ total: 7 });
  const part = (offset: number, end: number) => (
    { offset, length: text.length, version: 1, text: text.slice(offset, end) }
  );
  const deliver = (fields: Json, from = "till/old") =>
    agent.deliver(from, { type: "ovid.oldPart", ...Object(fields) });
  const adopt = (id: number, fields: Json) =>
    `c1 ${id} ${JSON.stringify({ kind: "adopt", term: 4, ...Object(fields) })}`;
  const id = act(agent);
  agent.advance(999);
  assertEquals(told(agent), []);
  agent.advance(1);
  assertEquals(told(agent), ['old old {"offset":0}']);
  deliver(part(0, 5), "till/2");
  deliver(part(5, 9));
  assertEquals(told(agent), []);
  deliver(part(0, 5));
  assertEquals(told(agent), [adopt(id + 1, part(0, 5))]);
  agent.advance(2000);
  assertEquals(told(agent), []);
  answer(agent, id + 1, 4);
  assertEquals(told(agent), ['old old {"offset":5}']);
  deliver(part(5, 99));
  answer(agent, id + 2, 4);
  assertEquals(told(agent), [
    adopt(id + 2, part(5, 99)),
    `r1 look {"id":${id + 3},"operation":{"kind":"copy","term":4,"slice":0}}`,
  ]);
  looked(agent, id + 3, { ...setJournal(agent, 4, { total: 7 }), adopted: true });
  assertEquals(innerAgentOf(agent)?.state, { durable: { total: 7 } });
});

Deno.test("an executor gives up the old data when another one begins, and then fetches them from the start", () => {
  const part = { offset: 0, length: 11, version: 1, text: '{"tot' };
  for (const term of [undefined, 5]) {
    const agent = executor({ former: "till/old" });
    const id = act(agent);
    agent.deliver("till/old", { type: "ovid.oldPart", ...part });
    answer(agent, id + 1, term);
    agent.take();
    agent.deliver("till/old", { type: "ovid.oldPart", ...part, offset: 5 });
    agent.advance(40);
    assertEquals(told(agent), [follow]);
    lead(agent);
    answer(agent, id + 3, 6);
    agent.take();
    looked(agent, id + 4, { term: 6 });
    assertEquals(told(agent), ['old old {"offset":0}']);
  }
  const other = executor({ former: "till/old" });
  assertThrows(() => act(other, 4, 10), Error, "till has other data");
});

Deno.test("an executor that cannot import its data asks both local replicas to step down", () => {
  const formerReplica = "till/r2of3";
  const agent = executor({ formerReplica });
  agent.take();
  agent.deliver(formerReplica, { type: "leading", leads: true });
  const id = Number(agent.take().sent[0]?.message["id"]);
  answer(agent, id, 4);
  agent.take();
  const result = { term: 4, format: 5, awaits: true };
  agent.deliver(formerReplica, { type: "looked", id: id + 1, result });
  assertEquals(told(agent), ["r2 stepDown {}", "r1 stepDown {}"]);
});
