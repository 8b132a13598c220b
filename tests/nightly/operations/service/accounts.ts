// Each effect leaves a mark in its account, and adds the code's version to `units`. So a lost or repeated effect shows
// in the marks, and a lost or repeated upgrade in the units. Each mark is a row too. A payment uses each kind of pending work.

import { defineAgent } from "ovid";
import { z } from "zod";
import type { Release } from "./release.ts";

declare const release: Release;

const account = z.string();
const mark = z.string();
const book = z.object({ marks: z.array(mark).default([]), units: z.number().default(0) });
const entry = z.object({ mark, units: z.number() });
const durable = book.extend({ ballast: z.string().default("") });

interface Books {
  readonly rows: { readonly entries: { add(row: z.infer<typeof entry>): number } };
  update(fields: z.infer<typeof book>): void;
}

function addMark(
  { marks, units }: { marks: readonly string[]; units: number },
  ctx: Books,
  mark: string,
): void {
  ctx.rows.entries.add({ mark, units: release.version });
  ctx.update({ marks: [...marks, mark], units: units + release.version });
}

/** A step for each version, which converts the units of a state or a row. */
const stepsFor = <T extends { units: number }>(schema: z.ZodType<T>) =>
  Object.fromEntries(
    Array.from({ length: release.version - 1 }, (_, at) => [at + 2, (old: unknown) => {
      const value = schema.parse(old);
      return { ...value, units: value.units / (at + 1) * (at + 2) };
    }]),
  );

export default defineAgent({
  type: "account",
  version: release.version,
  keyedBy: "account",
  unknownFields: "drop",
  protocol: {
    credit: z.object({ account, mark, ballast: z.string().optional() }),
    pay: z.object({ account, mark, to: account }),
    count: z.object({ mark }),
    loseRow: z.object({ account }),
    done: z.object({ receipt: z.int() }),
    get: z.object({ account }),
    book: book.extend({ rows: z.array(z.object({ id: z.int(), row: entry })) }),
  },
  requests: { credit: "done", pay: "done", loseRow: "done" },
  queries: { get: "book" },
  fromClients: ["credit", "pay", "loseRow", "get", "rows.entries"],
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
  upgrade: stepsFor(durable),
  rows: {
    entries: {
      schema: entry,
      upgrade: stepsFor(entry),
      index: ({ mark, units }) => ({ units, band: mark.length % release.bands }),
    },
  },
  index: ({ marks }) => ({ size: marks.length, band: marks.length % release.bands }),
  sortable: ["size"],
  on: {
    credit({ durable }, { mark, ballast }, ctx) {
      addMark(durable, ctx, mark);
      if (ballast) ctx.update({ ballast });
      ctx.answer({ type: "done", receipt: durable.marks.length });
    },
    pay({ durable }, { mark, to }, ctx) {
      addMark(durable, ctx, `paid:${mark}`);
      ctx.askTo(ctx.self, { type: "credit", account: to, mark: `got:${mark}` }, { durable: true });
      ctx.setAlarm("count", ctx.wallNow + 1000, mark);
      ctx.run("mail", mark);
      ctx.answer({ type: "done", receipt: durable.marks.length });
    },
    // Only a canary sends this.
    loseRow: (_, __, { rows }) => ({ receipt: rows.entries.delete(1) }),
    get({ durable: { marks, units } }, _, ctx) {
      const rows = ctx.rows.entries.list({ limit: 1000 }).map(({ id, row }) => ({
        id: Number(id),
        row,
      }));
      ctx.answer({ type: "book", marks, units, rows });
    },
  },
  onTimer: {
    count: (_, ctx, mark) =>
      void ctx.ask("tally", { type: "count", mark: `${mark}` }, { durable: true }),
  },
  onAnswer: {
    credit: ({ durable }, _, ctx, { mark }) => addMark(durable, ctx, `saw:${mark}`),
    count: ({ durable }, _, ctx, { mark }) => addMark(durable, ctx, `counted:${mark}`),
  },
  onResult: {
    mail: ({ durable }, result, ctx) =>
      addMark(durable, ctx, result.ok ? `mailed:${result.value}` : result.error),
  },
});
