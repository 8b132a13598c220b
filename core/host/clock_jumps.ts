// Keeps pending work on time when the wall clock jumps forward, as it does when a laptop wakes.
// Such work is due at a wall-clock time, but waits on a timer, which the jump does not move. A
// driver looks for jumps when it is awake anyway, so an idle agent needs no frequent timer.

import type { Timers } from "./timers.ts";
import type { AgentInstance } from "./handlers/instance.ts";
import { innerViewOf } from "./inner_view.ts";
import { dueTimer, workTimer } from "./work/work.ts";

/** A smaller change of the wall clock against the monotonic one is no jump. */
export const clockJumpMs = 1000;

/** Measures the forward jumps of a wall clock. */
export class ClockJumps {
  /** The lowest difference between the two clocks since the last jump, so that small steps add up. */
  #origin = Infinity;

  /** How far the wall clock has jumped forward since the earlier calls; 0 if it has not. */
  take(wallNow: number, now: number): number {
    const origin = wallNow - now;
    const aheadMs = origin - this.#origin;
    const hasJumped = aheadMs > clockJumpMs;
    if (hasJumped || aheadMs < 0) this.#origin = origin;
    return hasJumped ? aheadMs : 0;
  }
}

/**
 * Brings the timers of an agent's pending work forward by a jump, and returns whether it has any.
 * Their handlers read the wall clock, so no alarm fires early.
 */
export function advanceWork(
  instance: AgentInstance,
  timers: Timers,
  jump: { readonly now: number; readonly ms: number },
): boolean {
  const { id } = instance.entry;
  const inner = innerViewOf(instance)?.host;
  if (inner === undefined) return timers.advance(id, [dueTimer, workTimer], jump);
  const [agent] = inner.agents;
  const hosted = agent && inner.instanceOf(agent);
  const isMoved = hosted !== undefined && advanceWork(hosted, inner.timerTable, jump);
  return isMoved && timers.advance(id, instance.definition.system?.innerTimers ?? [], jump);
}
