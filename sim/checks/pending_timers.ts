// The timers that an agent has set and that have not fired yet, in words. A failure shows them with
// the states: in a protocol that is stuck, the missing timer is often the mistake.

import { parseTimerKey } from "../../core/host/work/entities.ts";
import { formatSpan } from "../../core/text/span.ts";
import type { World } from "../world/world.ts";
import type { Sighting } from "./past_views.ts";
import { agentIn } from "../../core/host/inner_view.ts";

/**
 * The parts of a world that reading timers needs. Without the optional ones, no timers are found.
 */
export type WorldWithTimers =
  & Pick<World, "grid" | "inspect">
  & Partial<Pick<World, "hostOf" | "clock" | "nowUs">>;

export interface PendingTimer {
  /** The key of the entity that set the timer; undefined for an agent without `keyedBy`. */
  readonly entity: string | undefined;
  /** Such as `election in 120.0 ms`, by the clock of its box. */
  readonly text: string;
}

/** The timers that the agent's own code has set, in the order in which they are due. */
export function pendingTimers(world: WorldWithTimers, sighting: Sighting): PendingTimer[] {
  const running = findRunning(world, sighting);
  const now = world.clock?.(sighting.box).now(world.nowUs ?? 0);
  if (running?.host === undefined || now === undefined) return [];
  const { id, host, definition: { timers: declared = [] } } = running;
  // Omit the timers of questions: they are declared too, but the agent's author does not know of
  // them.
  const isOwn = (name: string) => declared.includes(name) && !name.startsWith("ask.");
  return host.timers.filter(({ agent, name }) => agent === id && isOwn(name)).map((timer) => {
    const [entity, key] = sighting.isKeyed && timer.key !== undefined
      ? parseTimerKey(timer.key)
      : [undefined, timer.key];
    const name = key === undefined ? timer.name : `${timer.name} ${key}`;
    const when = timer.at > now ? `in ${formatSpan(timer.at - now)}` : "is due";
    return { entity, text: `${name} ${when}` };
  });
}

/**
 * Finds the running agent and the host that has its timers. For an agent with `boxes`, that is the
 * host within an executor.
 */
function findRunning(world: WorldWithTimers, { box, life }: Sighting) {
  for (const { id, box: place } of world.grid.agents.values()) {
    const outer = place === box ? world.inspect(id) : undefined;
    if (outer?.status !== "running") continue;
    if (outer.state === life) return { id, host: world.hostOf?.(id), definition: outer.definition };
    const inner = agentIn(outer);
    if (inner?.state === life) return inner;
  }
  return undefined;
}
