// Finds what the agents of a grid send to one of them. A gateway must not serve that unless `fromClients` says so. Only an
// agent's code knows whom it asks, so a question counts for each agent that would give the expected answer.

import { ownValue } from "../data/record.ts";
import { exposedBy } from "../grid/gateway.ts";
import type { AgentId, VirtualId } from "../id.ts";
import type { Draft, DraftEntry } from "./draft.ts";
import type { AgentShape, LookUp } from "./shape.ts";
import { quote } from "../text/wording.ts";

/** A request or a query that clients may send by default, and that an agent sends too. */
export interface InternalRequest {
  readonly sender: AgentId;
  /** What the sender does, such as `sends "draw"`. */
  readonly use: string;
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
    const { asks, calls, protocol = {}, on = {}, derived: { children = [] } = {} } = sender;
    const leadsThere = (route: string) => destinationsOf(entry, route).includes(agent);
    if (children.some(leadsThere)) return { sender: entry.id, use: "starts its runs as children" };
    if (ownValue(calls, agent) !== undefined) return { sender: entry.id, use: "calls it" };
    const hasRoute = entry.routes.keys().some(leadsThere);
    const sent = served.find(({ type, answer }) =>
      ownValue(asks, type) === answer ||
      (hasRoute && Object.hasOwn(protocol, type) && !Object.hasOwn(on, type))
    );
    if (sent !== undefined) return { sender: entry.id, use: `sends ${quote(sent.type)}` };
  }
}

/** A name that is no route of the entry is that of an agent. */
function destinationsOf({ routes }: DraftEntry, name: string): readonly string[] {
  return routes.get(name as VirtualId)?.map(({ agent }) => agent) ?? [name];
}
