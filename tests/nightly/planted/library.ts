// A lending library: members, books, and a workflow that chases an overdue loan. It can have one of eight bugs.

import { assert } from "@std/assert";
import { z } from "zod";
import { defineAgent, defineWorkflow } from "../../../mod.ts";
import { defineInvariant, type GridObject } from "../../../sim/mod.ts";

/** Each bug, with the failure that it causes. */
export const libraryBugs = {
  "a changed email keeps its case": /share an email/,
  "a book stays free while its member is asked": /loans are counted/,
  "a renewal leaves the alarm": /overdue too early/,
  "a third renewal is allowed": /renewed too often/,
  "a lost book is released again when it returns": /loans are counted/,
  "a pickup leaves its alarm": /loans are counted/,
  "all loans of a book share one run": /still overdue|has a run with another input/,
  "a book is lost just after its return": /lost without a borrower/,
};

type Bug = keyof typeof libraryBugs | undefined;

const dayMs = 86_400_000;
const loanMs = 14 * dayMs;
const durably = { durable: true } as const;
const done = z.object({ ok: z.boolean() });
const yes = { type: "done", ok: true } as const;
const no = { type: "done", ok: false } as const;
const ofMember = z.object({ member: z.string() });
const ofBook = z.object({ book: z.string() });
const ofLoan = ofBook.extend({ loan: z.int() });

const memberWith = (bug: Bug) =>
  defineAgent({
    type: "member",
    keyedBy: "member",
    protocol: {
      join: ofMember.extend({ email: z.email() }),
      changeEmail: ofMember.extend({ email: z.email() }),
      take: ofMember,
      release: ofMember,
      done,
    },
    requests: { join: "done", changeEmail: "done", take: "done", release: "done" },
    fromClients: ["join", "changeEmail"],
    durable: z.object({ email: z.string().optional(), loans: z.int().default(0) }),
    index: ({ email }) => ({ email }),
    unique: ["email"],
    on: {
      join({ durable }, { email }, ctx) {
        if (durable.email) return ctx.answer(no);
        ctx.update({ email: email.toLowerCase() });
        ctx.answer(yes);
      },
      changeEmail({ durable }, { email }, ctx) {
        if (!durable.email) return ctx.answer(no);
        const keepsCase = bug === "a changed email keeps its case";
        ctx.update({ email: keepsCase ? email : email.toLowerCase() });
        ctx.answer(yes);
      },
      take({ durable }, _, ctx) {
        if (!durable.email || durable.loans >= 2) return ctx.answer(no);
        ctx.update({ loans: durable.loans + 1 });
        ctx.answer(yes);
      },
      release({ durable }, _, ctx) {
        ctx.update({ loans: durable.loans - 1 });
        ctx.answer(yes);
      },
    },
  });

const isOut = (status: string) => status === "lent" || status === "overdue";

