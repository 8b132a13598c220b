// View changes: section 4.2. Another replica replaces a failed primary once a quorum has voted for its view. It begins
// with a log that has every committed operation.

import type { DeepReadonly } from "../../core/data/data.ts";
import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { executeFrom } from "../group/execute.ts";
import {
  electionTimeoutOf,
  hearThroughOther,
  preVoteOf,
  resetElectionTimer,
  takePreVote,
  yieldOnce,
} from "../group/leader/election_timeout.ts";
import { comesFirst } from "../group/leader/leader_order.ts";
import { promisedMs } from "../group/lease.ts";
import { applicationOf, isMember, othersOf, quorumOf } from "../group/step.ts";
import { cutLengths } from "../group/supply.ts";
import { fetchedCopy } from "../group/transfer.ts";
import { conditionReport } from "../group/leader/audit.ts";
import { commitTo } from "./normal.ts";
import type { Vr, VrEntry } from "./protocol.ts";
import { beginEpoch, beginRetreat } from "./reconfiguration.ts";
import { opNumber } from "./state.ts";
import { beginTransfer, fetchMissing, joinView, takeState, voteFor } from "./state_transfer.ts";
import {
  enterNormal,
  isActingPrimary,
  leaveView,
  primaryOf,
  sendToOthers,
  stampOf,
  tailAfter,
  type VrStep,
} from "./status.ts";
import { sharedOp } from "./viewstamps.ts";

/** How many committed operations DOVIEWCHANGE carries at most: the new primary may know of a few commits less. */
const overlapOperations = 20;

/** A log that replaces this replica's log after op-number `after`. */
interface Replacement {
  readonly after: number;
  /** In place of `entries`: which of those that are staged on disk. */
  readonly staged?: { readonly from: number; readonly to: number } | undefined;
  readonly entries: readonly DeepReadonly<VrEntry>[];
  /** The checkpoint that precedes them, if it was fetched. */
  readonly checkpoint?: { readonly op: number } | undefined;
}

/** Section 4.2, step 1: votes for a view, and asks the others to do so. */
export function startViewChange(step: VrStep, view: number): void {
  const { state, ctx } = step;
  assert(view >= state.view, "a replica never votes for an earlier view");
  assert(view > state.durable.lastNormal, "a replica never votes for a view that it has been in");
  voteFor(step, view);
  leaveView(step, "viewChange");
  state.attempts++;
  state.knowsLeader = true;
  resetElectionTimer(step);
  ctx.setTimer("resend", ctx.attrs.resendMs);
  ctx.note("vr.view_change.started", { epoch: state.durable.epoch, view });
  sendToOthers(step, { type: "startViewChange", ...stampOf(step) });
  sendVote(step);
}

/**
 * Moves the primary to this replica, for an agent of its box. A backup that has promised a lease asks the primary,
 * which votes for the backup's next view and so ends its lease.
 */
export function onLead(step: VrStep): void {
  const { state, ctx } = step;
  if (state.status !== "normal" || state.transfer !== undefined) return;
  const isFromBackup = isMember(step, ctx.from);
  if (isActingPrimary(step)) {
    if (isFromBackup) startViewOf(step, ctx.from);
  } else if (!isFromBackup && !isViewStarting(step)) {
    if (promisedMs(step) === 0) standForPrimary(step);
    else ctx.sendTo(primaryOf(step), { type: "lead" });
  }
}

/**
 * Whether this backup hears its primary, and has yet to execute the log with which the view began. After a restart
 * that can take seconds, in which no replica can serve, so another view would only add to the wait.
 */
function isViewStarting(step: VrStep): boolean {
  const { state, ctx } = step;
  return state.commit < state.viewOp && ctx.now < state.heardAt + electionTimeoutOf(step);
}

/** Tries to become the primary. */
export function standForPrimary(step: VrStep): void {
  startViewOf(step, step.ctx.self);
}

/** Votes for the next view that `replica` leads. Section 4.2 does not need the views between. */
export function startViewOf(step: VrStep, replica: AgentId): void {
  const view = nextViewOf(step, replica);
  if (view < Infinity) startViewChange(step, view);
}

/** The next view that `replica` leads; infinite if it is no member. */
function nextViewOf(step: VrStep, replica: AgentId): number {
  const { view: now, durable: { replicas } } = step.state;
  for (let view = now + 1; view <= now + replicas.length; view++) {
    if (primaryOf(step, view) === replica) return view;
  }
  return Infinity;
}

