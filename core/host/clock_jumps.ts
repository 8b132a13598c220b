// Keeps pending work on time when the wall clock jumps forward, as it does when a laptop wakes.
// Such work is due at a wall-clock time, but waits on a timer, which the jump does not move. A
// driver looks for jumps when it is awake anyway, so an idle agent needs no frequent timer.

import type { AgentId } from "../id.ts";
import type { Timers } from "./timers.ts";
import type { AgentInstance } from "./handlers/instance.ts";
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

/** What {@linkcode advanceWork} needs of a host. */
interface Timed {
  readonly agents: readonly AgentId[];
  readonly timerTable: Timers;
  instanceOf(agent: AgentId): AgentInstance | undefined;
}

/**
 * Brings the timers of all pending work forward by a jump, also in executors, and returns whether
 * any has moved. Their handlers read the wall clock, so no alarm fires early.
 */
export function advanceWork(
  host: Timed,
  jump: { readonly now: number; readonly ms: number },
): boolean {
  const moved = host.agents.filter((agent) => {
    const instance = host.instanceOf(agent);
    if (instance?.status !== "running") return false;
    const { hosts, innerTimers = [] } = instance.definition.system ?? {};
    // `defineSystemAgent` has checked the type of the host, which a definition erases.
    const inner = hosts?.(instance.state).host as Timed | undefined;
    if (inner === undefined) return host.timerTable.advance(agent, [dueTimer, workTimer], jump);
    return advanceWork(inner, jump) && host.timerTable.advance(agent, innerTimers, jump);
  });
  return moved.length > 0;
}
