// Starts a replica, for the first time or after a crash: section 4.3, with a journal. From its journal the replica
// still knows its promises. It only has to learn the current view, and to catch up.

import type { StartReason } from "../../core/contract/agent.ts";
import { executeFrom } from "../group/execute.ts";
import { renewForgottenPromises } from "../group/lease.ts";
import { resetElectionTimer } from "../group/leader/election_timeout.ts";
import { incarnationOf } from "../group/replica.ts";
import { isMember, isOneOf, quorumOf } from "../group/step.ts";
import type { Vr } from "./protocol.ts";
import { beginRetreat, beginTransition, statusInEpoch } from "./reconfiguration.ts";
import { joinView } from "./state_transfer.ts";
import { enterNormal, leaveView, primaryOf, sendToOthers, stampOf, type VrStep } from "./status.ts";
import { startViewChange } from "./view_change.ts";

/** Starts from what the disk holds. */
export function onStart(step: VrStep, why: StartReason): void {
  const { state, ctx } = step;
  const { durable } = state;
  const first = durable.incarnation < 0;
  const incarnation = incarnationOf(step);
  // No message leaves before this record is on disk, so no two lives of this replica have the same number.
  ctx.append({ kind: "start", incarnation, machine: ctx.attrs.machine });
  state.view = durable.view;
  state.commit = durable.checkpoint.op;
  executeFrom(state, durable.checkpoint.application);
  renewForgottenPromises(step);
  if (isOneOf(step, durable.replicas)) {
    if (!durable.complete) return beginTransition(step);
    if (first || quorumOf(step) === 1) return enterNormal(step);
    return beginRecovery(step);
  }
  state.status = statusInEpoch(step);
  ctx.note("vr.standing_by", { why, incarnation, status: state.status });
  if (state.status !== "replaced") return;
  if (durable.complete) beginRetreat(step);
  else beginTransition(step);
}

/** Section 4.3, step 1. */
function beginRecovery(step: VrStep): void {
  const { state, ctx } = step;
  leaveView(step, "recovering");
  resetElectionTimer(step);
  ctx.note("vr.recovery.started", { epoch: state.durable.epoch, view: state.view });
  sendRecovery(step);
}

/** Asks the others for the current view. */
export function sendRecovery(step: VrStep): void {
  const { state, ctx } = step;
  sendToOthers(step, { type: "recovery", ...stampOf(step), nonce: state.durable.starts });
  ctx.setTimer("resend", ctx.attrs.resendMs);
}

/** Section 4.3, step 2: a replica answers only if its status is normal. */
export function onRecovery(step: VrStep, { nonce }: Vr<"recovery">): void {
  const { state, ctx } = step;
  if (state.status !== "normal" || !isMember(step, ctx.from)) return;
  // The answer does not carry the log. State transfer does: section 5.1.
  ctx.reply({ type: "recoveryResponse", ...stampOf(step), nonce });
}

/**
 * Section 4.3, step 3. In the paper the replica waits for f + 1 answers besides its own, since it remembers nothing.
 * Here it has its journal, and so counts as one of the quorum itself.
 */
export function onRecoveryResponse(step: VrStep, { view, nonce }: Vr<"recoveryResponse">): void {
  const { state, ctx, rules } = step;
  const { durable } = state;
  // An answer to an earlier life may be older than a view that this replica has voted for since.
  if (state.status !== "recovering" || nonce !== durable.starts) return;
  if (!isMember(step, ctx.from)) return;
  state.recoveries.set(ctx.from, view);
  if (state.recoveries.size < quorumOf(step) - 1) return;
  const latest = rules.recoveredView(state.view, state.recoveries.values());
  const begun = Math.max(...state.recoveries.values());
  ctx.note("vr.recovery.completed", { epoch: durable.epoch, view: latest });
  const primary = primaryOf(step, latest);
  // A primary may have sent a PREPARE that is not on its disk, and must not reuse that op-number in this view.
  if (durable.lastNormal === latest && primary !== ctx.self) {
    state.view = latest;
    return enterNormal(step);
  }
  if (begun === latest && primary !== ctx.self) return joinView(step, latest, primary);
  // This replica has voted for a view that has not begun; its vote stands.
  const hasBegun = begun === latest || durable.lastNormal === latest;
  startViewChange(step, hasBegun ? latest + 1 : latest);
}
