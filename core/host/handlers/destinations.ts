// Handles a destination name for which the grid gives the sender no route. A question goes to the
// agent of that name. But a grid may also omit a route on purpose, and messages along it are then
// dropped.

import type { AgentId } from "../../id.ts";
import type { EffectRecorder } from "./effects.ts";
import type { Step } from "../step.ts";

type Sender = Pick<Step, "self" | "instance">;

/**
 * Counts and notes a message that is dropped because its route has no targets.
 *
 * @throws {TypeError} if the definition's `routes` lack the route too, which suggests a typo.
 */
export function noteUnrouted(
  effects: EffectRecorder,
  { self, instance }: Sender,
  route: string,
): void {
  const { routes } = instance.definition;
  if (routes !== undefined && !routes.includes(route)) {
    const declared = routes.join(", ") || "none: routes is empty";
    throw new TypeError(`Cannot send along route ${JSON.stringify(route)}, expected ${declared}`);
  }
  effects.unrouted(self, route);
}

/**
 * Resolves a name to the agents that get a question. Only a question that is not durable may have
 * no receiver, and it then times out.
 *
 * @throws {TypeError} if the name leads to no agent, and cannot be a route that is empty on
 * purpose.
 */
export function receiversOfQuestion(
  effects: EffectRecorder,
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
