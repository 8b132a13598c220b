// State transfer: a replica asks others for the part of a log that it lacks: section 5.2. If that is more than any log
// holds, it gets a checkpoint first: section 5.1.

import type { DeepReadonly } from "../../core/data/data.ts";
import type { AgentId } from "../../core/id.ts";
import { resetElectionTimer } from "../group/leader/election_timeout.ts";
import { agentAfterRest, isLearner, successionOf, tryPostponeFetch } from "../group/learner.ts";
import type { GroupMessage } from "../group/protocol.ts";
import { isMember, othersOf } from "../group/step.ts";
import { ensureRowsFor } from "../group/store_copy.ts";
import { supplyAfter } from "../group/supply.ts";
import {
  type CheckpointPart,
  countAnswer,
  fetchTimeoutMs,
  isExhausted,
  isWhole,
  newFetchRetry,
  nextToAsk,
  partsToAsk,
  takePart,
} from "../group/transfer.ts";
import { withholdsCheckpoint } from "../group/leader/versions.ts";
import type { Vr } from "./protocol.ts";
import { opNumber, type ReplicaState, type Transfer } from "./state.ts";
import { leaveView, primaryOf, stampOf, type VrStep } from "./status.ts";
import { sharedOp, viewstampsOf } from "./viewstamps.ts";

/** After this many messages, a replica writes their entries, so that no step writes a long log at once. */
const messagesMax = 2;

/** Begins to fetch a log, and asks `first` before all others. */
export function beginTransfer(
  step: VrStep,
  wanted: Pick<Transfer, "want" | "view" | "lastNormal" | "from">,
  after: number,
  first: AgentId | undefined,
): void {
  const { state, ctx } = step;
  const transfer: Transfer = {
    ...wanted,
    ...newFetchRetry(),
    until: undefined,
    after,
    staged: 0,
    entries: [],
    messages: 0,
    hasCheckpoint: false,
    commit: 0,
  };
  state.transfer = transfer;
  ctx.note("vr.state_transfer", { want: wanted.want, lastNormal: wanted.lastNormal, after });
  // Parts that an earlier transfer has fetched are still valid: everything in a checkpoint is committed.
  useCheckpoint(step, transfer);
  askForState(step, wanted.from ?? fetchedFor(step, transfer)?.from ?? first);
}

/** Names the log of a view that has begun, as any replica has it, or only `from`. */
const logOfView = (view: number, from?: AgentId) =>
  ({ want: "view", view, lastNormal: view, from }) as const;

/** The checkpoint that a transfer may use, once all of it is here. */
function fetchedFor(
  { state }: VrStep,
  transfer: Transfer,
): ReplicaState["durable"]["fetched"] {
  const { fetched, epochOp } = state.durable;
  if (fetched === undefined || fetched.op <= transferEnd(transfer)) return undefined;
  // A checkpoint from after the start of the epoch belongs to the log of a later view.
  return transfer.want === "view" || fetched.op <= epochOp ? fetched : undefined;
}

/** Continues from the end of the checkpoint if all of it has arrived. */
function useCheckpoint(step: VrStep, transfer: Transfer): void {
  const fetched = fetchedFor(step, transfer);
  if (fetched === undefined || !isWhole(fetched)) return;
  transfer.after = fetched.op;
  transfer.staged = transfer.entries.length = 0;
  transfer.hasCheckpoint = true;
}

/** Asks `agent` for the next part of the log; without `agent`, after a timeout, the next replica in turn. */
export function askForState(step: VrStep, agent?: AgentId): void {
  const { state, ctx, rules } = step;
  const { transfer } = state;
  if (transfer === undefined) return;
  const agents = agentsToAsk(step, transfer);
  // A replica that is new in the epoch wants the log of a view that no other one has any more.
  const isGone = state.status === "transitioning" && transfer.want === "view" &&
    isExhausted(transfer, agents);
  if (agent === undefined && isGone) return fetchEpoch(step);
  const fetched = fetchedFor(step, transfer);
  const asked = agent ?? nextToAsk(fetched, transfer, agents);
  if (asked === undefined) return;
  const { want, lastNormal } = transfer;
  const question = {
    type: "getState",
    epoch: state.durable.epoch,
    view: rules.requestedView(transfer.view, state.durable.lastNormal),
    want,
    lastNormal,
    after: transferEnd(transfer),
  } as const;
  if (fetched === undefined) ctx.sendTo(asked, question);
  else {
    for (const offset of partsToAsk(fetched, transfer, asked, isLearner(step))) {
      ctx.sendTo(asked, { ...question, part: { op: fetched.op, offset } });
    }
  }
  ctx.setTimer("resend", fetchTimeoutMs(transfer, ctx.attrs.resendMs));
}

/** The op-number up to which the log has been fetched. */
function transferEnd({ after, staged, entries }: DeepReadonly<Transfer>): number {
  return after + staged + entries.length;
}

