// Moves an agent back to its preferred box, so that leaders do not pile up on one box. An election
// would abort the running attempts of activities, so the preferred executor first lets them finish:
//
// 1. It asks its local replica whether that replica is willing to lead. Otherwise activities would
//    be paused again and again for nothing.
// 2. It announces its claim to the acting executor, which answers once it has drained (drain.ts).
// 3. It asks its replica to lead, after that answer or a timeout.

import { drainMsMax } from "../../../core/host/drain.ts";
import { type ExecutorStep, isPreferred, tellReplicas } from "./executor_state.ts";
import { otherExecutorsIn } from "./term_start.ts";

/** The least time between two attempts of the preferred executor to take the agent back. */
const claimMs = 10_000;

/**
 * Whether this executor may take the agent back. It must not during a handover, where a change of
 * executor on either side would restart the copy.
 */
function mayClaim(step: ExecutorStep): boolean {
  return step.state.phase.status === "idle" && isPreferred(step) &&
    step.grid.agents.get(step.ctx.self)?.handover === undefined;
}

/**
 * Starts taking the agent back, if this executor is the preferred one. Called when the local
 * replica reports that it does not lead.
 */
export function beginClaim(step: ExecutorStep): void {
  const { state, ctx, inner } = step;
  if (!mayClaim(step) || ctx.now < state.ledAt + claimMs) return;
  state.ledAt = ctx.now;
  tellReplicas(ctx, inner.activities === undefined ? "lead" : "mayLead");
}

/** Asks the acting executor to drain, now that the local replica is willing to lead. */
export function announceClaim({ state, ctx, grid }: ExecutorStep): void {
  state.isClaiming = true;
  ctx.setTimer("claim", drainMsMax);
  for (const rival of otherExecutorsIn(grid, ctx.self)) {
    ctx.sendTo(rival, { type: "ovid.who", door: ctx.self, term: 0, claims: true });
  }
}

export function completeClaim(step: ExecutorStep): void {
  const { state, ctx } = step;
  if (!state.isClaiming) return;
  state.isClaiming = false;
  state.ledAt = ctx.now;
  ctx.clearTimer("claim");
  if (mayClaim(step)) tellReplicas(ctx, "lead");
}
