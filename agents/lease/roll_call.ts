// Spares a new set of nodes the silence of section 3. That silence protects leases that an acceptor has forgotten, and
// only a running node can count on one. So a node with `bootstrap` calls the roll, and votes as soon as every other node
// has answered that it has not asked for a lease since its own start.
//
// An answer names the life of the caller, so it was sent after the caller's start. Whatever lease its sender gets later,
// it has asked for after that, and no earlier life of the caller has voted for it. That holds even if `bootstrap` is
// wrong, as after a lost disk: then some node does not answer, and the silence lasts.
//
// The roll does not have nodes that were taken out of `nodes`, and one of those may still own the lease. That is why it
// is called only at a first start, and only nodes at their first start answer.

import type { AgentId } from "../../core/id.ts";
import { onPrepareRequest } from "./acceptor.ts";
import type { Lease } from "./protocol.ts";
import type { LeaseStep } from "./step.ts";

/** Begins the roll call of a node that starts for the first time. */
export function beginRollCall({ state, ctx, options: { nodes } }: LeaseStep): void {
  state.proposer.isNew = true;
  const missing = new Set(nodes.filter((node) => node !== ctx.self));
  state.rollCall = { missing, callsAt: ctx.now, request: undefined };
}

/** Calls the missing nodes if that is due. Returns whether this ends the roll call. */
export function advanceRollCall(step: LeaseStep): boolean {
  const { state, ctx, options: { retryMs } } = step;
  const { acceptor, rollCall } = state;
  if (rollCall === undefined) return false;
  if (rollCall.missing.size > 0 && ctx.now < acceptor.votesAt) {
    if (ctx.now < rollCall.callsAt) return false;
    rollCall.callsAt = Math.min(ctx.now + retryMs / 2, acceptor.votesAt);
    for (const node of rollCall.missing) call(step, node);
    return false;
  }
  state.rollCall = undefined;
  acceptor.votesAt = Math.min(acceptor.votesAt, ctx.now);
  const { request } = rollCall;
  if (request !== undefined) onPrepareRequest(step, request, request.ballot.node);
  return true;
}

/** Another node calls the roll. */
export function onRollCall(step: LeaseStep, { life }: Lease<"rollCall">): void {
  const { state: { proposer, rollCall }, ctx } = step;
  if (!proposer.isNew) return;
  // First, since the answer may end the other's roll call, and it answers no more once it has asked for the lease.
  if (rollCall?.missing.has(ctx.from)) call(step, ctx.from);
  ctx.sendTo(ctx.from, { type: "present", life });
}

/** Another node has never asked for the lease. */
export function onPresent({ state, ctx }: LeaseStep, { life }: Lease<"present">): void {
  if (life === state.proposer.life) state.rollCall?.missing.delete(ctx.from);
}

function call({ state: { proposer: { life } }, ctx }: LeaseStep, node: AgentId): void {
  ctx.sendTo(node, { type: "rollCall", life });
}
