// Compares replication protocols: each gets the same grid but for the replicas' type, the same
// clients and the same faults.

import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { vrClient } from "../../../agents/group/client/client.ts";
import { counterModel, kvModel } from "../../checker/model.ts";
import { type PlainAgent, plainGrid } from "../../world/plain_grid.ts";
import { defineScenario, type Scenario } from "../../search/scenario.ts";
import { mostOf } from "../../workload/replicated.ts";
import { boxOf, namesOf } from "../suite.ts";
import { callerOf, groupSizes, groupTimes } from "./scenario.ts";
import { playOf } from "../../workload/workload.ts";
import { vrAsker } from "./asker.ts";
import { World } from "../../world/world.ts";

/** Sequential messages, and sequential syncs, between a request and its answer without faults. */
export interface CriticalPath {
  readonly delays: number;
  readonly syncs: number;
}

const sizes = {
  ...groupSizes,
  burst: [0, 0],
  replicas: [3, 5],
  spares: [0, 0],
  clients: [2, 10],
  requests: [20, 60],
  reconfigurations: [0, 0],
  lease: [0, 0],
} as const;

function gridOf(type: string, replicas: number, clients: number, machine: string) {
  const ids = namesOf("r", replicas);
  const agents: Record<string, PlainAgent> = {};
  const attrs = { replicas: ids, machine, bootstrap: true };
  for (const id of ids) agents[id] = { type, box: boxOf(id), attrs };
  for (const name of namesOf("c", clients)) {
    const client = `${name}_client`;
    const box = boxOf(name);
    agents[client] = { type: "vr_client", box, attrs: { replicas: ids } };
    agents[name] = { type: "vr_asker", box, attrs: { client } };
  }
  return plainGrid(agents);
}

/** A scenario that gives each protocol the same clients and the same faults. */
export function comparedScenario(name: string, definition: AgentDefinition): Scenario {
  return defineScenario({
    name,
    doc: "A group that keeps its members and their disks.",
    sizes,
    grid: ({ replicas, clients, machine }) =>
      gridOf(definition.type, replicas, clients, machine === 0 ? "kv" : "counter"),
    definitions: [definition, vrClient, vrAsker],
    exposure({ replicas }) {
      const boxes = namesOf("r", replicas).map(boxOf);
      return { victims: boxes, quorum: mostOf(boxes) };
    },
    ...groupTimes,
    safetyMs: [2000, 4000],
    play(stage) {
      const callers = namesOf("c", stage.sizes.clients).map((name) => callerOf(name, stage));
      return {
        ...playOf(callers),
        core: () => stage.world.grid.boxes,
        model: stage.sizes.machine === 0 ? kvModel : counterModel,
      };
    },
  });
}

/** How many sequential messages and syncs one operation takes in this protocol. */
export function stepsOf(definition: AgentDefinition): CriticalPath {
  return { delays: latencyMs(definition, 1000, 0), syncs: latencyMs(definition, 0, 1000) };
}

/**
 * Latency of one operation with three members, if messages and syncs take this long and everything
 * else takes no time.
 */
function latencyMs(definition: AgentDefinition, messageUs: number, syncUs: number): number {
  const world = new World({
    grid: gridOf(definition.type, 3, 1, "counter"),
    definitions: [definition, vrClient, vrAsker],
    seed: 1n,
    network: { latency: { minUs: messageUs, maxUs: messageUs } },
    disk: { sync: { minUs: syncUs, maxUs: syncUs } },
  });
  world.start();
  world.runUntil(() => world.now >= 100, { withinMs: 1000 });
  let tookMs = 0;
  // The first operation opens a session and finds the leader.
  for (let count = 1; count <= 2; count++) {
    const sinceMs = world.now;
    const operation = { kind: "add", amount: 1 };
    world.line("c1", JSON.stringify({ kind: "apply", operation }));
    world.runUntil(() => world.printed("c1").length === count, { withinMs: 10_000 });
    tookMs = world.now - sinceMs;
  }
  return Math.round(tookMs);
}
