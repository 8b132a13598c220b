// Counts the timers of the user's agents, so that a summary can name those that no run has fired.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import type { Stage } from "../search/scenario.ts";

/** The agents whose timers count, by their names. */
export type TimedAgents = ReadonlyMap<string, AgentDefinition>;

const markOf = (what: "set" | "fired", type: string, name: string): string =>
  `timer.${what}.${type}.${name}`;

export function countTimers(agents: TimedAgents, { world, count }: Stage<never>): void {
  if (agents.size === 0) return;
  const counter = (what: "set" | "fired") => (agent: string, name: string) => {
    const type = agents.get(agent)?.type;
    if (type !== undefined) count(markOf(what, type, name));
  };
  world.handlers.observeTimers({ set: counter("set"), fired: counter("fired") });
}

/** The line that names each kind of timer that was set and never fired, if there is one. */
export function unfiredAdvice(agents: TimedAgents, isReached: (mark: string) => boolean): string[] {
  const unfired = [...agents.values()].flatMap(({ type, timers = [] }) =>
    timers.filter((name) => isReached(markOf("set", type, name)))
      .filter((name) => !isReached(markOf("fired", type, name)))
      .map((name) => `${name} of ${type}`)
  );
  if (unfired.length === 0) return [];
  return [
    `timers that were set and never fired, so their handlers are untested: ${
      [...new Set(unfired)].join(", ")
    }`,
  ];
}
