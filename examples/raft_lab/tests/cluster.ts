// Gives the invariants the servers of a run. They read only the state that server.ts defines, so
// they work with any raft.ts.

import type { View } from "ovid/sim";
import type { ServerState } from "./server.ts";

export interface Server {
  readonly id: string;
  readonly state: ServerState;
}

/** The number of each server's latest step. It includes the servers that are down. */
export type Steps = Map<string, number>;

/** The servers that are up. */
export function serversIn(view: View): readonly Server[] {
  return view.agents as readonly Server[];
}

/** The servers that have taken a step or restarted since the last call. Updates `steps`. */
export function changedServers(view: View, steps: Steps): Server[] {
  const changed = serversIn(view).filter(({ id, state }) => steps.get(id) !== state.step.number);
  for (const { id, state } of changed) steps.set(id, state.step.number);
  return changed;
}

export function isMajority(count: number, steps: Steps): boolean {
  return 2 * count > steps.size;
}
