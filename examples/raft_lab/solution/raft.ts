// Raft with linearizable reads. Sections are those of Ongaro and Ousterhout, "In Search of an
// Understandable Consensus Algorithm (Extended Version)", 2014.

import type { AgentId } from "ovid";
import { answerRead, defineServer, entriesMax, termAt } from "./server.ts";
import type { Ctx, Read, ServerState, Write } from "./server.ts";

const electionMs = [150, 300] as const;
const heartbeatMs = 50;

/** What a leader knows about one follower in its term, besides `matchIndex`. */
interface Progress {
  nextIndex: number;
  /** The latest round that the follower has acknowledged. */
  round: number;
}

interface Own {
  votes: Set<AgentId>;
  progress: Map<AgentId, Progress>;
  /** Grows with each read. A reply that echoes it was sent after the read arrived. */
  round: number;
  /** The unanswered reads, each with the first round after its arrival. */
  reads: { read: Read; round: number }[];
}

type State = ServerState & Own;

/** Section 5.1: a later term makes every server a follower. */
function observeTerm(state: State, term: number, ctx: Ctx): void {
  if (term <= state.durable.currentTerm) return;
  ctx.append({ kind: "term", term, votedFor: null });
  if (state.role === "leader") ctx.setTimer("election", electionMs);
  ctx.clearTimer("heartbeat");
  state.role = "follower";
  state.reads = [];
}

function becomeLeader(state: State, ctx: Ctx): void {
  state.role = "leader";
  const nextIndex = state.durable.log.length + 1;
  for (const peer of ctx.targets("peers")) {
    state.progress.set(peer, { nextIndex, round: 0 });
    state.matchIndex.set(peer, 0);
  }
  ctx.clearTimer("election");
  // Section 8: by committing a no-op, the leader learns which earlier entries are committed.
  propose(state, null, ctx);
}

function propose(state: State, write: Write | null, ctx: Ctx): void {
  const { currentTerm: term, log } = state.durable;
  ctx.append({ kind: "log", after: log.length, entries: [{ term, write }] });
  broadcast(state, ctx);
}

function broadcast(state: State, ctx: Ctx): void {
  for (const [peer, { nextIndex }] of state.progress) sendEntries(state, peer, nextIndex, ctx);
  ctx.setTimer("heartbeat", heartbeatMs);
}

function sendEntries(state: State, peer: AgentId, nextIndex: number, ctx: Ctx): void {
  const prevLogIndex = nextIndex - 1;
  ctx.sendTo(peer, {
    type: "appendEntries",
    term: state.durable.currentTerm,
    prevLogIndex,
    prevLogTerm: termAt(state, prevLogIndex),
    entries: state.durable.log.slice(prevLogIndex, prevLogIndex + entriesMax),
    leaderCommit: state.commitIndex,
    round: state.round,
  });
}

/** The highest value that a majority has reached. No follower is ahead of the leader. */
function reachedByMajority(followers: Iterable<number>): number {
  const values = [Infinity, ...followers];
  return values.sort((a, b) => b - a)[Math.floor(values.length / 2)] ?? 0;
}

function advanceCommitIndex(state: State): void {
  const index = reachedByMajority(state.matchIndex.values());
  // Section 5.4.2: an entry of an earlier term can be overwritten even if a majority holds it.
  if (termAt(state, index) !== state.durable.currentTerm) return;
  state.commitIndex = Math.max(state.commitIndex, index);
}

/** Section 8. Entries are applied as they are committed, so no read has to wait for its index. */
function answerConfirmedReads(state: State, ctx: Ctx): void {
  if (termAt(state, state.commitIndex) !== state.durable.currentTerm) return;
  const confirmed = reachedByMajority(state.progress.values().map(({ round }) => round));
  for (const { read, round } of state.reads) if (round <= confirmed) answerRead(state, read, ctx);
  state.reads = state.reads.filter(({ round }) => round > confirmed);
}

