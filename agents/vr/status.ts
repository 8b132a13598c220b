// What every handler of a replica works with, and how a replica moves from one status to another.

import type { Context, DirectMessage } from "../../core/contract/agent.ts";
import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { jsonLength } from "../../core/data/lengths.ts";
import type { ReplicaAttrs } from "../group/attrs.ts";
import { resetElectionTimer } from "../group/leader/election_timeout.ts";
import { dropRequests } from "../group/requests.ts";
import { type GroupStep, othersOf } from "../group/step.ts";
import { partLengthOf } from "../group/supply.ts";
import type { Vr, VrProtocol } from "./protocol.ts";
import type { VrRules } from "./rules.ts";
import { opNumber, type ReplicaState, type Status, type VrRecord } from "./state.ts";
import { viewstampsOf } from "./viewstamps.ts";
import type { SystemContext } from "../../core/host/system_agent.ts";

/** The context of a replica's handlers. */
export type ReplicaContext = SystemContext<
  Context<
    ReplicaAttrs,
    VrProtocol,
    never,
    | "prepare"
    | "execute"
    | "heartbeat"
    | "patience"
    | "resend"
    | "fetch"
    | "store"
    | "round",
    VrRecord,
    never
  >
>;

export type VrStep = GroupStep<ReplicaState, ReplicaContext, VrRules>;

/** The epoch and view that a message carries. */
export function stampOf({ state }: VrStep): { epoch: number; view: number } {
  return { epoch: state.durable.epoch, view: state.view };
}

/** The primary of a view of the current epoch. */
export function primaryOf({ state, rules }: VrStep, view = state.view): AgentId {
  const primary = rules.primaryOf(state.durable.replicas, view);
  assert(primary !== undefined, "a configuration has replicas");
  return primary;
}

/** Whether this replica is the primary, and its status normal. */
export function isActingPrimary(step: VrStep): boolean {
  return step.state.status === "normal" && primaryOf(step) === step.ctx.self;
}

/** Sends to all other replicas of the configuration. */
export function sendToOthers(step: VrStep, message: DirectMessage<VrProtocol>): void {
  for (const agent of othersOf(step)) step.ctx.sendTo(agent, message);
}

/** How many characters of entries a message of a view change carries. It is repeated until the view has begun. */
const tailLength = 16 * 1024;

/**
 * Section 5.3: what a message of a view change says of the log. That is its viewstamps, and its last entries after
 * op-number `after` as far as they are short. A replica that lacks more fetches it.
 */
export function tailAfter(
  step: VrStep,
  after: number,
): Pick<Vr<"startView">, "after" | "entries" | "viewstamps"> {
  const { durable } = step.state;
  const { base, log } = durable;
  let start = log.length;
  for (
    let left = Math.min(tailLength, partLengthOf(step));
    start > Math.max(0, after - base);
    start--
  ) {
    left -= jsonLength(log[start - 1]) + 1;
    if (left < 0) break;
  }
  return {
    after: base + start,
    entries: log.slice(start),
    viewstamps: viewstampsOf(durable, step.lengths),
  };
}

/** Drops everything that was under way in the view before. */
export function leaveView(step: VrStep, status: Status): void {
  const { state, ctx } = step;
  state.status = status;
  // In section 4.2 the new primary replies. Here the clients ask again, and the client table has the answer.
  dropRequests(step);
  state.batches = [];
  state.pausing = false;
  state.acknowledged.clear();
  state.heard.clear();
  state.grants.clear();
  state.preVotes.clear();
  state.startViewChanges.clear();
  state.doViewChanges.clear();
  state.recoveries.clear();
  state.epochStarted.clear();
  state.transfer = undefined;
  state.viewOp = 0;
  ctx.clearTimer("heartbeat");
  ctx.clearTimer("prepare");
  ctx.clearTimer("patience");
  ctx.clearTimer("resend");
}

/** Enters a view whose log this replica has, as its primary or as a backup. */
export function enterNormal(step: VrStep): void {
  const { state, ctx } = step;
  leaveView(step, "normal");
  state.viewOp = opNumber(state.durable);
  if (isActingPrimary(step)) beginPrimacy(step);
  resetElectionTimer(step);
  ctx.note("vr.normal", {
    epoch: state.durable.epoch,
    view: state.view,
    op: opNumber(state.durable),
    primary: isActingPrimary(step),
  });
}

function beginPrimacy(step: VrStep): void {
  const { state, ctx } = step;
  const { durable } = state;
  // Section 4.2, step 5: a request that is in the log but not executed yet must not be logged again.
  for (const { client, session, request } of durable.log.slice(state.commit - durable.base)) {
    state.pending.set(client, { session, request });
  }
  for (const agent of othersOf(step)) state.heard.set(agent, ctx.now);
  ctx.setTimer("heartbeat", ctx.attrs.heartbeatMs);
}

/** Every epoch begins in view 0, and earlier view changes no longer count. */
export function resetView(step: VrStep, status: Status): void {
  leaveView(step, status);
  step.state.view = 0;
  step.state.attempts = 0;
}
