// What a name means if the grid gives an agent no targets for it. A question goes to the agent of that name. But a grid
// may also leave a route out on purpose, and mail along it is then dropped.

import type { AgentId } from "../../id.ts";
import type { Effects } from "./effects.ts";
import type { Step } from "../step.ts";

type Sender = Pick<Step, "self" | "instance">;

/** @throws {TypeError} for a route that neither the grid nor the definition has, which is a typing error. */
export function noteUnrouted(effects: Effects, { self, instance }: Sender, route: string): void {
  const { routes } = instance.definition;
  if (routes !== undefined && !routes.includes(route)) {
    const declared = routes.join(", ") || "none: routes is empty";
    throw new TypeError(`Cannot send along route ${JSON.stringify(route)}, expected ${declared}`);
  }
  effects.unrouted(self, route);
}

/**
 * The agents that get a question. Only one that is not durable may go to no agent, and then times out.
 *
 * @throws {TypeError} if the name leads to no agent, and cannot be a route that is empty on purpose.
 */
export function receiversOfQuestion(
  effects: Effects,
  { self, instance }: Sender,
  name: string,
  isDurable = false,
): readonly AgentId[] {
  const { routes } = instance.definition;
  const isOptionalRoute = !isDurable &&
    (routes?.includes(name) ?? effects.router.omits(self, name));
  const receivers = isOptionalRoute
    ? effects.router.resolve(self, name).map(({ agent }) => agent)
    : effects.router.receivers(self, name);
  if (receivers.length > 0) return receivers;
  if (isDurable || (routes !== undefined && !isOptionalRoute)) {
    const advice = "use the name of an agent in the grid, or of a route that leads to one";
    throw new TypeError(`Cannot ask ${JSON.stringify(name)}: it leads to no agent; ${advice}`);
  }
  effects.unrouted(self, name);
  return receivers;
}