export default defineServer<Own>({
  init: () => ({ votes: new Set(), progress: new Map(), round: 0, reads: [] }),

  start(_state, ctx) {
    ctx.setTimer("election", electionMs);
  },

  onElectionTimer(state, ctx) {
    const term = state.durable.currentTerm + 1;
    ctx.append({ kind: "term", term, votedFor: ctx.self });
    state.role = "candidate";
    state.votes = new Set([ctx.self]);
    const lastLogIndex = state.durable.log.length;
    const lastLogTerm = termAt(state, lastLogIndex);
    ctx.send("peers", { type: "requestVote", term, lastLogIndex, lastLogTerm });
    ctx.setTimer("election", electionMs);
  },

  onHeartbeatTimer: broadcast,

  onRequestVote(state, { term, lastLogIndex, lastLogTerm }, ctx) {
    observeTerm(state, term, ctx);
    const { currentTerm, votedFor, log } = state.durable;
    const ownTerm = termAt(state, log.length);
    // Section 5.4.1: this restriction ensures that a leader has all committed entries.
    const isUpToDate = lastLogTerm === ownTerm ? lastLogIndex >= log.length : lastLogTerm > ownTerm;
    const granted = term === currentTerm && isUpToDate && (votedFor ?? ctx.from) === ctx.from;
    if (granted) {
      ctx.append({ kind: "term", term, votedFor: ctx.from });
      ctx.setTimer("election", electionMs);
    }
    ctx.reply({ type: "vote", term: currentTerm, granted });
  },

  onVote(state, { term, granted }, ctx) {
    observeTerm(state, term, ctx);
    if (state.role !== "candidate" || term !== state.durable.currentTerm || !granted) return;
    state.votes.add(ctx.from);
    if (2 * state.votes.size > ctx.targets("peers").length + 1) becomeLeader(state, ctx);
  },

  onAppendEntries(state, { term, prevLogIndex, prevLogTerm, entries, leaderCommit, round }, ctx) {
    observeTerm(state, term, ctx);
    const { currentTerm, log } = state.durable;
    const reply = { type: "appended", term: currentTerm, success: false, round } as const;
    // The sender may lead `currentTerm` by now, after a restart that has reset its rounds.
    // An echo of the old round would then confirm reads that have not even arrived.
    if (term < currentTerm) return ctx.reply({ ...reply, index: log.length, round: 0 });
    state.role = "follower";
    ctx.setTimer("election", electionMs);
    if (termAt(state, prevLogIndex) !== prevLogTerm) {
      return ctx.reply({ ...reply, index: Math.min(log.length, prevLogIndex - 1) });
    }
    // Section 5.3: only a conflict removes entries. A late message must not shorten the log.
    const fresh = entries.findIndex((entry, i) =>
      termAt(state, prevLogIndex + i + 1) !== entry.term
    );
    if (fresh >= 0) {
      ctx.append({ kind: "log", after: prevLogIndex + fresh, entries: entries.slice(fresh) });
    }
    // Entries beyond this index may still differ from the leader's.
    const index = prevLogIndex + entries.length;
    state.commitIndex = Math.max(state.commitIndex, Math.min(leaderCommit, index));
    ctx.reply({ ...reply, success: true, index });
  },

  // `index` is the last entry that matches, or after a rejection the last one that may match.
  onAppended(state, { term, success, index, round }, ctx) {
    observeTerm(state, term, ctx);
    if (state.role !== "leader" || term !== state.durable.currentTerm) return;
    const follower = state.progress.get(ctx.from);
    if (follower === undefined) return;
    follower.round = Math.max(follower.round, round);
    const matchIndex = Math.max(state.matchIndex.get(ctx.from) ?? 0, success ? index : 0);
    state.matchIndex.set(ctx.from, matchIndex);
    const nextIndex = Math.max(matchIndex + 1, Math.min(follower.nextIndex, index + 1));
    // Send only if `nextIndex` moves, or each duplicate reply would start another exchange.
    if (nextIndex !== follower.nextIndex && nextIndex <= state.durable.log.length) {
      sendEntries(state, ctx.from, nextIndex, ctx);
    }
    follower.nextIndex = nextIndex;
    advanceCommitIndex(state);
    answerConfirmedReads(state, ctx);
  },

  onWrite(state, write, ctx) {
    if (state.role === "leader") propose(state, write, ctx);
  },

  onRead(state, read, ctx) {
    if (state.role !== "leader") return;
    state.reads.push({ read, round: ++state.round });
    broadcast(state, ctx);
  },
});
