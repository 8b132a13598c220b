// The proposer: asks all acceptors whether they are open, and proposes itself as the owner if a majority is. Sections
// 3 and 5 to 7.

import type { DirectMessage } from "../../core/contract/agent.ts";
import type { AgentId } from "../../core/id.ts";
import { acceptedLease } from "./acceptor.ts";
import type { Lease, LeaseBallot, LeaseProtocol } from "./protocol.ts";
import { advanceRollCall } from "./roll_call.ts";
import { phaseMs, roundTripMs, timeAnswer, timeRequest } from "./round_trip.ts";
import {
  type AcceptedLease,
  isSame,
  type LeaseAttempt,
  type LeaseState,
  type OwnedLease,
} from "./state.ts";
import { type LeaseContext, type LeaseStep, missingBeside, renewMsOf } from "./step.ts";

// Whole numbers up to this are exact as JSON.
const lifeCount = 2 ** 52;

/** How often the pause after preempted attempts doubles, at most. */
const doublingsMax = 4;

/** The longest pause after a preempted attempt. */
export function pauseMsMax(retryMs: number): number {
  return retryMs * 2 ** doublingsMax;
}

/** A proposer that has just started owns nothing. */
export function startProposer({ state, ctx }: LeaseStep): void {
  // No ballot may be used twice, not even by two lives of a node. Section 2 keeps a counter of starts on disk; here
  // each life draws a number of 52 bits. The host gives every start of a box its own random stream, so two lives of a
  // node draw the same number with a chance of one in 4 * 10^15.
  state.proposer.life = Math.floor(ctx.random() * lifeCount);
  state.proposer.nextAt = ctx.now;
}

/** The lease that the node owns, if it is not over. */
export function ownedLease(
  { proposer: { owned } }: LeaseState,
  { now, wallNow }: Pick<LeaseContext, "now" | "wallNow">,
): OwnedLease | undefined {
  return owned !== undefined && now < owned.until && wallNow < owned.wallUntil ? owned : undefined;
}

/** Makes the node try to get the lease from now on. */
export function acquire(step: LeaseStep): void {
  const { state: { proposer }, ctx } = step;
  if (proposer.wants || proposer.leavesAt !== undefined || !mayStand(step)) return;
  proposer.wants = true;
  proposer.nextAt = ctx.now;
}

function mayStand({ ctx, options: { electorates } }: LeaseStep): boolean {
  return electorates?.at(-1)?.includes(ctx.self) ?? true;
}

/** The nodes or the era have changed. A lease that the node owns goes on, unless it may no longer have one. */
export function followNodes(step: LeaseStep): void {
  const { state: { proposer }, ctx } = step;
  if (!mayStand(step)) return release(step);
  // Its answers so far may be those of other nodes with the same names.
  if (proposer.attempt !== undefined) proposer.nextAt = ctx.now;
  proposer.attempt = undefined;
  acquire(step);
}

/** Section 7: stops trying to get the lease, and releases it if the node owns it. */
export function release(step: LeaseStep): void {
  const { state: { proposer }, ctx, rules } = step;
  const { owned, attempt } = proposer;
  proposer.wants = false;
  proposer.owned = rules.ownedAfterRelease(owned);
  proposer.attempt = undefined;
  const ballot = attempt?.ballot ?? owned?.ballot;
  if (ballot === undefined) return;
  if (owned !== undefined) ctx.note("lease.released", { ballot });
  sendToAll(step, { type: "released", ballot });
}

/**
 * Gives up the lease because the box stops. An owner votes until another node has the lease, since the other acceptors
 * may hear of the release too late to elect that node alone.
 */
export function leave(step: LeaseStep): void {
  const { state, ctx, options: { roundMs } } = step;
  const leavesAt = ownedLease(state, ctx) === undefined ? ctx.now : ctx.now + roundMs;
  release(step);
  state.proposer.leavesAt = leavesAt;
}

/** Whether a node whose box stops has nothing left to do. */
export function hasLeft(step: LeaseStep): boolean {
  const { state: { proposer: { leavesAt } }, ctx } = step;
  return leavesAt !== undefined && (ctx.now >= leavesAt || heldByAnother(step) !== undefined);
}

