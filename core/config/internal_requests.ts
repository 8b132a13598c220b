// Finds what the agents of a grid send to one of them. A gateway must not serve that unless `fromClients` says so. Only an
// agent's code knows whom it asks, so a question counts for each agent that would give the expected answer.

import { ownValue } from "../data/record.ts";
import { exposedBy } from "../grid/gateway.ts";
import type { AgentId, VirtualId } from "../id.ts";
import type { Draft, DraftEntry } from "./draft.ts";
import type { AgentShape, LookUp } from "./shape.ts";

/** A request or a query that clients may send by default, and that an agent sends too. */
export interface InternalRequest {
  readonly sender: AgentId;
  /** Undefined if the sender starts runs of the workflow as its children. */
  readonly type: string | undefined;
}

/** Finds the first internal request of an agent, unless its definition sets `fromClients`. */
export function findInternalRequest(
  agent: AgentId,
  shape: AgentShape,
  { agents }: Draft,
  lookUp: LookUp,
): InternalRequest | undefined {
  if (shape.fromClients !== undefined && !shape.derived?.defaultClients) return undefined;
  const served = exposedBy(shape);
  for (const entry of agents.values()) {
    const sender = lookUp(entry.type ?? "");
    if (sender === undefined || "error" in sender) continue;
    const { asks, protocol = {}, on = {}, derived: { children = [] } = {} } = sender;
    const leadsThere = (route: string) => destinationsOf(entry, route).includes(agent);
    if (children.some(leadsThere)) return { sender: entry.id, type: undefined };
    const hasRoute = entry.routes.keys().some(leadsThere);
    const sent = served.find(({ type, answer }) =>
      ownValue(asks, type) === answer ||
      (hasRoute && Object.hasOwn(protocol, type) && !Object.hasOwn(on, type))
    );
    if (sent !== undefined) return { sender: entry.id, type: sent.type };
  }
}

/** A name that is no route of the entry is that of an agent. */
function destinationsOf({ routes }: DraftEntry, name: string): readonly string[] {
  return routes.get(name as VirtualId)?.map(({ agent }) => agent) ?? [name];
}
