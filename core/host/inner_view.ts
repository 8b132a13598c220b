// Looks into an agent that runs another one in an inner host, as an executor does. All goes through
// the view that the outer agent declares as `hosts`, so no reader knows the fields of its state.

import type { InnerView } from "../contract/definition.ts";
import type { AgentInstance } from "./handlers/instance.ts";
import type { Host } from "./host.ts";

/** An agent as `Host.inspect` returns it. */
type Inspected = Pick<AgentInstance, "status" | "state" | "definition">;

/** The view of an agent's inner host; undefined unless the agent is running, and declares one. */
export function innerViewOf(outer: Inspected | undefined): InnerView<Host> | undefined {
  if (outer?.status !== "running") return undefined;
  // `defineSystemAgent` has checked the type of the host, which a definition erases.
  return outer.definition.system?.hosts?.(outer.state) as InnerView<Host> | undefined;
}

/**
 * The agent that an executor is running; undefined if it runs none, or `outer` is no executor. A
 * partitioned executor may not know yet that it was replaced: of two in a group, the one with the
 * higher `term` is current.
 */
export function agentIn(outer: Inspected | undefined) {
  const view = innerViewOf(outer);
  const host = view?.isActing ? view.host : undefined;
  if (view === undefined || host === undefined) return undefined;
  const [id] = host.agents;
  const inspected = id && host.inspect(id);
  if (id === undefined || inspected?.status !== "running") return undefined;
  // The fields are copied by name, since a spread is slow and the simulator's checks call this
  // after most events.
  const { status, state, definition, tainted } = inspected;
  const { term, isCommitted } = view;
  return { id, term, host, status, state, definition, tainted, isCommitted };
}
