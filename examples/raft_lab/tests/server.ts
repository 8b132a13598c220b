// The given part of a server: its messages, its disk and its key-value store. raft.ts adds the
// protocol. Names are those of figure 2 of the Raft paper, and log indexes begin at 1.

import { agentId, defineAgent } from "ovid";
import type { AgentDefinition, AgentId, ContextOf, StateOf } from "ovid";
import { z } from "zod";

/** The most entries in one message. It is small, so that followers often have part of a log. */
export const entriesMax = 2;

const write = z.object({ client: z.string(), id: z.int(), key: z.string(), value: z.string() });
export type Write = z.infer<typeof write>;
export type Read = Omit<Write, "value">;

/** An entry without a write is a no-op. */
const entry = z.object({ term: z.int(), write: write.nullable() });
export type Entry = z.infer<typeof entry>;

const peerProtocol = {
  requestVote: z.object({ term: z.int(), lastLogIndex: z.int(), lastLogTerm: z.int() }),
  vote: z.object({ term: z.int(), granted: z.boolean() }),
  appendEntries: z.object({
    term: z.int(),
    prevLogIndex: z.int(),
    prevLogTerm: z.int(),
    entries: z.array(entry).max(entriesMax).readonly(),
    leaderCommit: z.int(),
    round: z.int(),
  }),
  // The meaning of `index` and `round` is up to raft.ts.
  appended: z.object({ term: z.int(), success: z.boolean(), index: z.int(), round: z.int() }),
};
export type Message<T extends keyof typeof peerProtocol> = z.infer<typeof peerProtocol[T]>;

/** What the latest handler received and answered. Invariants see states, but no messages. */
interface Step {
  number: number;
  read: Read | null;
  /** The sender of an `appendEntries`, unless its term was over. */
  leader: string | null;
  answered: Read[];
}

function newStep(number: number): Step {
  return { number, read: null, leader: null, answered: [] };
}

const parts = {
  protocol: {
    ...peerProtocol,
    findLeader: z.object({ id: z.int() }),
    leading: z.object({ id: z.int() }),
    put: write.omit({ client: true }),
    stored: z.object({ id: z.int() }),
    get: z.object({ id: z.int(), key: z.string() }),
    found: z.object({ id: z.int(), value: z.string().nullable() }),
  },
  routes: ["peers"],
  timers: ["election", "heartbeat"],
  record: z.discriminatedUnion("kind", [
    z.object({ kind: z.literal("term"), term: z.int(), votedFor: z.string().nullable() }),
    // Keeps the first `after` entries of the log, and replaces the rest.
    z.object({ kind: z.literal("log"), after: z.int().min(0), entries: z.array(entry) }),
  ]),
  durable: (): { currentTerm: number; votedFor: string | null; log: Entry[] } => {
    return { currentTerm: 0, votedFor: null, log: [] };
  },
  init: () => ({
    role: "follower" as "follower" | "candidate" | "leader",
    commitIndex: 0,
    /** On a leader, the last entry that each peer has acknowledged in this term. */
    matchIndex: new Map<AgentId, number>(),
    // Only this file changes `store` and `step`.
    store: {
      lastApplied: 0,
      values: new Map<string, string>(),
      /** The id of each client's latest write. */
      lastIds: new Map<string, number>(),
    },
    step: newStep(0),
  }),
} as const;

export type ServerState = StateOf<typeof parts>;
export type Ctx = ContextOf<typeof parts>;

/** The handlers of raft.ts. `Own` is the volatile state that they add. */
export interface Raft<Own> {
  init(): Own;
  start(state: ServerState & Own, ctx: Ctx): void;
  onElectionTimer(state: ServerState & Own, ctx: Ctx): void;
  onHeartbeatTimer(state: ServerState & Own, ctx: Ctx): void;
  onRequestVote(state: ServerState & Own, request: Message<"requestVote">, ctx: Ctx): void;
  onVote(state: ServerState & Own, reply: Message<"vote">, ctx: Ctx): void;
  onAppendEntries(state: ServerState & Own, request: Message<"appendEntries">, ctx: Ctx): void;
  onAppended(state: ServerState & Own, reply: Message<"appended">, ctx: Ctx): void;
  onWrite(state: ServerState & Own, write: Write, ctx: Ctx): void;
  onRead(state: ServerState & Own, read: Read, ctx: Ctx): void;
}

/** The term of the entry at an index, or 0 if the log has none there. */
export function termAt(state: Pick<ServerState, "durable">, index: number): number {
  return state.durable.log[index - 1]?.term ?? 0;
}

/** Answers a read with the value that its key has at `commitIndex`. */
export function answerRead(state: ServerState, { client, id, key }: Read, ctx: Ctx): void {
  applyCommitted(state, ctx);
  state.step.answered.push({ client, id, key });
  ctx.sendTo(agentId(client), { type: "found", id, value: state.store.values.get(key) ?? null });
}

function applyCommitted({ role, commitIndex, store, durable }: ServerState, ctx: Ctx): void {
  for (const { write } of durable.log.slice(store.lastApplied, commitIndex)) {
    store.lastApplied++;
    if (write === null) continue;
    const { client, id, key, value } = write;
    // Section 8: a repeated write may be in the log twice, and must take effect once.
    if (id > (store.lastIds.get(client) ?? 0)) {
      store.lastIds.set(client, id);
      store.values.set(key, value);
    }
    if (role === "leader") ctx.sendTo(agentId(client), { type: "stored", id });
  }
}

/** Makes the agent that runs these handlers, and applies the committed entries after each. */
export function defineServer<Own extends object>(handlers: Raft<Own>): AgentDefinition {
  const raft: Raft<object> = handlers;
  const step = (state: ServerState, ctx: Ctx, run: () => void, received?: Partial<Step>) => {
    state.step = { ...newStep(state.step.number + 1), ...received };
    run();
    applyCommitted(state, ctx);
  };
  return defineAgent({
    ...parts,
    type: "raft",
    doc: "A server of a key-value store that is replicated by Raft.",
    init: () => ({ ...raft.init(), ...parts.init() }),
    apply(durable, record) {
      if (record.kind === "log") durable.log.splice(record.after, Infinity, ...record.entries);
      else {
        durable.currentTerm = record.term;
        durable.votedFor = record.votedFor;
      }
    },
    start: (state, ctx) => raft.start(state, ctx),
    on: {
      findLeader(state, { id }, ctx) {
        if (state.role === "leader") ctx.reply({ type: "leading", id });
      },
      put(state, { id, key, value }, ctx) {
        step(state, ctx, () => raft.onWrite(state, { client: ctx.from, id, key, value }, ctx));
      },
      get(state, { id, key }, ctx) {
        const read = { client: ctx.from, id, key };
        step(state, ctx, () => raft.onRead(state, { ...read }, ctx), { read });
      },
      requestVote(state, request, ctx) {
        step(state, ctx, () => raft.onRequestVote(state, request, ctx));
      },
      vote: (state, reply, ctx) => step(state, ctx, () => raft.onVote(state, reply, ctx)),
      appendEntries(state, request, ctx) {
        const leader = request.term >= state.durable.currentTerm ? ctx.from : null;
        step(state, ctx, () => raft.onAppendEntries(state, request, ctx), { leader });
      },
      appended: (state, reply, ctx) => step(state, ctx, () => raft.onAppended(state, reply, ctx)),
    },
    onTimer: {
      election: (state, ctx) => step(state, ctx, () => raft.onElectionTimer(state, ctx)),
      heartbeat: (state, ctx) => step(state, ctx, () => raft.onHeartbeatTimer(state, ctx)),
    },
  });
}