/** Section 5.2: any replica may be asked. For the state before an epoch, so may the replicas of the epoch before. */
function agentsToAsk(step: VrStep, { want, from }: Transfer): AgentId[] {
  if (from !== undefined) return [from];
  const { durable } = step.state;
  const all = [
    primaryOf(step),
    ...durable.replicas.map(({ agent }) => agent),
    ...want === "epoch" ? durable.old.map(({ agent }) => agent) : [],
  ];
  return [...new Set(all)].filter((agent) => agent !== step.ctx.self);
}

/**
 * Section 5.2: a message from `from` shows that a view has begun without this replica. The replica takes part in that
 * view as soon as it has its log.
 *
 * In the paper the replica first drops everything after its commit-number. But others may be doing the same, and if the
 * primary then fails, an operation that a quorum held is lost. So here the replica keeps its old log, as that of the
 * view it belongs to, until the new one replaces it in a single record.
 *
 * @param shared Up to which op-number the two logs are known to be equal.
 */
export function joinView(
  step: VrStep,
  view: number,
  from: AgentId,
  shared = step.state.commit,
): void {
  const { state, ctx } = step;
  if (view === state.view && state.transfer?.want === "view") return;
  if (view > state.view) voteFor(step, view);
  leaveView(step, "viewChange");
  resetElectionTimer(step);
  ctx.note("vr.view_missed", { view });
  beginTransfer(step, logOfView(view), shared, from);
}

/** Section 5.2: fetches the entries of the current view that `from` has and this replica lacks. */
export function fetchMissing(step: VrStep, from: AgentId): void {
  const { state } = step;
  if (state.transfer !== undefined) return;
  beginTransfer(step, logOfView(state.view), opNumber(state.durable), from);
}

/** Section 7.1.1, step 2: first of all, fetches what the epoch before has committed. */
export function fetchEpoch(step: VrStep): void {
  const { commit } = step.state;
  const wanted = { want: "epoch", view: 0, lastNormal: 0, from: undefined } as const;
  beginTransfer(step, wanted, commit, successionOf(step)?.leader);
}

/** Section 7.3: a spare fetches the log of the primary's view before the reconfiguration that adds it. */
export function catchUp(step: VrStep, message: GroupMessage<"catchUp">): void {
  const { state } = step;
  const { leader: from, epoch, view, position } = message;
  if (epoch > state.durable.epoch) return askForEpoch(step, from);
  if (state.status !== "spare" || state.toExecute > 0 || position <= state.commit) return;
  if (view < state.view || view <= (state.transfer?.view ?? -1)) return;
  beginTransfer(step, logOfView(view, from), state.commit, from);
}

/** Advances the view-number. It is on disk before any message of this step mentions it. */
export function voteFor({ state, ctx, rules }: VrStep, view: number): void {
  const record = rules.voteRecord(view);
  if (record !== undefined) ctx.append(record);
  state.view = view;
}

/** Asks a replica that mentioned a later epoch for that epoch. The answer is STARTEPOCH: section 7.2. */
export function askForEpoch(step: VrStep, agent: AgentId): void {
  step.ctx.sendTo(agent, {
    type: "getState",
    ...stampOf(step),
    want: "epoch",
    lastNormal: 0,
    after: step.state.commit,
  });
}

/** Another replica asks for a part of the log that it lacks. */
export function onGetState(step: VrStep, message: Vr<"getState">): void {
  const { state, ctx } = step;
  const { durable } = state;
  if (!durable.complete || durable.incarnation < 0) return;
  const wanted = logFor(step, message);
  if (wanted === undefined || withholdsCheckpoint(step, message.after)) return;
  const entries = () =>
    durable.log.slice(
      message.after - durable.base,
      Math.max(message.after, wanted.op) - durable.base,
    );
  const sent = supplyAfter(step, message, durable.checkpoint, entries, isMember(step, ctx.from));
  const viewstamps = wanted.want === "view" ? viewstampsOf(durable, step.lengths) : undefined;
  ctx.reply({ type: "newState", ...stampOf(step), ...wanted, ...sent, viewstamps });
}

/** Which log to send, and how far it goes; undefined if this replica does not have the requested one. */
function logFor(
  step: VrStep,
  message: Vr<"getState">,
): Pick<Vr<"newState">, "want" | "view" | "lastNormal" | "op" | "commit"> | undefined {
  const { status, view, commit, durable } = step.state;
  const { lastNormal } = durable;
  const op = opNumber(durable);
  if (message.want === "view") {
    // Send only the log of the requested view: once the current view has begun, the log is another one. A vote for a
    // later view does not change it, and that view may need the replica that asks.
    const isIts = message.view === view || (status === "viewChange" && message.view === lastNormal);
    const takesPart = status === "normal" || status === "viewChange";
    if (!takesPart || !isIts || message.lastNormal !== lastNormal) return undefined;
    return { want: "view", view: message.view, lastNormal, op, commit };
  }
  // Section 7.1.1: everything that the epoch began with is committed.
  const { epochOp } = durable;
  if (message.after >= durable.base || durable.checkpoint.op <= epochOp) {
    return { want: "epoch", view, lastNormal: 0, op: epochOp, commit: epochOp };
  }
  // This checkpoint also holds later operations, so it is sent with the log of their view. A replica that took it for
  // the log of view 0 would acknowledge operations of that view which it does not hold.
  const isKnown = status === "normal" || status === "viewChange";
  return isKnown ? { want: "view", view: lastNormal, lastNormal, op, commit } : undefined;
}

