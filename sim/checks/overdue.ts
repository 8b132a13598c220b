// Keeps an invariant from blaming a service for an alarm that has had no chance to fire. After a
// skip of time, a pause or a restart, the time of day is already past the alarms that are about to
// fire.

import type { World } from "../world/world.ts";
import type { NamedInvariant, View } from "./invariant.ts";
import type { LocatedAgent } from "./work_checks.ts";
import { waitsOf } from "./work_waits.ts";

/**
 * Wraps the invariants. If an `always` reads the time and fails while an alarm or a timer is
 * overdue, it is called again with the clocks set to just before that was due.
 */
export function beforeOverdue(
  invariants: readonly NamedInvariant[],
  world: World,
  runners: () => readonly LocatedAgent[],
): NamedInvariant[] {
  return invariants.map(({ name, invariant }) => {
    const { always } = invariant;
    if (always === undefined) return { name, invariant };
    const check = (view: View, memory: unknown) => {
      let hasReadTime = false;
      try {
        return always.call(invariant, earlier(view, () => (hasReadTime = true, 0)), memory);
      } catch (error) {
        const lateMs = hasReadTime ? view.wallNow - firstDue(world, runners()) : -1;
        if (lateMs < 0) throw error;
        return always.call(invariant, earlier(view, () => Math.floor(lateMs) + 1), memory);
      }
    };
    return { name, invariant: { ...invariant, always: check } };
  });
}

/** The time of day at which the first alarm or timer is due, by the clock of its box. */
function firstDue(world: World, runners: readonly LocatedAgent[]): number {
  return runners.flatMap((runner) => waitsOf(runner, world))
    .filter(({ kind }) => kind === "alarm" || kind === "timer")
    .map(({ runner, inMs }) => world.timeOfDay(runner.box).agreed + inMs)
    .reduce((first, at) => Math.min(first, at), Infinity);
}

/** A copy of a view, whose clocks are set back by `byMs()`. */
function earlier(view: View, byMs: () => number): View {
  return {
    get now() {
      return view.now - byMs();
    },
    get wallNow() {
      return view.wallNow - byMs();
    },
    get agents() {
      return view.agents;
    },
    of: (definition) => view.of(definition),
    entities: (definition) => view.entities(definition),
    rows: (definition, key, collection) => view.rows(definition, key, collection),
    standIn: (standIn) => view.standIn(standIn),
    printed: (agent) => view.printed(agent),
  };
}
