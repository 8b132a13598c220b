// The leader: its scouts (section 2.4) have a quorum promise its ballot, and tell it which values may have been chosen
// in earlier ones. Its commanders (section 2.3) have a quorum accept a value in each slot. Many slots are in progress
// at once, and each can hold many commands.

import { roughLength } from "../../core/data/lengths.ts";
import { bulkDelayMs } from "../../core/messages/bulk.ts";
import type { AgentId } from "../../core/id.ts";
import { resetElectionTimer } from "../group/leader/election_timeout.ts";
import { leaseStamp, promisedMs, takeGrant } from "../group/lease.ts";
import { takeBatch } from "../group/requests.ts";
import { applicationOf, isMember, othersOf } from "../group/step.ts";
import { accept, answerP1a, endGrant } from "./acceptor.ts";
import {
  announce,
  configurationOf,
  hasQuorum,
  hearBallot,
  isAcceptor,
  newPoll,
  type PaxosStep,
  resign,
  sendToOthers,
  stampOf,
  takeRepeat,
} from "./leadership.ts";
import { beginLearning } from "./learn.ts";
import type { Paxos, SlotValue } from "./protocol.ts";
import type { Commander, Leader, PaxosState, Scout } from "./state.ts";

/** Tries to lead, with a ballot later than all that this member knows. */
export function startScout(step: PaxosStep): void {
  const { state, ctx } = step;
  resign(step);
  // This member's promises are on its disk, so after a restart it never reuses a ballot in which it has proposed.
  const ballot = { round: state.ballot.round + 1, leader: ctx.self };
  const after = state.decided;
  const scout: Scout = {
    ...newPoll(step),
    after,
    reported: new Map(),
    pvalues: new Map(),
    decided: after,
  };
  state.ballot = ballot;
  state.leader = newLeader(ballot, scout);
  state.knowsLeader = true;
  ctx.note("paxos.scout", { epoch: configurationOf(step).epoch, round: ballot.round });
  resetElectionTimer(step);
  for (const acceptor of scout.acceptors) askForPromise(step, scout, acceptor);
}

/** Tries to lead for an agent on the same box. A member that is behind refuses, or all would have to wait for it. */
export function onLead(step: PaxosStep): void {
  const { leader, learning, promisedTo, ballot } = step.state;
  if (!isAcceptor(step) || leader !== undefined || learning !== undefined) return;
  // The current leader ends its lease when it hears of a later ballot. An earlier leader's lease must run out first.
  if (promisedMs(step) === 0 || promisedTo === ballot.leader) startScout(step);
}

function newLeader(ballot: Leader["ballot"], scout: Scout): Leader {
  return {
    ballot,
    scout,
    commanders: new Map(),
    adopted: new Map(),
    adoptedTop: 0,
    next: 0,
    announced: 0,
    learned: new Map(),
  };
}

function askForPromise(step: PaxosStep, scout: Scout, acceptor: AgentId): void {
  const { state, ctx } = step;
  const { ballot } = state;
  const after = scout.reported.get(acceptor) ?? scout.after;
  scout.asked.add(acceptor);
  if (acceptor !== ctx.self) {
    const { epoch } = configurationOf(step);
    return ctx.sendTo(acceptor, { type: "p1a", epoch, ballot, after });
  }
  const answer = answerP1a(step, { ballot, after });
  if (answer === undefined) scout.isOwnLate = true;
  else takeP1b(step, ctx.self, answer);
}

/** Asks silent acceptors again. */
export function resendP1a(step: PaxosStep, scout: Scout): void {
  if (!takeRepeat(step, scout)) return;
  // The first scout of a group waits for boxes to start, and their answers are short.
  if (step.state.ballot.round === 1 && scout.after === 0) scout.repeats = 0;
  for (const acceptor of scout.acceptors) {
    if (!scout.answered.has(acceptor)) askForPromise(step, scout, acceptor);
  }
}

/** An acceptor has answered a scout. */
export function onP1b(step: PaxosStep, message: Paxos<"p1b">): void {
  hearBallot(step, message.ballot);
  takeP1b(step, step.ctx.from, message);
}

