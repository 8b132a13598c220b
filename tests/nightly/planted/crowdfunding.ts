// Crowdfunding: wallets, campaigns, and a workflow that pays a funded campaign out. It can have one of eight bugs.

import { assert } from "@std/assert";
import { z } from "zod";
import { defineAgent, defineWorkflow, StepFailedError } from "../../../mod.ts";
import { defineInvariant, type GridObject } from "../../../sim/mod.ts";

/** Each bug, with the failure that it causes. */
export const crowdfundingBugs = {
  "a title is not trimmed": /share a title/,
  "a goal must be exceeded": /missed a goal that it has reached/,
  "a pledge counts after the deadline": /cents are missing|was paid/,
  "a second pledge replaces the first": /cents are missing/,
  "a late pledge extends the deadline but not the alarm": /closes too early/,
  "a failed transfer is not reported": /still funded/,
  "a funded campaign can be called off": /cents are missing/,
  "a refund is not durable": /cents are missing/,
};

type Bug = keyof typeof crowdfundingBugs | undefined;

const minuteMs = 60_000;
const dayMs = 86_400_000;
const durably = { durable: true } as const;
const done = z.object({ ok: z.boolean() });
const yes = { type: "done", ok: true } as const;
const no = { type: "done", ok: false } as const;
const cents = z.int().min(100).max(100_000);
const money = z.object({ backer: z.string(), cents: z.int() });
const debited = money.extend(done.shape);
const ofCampaign = z.object({ campaign: z.string() });
const settle = ofCampaign.extend({ paid: z.int() });

const sum = (all: readonly number[]) => all.reduce((a, b) => a + b, 0);

const wallet = defineAgent({
  type: "wallet",
  keyedBy: "backer",
  protocol: { deposit: money.extend({ cents }), debit: money, refund: money, debited, done },
  requests: { deposit: "done", debit: "debited", refund: "done" },
  fromClients: ["deposit"],
  durable: z.object({ balance: z.int().default(0), spent: z.int().default(0) }),
  on: {
    deposit({ durable }, { cents }, ctx) {
      ctx.update({ balance: durable.balance + cents });
      ctx.answer(yes);
    },
    debit({ durable: { balance, spent } }, { backer, cents }, ctx) {
      const ok = balance >= cents;
      if (ok) ctx.update({ balance: balance - cents, spent: spent + cents });
      ctx.answer({ type: "debited", backer, cents, ok });
    },
    refund({ durable: { balance, spent } }, { cents }, ctx) {
      ctx.update({ balance: balance + cents, spent: spent - cents });
      ctx.answer(yes);
    },
  },
});

