// How a leader hands over when its box stops: it asks another replica to lead, and ends once that one does. Otherwise
// the group would wait until it misses its leader. It also hands over if the agent that runs beside it has failed.
//
// Safety does not depend on any of this. The next leader is elected like any other, by a quorum, and the old one gives up
// its lease by taking part in that election.

import type { AgentId } from "../../../core/id.ts";
import { answerMs } from "./heartbeat.ts";
import { isIdle } from "../idle.ts";
import { beginPatience } from "./leader.ts";
import { successorsOf } from "./leader_order.ts";
import { redirect } from "../requests.ts";
import { isMember, type Step } from "../step.ts";

/** The box of this replica stops. Only a leader has something to hand over. */
export function onStop(step: Step): void {
  const { state, ctx, consensus } = step;
  const successor = consensus.leads(step) ? successorOf(step) : undefined;
  if (successor === undefined) return ctx.stop();
  ctx.note(`${consensus.name}.hands_over`, { to: successor });
  state.toRedirect = new Set();
  // If no other replica leads by the end of it, this one ends all the same, and the others will miss it.
  beginPatience(step);
  consensus.handOver(step, successor);
}

/** Has another replica lead, if one was heard lately. This one stays a member. */
export function onStepDown(step: Step): void {
  step.state.versions.hasNoExecutor = true;
  const successor = step.consensus.leads(step) ? successorOf(step) : undefined;
  if (successor !== undefined) step.consensus.handOver(step, successor);
}

/**
 * The next member in the order that was heard lately. Gobby's lease moves in the same order, so its next master has the
 * leader on its own box.
 */
function successorOf(step: Step): AgentId | undefined {
  const { state: { heard }, ctx } = step;
  // The members of an idle group answer rarely, but all at the same heartbeat.
  const askedAt = isIdle(step) ? Math.max(ctx.now - answerMs(step), ...heard.values()) : ctx.now;
  return successorsOf(step).find((agent) =>
    askedAt - (heard.get(agent) ?? -Infinity) < ctx.attrs.viewChangeMs
  );
}

/**
 * Ends the replica if it has handed over, and another one leads or the group goes on without this one. Clients that
 * still wait here are told who leads.
 */
export function endIfReplaced(step: Step): void {
  const { state: { toRedirect }, ctx, consensus } = step;
  if (toRedirect === undefined) return;
  if (consensus.takesPart(step) && !consensus.follows(step)) return;
  for (const agent of toRedirect) if (!isMember(step, agent)) redirect(step, agent);
  ctx.stop();
}