/** Does what is due by now. */
export function advance(step: LeaseStep): void {
  const { state: { acceptor, proposer }, ctx, options } = step;
  if (advanceRollCall(step)) proposer.nextAt = ctx.now + turnMs(step, undefined);
  if (step.state.rollCall !== undefined) return;
  const { owned, attempt } = proposer;
  if (owned !== undefined && ownedLease(step.state, ctx) === undefined) {
    proposer.owned = undefined;
    ctx.note("lease.expired", { ballot: owned.ballot });
  }
  if (attempt !== undefined && ctx.now >= deadlineOf(step, attempt)) giveUp(step, attempt);
  else if (attempt?.phase === "prepare" && isUrgent(step)) propose(step, attempt);
  if (!proposer.wants || proposer.attempt !== undefined) return;
  // Once one rival has won, the others no longer preempt each other: from then on the nodes take turns again.
  const isDue = ctx.now >= proposer.nextAt;
  if (!isDue && proposer.thwarted === 0) return;
  if (isDue && proposer.owned !== undefined) return prepare(step);
  // While another node holds the lease, asking would only raise the ballot that the owner has to outbid.
  const held = heldByAnother(step);
  if (held !== undefined) {
    proposer.thwarted = 0;
    proposer.nextAt = held.until + turnMs(step, held.ballot.node);
    return;
  }
  if (!isDue) return;
  // Another node has just asked: let it finish instead of preempting it with a higher ballot.
  const { retryMs } = options;
  const rivalUntil = (acceptor.rivalAt ?? -Infinity) + Math.max(retryMs, phaseMs(step));
  if (ctx.now >= rivalUntil) prepare(step);
  else proposer.nextAt = rivalUntil + Math.floor(ctx.random() * retryMs);
}

/** When an attempt is given up: not before distant acceptors can have answered. */
function deadlineOf(step: LeaseStep, { endsAt, sentAt }: LeaseAttempt): number {
  return Math.max(endsAt, sentAt + phaseMs(step));
}

/**
 * Whether the node's lease may end before a renewal has passed both phases of section 6. The owner
 * then proposes without waiting for the answers to its prepare requests. That is safe, since no
 * acceptor replaces another node's lease: the proof in rules.ts does not rely on the first phase.
 */
function isUrgent(step: LeaseStep): boolean {
  const owned = ownedLease(step.state, step.ctx);
  return owned !== undefined && owned.until - step.ctx.now < 4 * roundTripMs(step);
}

function heldByAnother(step: LeaseStep): AcceptedLease | undefined {
  const { state: { proposer: { life } }, ctx: { self }, rules } = step;
  const accepted = acceptedLease(step);
  if (accepted === undefined) return undefined;
  const own: LeaseBallot = { number: 0, node: self, life };
  return rules.isOpen(accepted.ballot, own) ? undefined : accepted;
}

/** Sets the timer `lease` for when {@linkcode advance} has something to do again. */
export function setLeaseTimer(step: LeaseStep): void {
  const { state: { proposer, rollCall }, ctx } = step;
  const { owned, attempt, wants, nextAt, leavesAt } = proposer;
  const moments: number[] = leavesAt === undefined ? [] : [leavesAt];
  if (owned !== undefined) moments.push(owned.until);
  if (rollCall !== undefined) moments.push(rollCall.callsAt);
  else if (attempt !== undefined) moments.push(deadlineOf(step, attempt));
  else if (wants) moments.push(nextAt);
  if (moments.length === 0) ctx.clearTimer("lease");
  else ctx.setTimer("lease", Math.max(0, Math.min(...moments) - ctx.now));
}

