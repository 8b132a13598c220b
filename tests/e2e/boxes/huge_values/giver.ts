// Hands one of values.ts to Ovid, in the place that a request names.

import { defineAgent } from "ovid";
import { z } from "zod";
import { values } from "./values.ts";

const key = z.string();
const activity = { input: z.any(), output: z.any(), attempts: 1 };
const give = z.object({ key, place: z.string(), name: z.string() });

const places = {
  answer: (ctx, value) => ctx.answer({ type: "done", value }),
  update: (ctx, value) => ctx.update({ value }),
  record: (ctx, value) => ctx.append({ value }),
  input: (ctx, value) => ctx.run("take", value),
  question: (ctx, value) => ctx.askTo("peer", { type: "take", key: "k", value }),
  message: (ctx, value) => ctx.sendTo("peer", { type: "take", key: "k", value }),
  event: (ctx, value) => ctx.publish({ type: "done", value }),
  note: (ctx, value) => ctx.note("seen", value),
  noteName: (ctx, text) => ctx.note(text),
  alarmKey: (ctx, text) => ctx.setAlarm("wake", ctx.wallNow + 1000, text),
  timerKey: (ctx, text) => ctx.setTimer("wake", 1000, text),
  entityKey: (ctx, text) => ctx.askTo("peer", { type: "take", key: text }),
  indexed: (ctx, _text, name) => ctx.update({ indexed: name }),
  thrown(_ctx, value) {
    throw value;
  },
  error(_ctx, text) {
    throw new Error(text);
  },
};

export default defineAgent({
  type: "giver",
  keyedBy: "key",
  strict: false,
  protocol: {
    give,
    look: give,
    take: z.object({ key, value: z.any().optional() }),
    done: z.object({ value: z.any().optional() }),
  },
  requests: { give: "done", take: "done" },
  queries: { look: "done" },
  asks: { take: "done" },
  timers: ["wake"],
  activities: {
    take: activity,
    give: activity,
    raise: activity,
    raiseValue: activity,
    emit: activity,
  },
  durable: z.object({ value: z.any().optional(), indexed: z.string().optional() }),
  record: z.object({ value: z.any() }),
  apply: (durable, { value }) => void (durable.value = value),
  index: ({ indexed }) => ({ text: indexed === undefined ? "" : values[indexed]() }),
  on: {
    give(_state, { place, name }, ctx) {
      if (!(place in places)) return void ctx.run(place, name);
      places[place](ctx, values[name](), name);
      ctx.answer({ type: "done" });
    },
    look: (_state, { name }, ctx) => places.answer(ctx, values[name]()),
    take: (_state, _message, ctx) => ctx.answer({ type: "done" }),
  },
  onResult: { give: report, raise: report, raiseValue: report, emit: report },
  onTimer: { wake() {} },
});

function report(_state, result, ctx) {
  ctx.answer({ type: "done", value: result.error });
}
