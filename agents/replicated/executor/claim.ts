// Brings an agent back to the box that it belongs to, so that agents and shards do not gather on one. An election would
// abort the attempts of its activities, so the preferred executor first lets them end:
//
//   1. It asks its replica whether that would lead. Otherwise activities would pause again and again for nothing.
//   2. It tells the acting executor, which starts no further attempt, and answers once the results are committed.
//   3. It asks its replica to lead, when it has that answer or has waited long enough.

import { attemptsMsMax, drainMsMax } from "../../../core/host/drain.ts";
import { onAttemptEvent } from "./execution.ts";
import { type ExecutorStep, isPreferred, tellReplicas } from "./executor_state.ts";
import { rivalsIn } from "./term_start.ts";

/** How often the preferred executor claims the agent. */
const claimMs = 10_000;

/** How often the acting executor checks whether its attempts have ended. */
const checkMs = 20;

/** How long after its last check it starts attempts again, if no other executor has taken over. */
const pauseMs = 2000;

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

/** Another executor claims the agent. An attempt that this cuts short does not count as a crash. */
export function onClaim(step: ExecutorStep): void {
  const { state, ctx } = step;
  if (state.phase.status !== "acting" || state.drain !== undefined) return;
  state.drain = { claimant: ctx.from, until: ctx.now + attemptsMsMax };
  continueDrain(step);
  for (const [id, run] of [...state.attempts.running.get(ctx.attrs.name) ?? []]) {
    onAttemptEvent(step, { type: "stopping", id, run });
  }
}

export function continueDrain({ state, ctx }: ExecutorStep): void {
  const { drain, phase, committing, held } = state;
  if (drain === undefined || phase.status !== "acting") return state.drain = undefined;
  const attempts = state.attempts.running.getOrInsert(ctx.attrs.name, new Map());
  attempts.pausedUntil = ctx.now + pauseMs;
  if (attempts.size > 0 && ctx.now < drain.until) return ctx.setTimer("drain", checkMs);
  const uncommitted = [...committing?.steps ?? [], ...held];
  // Only the steps so far count: under load there are always further ones.
  drain.lastStep ??= uncommitted.at(-1);
  if (drain.lastStep && uncommitted.includes(drain.lastStep)) return ctx.setTimer("drain", checkMs);
  state.drain = undefined;
  ctx.sendTo(drain.claimant, { type: "ovid.acting", term: state.term });
}
