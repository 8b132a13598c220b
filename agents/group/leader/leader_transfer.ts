// Leadership transfer. When its box stops, a leader asks another replica to lead, and stops once
// that replica does. Otherwise the group would be unavailable for an election timeout. A leader
// also hands over if the executor on its box has failed.
//
// Safety does not depend on this file. The next leader is elected like any other, by a quorum, and
// the old leader gives up its lease by taking part in that election.

import type { AgentId } from "../../../core/id.ts";
import { answerMs } from "./heartbeat.ts";
import { isIdle } from "../idle.ts";
import { resetElectionTimer } from "./election_timeout.ts";
import { successorsOf } from "./leader_order.ts";
import { redirect } from "../requests.ts";
import { type GroupStep, isMember } from "../step.ts";

/**
 * Handles the shutdown of the box. A leader with a live successor hands over first; any other
 * replica stops at once.
 */
export function onStop(step: GroupStep): void {
  const { state, ctx, consensus } = step;
  const successor = consensus.leads(step) ? successorOf(step) : undefined;
  if (successor === undefined) return ctx.stop();
  ctx.note(`${consensus.name}.hands_over`, { to: successor });
  state.toRedirect = new Set();
  // The election timer limits the handover. When it fires, this replica stops anyway, and the
  // others elect a leader after their own timeout.
  resetElectionTimer(step);
  consensus.handOver(step, successor);
}

/**
 * Handles `stepDown`: records that this box has no executor, and hands over leadership if another
 * member was heard recently. This replica stays a member.
 */
export function onStepDown(step: GroupStep): void {
  step.state.versions.hasNoExecutor = true;
  const successor = step.consensus.leads(step) ? successorOf(step) : undefined;
  if (successor !== undefined) step.consensus.handOver(step, successor);
}

/**
 * The member to hand over to: the first of `successorsOf` that was heard recently. Gobby's master
 * lease moves in the same order, so the next master shares a box with the next leader.
 */
function successorOf(step: GroupStep): AgentId | undefined {
  const { state: { heard }, ctx } = step;
  // The members of an idle group answer rarely, but all at the same heartbeat. So measure their
  // silence from the latest round of answers, not from now.
  const askedAt = isIdle(step) ? Math.max(ctx.now - answerMs(step), ...heard.values()) : ctx.now;
  return successorsOf(step).find((agent) =>
    askedAt - (heard.get(agent) ?? -Infinity) < ctx.attrs.viewChangeMs
  );
}

/**
 * Completes the handover of a stopping replica, once another replica leads or this one is no longer
 * a member. Redirects the clients that still wait here, and stops the replica.
 */
export function endIfReplaced(step: GroupStep): void {
  const { state: { toRedirect }, ctx, consensus } = step;
  if (toRedirect === undefined) return;
  if (consensus.takesPart(step) && !consensus.follows(step)) return;
  for (const agent of toRedirect) if (!isMember(step, agent)) redirect(step, agent);
  ctx.stop();
}
