// How one epoch passes into the next, and how replicas learn of it: section 7.

import { assert } from "../../core/error.ts";
import type { AgentId } from "../../core/id.ts";
import { isMember, isOneOf, quorumOf } from "../group/step.ts";
import { commitTo, onExecute } from "./normal.ts";
import type { Vr } from "./protocol.ts";
import { entryAt, type Status } from "./state.ts";
import { fetchEpoch } from "./state_transfer.ts";
import { enterNormal, isActingPrimary, leaveView, resetView, type VrStep } from "./status.ts";

/** Ends the epoch, whose last entry was executed here: section 7.1. */
export function enterEpoch(step: VrStep): void {
  const { state, ctx } = step;
  const op = state.commit;
  const entry = entryAt(state.durable, op);
  assert(entry?.command?.kind === "reconfigure", "a RECONFIGURATION ends an epoch");
  const { view, command: { epoch, replicas } } = entry;
  const old = [...state.durable.replicas];
  ctx.append({
    kind: "epoch",
    epoch: epoch + 1,
    op,
    view,
    replicas: [...replicas],
    old,
    complete: true,
  });
  ctx.note("vr.reconfigured", { epoch: epoch + 1, replicas: replicas.map(({ agent }) => agent) });
  // In section 7.1 the old replicas learn of the epoch by COMMIT and the new ones by STARTEPOCH. Here STARTEPOCH tells
  // both: its viewstamp shows the old ones whether their log is complete.
  const told = new Set([...replicas, ...old].map(({ agent }) => agent));
  told.delete(ctx.self);
  for (const agent of told) informOfEpoch(step, agent);
  resetView(step, "spare");
  if (isOneOf(step, replicas)) beginEpoch(step);
  else beginRetreat(step);
}

/** Section 7.1.1, step 3: the log is complete, and normal processing begins. */
export function beginEpoch(step: VrStep): void {
  const { state, ctx } = step;
  enterNormal(step);
  if (isActingPrimary(step)) {
    // PREPARE leaves before the records of its handler are on disk. The one that says that this view has begun must be
    // there first: after a crash this replica would give the op-number to another request, in the same view. After a
    // view change, STARTVIEW leaves before any PREPARE, and waits for the disk.
    state.pausing = true;
    ctx.setTimer("prepare", 0);
  }
  for (const agent of replacedAgents(step)) {
    ctx.sendTo(agent, { type: "epochStarted", epoch: state.durable.epoch });
  }
}

/** Section 7.1.2: a replica that was replaced serves the new ones until they can do without it. */
export function beginRetreat({ state, ctx }: VrStep): void {
  state.status = "replaced";
  ctx.setTimer("resend", ctx.attrs.resendMs);
}

/** The status of a replica in the epoch that it knows of, while it lacks the log of the one before. */
export function statusInEpoch(step: VrStep): Status {
  const { durable } = step.state;
  if (isOneOf(step, durable.replicas)) return "transitioning";
  return isOneOf(step, durable.old) ? "replaced" : "spare";
}

/** Sends STARTEPOCH for the epoch that this replica knows of. */
export function informOfEpoch({ state, ctx }: VrStep, agent: AgentId): void {
  const { epoch, epochOp, epochView, replicas, old } = state.durable;
  // All replicas know the first epoch.
  if (epoch === 0) return;
  ctx.sendTo(agent, { type: "startEpoch", epoch, op: epochOp, view: epochView, replicas, old });
}

function replacedAgents({ state }: VrStep): AgentId[] {
  const staying = new Set(state.durable.replicas.map(({ agent }) => agent));
  return state.durable.old.map(({ agent }) => agent)
    .filter((agent) => !staying.has(agent));
}

/** A new epoch has begun. */
export function onStartEpoch(step: VrStep, message: Vr<"startEpoch">): void {
  const { state, ctx } = step;
  const { durable } = state;
  if (message.epoch < durable.epoch) return informOfEpoch(step, ctx.from);
  if (message.epoch > durable.epoch) return learnEpoch(step, message);
  // Section 7.1.1: a replica that has already begun the epoch says so again.
  if (state.status === "transitioning" || !durable.complete || !isMember(step, ctx.self)) return;
  ctx.reply({ type: "epochStarted", epoch: durable.epoch });
}

function learnEpoch(step: VrStep, message: Vr<"startEpoch">): void {
  const { state, ctx, rules } = step;
  const { durable } = state;
  const { epoch, op, view, replicas, old } = message;
  const next = epoch === durable.epoch + 1 && durable.complete && state.status !== "spare";
  if (next && rules.isComplete(durable, message)) {
    // The log holds the entry that ended the epoch, so everything up to it is committed. Executing that entry begins
    // the next epoch.
    commitTo(step, op);
    // Without pauses: a view that this replica has missed may lack these entries, and its log must not replace them.
    while (state.toExecute > 0) onExecute(step);
    return;
  }
  ctx.append({
    kind: "epoch",
    epoch,
    op,
    view,
    replicas: [...replicas],
    old: [...old],
    complete: false,
  });
  resetView(step, "spare");
  state.status = statusInEpoch(step);
  ctx.note("vr.epoch_learned", { epoch, status: state.status });
  if (state.status !== "spare") beginTransition(step);
}

/** Section 7.1.2, step 2: a replaced replica retires once f' + 1 of the new ones can do without it. */
export function onEpochStarted(step: VrStep, { epoch }: Vr<"epochStarted">): void {
  const { state, ctx } = step;
  if (epoch !== state.durable.epoch || !isMember(step, ctx.from)) return;
  state.epochStarted.add(ctx.from);
  const isEnough = state.epochStarted.size >= quorumOf(step);
  if (state.status !== "replaced" || !isEnough) return;
  state.supply.offer = undefined;
  resetView(step, "spare");
  ctx.note("vr.replaced", { epoch });
}

/** Fetches what the epoch before has committed. */
export function beginTransition(step: VrStep): void {
  leaveView(step, statusInEpoch(step));
  fetchEpoch(step);
}
