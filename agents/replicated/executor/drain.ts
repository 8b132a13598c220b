// Lets the attempts of activities end before a planned end of the term, which would abort them. The executor starts no
// further attempt, waits until the results are committed, and then answers each replica or executor that has asked.

import { drainAttempts } from "../../../core/host/drain.ts";
import type { AgentId } from "../../../core/id.ts";
import { onAttemptEvent, resign } from "./execution.ts";
import { type ExecutorStep, replicasOf } from "./executor_state.ts";

/** How often the executor checks whether its attempts have ended. */
const checkMs = 20;

/** The replica on this box is about to hand over. The agent stays if this executor follows the successor too. */
export function onDrain(step: ExecutorStep, successor: AgentId): void {
  const { state, ctx } = step;
  const moves = state.phase.status === "acting" && !replicasOf(ctx).includes(successor);
  if (moves) beginDrain(step, ctx.from);
  else ctx.sendTo(ctx.from, { type: "drained" });
}

/** @param asker Another executor, the replica on this box, or this executor, which then resigns. */
export function beginDrain(step: ExecutorStep, asker: AgentId): void {
  const { state, ctx } = step;
  if (state.phase.status !== "acting") return;
  if (state.drain !== undefined) return void state.drain.askers.add(asker);
  state.drain = { askers: new Set([asker]), since: ctx.now };
  continueDrain(step);
  excuseAttempts(step);
}

/** Records that the running attempts do not count as crashes if they are cut short. */
export function excuseAttempts(step: ExecutorStep): void {
  for (const [id, run] of [...step.state.attempts.running.get(step.ctx.attrs.name) ?? []]) {
    onAttemptEvent(step, { type: "stopping", id, run });
  }
}

export function continueDrain(step: ExecutorStep): void {
  const { state, ctx } = step;
  const { drain, phase, committing, held } = state;
  if (drain === undefined || phase.status !== "acting") return state.drain = undefined;
  const attempts = state.attempts.running.getOrInsert(ctx.attrs.name, new Map());
  if (!drainAttempts(attempts, drain.since, ctx)) return ctx.setTimer("drain", checkMs);
  const uncommitted = [...committing?.steps ?? [], ...held];
  // Only the steps so far count: under load there are always further ones. A read may leave
  // before earlier steps, so it cannot stand for them.
  drain.lastStep ??= uncommitted.findLast(({ readWrites }) => readWrites === undefined);
  if (drain.lastStep && uncommitted.includes(drain.lastStep)) return ctx.setTimer("drain", checkMs);
  state.drain = undefined;
  for (const asker of drain.askers) {
    if (replicasOf(ctx).includes(asker)) ctx.sendTo(asker, { type: "drained" });
    else if (asker !== ctx.self) ctx.sendTo(asker, { type: "ovid.acting", term: state.term });
  }
  if (!drain.askers.has(ctx.self)) return;
  resign(step);
  // Unless the agent moves, this executor begins the next term too, and may start attempts at once.
  if (drain.askers.size === 1) delete attempts.pausedUntil;
}
