// Brings an agent back to the box that it belongs to, so that agents and shards do not gather on one. An election would
// abort the attempts of its activities, so the preferred executor first lets them end:
//
//   1. It asks its replica whether that would lead. Otherwise activities would pause again and again for nothing.
//   2. It tells the acting executor, which answers once it has drained (drain.ts).
//   3. It asks its replica to lead, when it has that answer or has waited long enough.

import { drainMsMax } from "../../../core/host/drain.ts";
import { type ExecutorStep, isPreferred, tellReplicas } from "./executor_state.ts";
import { rivalsIn } from "./term_start.ts";

/** How often the preferred executor claims the agent. */
const claimMs = 10_000;

/** With another executor on either side, a move of the agent would copy the data again. */
function mayClaim(step: ExecutorStep): boolean {
  return step.state.phase.status === "idle" && isPreferred(step) &&
    step.grid.agents.get(step.ctx.self)?.handover === undefined;
}

/** The replica on this box does not lead. */
export function beginClaim(step: ExecutorStep): void {
  const { state, ctx, inner } = step;
  if (!mayClaim(step) || ctx.now < state.ledAt + claimMs) return;
  state.ledAt = ctx.now;
  tellReplicas(ctx, inner.activities === undefined ? "lead" : "mayLead");
}

/** The replica on this box would lead. An executor of 0.2.0 ignores `claims`, and answers at once. */
export function announceClaim({ state, ctx, grid }: ExecutorStep): void {
  state.isClaiming = true;
  ctx.setTimer("claim", drainMsMax);
  for (const rival of rivalsIn(grid, ctx.self)) {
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