function takeP1b(step: PaxosStep, from: AgentId, message: Paxos<"p1b">): void {
  const { state, rules } = step;
  const { leader } = state;
  const scout = leader?.scout;
  if (leader === undefined || scout === undefined) return;
  if (!rules.isConsent(leader.ballot, message) || !scout.acceptors.includes(from)) return;
  const reported = scout.reported.get(from) ?? scout.after;
  // The part before this one is missing, and was asked for.
  if (message.after > reported) return;
  for (const { slot, ballot, value } of message.pvalues) {
    scout.pvalues.set(slot, rules.latest(scout.pvalues.get(slot), { ballot, value }));
  }
  scout.reported.set(from, Math.max(reported, message.until));
  scout.decided = Math.max(scout.decided, message.decided);
  if (!message.more) scout.answered.add(from);
  else if (message.until > reported) askForPromise(step, scout, from);
  if (message.decided > state.decided) {
    beginLearning(step, from, message.decided);
  }
  // This member's lease to another leader may have blocked its own promise. Now that leader has given it up, or it is over.
  const self = step.ctx.self;
  const isFree = endGrant(step, from) || promisedMs(step) === 0;
  if (isFree && from !== self && !scout.answered.has(self)) askForPromise(step, scout, self);
  if (hasQuorum(step, scout)) tryLead(step);
}

/**
 * Section 2.4: leads if a quorum has promised, and this member knows all decisions that the quorum knows. It proposes
 * again what may have been chosen.
 */
export function tryLead(step: PaxosStep): void {
  const { state, ctx, rules } = step;
  const { leader } = state;
  const scout = leader?.scout;
  if (leader === undefined || scout === undefined || !hasQuorum(step, scout)) return;
  // It also accepts its own values.
  if (scout.acceptors.includes(ctx.self) && !scout.answered.has(ctx.self)) return;
  const decided = state.decided;
  if (!rules.mayLead(decided, scout)) return;
  leader.scout = undefined;
  leader.next = decided + 1;
  leader.adoptedTop = decided;
  adopt(state, leader, scout, decided);
  for (const agent of othersOf(step)) state.heard.set(agent, ctx.now);
  state.learning = undefined;
  resetElectionTimer(step);
  ctx.setTimer("heartbeat", 0);
  // A p2a leaves before the records of its step are on disk, unless other mail is ahead of it. This member's promise must
  // be there first, or after a crash it would use the ballot again, for other values. Usually its p1a is ahead.
  if (scout.isOwnLate) {
    sendToOthers(step, { type: "ping", ...stampOf(step), decided: announce(step, leader) });
  }
  ctx.note("paxos.leads", {
    epoch: configurationOf(step).epoch,
    round: leader.ballot.round,
    decided,
    adopted: leader.adopted.size,
  });
}

function adopt(state: PaxosState, leader: Leader, { pvalues }: Scout, decided: number): void {
  for (const [slot, { value }] of pvalues) {
    if (slot <= decided) continue;
    leader.adopted.set(slot, value);
    leader.adoptedTop = Math.max(leader.adoptedTop, slot);
    // A command that already has a slot must not get another one.
    for (const { client, session, request } of value) {
      state.pending.set(client, { session, request });
    }
  }
}

/**
 * Section 2.1: assigns slots to queued commands, as far as the window reaches. Returns whether that decided any slot.
 */
export function propose(step: PaxosStep): boolean {
  const { state } = step;
  const { leader } = state;
  if (leader === undefined || leader.scout !== undefined) return false;
  const decided = state.decided;
  while (state.leader === leader && maySend(step, leader)) {
    const proposal = nextProposal(step, leader);
    if (proposal === undefined) break;
    command(step, leader, leader.next++, proposal);
  }
  return state.decided > decided;
}

/** Whether the next slot lies in the window, and in the configuration. */
function maySend({ state, ctx, rules }: PaxosStep, leader: Leader): boolean {
  const { window, next } = applicationOf({ state });
  if (next !== null && leader.next >= next.start) return false;
  if (rules.isInWindow(leader.next, state.executed, window)) return true;
  if (state.queue.length > 0) ctx.note("paxos.window_full", { slot: leader.next });
  return false;
}