/** Whether this replica may vote for a view later than its own: not while it has promised not to. */
function mayVote(step: VrStep): boolean {
  const { state: { status }, ctx } = step;
  // A replica that lacks operations of the epoch before must not vote in this one: section 7.1.1.
  if (status === "transitioning") return false;
  // Section 6.3.1: the promise protects the primary's reads. A primary that votes for a later view has left its own.
  return promisedMs(step) === 0 || (status === "normal" && ctx.from === primaryOf(step));
}

/**
 * Lets the promise to the primary run out. A replica that has voted for a later view cannot go back, and if its link to
 * the primary is broken, the primary never hears of the vote. The replica asks again, until this one may vote.
 */
function stopPromising({ state, ctx }: VrStep): void {
  state.promisesAgainAt = ctx.now + (ctx.attrs.leaseMs ?? 0) + 2 * ctx.attrs.resendMs;
}

/** A replica has voted for a view. */
export function onStartViewChange(step: VrStep, { view }: Vr<"startViewChange">): void {
  const { state, ctx } = step;
  if (!isMember(step, ctx.from) || view < state.view) return;
  if (view > state.view) {
    if (!mayVote(step)) return stopPromising(step);
    startViewChange(step, view);
  }
  if (helpLatecomer(step, ctx.from)) return;
  // After a restart the vote for this view is still on disk.
  if (state.status === "recovering" && state.durable.lastNormal < view) {
    if (!mayVote(step)) return;
    startViewChange(step, view);
  }
  if (state.status !== "viewChange") return;
  state.startViewChanges.add(ctx.from);
  sendVote(step);
}

/** If this replica is the primary of a view that has begun, tells `agent`, which has missed that. */
function helpLatecomer(step: VrStep, agent: AgentId): boolean {
  if (!isActingPrimary(step)) return false;
  sendStartView(step, agent, step.state.commit);
  return true;
}

/**
 * Section 4.2, step 2: with the votes of f others, sends DOVIEWCHANGE to the primary of the view.
 *
 * The vote of that primary alone is enough too: it may be the only replica that reaches all others. The paper needs f
 * votes, so that a replica that has forgotten its vote learns of the view from any quorum. Here votes are on disk.
 */
export function sendVote(step: VrStep): void {
  const { state, ctx } = step;
  const { durable, startViewChanges } = state;
  assert(state.status === "viewChange", "a replica has left its old view before it sends its log");
  const primary = primaryOf(step);
  if (startViewChanges.size < quorumOf(step) - 1 && !startViewChanges.has(primary)) return;
  const vote = {
    type: "doViewChange",
    ...stampOf(step),
    lastNormal: durable.lastNormal,
    op: opNumber(durable),
    commit: state.commit,
    ...tailAfter(step, state.commit - overlapOperations),
  } as const;
  if (primary !== ctx.self) return ctx.sendTo(primary, vote);
  if (state.doViewChanges.has(ctx.self)) return;
  state.doViewChanges.set(ctx.self, vote);
  tryStart(step);
}

/** Section 4.2, step 3: the new primary gathers the votes of a quorum, itself included. */
export function onDoViewChange(step: VrStep, message: Vr<"doViewChange">): void {
  const { state, ctx } = step;
  const { view } = message;
  if (!isMember(step, ctx.from) || view < state.view) return;
  if (primaryOf(step, view) !== ctx.self) return;
  if (view > state.view) {
    if (!mayVote(step)) return;
    startViewChange(step, view);
  }
  if (helpLatecomer(step, ctx.from)) return;
  if (state.status !== "viewChange") return;
  state.startViewChanges.add(ctx.from);
  state.doViewChanges.set(ctx.from, message);
  sendVote(step);
  tryStart(step);
}

