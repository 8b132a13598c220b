// Confirms reads by a round of heartbeats, so that they depend on no clock and write nothing. This is
// Raft's ReadIndex (Ongaro's thesis, section 6.4), for VR and Paxos alike. It is the default; a
// written `leaseMs` selects lease.ts instead.
//
// The leader sends `readRound` to the members, and each one that is still in its view echoes it.
// All reads that arrive during a round share the next one. These heartbeats are messages of their
// own because an ordinary one tells of the log, and so must wait for the disk.

import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { type GroupMessage, type MemberReport, waitingMax } from "./protocol.ts";
import type { WaitingRead } from "./read_rounds_state.ts";
import { type GroupStep, isMember, quorumOf } from "./step.ts";

/** Whether this replica's grid leaves reads to rounds. */
export const usesRounds = ({ ctx }: GroupStep): boolean => ctx.attrs.leaseMs === undefined;

/** Notes from a member's report whether it answers rounds. */
export function takeRoundsReport(
  { state, ctx }: GroupStep,
  report: MemberReport | undefined,
): void {
  state.rounds.answers.set(ctx.from, report?.rounds === true);
}

/**
 * Whether rounds can succeed. Otherwise reads go through the log. One member that does not answer
 * them, as when its grid still has `leaseMs`, is enough: the next failure may make the quorum need it.
 */
export function mayConfirm(step: GroupStep): boolean {
  const { answers } = step.state.rounds;
  if (!usesRounds(step)) return false;
  for (const answersRounds of answers.values()) if (!answersRounds) return false;
  const others = quorumOf(step) - 1;
  // A group of one reads at once: see `mayRead`.
  return others > 0 && answers.size >= others;
}

/** Lets a read wait for the next round. Returns false if too many are waiting. */
export function awaitRound(
  step: GroupStep,
  from: AgentId,
  message: WaitingRead["message"],
): boolean {
  const { reads, begun } = step.state.rounds;
  assert(step.consensus.leads(step), "only a leader confirms reads");
  const key = message.type === "request" ? `client ${message.client}` : `${message.id} ${from}`;
  const known = reads.get(key);
  if (known?.message.type === "request" && message.type === "request") {
    const { session, request } = known.message;
    // A retry keeps the round of its first copy, or it could wait for ever on a slow link.
    if (session === message.session && request >= message.request) {
      if (request === message.request && from === message.client) {
        reads.set(key, { ...known, from });
      }
      return true;
    }
  }
  reads.delete(key);
  if (reads.size >= waitingMax) return false;
  // A round that has begun proves nothing about this read: its echoes may be older than a write
  // that another leader has acknowledged before the read was sent.
  reads.set(key, { from, message, round: step.rules.roundOfRead(begun) });
  return true;
}

/**
 * Calls `answer` for the reads that a round has confirmed, and begins the next round if any are left.
 *
 * Why such a read sees every write that was acknowledged before it arrived:
 *
 * 1. A quorum, this leader included, was still in this view after the arrival. A later leader needs
 *    the votes of a quorum, two quorums share a member, and no member returns to an earlier view. So
 *    no later leader had been elected.
 * 2. The leader has executed what it has acknowledged itself. `isCurrent` adds all that earlier
 *    leaders may have acknowledged.
 * 3. Other members can take over only in a later epoch. It begins when an entry of this epoch is
 *    committed: by a later leader (see 1), or by this one or an earlier one, and then this leader
 *    has executed the entry (see 2), left its view, and dropped its reads.
 */
export function advanceRounds(
  step: GroupStep,
  answer: (step: GroupStep, read: WaitingRead) => void,
): void {
  const { rounds } = step.state;
  if (rounds.reads.size === 0) return;
  assert(step.consensus.leads(step), "reads wait only while their leader stays in its view");
  for (const [key, read] of rounds.reads) {
    if (read.round > rounds.confirmed) {
      if (rounds.begun === rounds.confirmed) beginRound(step);
      return;
    }
    if (!step.consensus.isCurrent(step)) continue;
    rounds.reads.delete(key);
    answer(step, read);
  }
}

function beginRound(step: GroupStep): void {
  const { state: { rounds, durable }, ctx, consensus } = step;
  const round = { ...consensus.stamp(step), start: durable.starts, round: ++rounds.begun };
  const send = (): void => {
    for (const agent of rounds.answers.keys()) ctx.sendTo(agent, { type: "readRound", ...round });
  };
  // A round promises nothing, so it waits for no sync. Its `start` is on disk already, since
  // members have reported in answer to messages that waited for it.
  ctx.system.sendAfter(0, send);
  if (!rounds.isTimed) ctx.setTimer("round", ctx.attrs.resendMs);
  rounds.isTimed = true;
}

/** Begins another round, in case messages were lost. Its echoes count for earlier rounds too. */
export function onRoundTimer(step: GroupStep): void {
  const { rounds } = step.state;
  rounds.isTimed = false;
  // Give up a round that no read waits for, or the next read would wait for it with no timer set.
  if (rounds.reads.size === 0) rounds.confirmed = rounds.begun;
  else if (mayConfirm(step)) beginRound(step);
  else dropReads(step);
}

/** A member echoes a round, unless it has left the leader's view. */
export function onReadRound(step: GroupStep, message: GroupMessage<"readRound">): void {
  const { ctx, consensus, rules } = step;
  if (!rules.mayEcho(message.view, consensus.stamp(step).view)) return;
  // The echo waits for no sync. It says only that this member has not voted for a later leader so
  // far, and a crash cannot undo that: every vote that has left the box is on its disk, and so in
  // its memory. A member that has lost its disk takes no part, and does not get here.
  ctx.system.sendAfter(0, () => ctx.reply({ ...message, type: "readRoundOk" }));
}

/** The leader counts a member's echo. */
export function onReadRoundOk(step: GroupStep, message: GroupMessage<"readRoundOk">): void {
  const { state: { rounds, durable }, ctx, consensus } = step;
  const { view, start, round } = message;
  if (!consensus.leads(step) || view !== consensus.stamp(step).view) return;
  // Rounds are numbered anew after a restart.
  if (start !== durable.starts || round <= rounds.confirmed || !isMember(step, ctx.from)) return;
  rounds.echoed.set(ctx.from, Math.max(round, rounds.echoed.get(ctx.from) ?? 0));
  const latestFirst = [...rounds.echoed.values()].sort((a, b) => b - a);
  rounds.confirmed = Math.max(rounds.confirmed, latestFirst[quorumOf(step) - 2] ?? 0);
}

/**
 * Gives up all waiting reads. Clients retry theirs, and agents of this box are told. A leader that is
 * cut off soon resigns, so no read waits for long.
 */
export function dropReads({ state, ctx }: GroupStep): void {
  const { rounds } = state;
  for (const { from, message } of rounds.reads.values()) {
    if (message.type === "request") state.toRedirect?.add(from);
    else ctx.sendTo(from, { type: "leaderResult", id: message.id });
  }
  rounds.reads.clear();
  rounds.echoed.clear();
  rounds.answers.clear();
  rounds.confirmed = rounds.begun;
}
