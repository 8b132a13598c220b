// A small group for `ovid explore`: three replicas of a counter, and one operation of one client.

import { vrClient } from "../../../agents/group/client/client.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import type { Subject } from "../../explore/explore.ts";
import { type PlainAgent, plainGrid } from "../../world/plain_grid.ts";
import { vrAsker } from "./asker.ts";

export const replicas: readonly string[] = ["r1", "r2", "r3"];

/** Makes the subject of a protocol from its replica. One timer may fire on each path. */
export function groupSubject<J>(
  replica: AgentDefinition,
  own: Pick<Subject<J>, "name" | "doc" | "seen" | "judge">,
): Subject<J> {
  const grid = (bootstrap: boolean) => {
    const agents: Record<string, PlainAgent> = {
      client: { type: "vr_client", box: "client", attrs: { replicas } },
      asker: { type: "vr_asker", box: "client", attrs: { client: "client" } },
    };
    const attrs = { replicas, machine: "counter", bootstrap, leaseMs: 0 };
    for (const id of replicas) agents[id] = { type: replica.type, box: id, attrs };
    return plainGrid(agents);
  };
  const call = { kind: "apply", operation: { kind: "add", amount: 1 } };
  return {
    ...own,
    grid: grid(true),
    laterGrid: grid(false),
    definitions: [replica, vrClient, vrAsker],
    victims: replicas,
    lines: [["asker", JSON.stringify(call)]],
    bounds: { losses: 0, timers: 1, crashes: 0, depth: 100, states: 1_000_000 },
  };
}
