// An agent that does on request whatever the contract lets an agent do. Every message has a `key` to shard by.

import { z } from "zod";
import { defineAgent } from "../../core/definitions/define.ts";
import type { AgentId } from "../../core/id.ts";

const keyed = z.object({ id: z.int(), key: z.string() });

export const requests = {
  /** Adds to the sum of a key, once for each id. Then it sends `credit` to itself for each key of `pays`. */
  add: keyed.extend({
    amount: z.int(),
    pays: z.array(z.string()).optional(),
    padding: z.int().optional(),
    throws: z.enum(["now", "next"]).optional(),
  }),
  look: keyed.extend({ throws: z.enum(["there", "here"]).optional() }),
  /** Stores values that JSON lacks, or one that no snapshot can hold, and says what the state has. */
  keep: keyed.extend({
    what: z.enum(["values", "visit", "ballast", "function", "instance", "cycle"]),
  }),
  /** Sets or clears a timer, which adds 100. */
  wind: keyed.extend({ ms: z.int().nullable() }),
  /** Asks the agent behind the route `friend`, and answers with its answer. */
  relay: keyed.extend({ throws: z.enum(["there", "here"]).optional() }),
  /** Asks the friend for an `add` that throws, and has no handler for the failure. */
  insist: keyed,
  /** Sends a message that its protocol does not have. */
  stray: keyed,
  /** Only for agents. */
  credit: keyed.extend({ throws: z.boolean().optional() }),
};

class Purse {}

const keepers: Record<string, (kept: Map<string, unknown>) => void> = {
  values(kept) {
    kept.set("values", [new Date(5), new Date(NaN), 0 / 0, 1 / 0, -1 / 0]);
    kept.set("odd", Object.fromEntries([["__proto__", 1]]));
    const guest = { visits: 0 };
    kept.set("guest", guest).set("guests", new Set([guest]));
  },
  visit: (kept) => void (Object(kept.get("guest")).visits++),
  ballast: (kept) => void kept.set("ballast", new Array(20_000).fill(0)),
  function: (kept) => void kept.set("bad", [() => 1]),
  instance: (kept) => void kept.set("bad", [new Purse()]),
  cycle: (kept) => void kept.set("bad", [kept]),
};

export const probe = defineAgent({
  type: "probe",
  attrs: z.object({ colour: z.string().default("blue") }),
  protocol: { ...requests, seen: keyed.loose() },
  fromClients: ["add", "keep", "look", "wind", "relay", "insist", "stray"],
  routes: ["friend"],
  timers: ["ring"],
  asks: { look: "seen", add: "seen" },
  record: z.object({ key: z.string(), amount: z.int(), id: z.int().optional() }).loose(),
  durable: () => ({
    sums: new Map<string, number>(),
    done: new Set<number>(),
    kept: new Map<string, unknown>(),
  }),
  apply({ sums, done, kept }, { key, amount, id, what }) {
    keepers[String(what)]?.(kept);
    sums.set(key, (sums.get(key) ?? 0) + amount);
    if (id !== undefined) done.add(id);
  },
  init: () => ({ adds: 0, why: "" }),
  start: (state, _ctx, why) => void (state.why = why),
  on: {
    add(state, { id, key, amount, pays = [], padding = 0, throws }, ctx) {
      if (!state.durable.done.has(id)) {
        state.adds++;
        ctx.append({ id, key, amount, padding: "x".repeat(padding) });
        for (const payee of pays) ctx.sendTo(ctx.self, { type: "credit", id, key: payee });
        if (throws === "next") ctx.sendTo(ctx.self, { type: "credit", id, key, throws: true });
      }
      ctx.answer({ type: "seen", key, sum: state.durable.sums.get(key) });
      if (throws === "now") throw new Error(`no ledger in ${ctx.self}`);
    },
    keep({ durable: { done, kept } }, { id, key, what }, ctx) {
      if (!done.has(id)) ctx.append({ id, key, amount: 0, what });
      const [values, odd, guests] = ["values", "odd", "guests"].map((name) =>
        Object(kept.get(name) ?? [])
      );
      ctx.answer({
        type: "seen",
        key,
        values: values.map((each: unknown) => each instanceof Date ? `Date ${+each}` : `${each}`),
        odd: Object.entries(odd),
        guests: [...guests],
      });
    },
    credit(_state, { key, throws }, ctx) {
      ctx.append({ key, amount: 10 });
      if (throws) throw new Error(`no credit in ${ctx.self}`);
    },
    look({ durable, adds, why }, { key, throws }, ctx) {
      if (throws === "there") throw new Error(`no view in ${ctx.self}`);
      const { self, from, attrs: { colour } } = ctx;
      const accepts = ["look", "nothing"].map((type) =>
        ctx.accepts("friend" as AgentId, type as "look")
      );
      const world = { self, from, colour, targets: ctx.targets("friend"), accepts };
      ctx.answer({ type: "seen", key, sum: durable.sums.get(key) ?? 0, adds, why, ...world });
    },
    wind(_state, { key, ms }, ctx) {
      if (ms === null) ctx.clearTimer("ring", key);
      else ctx.setTimer("ring", ms, key);
      ctx.answer({ type: "seen", key });
    },
    relay: (_state, { key, throws }, ctx) => void ctx.ask("friend", { type: "look", key, throws }),
    insist: (_state, { key }, ctx) =>
      void ctx.ask("friend", { type: "add", key, amount: 1, throws: "now" }, { retryMs: 1 }),
    stray: (_state, _message, ctx) => ctx.reply({ type: "unheard" } as never),
  },
  onAnswer: {
    look(_state, [answer], ctx, { throws }) {
      if (throws === "here") throw new Error(`no relay in ${ctx.self}`);
      ctx.answer({ ...answer, type: "seen" } as never);
    },
    add() {},
  },
  onFailure: { look: (_state, { key }, ctx, why) => ctx.answer({ type: "seen", key, why }) },
  onTimer: { ring: (_state, ctx, key = "") => ctx.append({ key, amount: 100 }) },
  status: ({ durable }) => ({ keys: durable.sums.size }),
  check({ durable }) {
    if ([...durable.sums.values()].some((sum) => sum < 0)) throw new Error("a sum is negative");
  },
});
