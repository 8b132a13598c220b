import { assert, assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig, type RigOptions } from "../../sim/rig/rig.ts";
import type { AskOptions } from "../contract/agent.ts";
import { questionsMax } from "./ask.ts";
import { type AgentDefinition, defineAgent } from "./define.ts";

const id = z.int();
const protocol = {
  go: z.object({ n: z.int(), id: id.optional() }),
  went: z.object({ answers: z.array(z.int()) }),
  square: z.object({ id, n: z.int() }),
  squared: z.object({ id, n: z.int() }),
  other: z.object({ id }),
};

/** Asks its route for the square of what it is sent, and passes the answers on. */
function asker(options?: AskOptions): AgentDefinition {
  return defineAgent({
    type: "asker",
    protocol,
    routes: ["servers"],
    asks: { square: "squared" },
    on: {
      go(_state, { n, id }, ctx) {
        ctx.ask("servers", { type: "square", n, ...id === undefined ? {} : { id } }, options);
      },
    },
    onAnswer: {
      square(_state, answers, ctx) {
        ctx.reply({ type: "went", answers: answers.map(({ n }) => n) });
      },
    },
    onFailure: {
      square: (_state, _question, ctx, why) => ctx.reply({ type: "went", answers: [Number(why)] }),
    },
    onTimeout: {
      square: (_state, { n }, ctx) => ctx.reply({ type: "went", answers: [-n] }),
    },
  });
}

const servers: RigOptions = { routes: { servers: ["s1", "s2", "s3"] }, peers: ["ann"] };

function begin(options?: AskOptions, around = servers) {
  const agent = rig(asker(options), around);
  agent.deliver("ann", { type: "go", n: 3 });
  const [first] = agent.sent;
  return { agent, id: Number(first?.message["id"]) };
}

Deno.test("ctx.ask() sends a question to all agents behind a route, and the first answer ends it", () => {
  const { agent, id } = begin();
  const question = { type: "square", n: 3, id };
  assertEquals(agent.take().sent, ["s1", "s2", "s3"].map((to) => ({ to, message: question })));
  agent.deliver("s2", { type: "squared", id, n: 9 });
  assertEquals(agent.take().sent, [{ to: "ann", message: { type: "went", answers: [9] } }]);
  assertEquals(agent.nextTimerMs, undefined);
});

Deno.test("ctx.ask() repeats a question, ever more rarely, until it is answered", () => {
  const { agent, id } = begin({ retryMs: 10 });
  const waits: number[] = [];
  for (let i = 0; i < 8; i++) {
    const ms = agent.nextTimerMs ?? NaN;
    agent.take();
    agent.advance(ms);
    assertEquals(agent.sent.map(({ message }) => message["id"]), [id, id, id]);
    waits.push(ms);
  }
  const most = [10, 20, 40, 80, 160, 160, 160, 160];
  assert(waits.every((ms, i) => ms >= (most[i] ?? 0) && ms < 1.5 * (most[i] ?? 0)), `${waits}`);
});

Deno.test("a question fails once too few agents are left to answer it", () => {
  const { agent, id } = begin({ answers: 2, retryMs: 10 });
  const fail = (from: string, why: string) =>
    agent.deliver(from, { type: "ovid.failed", asked: id, why });
  for (const from of ["ann", "s1", "s1"]) fail(from, "1");
  agent.take();
  agent.advance(15);
  assertEquals(agent.take().sent.map(({ to }) => to), ["s2", "s3"]);
  fail("s3", "3");
  assertEquals(agent.take().sent, [{ to: "ann", message: { type: "went", answers: [3] } }]);
  assertEquals(agent.nextTimerMs, undefined);
});

Deno.test("a question needs as many answers as it asks for, each from another agent", () => {
  const { agent, id } = begin({ answers: 2, retryMs: 10 });
  agent.deliver("s1", { type: "squared", id, n: 1 });
  agent.deliver("s1", { type: "squared", id, n: 2 });
  agent.take();
  agent.advance(15);
  assertEquals(agent.take().sent.map(({ to }) => to), ["s2", "s3"], "s1 is not asked again");
  agent.deliver("s3", { type: "squared", id, n: 3 });
  assertEquals(agent.sent, [{ to: "ann", message: { type: "went", answers: [2, 3] } }]);
});

Deno.test("a question times out once, and is sent only once if retryMs says so", () => {
  const { agent, id } = begin({ timeoutMs: 50, retryMs: Infinity });
  agent.take();
  agent.advance(49);
  assertEquals(agent.sent, []);
  agent.advance(1000);
  assertEquals(agent.take().sent, [{ to: "ann", message: { type: "went", answers: [-3] } }]);
  agent.deliver("s1", { type: "squared", id, n: 9 });
  assertEquals(agent.sent, [], "the answer is late");
});