/** Starts the view if a quorum has voted, and the log with which it begins is here. */
function tryStart(step: VrStep): void {
  const { state, ctx, rules } = step;
  const votes = state.doViewChanges;
  if (state.status !== "viewChange" || state.transfer !== undefined) return;
  if (votes.size < quorumOf(step) || !votes.has(ctx.self)) return;
  const best = rules.chooseLog(votes);
  const vote = best === undefined ? undefined : votes.get(best);
  if (best === undefined || vote === undefined) return;
  const own = opNumber(state.durable);
  if (best === ctx.self) return startView(step, { after: own, entries: [] });
  const { after, entries, lastNormal, op } = vote;
  // Two logs of the same view are equal as far as both reach.
  const shared = lastNormal === state.durable.lastNormal ? own : sharedWith(step, vote);
  if (after <= shared && after + entries.length >= op) {
    return startView(step, { after, entries });
  }
  // Section 5.3: the votes carried too little of the log. Fetch the rest from the replica that has it.
  const wanted = { want: "view", view: state.view, lastNormal, from: best } as const;
  beginTransfer(step, wanted, shared, best);
}

/** Up to which op-number this replica's log is equal to another. In any two logs the committed parts are. */
function sharedWith(
  { state }: VrStep,
  { viewstamps }: Pick<Vr<"startView">, "viewstamps">,
): number {
  return Math.max(state.commit, sharedOp(state.durable, viewstamps));
}

/** Section 4.2, steps 3 and 4: the new primary has the log of its view, and tells the others. */
function startView(step: VrStep, replacement: Replacement): void {
  const { state, ctx } = step;
  const votes = [...state.doViewChanges];
  assert(state.status === "viewChange", "a view starts only from a view change");
  assert(primaryOf(step) === ctx.self, "only its primary starts a view");
  assert(votes.length >= quorumOf(step), "a view starts with the votes of a quorum");
  assert(state.doViewChanges.has(ctx.self), "the new primary's own log is among the votes");
  replaceLog(step, replacement);
  enterNormal(step);
  ctx.note("vr.view_change.completed", { epoch: state.durable.epoch, view: state.view });
  for (const agent of othersOf(step)) {
    const vote = votes.find(([from]) => from === agent)?.[1];
    sendStartView(step, agent, vote?.commit ?? state.commit);
  }
  // Commit up to the largest commit-number in the votes.
  for (const [, { commit }] of votes) commitTo(step, commit);
}

function sendStartView(step: VrStep, agent: AgentId, commit: number): void {
  const { state, ctx } = step;
  ctx.sendTo(agent, {
    type: "startView",
    ...stampOf(step),
    op: opNumber(state.durable),
    commit: state.commit,
    ...tailAfter(step, Math.min(commit, state.commit)),
  });
}

/** Section 4.2, step 5: a view has begun, with this log. */
export function onStartView(step: VrStep, message: Vr<"startView">): void {
  const { state, ctx } = step;
  const { view, op, after, entries, commit } = message;
  if (ctx.from !== primaryOf(step, view) || view < state.view) return;
  if (state.status === "transitioning") return;
  // Its log is here already. This one may be older.
  if (view === state.durable.lastNormal) return;
  const shared = sharedWith(step, message);
  if (after > shared || after + entries.length < op) return joinView(step, view, ctx.from, shared);
  state.view = view;
  replaceLog(step, { after, entries });
  enterNormal(step);
  acknowledgeView(step);
  commitTo(step, commit);
}

/**
 * Replaces this replica's log by that of the view `state.view`. From now on its votes stand for the log of that view.
 * Executed operations stay, since both logs have them.
 */
function replaceLog(step: VrStep, replacement: Replacement): void {
  const { state, ctx, rules } = step;
  const { after, staged, entries } = replacement;
  const count = staged?.to ?? 0;
  const end = after + count + entries.length;
  if (end < state.commit) {
    // A committed operation must not disappear: either a disk has lost what it had synced, or this program is wrong.
    ctx.fail(
      `operation ${state.commit} is committed, and the log of view ${state.view} ends at ${end}`,
    );
  }
  const overlap = state.commit - after;
  const fresh = {
    after: state.commit,
    staged: staged && { from: overlap, to: count },
    entries: entries.slice(overlap),
  };
  install(step, overlap < 0 ? replacement : fresh);
  assert(state.durable.lastNormal === state.view, "the new log is recorded with its view");
  assert(state.commit <= opNumber(state.durable), "the new log has every committed operation");
  const application = applicationOf(step);
  const sessions = rules.sessionsAfterViewChange(application.sessions);
  state.application = { ...application, sessions };
}

