// Tells a route that an entry leaves out from the name of an agent, if no `routes` are declared.

import type { AgentId } from "../id.ts";
import type { Grid } from "./grid.ts";
import { wholeType } from "./parts.ts";

/**
 * The routes that an agent lacks, and that lead another agent of its type to the agent with the
 * route's name, as `"backup": ["backup"]` does. Code that asks by name would need no such route.
 * A route to a different agent proves nothing, since it may override a name.
 */
export function omittedRoutesOf({ agents }: Grid, id: AgentId): readonly string[] {
  const own = agents.get(id);
  if (own === undefined) return [];
  if (own.omittedRoutes !== undefined) return own.omittedRoutes;
  const omitted = new Set<string>();
  for (const { type, routes } of agents.values()) {
    if (wholeType(type) !== wholeType(own.type)) continue;
    for (const [route, targets] of routes) {
      const names: string[] = targets.map(({ agent }) => agent);
      if (names.includes(route) && !own.routes.has(route)) omitted.add(route);
    }
  }
  return [...omitted];
}
