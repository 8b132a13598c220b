// Which questions of an agent that is not strict survive a crash.

import { assertEquals, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../../sim/rig/rig.ts";
import { defineAgent } from "../../definitions/define.ts";

const protocol = {
  go: z.object({ by: z.string() }),
  count: z.object({ id: z.string().optional() }),
  first: z.object({}),
  total: z.object({}),
};

const count = { type: "count" };

/** A job without requests, which asks from the handler that `by` names, and then crashes. */
function crashedAfter(by: string, ask = (ctx) => ctx.ask("one", count)) {
  const job = rig(
    defineAgent({
      type: "job",
      protocol,
      routes: ["one", "two", "none"],
      asks: { count: "total", first: "total" },
      timers: ["night"],
      activities: { fetch: { input: z.null(), output: z.null() } },
      durable: z.object({ totals: z.int().default(0) }),
      on: {
        go(_state, { by }, ctx) {
          if (by === "alarm") ctx.setAlarm("night", ctx.wallNow + 10);
          else if (by === "timer") ctx.setTimer("night", 10);
          else if (by === "result") ctx.run("fetch", null);
          else if (by === "message") ask(ctx);
          else ctx.ask("one", { type: "first" }, { durable: by === "durable answer" });
        },
      },
      onTimer: { night: (_state, ctx) => void ask(ctx) },
      onResult: { fetch: (_state, _result, ctx) => void ask(ctx) },
      onAnswer: {
        first: (_state, _answers, ctx) => void ask(ctx),
        count: ({ durable }, _answers, ctx) => ctx.update({ totals: durable.totals + 1 }),
      },
    }),
    { peers: ["ann"], routes: { one: ["bob"], two: ["bob", "cat"], none: [] } },
  );
  job.deliver("ann", { type: "go", by });
  if (by === "result") job.finish("fetch", null);
  if (by.endsWith("answer")) job.answer(job.sent[0], { type: "total" });
  job.advance(10);
  job.take();
  job.restart();
  job.advance(1000);
  return job;
}

for (const by of ["alarm", "result", "durable answer"]) {
  Deno.test(`a question from the handler of any ${by} survives a crash`, () => {
    const job = crashedAfter(by);
    job.answer(job.sent[0], { type: "total" });
    assertEquals(job.state.durable, { totals: 1 });
    assertEquals(crashedAfter(by, (ctx) => ctx.askTo("bob", count)).sent[0]?.message.type, "count");
  });
}

Deno.test("a question from any other handler is plain", () => {
  for (const by of ["message", "timer", "plain answer"]) assertEquals(crashedAfter(by).sent, []);
});

Deno.test("an alarm's question is plain if it says so, or cannot be durable", () => {
  const asks = [
    (ctx) => ctx.ask("one", count, { durable: false }),
    (ctx) => ctx.ask("two", count),
    (ctx) => ctx.ask("two", count, { answers: 2 }),
    (ctx) => ctx.ask("none", count),
    (ctx) => ctx.ask("one", { ...count, id: "own" }),
  ];
  for (const ask of asks) assertEquals(crashedAfter("alarm", ask).sent, [], String(ask));
});

Deno.test("an alarm's question that would never be repeated is refused, unless it is plain", () => {
  const once = (options) => (ctx) => ctx.ask("one", count, { retryMs: Infinity, ...options });
  assertThrows(() => crashedAfter("alarm", once({})), Error, "or pass durable: false");
  assertEquals(crashedAfter("alarm", once({ durable: false })).sent, []);
});