/** Writes the log of a view. Section 5.1: goes on from its checkpoint instead of executing all operations before it. */
function install(
  { state, ctx }: VrStep,
  { after, staged, entries, checkpoint }: Replacement,
): void {
  const copy = checkpoint && fetchedCopy(state.durable.fetched);
  const log = staged === undefined ? { entries: [...entries] } : { staged };
  ctx.append({ kind: "normal", view: state.view, after, ...log, checkpoint });
  const { op, application } = state.durable.checkpoint;
  if (op <= state.commit) return;
  state.checkpointCopy = copy;
  executeFrom(state, application);
  state.commit = op;
  cutLengths(state.supply, 0);
  ctx.note("vr.checkpoint_installed", { op });
}

/** A part of the log that this replica lacks has arrived. Uses the log once all of it is here. */
export function onNewState(step: VrStep, message: Vr<"newState">): void {
  const { state, ctx } = step;
  const transfer = takeState(step, message);
  if (transfer === undefined) return;
  const { want, lastNormal, after, entries, hasCheckpoint } = transfer;
  const { status } = state;
  state.transfer = undefined;
  ctx.clearTimer("resend");
  ctx.note("vr.state_transferred", { want, after, entries: transfer.staged + entries.length });
  const staged = transfer.staged === 0 ? undefined : { from: 0, to: transfer.staged };
  const log = { after, staged, entries, checkpoint: hasCheckpoint ? { op: after } : undefined };
  if (status === "normal") extend(step, log);
  else if (want === "view" && lastNormal < state.view) startView(step, log);
  else {
    state.view = transfer.view;
    replaceLog(step, log);
    if (status === "transitioning") beginEpoch(step);
    else if (status === "replaced") beginRetreat(step);
    else if (status !== "spare") enterNormal(step);
  }
  commitTo(step, transfer.commit);
  if (want === "view") acknowledgeView(step);
  // The transfer has ended early, so that no step writes and executes much.
  const isBehind = opNumber(state.durable) < (transfer.until ?? 0);
  if (isBehind && status === "normal" && state.status === "normal") fetchMissing(step, ctx.from);
}

/** Section 5.2, first case: extends the log of the current view. */
function extend(step: VrStep, { after, entries, checkpoint }: Replacement): void {
  const { state, ctx, rules } = step;
  const op = opNumber(state.durable);
  if (checkpoint !== undefined && checkpoint.op > op) {
    return install(step, { after, entries, checkpoint });
  }
  const fresh = rules.fitting(op, { after, entries });
  if (fresh === undefined || fresh.length === 0) return;
  ctx.append({ kind: "log", entries: [...fresh] });
}

function acknowledgeView(step: VrStep): void {
  const { state, ctx } = step;
  const primary = primaryOf(step);
  if (state.status !== "normal" || primary === ctx.self) return;
  // Without a report, the primary would take this replica's code for version 1, and its disk for empty.
  const report = conditionReport(step);
  ctx.sendTo(primary, { type: "prepareOk", ...stampOf(step), op: opNumber(state.durable), report });
}

/** Another replica misses the primary, and asks whether this one does too. */
export function onPreVote(step: VrStep): void {
  const { state: { status, commit, durable }, ctx } = step;
  const { granted: isMissed, silentMs } = preVoteOf(step);
  const granted = status !== "normal" || isMissed;
  const hasEarlierView = nextViewOf(step, ctx.from) < nextViewOf(step, ctx.self);
  if (granted && (comesFirst(step, ctx.from) ?? hasEarlierView)) yieldOnce(step);
  const op = opNumber(durable);
  ctx.reply({ type: "preVoted", ...stampOf(step), granted, silentMs, op, commit });
}

/** Another replica says whether it misses the primary too. */
export function onPreVoted(step: VrStep, message: Vr<"preVoted">): void {
  const { state, ctx } = step;
  const { view, granted, silentMs, op, commit } = message;
  if (isActingPrimary(step)) return;
  if (granted) return takePreVote(step);
  // This replica has voted for a later view and cannot go back; the others will hear of its vote.
  if (view < state.view) return;
  if (view > state.view || (state.status !== "normal" && state.durable.lastNormal < view)) {
    return joinView(step, view, ctx.from);
  }
  hearThroughOther(step, silentMs);
  if (state.status !== "normal") return;
  if (op > opNumber(state.durable)) fetchMissing(step, ctx.from);
  commitTo(step, commit);
}