/** What to propose in the next slot; undefined if nothing is to be proposed. */
function nextProposal(step: PaxosStep, leader: Leader): SlotValue | undefined {
  const { state, ctx } = step;
  const slot = leader.next;
  // Section 2.2, pmax. A gap between adopted slots gets an empty value, or the slots after it could never be executed.
  if (slot <= leader.adoptedTop) return leader.adopted.get(slot) ?? [];
  if (state.queue.length > 0 && leader.commanders.size < ctx.attrs.batch.prepares) {
    if (!state.skipped.has(slot)) return takeBatch(step);
    // The queued command gets the next slot. This one needs an empty value, or later slots could never be executed.
    ctx.note("paxos.skipped", { slot });
    return [];
  }
  // A reconfiguration takes effect only when all slots before it are decided. If no requests come, empty values fill
  // them.
  return applicationOf(step).next !== null && state.queue.length === 0 ? [] : undefined;
}

function command(step: PaxosStep, leader: Leader, slot: number, value: SlotValue): void {
  const commander: Commander = { ...newPoll(step), value, chosen: false };
  leader.commanders.set(slot, commander);
  leader.adopted.delete(slot);
  for (const acceptor of commander.acceptors) askToAccept(step, leader, slot, commander, acceptor);
}

function askToAccept(
  step: PaxosStep,
  leader: Leader,
  slot: number,
  commander: Commander,
  acceptor: AgentId,
): void {
  const { ctx } = step;
  const { ballot } = leader;
  const { value } = commander;
  commander.asked.add(acceptor);
  if (acceptor === ctx.self) {
    // This member's own vote counts at once: no message leaves before the records of this step are on disk.
    if (accept(step, { ballot, slot, value })) takeP2b(step, slot, ctx.self);
    return;
  }
  ctx.system.passTo(acceptor, p2aOf(step, leader, slot, value));
}

function p2aOf(step: PaxosStep, leader: Leader, slot: number, value: SlotValue): Paxos<"p2a"> {
  const { epoch } = configurationOf(step);
  const decided = announce(step, leader);
  return { type: "p2a", epoch, ballot: leader.ballot, slot, value, decided, ...leaseStamp(step) };
}

/** Asks silent acceptors again, for each slot whose value no quorum has accepted yet. */
export function resendP2a(step: PaxosStep, leader: Leader): void {
  for (const [slot, commander] of leader.commanders) {
    if (
      commander.chosen ||
      step.ctx.now < commander.askedAt + bulkDelayMs(roughLength(commander.value))
    ) continue;
    if (!takeRepeat(step, commander)) continue;
    for (const acceptor of commander.acceptors) {
      if (!commander.answered.has(acceptor)) askToAccept(step, leader, slot, commander, acceptor);
    }
  }
}

/** An acceptor has answered a commander. */
export function onP2b(step: PaxosStep, message: Paxos<"p2b">): void {
  const { state, ctx, rules } = step;
  hearBallot(step, message.ballot);
  const { leader } = state;
  if (leader === undefined || !rules.isConsent(leader.ballot, message)) return;
  if (!isMember(step, ctx.from)) return;
  state.heard.set(ctx.from, ctx.now);
  takeGrant(step, message);
  takeP2b(step, message.slot, ctx.from);
}

function takeP2b(step: PaxosStep, slot: number, from: AgentId): void {
  const { leader } = step.state;
  const commander = leader?.commanders.get(slot);
  if (leader === undefined || commander === undefined || commander.chosen) return;
  if (!commander.acceptors.includes(from)) return;
  commander.answered.add(from);
  if (!hasQuorum(step, commander)) return;
  commander.chosen = true;
  decide(step, leader);
}

/** Section 2.1: slots can be decided in any order, but are executed one after the other. */
function decide({ state }: PaxosStep, { commanders }: Leader): void {
  while (commanders.get(state.decided + 1)?.chosen === true) commanders.delete(++state.decided);
}