/** Section 3, step 1. */
function prepare(step: LeaseStep): void {
  const { state: { acceptor, proposer }, ctx, options: { nodes, roundMs } } = step;
  // Acceptors that do not hold the owner's lease yet also answer its rivals, and each rival may have raised the ballot
  // since the owner last heard of it. The owner outbids them all, so that these acceptors accept its lease too.
  const heard = Math.max(proposer.number, acceptor.promised?.number ?? 0);
  proposer.number = heard + (proposer.won ? nodes.length : 1);
  const ballot: LeaseBallot = { number: proposer.number, node: ctx.self, life: proposer.life };
  proposer.isNew = false;
  proposer.attempt = {
    ballot,
    askedAt: ctx.now,
    askedAtWall: ctx.wallNow,
    endsAt: ctx.now + roundMs,
    renews: ownedLease(step.state, ctx) !== undefined,
    phase: "prepare",
    sentAt: ctx.now,
    open: [],
    accepted: [],
    held: new Map(),
    refused: new Set(),
  };
  ask(step, proposer.attempt);
  if (isUrgent(step)) propose(step, proposer.attempt);
}

function propose(step: LeaseStep, attempt: LeaseAttempt): void {
  attempt.phase = "propose";
  attempt.sentAt = step.ctx.now;
  attempt.refused.clear();
  ask(step, attempt);
}

function ask(step: LeaseStep, attempt: LeaseAttempt): void {
  const { leaseMs, era } = step.options;
  const { phase, ballot } = attempt;
  timeRequest(step, attempt);
  sendToAll(step, { type: `${phase}Request`, ballot, leaseMs, ...era !== undefined && { era } });
}

/** Section 3, step 3. */
export function onPrepareResponse(
  step: LeaseStep,
  { ballot, answer }: Lease<"prepareResponse">,
): void {
  timeAnswer(step, ballot, "prepare");
  const attempt = attemptOf(step, ballot, "prepare");
  if (attempt === undefined) return;
  const { rules, state: { proposer }, ctx: { from } } = step;
  if (answer.kind !== "open") {
    proposer.number = Math.max(proposer.number, answer.number);
    if (answer.kind === "held") attempt.held.set(from, answer.leftMs);
    else attempt.refused.add(from);
    return giveUpIfHopeless(step, attempt);
  }
  attempt.open = rules.countAnswer(attempt.open, from);
  if (missingBeside(step, attempt.open) <= 0) propose(step, attempt);
}

/** Section 3, step 5. */
export function onProposeResponse(
  step: LeaseStep,
  { ballot, accepted, number }: Lease<"proposeResponse">,
): void {
  timeAnswer(step, ballot, "propose");
  const attempt = attemptOf(step, ballot, "propose");
  if (attempt === undefined) return;
  const { rules, state: { proposer }, ctx: { from } } = step;
  if (!accepted) {
    proposer.number = Math.max(proposer.number, number);
    attempt.refused.add(from);
    return giveUpIfHopeless(step, attempt);
  }
  attempt.accepted = rules.countAnswer(attempt.accepted, from);
  if (missingBeside(step, attempt.accepted) <= 0) own(step, attempt);
}

/** A majority has accepted. */
function own({ state, ctx, options, rules }: LeaseStep, attempt: LeaseAttempt): void {
  const { proposer } = state;
  const { leaseMs, clockDriftPpm } = options;
  const countedMs = rules.countedMs(leaseMs, clockDriftPpm);
  const countedFrom = rules.countedFrom(attempt, ctx.now);
  const until = countedFrom + countedMs;
  proposer.attempt = undefined;
  proposer.won = true;
  proposer.thwarted = 0;
  proposer.nextAt = attempt.askedAt + renewMsOf(options);
  // The answers took so long that the lease is over by now.
  if (until <= ctx.now) return;
  const wallUntil = attempt.askedAtWall + (countedFrom - attempt.askedAt) + countedMs;
  const before = ownedLease(state, ctx);
  proposer.owned = {
    ballot: attempt.ballot,
    until: Math.max(until, before?.until ?? 0),
    wallUntil: Math.max(wallUntil, before?.wallUntil ?? 0),
  };
  ctx.note(before === undefined ? "lease.acquired" : "lease.renewed", { ballot: attempt.ballot });
}