const bookWith = (bug: Bug) =>
  defineAgent({
    type: "book",
    keyedBy: "book",
    protocol: {
      add: ofBook,
      borrow: ofBook.extend(ofMember.shape),
      renew: ofBook,
      reserve: ofBook.extend(ofMember.shape),
      giveBack: ofBook,
      discard: ofBook,
      lose: ofLoan,
      take: ofMember,
      release: ofMember,
      start: z.object({ key: z.string(), input: ofLoan }),
      returned: z.object({ key: z.string() }),
      run: z.looseObject({}),
      done,
    },
    requests: {
      add: "done",
      borrow: "done",
      renew: "done",
      reserve: "done",
      giveBack: "done",
      discard: "done",
      lose: "done",
    },
    fromClients: ["add", "borrow", "renew", "reserve", "giveBack", "discard"],
    asks: { take: "done", release: "done", start: "run", returned: "run" },
    routes: ["members", "chases"],
    timers: ["due", "pickup"],
    durable: z.object({
      status: z.enum(["none", "free", "asking", "lent", "overdue", "kept", "lost", "discarded"])
        .default("none"),
      member: z.string().default(""),
      next: z.string().default(""),
      chase: z.string().default(""),
      loan: z.int().default(0),
      renewals: z.int().default(0),
      dueAt: z.number().default(0),
    }),
    on: {
      add({ durable }, _, ctx) {
        if (durable.status !== "none") return ctx.answer(no);
        ctx.update({ status: "free" });
        ctx.answer(yes);
      },
      borrow({ durable: { status, next } }, { member }, ctx) {
        if (status !== "free" && !(status === "kept" && next === member)) return ctx.answer(no);
        if (bug !== "a pickup leaves its alarm") ctx.clearAlarm("pickup");
        const staysFree = bug === "a book stays free while its member is asked";
        ctx.update({ status: staysFree ? "free" : "asking", member, next: "" });
        ctx.ask("members", { type: "take", member }, durably);
      },
      renew({ durable }, _, ctx) {
        const renewalsMax = bug === "a third renewal is allowed" ? 3 : 2;
        if (
          durable.status !== "lent" || durable.next || durable.renewals >= renewalsMax
        ) return ctx.answer(no);
        ctx.update({ renewals: durable.renewals + 1, dueAt: durable.dueAt + loanMs });
        if (bug !== "a renewal leaves the alarm") ctx.setAlarm("due", durable.dueAt);
        ctx.answer(yes);
      },
      reserve({ durable }, { member }, ctx) {
        if (!isOut(durable.status) || durable.next || durable.member === member) {
          return ctx.answer(no);
        }
        ctx.update({ next: member });
        ctx.answer(yes);
      },
      giveBack({ durable: { status, member, next, chase } }, _, ctx) {
        if (!isOut(status) && status !== "lost") return ctx.answer(no);
        if (isOut(status) || bug === "a lost book is released again when it returns") {
          ctx.ask("members", { type: "release", member }, durably);
        }
        if (status === "overdue") ctx.ask("chases", { type: "returned", key: chase }, durably);
        ctx.clearAlarm("due");
        ctx.update({ status: next ? "kept" : "free", member: "" });
        if (next) ctx.setAlarm("pickup", ctx.wallNow + 3 * dayMs);
        ctx.answer(yes);
      },
      discard({ durable }, _, ctx) {
        if (durable.status !== "free") return ctx.answer(no);
        ctx.update({ status: "discarded" });
        ctx.answer(yes);
      },
      lose({ durable }, { loan }, ctx) {
        const isMissing = durable.status === "overdue" ||
          bug === "a book is lost just after its return";
        if (loan !== durable.loan || !isMissing) return ctx.answer(no);
        assert(durable.member, "a book is lost without a borrower");
        ctx.update({ status: "lost" });
        ctx.ask("members", { type: "release", member: durable.member }, durably);
        ctx.answer(yes);
      },
    },
    onAnswer: {
      take({ durable }, [answer], ctx) {
        ctx.answer(answer);
        if (!answer.ok) return ctx.update({ status: "free", member: "" });
        const dueAt = ctx.wallNow + loanMs;
        ctx.update({ status: "lent", loan: durable.loan + 1, renewals: 0, dueAt });
        ctx.setAlarm("due", dueAt);
      },
      release() {},
      start() {},
      returned() {},
    },
    onTimer: {
      due({ durable: { status, loan, dueAt } }, ctx) {
        if (status !== "lent") return;
        assert(ctx.wallNow > dueAt - dayMs, "a book is overdue too early");
        const key = bug === "all loans of a book share one run" ? ctx.key : `${ctx.key}/${loan}`;
        ctx.update({ status: "overdue", chase: key });
        ctx.ask("chases", { type: "start", key, input: { book: ctx.key, loan } }, durably);
      },
      pickup: (_, ctx) => ctx.update({ status: "free", next: "" }),
    },
  });

const chase = defineWorkflow({
  type: "chase",
  input: ofLoan,
  output: z.string(),
  fromClients: ["status"],
  retentionMs: 365 * dayMs,
  protocol: { lose: ofLoan, done },
  asks: { lose: "done" },
  signals: { returned: z.object({}) },
  *run(flow, loan) {
    for (const days of [7, 14]) {
      if (yield* flow.signal("returned", { timeoutMs: days * dayMs })) return "returned";
    }
    yield* flow.ask("books", { type: "lose", ...loan });
    return "lost";
  },
});

export function library(bug?: Bug): GridObject {
  const member = memberWith(bug);
  const book = bookWith(bug);
  const invariant = defineInvariant({
    doc: "Emails are unique, and each loan is counted once and ends",
    always(view) {
      const emails = [...view.entities(member).values()].flatMap(({ email }) =>
        email?.toLowerCase() ?? []
      );
      assert(new Set(emails).size === emails.length, "two members share an email");
      for (const [key, { renewals }] of view.entities(book)) {
        assert(renewals <= 2, `${key} is renewed too often`);
      }
    },
    eventually(view) {
      const books = [...view.entities(book)];
      for (const [key, { loans }] of view.entities(member)) {
        const own = books.filter(([, each]) => each.member === key && isOut(each.status));
        if (own.length !== loans) {
          return `${key} has ${own.length} books, but ${loans} loans are counted`;
        }
      }
      const overdue = books.find(([, { status }]) => status === "overdue");
      return overdue === undefined || `${overdue[0]} is still overdue`;
    },
  });
  const box = "127.0.0.1:5001";
  return {
    agents: {
      members: { type: member, box },
      books: { type: book, box, routes: { members: ["members"], chases: ["chases"] } },
      chases: { type: chase, box, routes: { books: ["books"] } },
    },
    simulation: { invariants: [invariant] },
  };
}