function campaignWith(bug: Bug) {
  function refund(pledges: readonly z.infer<typeof money>[], ctx): void {
    for (const pledge of pledges) {
      if (bug === "a refund is not durable") ctx.send("wallets", { type: "refund", ...pledge });
      else ctx.ask("wallets", { type: "refund", ...pledge }, durably);
    }
  }
  return defineAgent({
    type: "campaign",
    keyedBy: "campaign",
    protocol: {
      open: ofCampaign.extend({
        title: z.string().min(1).max(60),
        goal: cents,
        days: z.int().min(1).max(30),
      }),
      pledge: ofCampaign.extend({ backer: z.string(), cents }),
      callOff: ofCampaign,
      settle,
      debit: money,
      refund: money,
      start: z.object({ key: z.string(), input: z.int() }),
      run: z.looseObject({}),
      debited,
      done,
    },
    strict: bug !== "a refund is not durable",
    requests: { open: "done", pledge: "done", callOff: "done", settle: "done" },
    fromClients: ["open", "pledge", "callOff"],
    asks: { debit: "debited", refund: "done", start: "run" },
    routes: ["wallets", "payouts"],
    timers: ["close"],
    durable: z.object({
      status: z.enum(["none", "open", "missed", "funded", "paid", "off"]).default("none"),
      title: z.string().optional(),
      goal: z.int().default(0),
      raised: z.int().default(0),
      paid: z.int().default(0),
      closesAt: z.number().default(0),
      pledges: z.array(money).default([]),
    }),
    index: ({ title }) => ({
      title: (bug === "a title is not trimmed" ? title : title?.trim())?.toLowerCase(),
    }),
    unique: ["title"],
    on: {
      open({ durable }, { title, goal, days }, ctx) {
        if (durable.status !== "none") return ctx.answer(no);
        ctx.update({ status: "open", title, goal, closesAt: ctx.wallNow + days * dayMs });
        ctx.setAlarm("close", durable.closesAt);
        ctx.answer(yes);
      },
      pledge({ durable }, { backer, cents }, ctx) {
        if (durable.status !== "open") return ctx.answer(no);
        ctx.ask("wallets", { type: "debit", backer, cents }, durably);
      },
      callOff({ durable: { status, pledges } }, _, ctx) {
        const isAllowed = status === "open" ||
          (status === "funded" && bug === "a funded campaign can be called off");
        if (!isAllowed) return ctx.answer(no);
        ctx.update({ status: "off" });
        ctx.clearAlarm("close");
        refund(pledges, ctx);
        ctx.answer(yes);
      },
      settle({ durable }, { paid }, ctx) {
        ctx.update({ status: paid > 0 ? "paid" : "off", paid });
        if (paid === 0) refund(durable.pledges, ctx);
        ctx.answer(yes);
      },
    },
    onAnswer: {
      debit({ durable }, [{ backer, cents, ok }], ctx) {
        if (!ok) return ctx.answer(no);
        const isOver = bug === "a pledge counts after the deadline"
          ? durable.status === "off"
          : durable.status !== "open";
        if (isOver) {
          refund([{ backer, cents }], ctx);
          return ctx.answer(no);
        }
        const earlier = durable.pledges.filter((each) =>
          each.backer !== backer || bug !== "a second pledge replaces the first"
        );
        ctx.update({ pledges: [...earlier, { backer, cents }], raised: durable.raised + cents });
        if (durable.status === "open" && durable.closesAt - ctx.wallNow < minuteMs) {
          ctx.update({ closesAt: ctx.wallNow + 10 * minuteMs });
          if (bug !== "a late pledge extends the deadline but not the alarm") {
            ctx.setAlarm("close", durable.closesAt);
          }
        }
        ctx.answer(yes);
      },
      refund() {},
      start() {},
    },
    onTimer: {
      close({ durable: { raised, goal, pledges, closesAt } }, ctx) {
        assert(ctx.wallNow > closesAt - minuteMs, "a campaign closes too early");
        const isFunded = bug === "a goal must be exceeded" ? raised > goal : raised >= goal;
        assert(isFunded || raised < goal, "a campaign has missed a goal that it has reached");
        ctx.update({ status: isFunded ? "funded" : "missed" });
        if (isFunded) ctx.ask("payouts", { type: "start", key: ctx.key, input: raised }, durably);
        else refund(pledges, ctx);
      },
    },
  });
}

const payoutWith = (bug: Bug) =>
  defineWorkflow({
    type: "payout",
    input: z.int(),
    output: z.int(),
    fromClients: ["claim", "status"],
    protocol: { settle, done },
    asks: { settle: "done" },
    signals: { claim: z.object({ iban: z.string() }) },
    activities: { transfer: { input: z.int(), output: z.null() } },
    *run(flow, raised) {
      let paid = 0;
      if (yield* flow.signal("claim", { timeoutMs: 5 * dayMs })) {
        try {
          yield* flow.run("transfer", raised);
          paid = raised;
        } catch (error) {
          flow.expect(error, StepFailedError);
          if (bug === "a failed transfer is not reported") throw error;
        }
      }
      yield* flow.ask("campaigns", { type: "settle", campaign: flow.key, paid });
      return paid;
    },
  });

export function crowdfunding(bug?: Bug): GridObject {
  const campaign = campaignWith(bug);
  const invariant = defineInvariant({
    doc: "Titles are unique, and each pledge is paid out or refunded",
    always(view) {
      const titles = [...view.entities(campaign).values()].flatMap(({ title }) =>
        title?.trim().toLowerCase() ?? []
      );
      assert(new Set(titles).size === titles.length, "two campaigns share a title");
    },
    eventually(view) {
      let missing = sum([...view.entities(wallet).values()].map(({ spent }) => spent));
      for (const [key, { status, raised, paid }] of view.entities(campaign)) {
        if (status === "funded") return `${key} is still funded`;
        if (status === "paid" && paid !== raised) return `${key} was paid ${paid} of ${raised}`;
        missing -= status === "open" ? raised : paid;
      }
      return missing === 0 || `${missing} cents are missing`;
    },
  });
  const box = "127.0.0.1:5001";
  return {
    agents: {
      wallets: { type: wallet, box: "127.0.0.1:5002" },
      campaigns: { type: campaign, box, routes: { wallets: ["wallets"], payouts: ["payouts"] } },
      payouts: { type: payoutWith(bug), box, routes: { campaigns: ["campaigns"] } },
    },
    simulation: { invariants: [invariant] },
  };
}
