// CASPaxos: a register for each key, without a log or a leader. Every node proposes and accepts.

import { type ContextOf, defineAgent, type StateOf } from "ovid";
import { z } from "zod";

/** A number, and the name of its proposer's life. No two rounds have the same ballot. */
const ballot = z.tuple([z.int(), z.string()]);
export type Ballot = Readonly<z.infer<typeof ballot>>;

export const isAbove = (a: Ballot, b: Ballot): boolean => a[0] === b[0] ? a[1] > b[1] : a[0] > b[0];

const value = z.string().nullable();

/** `last` has each client's latest write and what that found, so a repeated round changes nothing. */
const register = z.object({
  value,
  last: z.record(z.string(), z.object({ id: z.int(), found: value })),
});
type Register = z.infer<typeof register>;

/** What an acceptor stores for a key. */
interface Slot {
  readonly promised: Ballot;
  readonly accepted: Ballot;
  readonly register: Register;
}

const emptySlot: Slot = {
  promised: [0, ""],
  accepted: [0, ""],
  register: { value: null, last: {} },
};

interface Operation {
  readonly client: string;
  readonly id: number;
  /** Undefined for a read. */
  readonly value?: string;
  /** Undefined unless the write is conditional. */
  readonly expected?: string | null;
}

interface Round {
  readonly ballot: Ballot;
  readonly operation: Operation;
  phase: "prepare" | "accept";
  readonly votes: Set<string>;
  /** The register with the highest ballot among the promises. */
  latest: Omit<Slot, "promised">;
}

const id = z.int();
const key = z.string();

const parts = {
  attrs: z.object({ timeoutMs: z.int().min(1).default(200) }),
  protocol: {
    get: z.object({ id, key }),
    put: z.object({ id, key, value: z.string() }),
    cas: z.object({ id, key, expected: value, value: z.string() }),
    found: z.object({ id, value }),
    stored: z.object({ id }),
    differs: z.object({ id, value }),
    prepare: z.object({ key, ballot }),
    promise: z.object({ key, ballot, accepted: ballot, register }),
    accept: z.object({ key, ballot, register }),
    accepted: z.object({ key, ballot }),
    conflict: z.object({ key, ballot, promised: ballot }),
  },
  routes: ["all"],
  timers: ["retry"],
  record: z.union([
    z.object({ life: z.int() }),
    z.object({ key, promised: ballot, accepted: ballot, register }),
  ]),
  durable: () => ({ life: 0, slots: new Map<string, Slot>() }),
  init: () => ({
    counter: 0,
    queues: new Map<string, Operation[]>(),
    rounds: new Map<string, Round>(),
  }),
} as const;

type State = StateOf<typeof parts>;
type Context = ContextOf<typeof parts>;

function enqueue(state: State, key: string, operation: Operation, ctx: Context): void {
  const queue = [...state.queues.get(key) ?? [], operation];
  state.queues.set(key, queue);
  if (queue.length === 1) beginRound(state, key, ctx);
}

function beginRound(state: State, key: string, ctx: Context): void {
  const operation = state.queues.get(key)?.[0];
  if (operation === undefined) return;
  const ballot: Ballot = [++state.counter, `${ctx.self}.${state.durable.life}`];
  state.rounds.set(key, {
    ballot,
    operation,
    phase: "prepare",
    votes: new Set(),
    latest: emptySlot,
  });
  ctx.send("all", { type: "prepare", key, ballot });
  ctx.setTimer("retry", ctx.attrs.timeoutMs, key);
}

/** The open round of a key, if it has this ballot. */
function roundOf({ rounds }: State, key: string, ballot: Ballot): Round | undefined {
  const round = rounds.get(key);
  return round?.ballot.join() === ballot.join() ? round : undefined;
}

/** Counts the sender's vote. Returns whether a majority has voted. */
const addVote = ({ votes }: Round, ctx: Context): boolean =>
  votes.add(ctx.from).size > ctx.targets("all").length / 2;

function changed({ client, id, value, expected }: Operation, old: Register): Register {
  if (value === undefined || (old.last[client]?.id ?? -1) >= id) return old;
  return {
    value: expected === undefined || expected === old.value ? value : old.value,
    last: { ...old.last, [client]: { id, found: old.value } },
  };
}

function answer({ operation, latest: { register } }: Round, ctx: Context): void {
  const { client, id, value, expected } = operation;
  if (value === undefined) return ctx.sendTo(client, { type: "found", id, value: register.value });
  const last = changed(operation, register).last[client];
  // The client has given this write up, and made a later one.
  if (last?.id !== id) return;
  if (expected === undefined || expected === last.found) ctx.sendTo(client, { type: "stored", id });
  else ctx.sendTo(client, { type: "differs", id, value: last.found });
}

export default defineAgent({
  ...parts,
  type: "caspaxos",
  apply(durable, record) {
    if ("life" in record) durable.life = record.life;
    else durable.slots.set(record.key, record);
  },
  // A crash loses `counter`, so each life needs ballots of its own.
  start: ({ durable }, ctx) => ctx.append({ life: durable.life + 1 }),
  on: {
    get: (state, { id, key }, ctx) => enqueue(state, key, { client: ctx.from, id }, ctx),
    put: (state, { id, key, value }, ctx) =>
      enqueue(state, key, { client: ctx.from, id, value }, ctx),
    cas: (state, { id, key, value, expected }, ctx) =>
      enqueue(state, key, { client: ctx.from, id, value, expected }, ctx),

    prepare({ durable }, { key, ballot }, ctx) {
      const { promised, accepted, register } = durable.slots.get(key) ?? emptySlot;
      if (!isAbove(ballot, promised)) return ctx.reply({ type: "conflict", key, ballot, promised });
      ctx.append({ key, promised: ballot, accepted, register });
      ctx.reply({ type: "promise", key, ballot, accepted, register });
    },
    accept({ durable }, { key, ballot, register }, ctx) {
      const { promised } = durable.slots.get(key) ?? emptySlot;
      if (isAbove(promised, ballot)) return ctx.reply({ type: "conflict", key, ballot, promised });
      ctx.append({ key, promised: ballot, accepted: ballot, register });
      ctx.reply({ type: "accepted", key, ballot });
    },

    promise(state, { key, ballot, accepted, register }, ctx) {
      const round = roundOf(state, key, ballot);
      if (round?.phase !== "prepare") return;
      if (isAbove(accepted, round.latest.accepted)) round.latest = { accepted, register };
      if (!addVote(round, ctx)) return;
      round.phase = "accept";
      round.votes.clear();
      const next = changed(round.operation, round.latest.register);
      ctx.send("all", { type: "accept", key, ballot, register: next });
    },
    accepted(state, { key, ballot }, ctx) {
      const round = roundOf(state, key, ballot);
      if (round?.phase !== "accept" || !addVote(round, ctx)) return;
      answer(round, ctx);
      state.queues.get(key)?.shift();
      state.rounds.delete(key);
      ctx.clearTimer("retry", key);
      beginRound(state, key, ctx);
    },
    conflict(state, { key, ballot, promised }, ctx) {
      state.counter = Math.max(state.counter, promised[0]);
      if (roundOf(state, key, ballot) === undefined) return;
      state.rounds.delete(key);
      ctx.note("conflict");
      // A random pause keeps two proposers from outbidding each other for ever.
      ctx.setTimer("retry", ctx.random() * ctx.attrs.timeoutMs / 4, key);
    },
  },
  onTimer: { retry: (state, ctx, key = "") => beginRound(state, key, ctx) },
});
