// Each effect leaves a mark in its account, and adds the code's version to `units`. So a lost or repeated effect shows
// in the marks, and a lost or repeated upgrade in the units. A payment uses each kind of pending work.

import { defineAgent } from "ovid";
import { z } from "zod";
import type { Release } from "./release.ts";

declare const release: Release;

const account = z.string();
const mark = z.string();
const book = z.object({ marks: z.array(mark).default([]), units: z.number().default(0) });
const durable = book.extend({ ballast: z.string().default("") });

function marked(
  { marks, units }: { marks: readonly string[]; units: number },
  added: string,
): z.infer<typeof book> {
  return { marks: [...marks, added], units: units + release.version };
}

export default defineAgent({
  type: "account",
  version: release.version,
  keyedBy: "account",
  unknownFields: "drop",
  protocol: {
    credit: z.object({ account, mark, ballast: z.string().optional() }),
    pay: z.object({ account, mark, to: account }),
    count: z.object({ mark }),
    done: z.object({ receipt: z.int() }),
    get: z.object({ account }),
    book,
  },
  requests: { credit: "done", pay: "done" },
  queries: { get: "book" },
  fromClients: ["credit", "pay", "get"],
  asks: { credit: "done", count: "done" },
  routes: ["tally"],
  timers: ["count"],
  activities: {
    mail: {
      input: mark,
      output: mark,
      attempts: Infinity,
      retryMs: 1000,
      retryMsMax: 1000,
      queue: { by: (_, key) => `${key}` },
    },
  },
  durable,
  upgrade: Object.fromEntries(
    Array.from({ length: release.version - 1 }, (_, at) => [at + 2, (old) => {
      const state = durable.parse(old);
      return { ...state, units: state.units / (at + 1) * (at + 2) };
    }]),
  ),
  index: ({ marks }) => ({ size: marks.length, band: marks.length % release.bands }),
  sortable: ["size"],
  on: {
    credit({ durable }, { mark, ballast }, ctx) {
      ctx.update({ ...marked(durable, mark), ...ballast && { ballast } });
      ctx.answer({ type: "done", receipt: durable.marks.length });
    },
    pay({ durable }, { mark, to }, ctx) {
      ctx.update(marked(durable, `paid:${mark}`));
      ctx.askTo(ctx.self, { type: "credit", account: to, mark: `got:${mark}` }, { durable: true });
      ctx.setAlarm("count", ctx.wallNow + 1000, mark);
      ctx.run("mail", mark);
      ctx.answer({ type: "done", receipt: durable.marks.length });
    },
    get: ({ durable: { marks, units } }, _, ctx) => ctx.answer({ type: "book", marks, units }),
  },
  onTimer: {
    count: (_, ctx, mark) =>
      void ctx.ask("tally", { type: "count", mark: `${mark}` }, { durable: true }),
  },
  onAnswer: {
    credit: ({ durable }, _, ctx, { mark }) => ctx.update(marked(durable, `saw:${mark}`)),
    count: ({ durable }, _, ctx, { mark }) => ctx.update(marked(durable, `counted:${mark}`)),
  },
  onResult: {
    mail: ({ durable }, result, ctx) =>
      ctx.update(marked(durable, result.ok ? `mailed:${result.value}` : result.error)),
  },
});
