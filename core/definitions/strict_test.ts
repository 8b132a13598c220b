import { assertEquals, assertMatch, assertThrows } from "@std/assert";
import { z } from "zod";
import { rig } from "../../sim/rig/rig.ts";
import { defineAgent } from "./define.ts";

const parts = {
  type: "door",
  protocol: { knock: z.object({ waits: z.boolean() }), ok: z.object({}) },
  on: {},
};

const withKnock = (knock, options = {}) =>
  defineAgent({ ...parts, requests: { knock: "ok" }, on: { knock }, ...options });

Deno.test("a service refuses a handler that is neither a request nor a query", () => {
  const define = (strict) => withKnock(undefined, { strict, on: { knock() {}, ok() {} } });
  const error = assertThrows(() => define(undefined), TypeError, "on.ok is neither a request");
  assertMatch(error.message, /Add it to requests or queries.*or set strict: false$/);
  assertThrows(() => define("yes"), TypeError, 'strict is "yes", expected true or false');
  assertEquals(define(false).strict, false);
});

Deno.test("a service refuses a handler that sends or sets a timer, even in a rare branch", () => {
  function knock(_state, { waits }, context) {
    if (waits && context) context.send("porter", { type: "ok" });
    context.answer({ type: "ok" });
  }
  const error = assertThrows(() => withKnock(knock), TypeError, "on.knock calls ctx.send, which");
  assertMatch(error.message, /Use ctx.ask, or set strict: false$/);
  withKnock(knock, { strict: false });
  const others = {
    "start calls ctx.setTimer": { start: (_, ctx) => ctx.setTimer("ring", 1) },
    "onTimer.ring calls ctx.clearTimer": {
      timers: ["ring"],
      onTimer: { ring: (_, ctx) => ctx.clearTimer("ring") },
    },
    "onAnswer.knock calls ctx.reply": {
      asks: { knock: "ok" },
      onAnswer: { knock: (_, [answer], ctx) => ctx.reply(answer) },
    },
  };
  for (const [words, options] of Object.entries(others)) {
    assertThrows(() => withKnock(() => {}, options), TypeError, words);
  }
});

Deno.test("a service may call a method of the same name on another object", () => {
  const handlers = [
    (mailer, _, ctx) => mailer.send(ctx.key, "ctx.send()" /* ctx.send() */),
    (state, _, _ctx) => state._ctx.reply(),
    (state, _, c) => state.all.forEach((c) => c.send()) ?? c.key,
    (state, _, c) => state.all.forEach(({ c }, at) => c.send(at)) ?? c.key,
    (state, _, c) => {
      for (const c of state.all) c.send();
      for (const [_, c] of state.all) c.send();
      return c.key;
    },
  ];
  for (const knock of handlers) withKnock(knock);
});

Deno.test("a volatile method throws if a handler of a service calls it in another function", () => {
  for (const method of ["send", "sendTo", "reply", "setTimer", "clearTimer"]) {
    const door = rig(withKnock((_state, _knock, ctx) => ctx[method]()));
    const knock = () => door.request("ann", { type: "knock", waits: false });
    const error = assertThrows(knock, TypeError, `Cannot call ctx.${method} in a strict agent`);
    assertMatch(error.message, /Use ctx\.\w+, or set strict: false$/);
  }
});

Deno.test("a strict agent without keyedBy must answer or keep each request, in a state of any size", () => {
  const door = rig(
    defineAgent({
      ...parts,
      requests: { knock: "ok" },
      record: z.string(),
      durable: () => Array(10_000).fill(""),
      apply: (durable, request) => void durable.push(request),
      on: { knock: (_state, { waits }, ctx) => waits ? ctx.append(ctx.request) : undefined },
    }),
    { peers: ["ann"] },
  );
  assertEquals(door.request("ann", { type: "knock", waits: true }).answer, undefined);
  assertThrows(
    () => door.request("ann", { type: "knock", waits: false }),
    Error,
    "no way to an answer",
  );
});
