// Puts a replication protocol in the place of a grid's agents, for a comparison: its replicas get the
// same boxes and the same network, and its clients ask for the same operations.

import { vrClient } from "../../../agents/group/client/client.ts";
import { modelNames, type Simulation } from "../../../core/config/simulation.ts";
import type { Json } from "../../../core/data/data.ts";
import { fieldsOf, mapValues } from "../../../core/data/record.ts";
import type { AgentDefinition } from "../../../core/definitions/define.ts";
import { groupClientTimes, replicaTimes, scaledMs } from "../../../core/grid/timing.ts";
import { pick } from "../../../core/random.ts";
import { describeIssues, validate } from "../../../core/schema/schema.ts";
import { topologyOf } from "../../grid/network.ts";
import { gridScenario } from "../../grid/scenario.ts";
import type { Scenario } from "../../search/scenario.ts";
import { requestsOf } from "../../workload/operations.ts";
import { clientBoxes } from "../../workload/request_sender.ts";
import { drawHoles, fill } from "../../workload/template.ts";
import { TerminalCaller } from "../../workload/typist.ts";
import { playOf, type Workload } from "../../workload/workload.ts";
import { type PlainAgent, plainGrid } from "../../world/plain_grid.ts";
import { delayMsMaxOf } from "../../world/topology.ts";
import { World } from "../../world/world.ts";
import { namesOf } from "../suite.ts";
import { outcomeIn, vrAsker } from "./asker.ts";

/** Sequential messages, and sequential syncs, between a request and its answer without faults. */
export interface CriticalPath {
  readonly delays: number;
  readonly syncs: number;
}

type Attrs = { readonly [name: string]: Json };

/** What replicas take over from a grid. */
export interface GridOutline {
  /** The first one gets the first leader. */
  readonly boxes: readonly string[];
  readonly simulation: Simulation;
}

/** The election timeout, as a multiple of the longest delay. A message is then resent after more than a round trip. */
const delaysPerElection = 8;

function replicasOn(
  boxes: readonly string[],
  { type }: AgentDefinition,
  attrs: Attrs,
): Record<string, PlainAgent> {
  const replicas = namesOf("r", boxes.length);
  return Object.fromEntries(
    boxes.map((box, at) => [replicas[at], {
      type,
      box,
      attrs: { replicas, ...attrs },
    }]),
  );
}

/** For each box, an agent of its name at whose terminal calls are typed, and its client. */
function callersOn(
  boxes: readonly string[],
  replicas: string[],
  times: Attrs = {},
): Record<string, PlainAgent> {
  return Object.fromEntries(boxes.flatMap((box) => [
    [`${box}_client`, { type: vrClient.type, box, attrs: { replicas, ...times } }],
    [box, { type: vrAsker.type, box, attrs: { client: `${box}_client` } }],
  ]));
}

/** The election timeout for a network; undefined if the default suits it. */
function electionMsOf({ boxes, simulation: { network } }: GridOutline): number | undefined {
  const ms = Math.ceil(delaysPerElection * delayMsMaxOf(network && topologyOf(network, boxes)));
  return ms > replicaTimes.viewChangeMs ? ms : undefined;
}

/** @throws {RangeError} unless the workload has the operations of a built-in model. */
function workloadLike({ model, workload }: Simulation, replicas: string[], times: Attrs): Workload {
  const hasModel = modelNames.some((name) => name === model);
  if (!hasModel || typeof workload === "string" || workload.type === "generated") {
    throw new RangeError(
      'expected a grid with the model "kv" or "counter", and the workload "mail" or "terminal"',
    );
  }
  const operations = requestsOf(workload).filter(({ judged = true }) => judged)
    .flatMap(({ template, operation = workload.type === "mail" ? template : [] }) => operation);
  const { requests, keys } = workload;
  const clients = workload.type === "mail"
    ? workload.clients
    : [workload.agents.length, workload.agents.length] as const;
  const own: Workload<"clients" | "requests" | "keys"> = {
    sizes: { clients, requests, keys },
    definitions: [vrClient, vrAsker],
    agents: (sizes) => callersOn(clientBoxes(sizes.clients), replicas, times),
    play(stage) {
      const { random, sizes } = stage;
      let asked = 0;
      function next() {
        const holes = drawHoles(random, sizes.keys, ++asked).set("id", asked);
        const operation = fill(pick(random, operations), holes);
        return { text: JSON.stringify({ kind: "apply", operation }), operation };
      }
      const caller = { ...stage, calls: sizes.requests, next, answerIn: outcomeIn };
      return playOf(
        clientBoxes(sizes.clients).map((box) =>
          new TerminalCaller({ ...caller, name: box, agent: box, box })
        ),
      );
    },
  };
  return own;
}

/**
 * The scenario in which replicas stand in for a grid's agents. Their timeouts grow with its delays.
 *
 * @param attrs Replaces attrs of the replicas.
 * @throws {RangeError} if they cannot serve its workload, or an attr is wrong.
 */
export function comparedScenario(
  name: string,
  replica: AgentDefinition,
  { boxes, simulation }: GridOutline,
  attrs: Attrs = {},
): Scenario {
  const electionMs = electionMsOf({ boxes, simulation });
  const scaled = (times: { readonly [name: string]: number }) =>
    electionMs === undefined ? {} : mapValues(times, (ms) => scaledMs(ms, electionMs));
  const { leaseMs: _, ...times } = replicaTimes;
  const own = { machine: simulation.model ?? null, ...scaled(times), ...attrs };
  const agents = replicasOn(boxes, replica, own);
  const workload = workloadLike(simulation, Object.keys(agents), scaled(groupClientTimes));
  const read = validate(replica.attrs, fieldsOf(Object.values(agents)[0]?.attrs));
  if (!read.ok) throw new RangeError(describeIssues(read.issues));
  return gridScenario({
    name,
    grid: plainGrid(agents),
    definitions: new Map([[replica.type, replica]]),
    simulation: { ...simulation, faults: { spares: simulation.faults.spares }, sometimes: [] },
    workload,
    invariants: [],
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
  const boxes = ["b1", "b2", "b3"];
  const ids = namesOf("r", boxes.length);
  const world = new World({
    grid: plainGrid({
      ...replicasOn(boxes, definition, { machine: "counter", bootstrap: true }),
      ...callersOn(["c1"], ids),
    }),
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
