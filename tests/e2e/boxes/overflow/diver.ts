// Calls a method of `ctx` a given number of frames short of the stack's limit.

import { defineAgent } from "ovid";
import { z } from "zod";

const key = z.string();
const later = (ctx) => ctx.wallNow + 3_600_000;
const ping = { type: "ping", key: "other" };

/** Each function prepares a call, and returns it. */
export const calls = {
  update: (ctx) => () => ctx.update({ lines: ["updated"] }),
  append: (ctx) => () => ctx.append("appended"),
  delete: (ctx) => () => ctx.delete(),
  run: (ctx) => () => ctx.run("wait", null),
  cancel(ctx) {
    const run = ctx.run("wait", null);
    return () => ctx.cancel(run);
  },
  setAlarm: (ctx) => () => ctx.setAlarm("wake", later(ctx), "new"),
  clearAlarm: (ctx) => () => ctx.clearAlarm("wake"),
  setTimer: (ctx) => () => ctx.setTimer("wake", 3_600_000),
  clearTimer(ctx) {
    ctx.setTimer("wake", 3_600_000);
    return () => ctx.clearTimer("wake");
  },
  ask: (ctx) => () => ctx.ask("self", ping, { durable: false }),
  askTo: (ctx) => () => ctx.askTo(ctx.self, ping, { durable: true }),
  send: (ctx) => () => ctx.send("self", ping),
  sendTo: (ctx) => () => ctx.sendTo(ctx.self, ping),
  answer: (ctx) => () => ctx.answer({ type: "done" }),
  reply: (ctx) => () => ctx.reply({ type: "done" }),
  publish: (ctx) => () => ctx.publish({ type: "done" }),
  note: (ctx) => () => ctx.note("seen", [1]),
  random: (ctx) => () => ctx.random(),
  targets: (ctx) => () => ctx.targets("self"),
};

/** Returns whether the call has thrown, and what. */
function callNearLimit(call: () => void, margin: number): { error: unknown } | undefined {
  const outcome = { hasThrown: false, error: undefined };
  const descend = (): number => {
    let height = 0;
    try {
      height = descend() + 1;
    } catch {
      // This is the deepest frame.
    }
    if (height !== margin) return height;
    try {
      call();
    } catch (error) {
      outcome.hasThrown = true;
      outcome.error = error;
    }
    return height;
  };
  descend();
  return outcome.hasThrown ? outcome : undefined;
}

export default defineAgent({
  type: "diver",
  keyedBy: "key",
  strict: false,
  protocol: {
    dive: z.object({ key, method: z.string(), margin: z.int(), catches: z.boolean() }),
    ping: z.object({ key }),
    read: z.object({ key }),
    done: z.object({ steps: z.int().optional(), hasThrown: z.boolean().optional() }),
  },
  requests: { dive: "done", ping: "done" },
  queries: { read: "done" },
  asks: { ping: "done" },
  routes: ["self"],
  timers: ["wake"],
  activities: { wait: { input: z.null(), output: z.null(), timeoutMs: 3_600_000 } },
  durable: z.object({ steps: z.int().default(0), lines: z.array(z.string()).default([]) }),
  record: z.string(),
  apply: (durable, line) => void durable.lines.push(line),
  on: {
    dive({ durable }, { method, margin, catches }, ctx) {
      ctx.update({ steps: durable.steps + 1 });
      ctx.setAlarm("wake", later(ctx));
      const thrown = callNearLimit(calls[method](ctx), margin);
      if (thrown !== undefined && !catches) throw thrown.error;
      ctx.answer({ type: "done", hasThrown: thrown !== undefined });
    },
    ping: (_state, _message, ctx) => ctx.answer({ type: "done" }),
    read: ({ durable }, _message, ctx) => ctx.answer({ type: "done", steps: durable.steps }),
    done() {},
  },
  onAnswer: { ping() {} },
  onResult: { wait() {} },
  onTimer: { wake() {} },
});