Deno.test("an answer counts only from an agent that was asked, of the right type and number", () => {
  const { agent, id } = begin();
  agent.take();
  agent.deliver("ann", { type: "squared", id, n: 9 });
  agent.deliver("s1", { type: "squared", id: id + 1, n: 9 });
  assertThrows(() => agent.deliver("s1", { type: "other", id }), TypeError, "other");
  assertThrows(() => agent.deliver("s1", { type: "squared", id }), TypeError, "n:");
  assertEquals(agent.sent, []);
  agent.deliver("s1", { type: "squared", id, n: 9 });
  agent.deliver("s1", { type: "squared", id, n: 9 });
  assertEquals(agent.sent.length, 1);
});

Deno.test("a message that answers no question goes to its own handler, if there is one", () => {
  const seen: number[] = [];
  const agent = rig(
    defineAgent({
      type: "both",
      protocol,
      asks: { square: "squared" },
      on: {
        squared: (_state, { n }) => void seen.push(n),
        go: (_state, { n }, ctx) => void ctx.askTo(ctx.from, { type: "square", id: 7, n }),
      },
      onAnswer: { square: (_state, [{ n }]) => void seen.push(-n) },
    }),
    { peers: ["ann"] },
  );
  agent.deliver("ann", { type: "go", n: 1 });
  for (const n of [1, 2]) agent.deliver("ann", { type: "squared", id: 7, n });
  assertEquals(seen, [-1, 2]);
});

Deno.test("ctx.answer() has the number of the question, also after asking somebody else", () => {
  const agent = rig(
    defineAgent({
      type: "middle",
      protocol,
      routes: ["servers"],
      asks: { square: "squared" },
      on: {
        square: (_state, { n }, ctx) =>
          void ctx.ask("servers", { type: "square", n }, { timeoutMs: 9 }),
        go: (_state, _message, ctx) => ctx.answer({ type: "squared", n: 0 }),
      },
      onAnswer: { square: (_state, [{ n }], ctx) => ctx.answer({ type: "squared", n }) },
      onTimeout: { square: (_state, _question, ctx) => ctx.answer({ type: "squared", n: -1 }) },
    }),
    servers,
  );
  for (const id of [7, 8]) agent.deliver("ann", { type: "square", id, n: 3 });
  const [first] = agent.take().sent;
  agent.deliver("s1", { type: "squared", id: Number(first?.message["id"]), n: 9 });
  agent.advance(9);
  assertEquals(agent.take().sent, [
    { to: "ann", message: { type: "squared", n: 9, id: 7 } },
    { to: "ann", message: { type: "squared", n: -1, id: 8 } },
  ]);
  assertThrows(() => agent.deliver("ann", { type: "go", n: 1 }), TypeError, "has no id");
});

Deno.test("no question survives a crash, and later ones have other numbers", () => {
  const { agent, id } = begin();
  agent.restart();
  assertEquals(agent.nextTimerMs, undefined);
  agent.take();
  agent.deliver("s1", { type: "squared", id, n: 9 });
  assertEquals(agent.sent, []);
  agent.deliver("ann", { type: "go", n: 3 });
  assertNotEquals(agent.sent[0]?.message["id"], id);
});

Deno.test("a question that is asked again under its number replaces the first", () => {
  const agent = rig(asker({ retryMs: 10 }), servers);
  for (const n of [3, 4]) agent.deliver("ann", { type: "go", n, id: 1 });
  agent.take();
  agent.advance(15);
  assertEquals(agent.take().sent.map(({ message }) => message["n"]), [4, 4, 4]);
  agent.deliver("s1", { type: "squared", id: 1, n: 16 });
  assertEquals(agent.take().sent.length, 1);
  assertEquals(agent.nextTimerMs, undefined);
});

Deno.test("beyond the limit of open questions, further ones are not sent and time out at once", () => {
  const agent = rig(asker(), servers);
  for (let n = 0; n < questionsMax; n++) agent.deliver("ann", { type: "go", n });
  agent.take();
  agent.deliver("ann", { type: "go", n: 5 });
  assertEquals(agent.sent, []);
  agent.advance(0);
  assertEquals(agent.take().sent, [{ to: "ann", message: { type: "went", answers: [-5] } }]);
});

Deno.test("a question that its definition does not declare is refused", () => {
  const careless = { ...asker(), asks: {} };
  assertThrows(
    () => rig(careless, servers).deliver("ann", { type: "go", n: 1 }),
    TypeError,
    `Cannot ask "square"`,
  );
});

Deno.test("a route without agents is noted, and the question times out", () => {
  const { agent } = begin({ timeoutMs: 10 }, { peers: ["ann"] });
  assertEquals(agent.notes[0]?.event, "mail.unrouted");
  agent.advance(10);
  assertEquals(agent.sent, [{ to: "ann", message: { type: "went", answers: [-3] } }]);
});