/** Section 7: a node that waits for a rival's lease to expire asks earlier if the rival releases it. */
export function onRivalReleased(step: LeaseStep): void {
  const { state: { acceptor, proposer }, ctx } = step;
  // A preempted node is backing off, not waiting for this lease.
  if (proposer.owned !== undefined || proposer.thwarted > 0 || ctx.from === ctx.self) return;
  // The latest to ask was most likely the owner itself, to renew.
  acceptor.rivalAt = undefined;
  proposer.nextAt = Math.min(proposer.nextAt, ctx.now + turnMs(step, ctx.from));
}

/** The current attempt, if an acceptor's answer belongs to it. */
function attemptOf(
  { state: { proposer: { attempt } }, ctx: { from }, options }: LeaseStep,
  ballot: LeaseBallot,
  phase: LeaseAttempt["phase"],
): LeaseAttempt | undefined {
  if (attempt === undefined || attempt.phase !== phase) return undefined;
  return isSame(attempt.ballot, ballot) && options.nodes.includes(from) ? attempt : undefined;
}

/** Gives up an attempt as soon as too many acceptors have said no. */
function giveUpIfHopeless(step: LeaseStep, attempt: LeaseAttempt): void {
  const { options: { nodes, retryMs }, ctx } = step;
  // After one no, wait only `retryMs` for the other acceptors: those that have not answered by then are probably dead.
  attempt.endsAt = Math.min(attempt.endsAt, ctx.now + retryMs);
  // An acceptor that held another node's lease when it was asked may be free of it when the proposal arrives.
  const no = new Set(attempt.refused);
  if (attempt.phase === "prepare") { for (const node of attempt.held.keys()) no.add(node); }
  if (missingBeside(step, nodes.filter((node) => !no.has(node))) <= 0) return;
  if (attempt.refused.size > 0) ctx.note("lease.preempted", { ballot: attempt.ballot });
  giveUp(step, attempt);
}

function giveUp(step: LeaseStep, attempt: LeaseAttempt): void {
  const { state, ctx, options: { retryMs } } = step;
  const { proposer } = state;
  proposer.attempt = undefined;
  proposer.won = false;
  // Some acceptors may have accepted, and would refuse all other nodes for a lease without an owner. If the node still
  // owns an earlier lease, they must not forget that one.
  if (attempt.phase === "propose" && ownedLease(state, ctx) === undefined) {
    sendToAll(step, { type: "released", ballot: attempt.ballot });
  }
  // The majority lacks `missing` acceptors, so at least that many must first be free of another node's lease.
  const left = [...attempt.held.values()].sort((a, b) => a - b);
  const missing = missingBeside(step, attempt.open);
  const heldMs = left[Math.min(missing, left.length) - 1] ?? 0;
  if (heldMs > 0) {
    proposer.thwarted = 0;
    // The answers do not name the owner. The lease that this node's acceptor held last is a good guess.
    const owner = state.acceptor.accepted?.ballot.node;
    proposer.nextAt = ctx.now + Math.ceil(heldMs) + turnMs(step, owner);
    return;
  }
  // Without a refusal there is no rival to give way to: the acceptors just did not answer.
  if (attempt.refused.size > 0) proposer.thwarted++;
  // Random exponential backoff, so that two proposers do not preempt each other for ever: section 5.
  const pauseMs = retryMs * 2 ** Math.min(proposer.thwarted, doublingsMax);
  proposer.nextAt = ctx.now + Math.floor(ctx.random() * pauseMs);
}

/**
 * How long after the end of another node's lease this node asks for it. The nodes take turns: the first live one gets
 * the lease before the next one asks, so they do not preempt each other. The node after the owner in the order goes
 * first. The owner goes last: it may be dead, and then no other node waits for its turn.
 */
function turnMs(
  { ctx, options }: LeaseStep,
  owner: AgentId | undefined,
): number {
  const { retryMs } = options;
  const nodes = options.electorates?.at(-1) ?? options.nodes;
  const place = Math.max(0, nodes.indexOf(ctx.self));
  // Without an owner, the first node in the order goes first.
  const after = owner === undefined ? -1 : nodes.indexOf(owner);
  return (place - after - 1 + nodes.length) % nodes.length * retryMs;
}

function sendToAll({ ctx, options }: LeaseStep, message: DirectMessage<LeaseProtocol>): void {
  for (const node of options.nodes) ctx.sendTo(node, message);
}