/** A part of the log that this replica lacks has arrived. Returns the transfer once all of it is here. */
export function takeState(step: VrStep, message: Vr<"newState">): Transfer | undefined {
  const { state, ctx } = step;
  if (state.transfer?.want === "epoch" && message.want === "view") takeLaterLog(step, message);
  const { transfer } = state;
  if (transfer === undefined || transfer.want !== message.want) return;
  if (transfer.lastNormal !== message.lastNormal) return;
  if (transfer.want === "view" && message.view !== transfer.view) return;
  if (transfer.from !== undefined && transfer.from !== ctx.from) return;
  const skipped = skipShared(step, transfer, message);
  const taken = message.part === undefined
    ? takeEntries(step, transfer, message)
    : takeCheckpoint(step, transfer, message.part);
  const came = skipped || taken;
  transfer.until ??= message.op;
  transfer.commit = Math.max(transfer.commit, message.commit);
  if (came) {
    countAnswer(transfer);
    // A replica that joins a view and gets its log has no reason to replace its primary: section 4.2.
    state.heardAt = ctx.now;
  }
  if (transferEnd(transfer) >= transfer.until) {
    if (transfer.staged > 0) stageEntries(step, transfer);
    return transfer;
  }
  if (transfer.messages >= messagesMax) {
    // A log of the current view is of use at once, and the rest is fetched anew.
    if (state.status === "normal") return transfer;
    stageEntries(step, transfer);
  }
  if (!came) return;
  if (tryPostponeFetch(step, ctx.from)) ctx.clearTimer("resend");
  else askForState(step, ctx.from);
}

/** A learner asks the question that it has put off. */
export function onFetch(step: VrStep): void {
  const agent = agentAfterRest(step);
  if (agent !== undefined) askForState(step, agent);
}

/** Goes on after the entries that this replica's own log shares with the sender's. Returns whether there are any. */
function skipShared(
  { state }: VrStep,
  transfer: Transfer,
  { viewstamps }: Vr<"newState">,
): boolean {
  const shared = sharedOp(state.durable, viewstamps);
  if (shared <= transferEnd(transfer)) return false;
  Object.assign(transfer, { after: shared, staged: 0, entries: [], hasCheckpoint: false });
  return true;
}

/** Writes the entries fetched so far beside the log, which they replace only once all have arrived. */
function stageEntries({ ctx }: VrStep, transfer: Transfer): void {
  const entries = transfer.entries.splice(0);
  ctx.append({ kind: "stage", offset: transfer.staged, entries });
  transfer.staged += entries.length;
  transfer.messages = 0;
}

/** Fetches the log of a later view instead, since the sender no longer has the one with which the epoch began. */
function takeLaterLog(step: VrStep, { view, lastNormal }: Vr<"newState">): void {
  const { state, ctx } = step;
  if (state.status !== "transitioning" || view !== lastNormal) return;
  beginTransfer(step, logOfView(view), state.commit, ctx.from);
}

/** Section 5.2: adds entries that continue those fetched so far. Returns whether there were any. */
function takeEntries({ rules }: VrStep, transfer: Transfer, message: Vr<"newState">): boolean {
  const fresh = rules.fitting(transferEnd(transfer), message);
  if (fresh === undefined || fresh.length === 0) return false;
  transfer.entries.push(...fresh as Transfer["entries"]);
  transfer.messages++;
  // The transfer may no longer need the parts of a checkpoint.
  transfer.asked.clear();
  return true;
}

/** Takes a part of a checkpoint. Returns whether it was of use. */
function takeCheckpoint(step: VrStep, transfer: Transfer, part: CheckpointPart): boolean {
  const { state, ctx } = step;
  if (part.op <= transferEnd(transfer) || !ensureRowsFor(step, part)) return false;
  const fetched = transfer.hasCheckpoint ? state.durable.fetched : fetchedFor(step, transfer);
  const taken = takePart(ctx, fetched, part, transfer, othersOf(step).length);
  if (taken === undefined) return false;
  if (taken === "another") {
    // No replica has the log before this checkpoint any more.
    Object.assign(transfer, { after: state.commit, staged: 0, entries: [], hasCheckpoint: false });
  }
  useCheckpoint(step, transfer);
  return true;
}
