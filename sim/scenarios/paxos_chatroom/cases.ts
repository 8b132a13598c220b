// Multi-Paxos in cases that do not depend on the seed. Each is a grid of GoOvid's agents with a
// replica and a client on every node. After the named faults, every replica writes a dump, which
// must have the exact number of commands, each once and all in the same order.

import { paxosClient } from "../../../agents/course/goovid/paxos_chatroom/client.ts";
import { paxosController } from "../../../agents/course/goovid/paxos_chatroom/controller.ts";
import { routesTo } from "../../../agents/course/goovid/paxos_chatroom/grid.ts";
import { paxosReplica } from "../../../agents/course/goovid/paxos_chatroom/replica.ts";
import { faultNames } from "../../../core/config/fault_kinds.ts";
import { runSteps, type ScenarioScript } from "../steps.ts";
import type { Json } from "../../../core/data/data.ts";
import { type PlainAgent, plainGrid } from "../../world/plain_grid.ts";
import { defineScenario, type Scenario, type Stage } from "../../search/scenario.ts";
import type { Climate } from "../../faults/schedule.ts";
import { commandsOf, committedOf, type DumpPlace, readDumps, validateDumps } from "./scenario.ts";

/** One test case, for a given number of nodes. */
interface Case {
  readonly doc: string;
  readonly climate?: Climate;
  /** How many commands each node issues by itself; if undefined, the steps decide. */
  readonly script?: number;
  /** The time limit, in virtual milliseconds. */
  readonly withinMs: number;
  readonly steps?: readonly CaseStep[];
  /** A node that is down throughout. */
  readonly absent?: number;
}

/** One step of a case. */
type CaseStep =
  /**
   * Cuts the links to these nodes one way: the other nodes cannot reach them, though they can reach
   * the others.
   */
  | { readonly pause: readonly number[] }
  | { readonly resume: readonly number[] }
  /** Each of these nodes issues this many commands, and all are committed. */
  | { readonly issue: readonly number[]; readonly each: number };

const upTo = (count: number) => Array.from({ length: count }, (_, index) => index + 1);

/**
 * Node 1, the first leader, is paused while the others issue two commands each; then `last` issues
 * two.
 */
const pause = (nodes: number, last: number): readonly CaseStep[] => [
  { pause: [1] },
  { issue: upTo(nodes).slice(1), each: 2 },
  { resume: [1] },
  { issue: [last], each: 2 },
];

const cases = {
  normal: () => ({ doc: "every node issues 50 commands", script: 50, withinMs: 20_000 }),
  pause: (nodes) => ({
    doc: "one node is paused, and issues commands when it is back",
    withinMs: 20_000,
    steps: pause(nodes, 1),
  }),
  pause1: (nodes) => ({
    doc: "one node is paused, and catches up by what another one issues",
    withinMs: 20_000,
    steps: pause(nodes, 2),
  }),
  pause2: () => ({
    doc: "two nodes are paused while three go on, and catch up",
    withinMs: 20_000,
    steps: [
      { pause: [1, 2] },
      { issue: [3, 4, 5], each: 6 },
      { resume: [1, 2] },
      { issue: [1, 2], each: 2 },
    ],
  }),
  "random-delay": () => ({
    doc: "every tenth message takes between 1.2 and 2 s",
    climate: { late: { share: 0.1, minUs: 1_200_000, maxUs: 2_000_000 } },
    script: 50,
    withinMs: 1_200_000,
  }),
  "random-drop": (nodes) => ({
    doc: `${nodes === 3 ? 20 : 15} % of all messages are lost each way`,
    climate: { loss: nodes === 3 ? 0.2 : 0.15 },
    script: 50,
    withinMs: 300_000,
  }),
  stress: (nodes) => ({
    doc: `every node issues ${nodes === 3 ? 3000 : 2000} commands`,
    script: nodes === 3 ? 3000 : 2000,
    withinMs: 300_000,
  }),
  "one-absent": (nodes) => ({
    doc: "one node is never there, and the others issue two commands each",
    withinMs: 20_000,
    absent: 1,
    steps: [{ issue: upTo(nodes).slice(1), each: 2 }],
  }),
} satisfies Record<string, (nodes: number) => Case>;

const boxOf = (node: number) => `node_${node}`;
const clientOf = (node: number) => String(100 + node);

function dumpPlace(node: number): DumpPlace {
  return { replica: String(node), box: boxOf(node), path: "replica.output" };
}

function caseGrid(nodes: number, { script }: Case) {
  const replicas = upTo(nodes);
  const clients = replicas.map((node) => Number(clientOf(node)));
  const agents: Record<string, PlainAgent> = {};
  for (const node of replicas) {
    agents[node] = {
      type: "paxos_replica",
      box: boxOf(node),
      attrs: { myid: node, replicas, clients, output: dumpPlace(node).path },
      routes: { ...routesTo(replicas, 1), ...routesTo(clients, 1) },
    };
    const mode: Record<string, Json> = script === undefined
      ? { mode: "manual" }
      : { mode: "script", requests: script, everyMs: 1 };
    agents[clientOf(node)] = {
      type: "paxos_client",
      box: boxOf(node),
      attrs: { myid: clientOf(node), replicas, retryMs: 200, ...mode },
      routes: routesTo(replicas, 2),
    };
  }
  agents["999"] = {
    type: "paxos_controller",
    box: "controller",
    attrs: { replicas, clients },
    routes: { ...routesTo(replicas, 9), ...routesTo(clients, 9) },
  };
  return plainGrid(agents);
}

/**
 * The steps of a case. `issued` counts the commands that each node has issued so far, all of which
 * must be decided.
 */
function* stepsOfCase(
  { world, sizes, count, violated }: Stage<"nodes">,
  { absent, script, steps = [], withinMs }: Case,
  issued: Map<number, number>,
): ScenarioScript {
  const present = upTo(sizes.nodes).filter((node) => node !== absent);
  if (absent !== undefined) world.crash(boxOf(absent));
  if (script !== undefined) { for (const node of present) issued.set(node, script); }
  const committed = {
    what: "all commands to be committed",
    withinMs,
    reached: () =>
      [...issued].every(([node, count]) => committedOf(world, clientOf(node)) === count),
  };
  for (const step of steps) {
    if ("issue" in step) {
      for (const node of step.issue) {
        const before = issued.get(node) ?? 0;
        for (let number = before + 1; number <= before + step.each; number++) {
          world.line("999", `req ${clientOf(node)} command ${number}`);
        }
        issued.set(node, before + step.each);
      }
      yield committed;
      continue;
    }
    // Only the other nodes are cut off: the client on a paused node can still reach it.
    for (const to of "pause" in step ? step.pause : step.resume) {
      for (const from of present) {
        if (from === to) continue;
        if ("pause" in step) world.cut(boxOf(from), boxOf(to), { oneWay: true });
        else world.heal(boxOf(from), boxOf(to), { oneWay: true });
      }
    }
  }
  if (script !== undefined) yield committed;
  const total = sumOf(issued);
  const places = present.map(dumpPlace);
  let askedAt = -Infinity;
  yield {
    what: `${total} commands in all dumps`,
    withinMs,
    /** Requests dumps until every replica has written one with all commands. */
    reached() {
      if (world.now - askedAt >= 100) {
        askedAt = world.now;
        world.line("999", "dump");
      }
      const dumps = readDumps(world, places);
      const problem = validateDumps(dumps);
      if (problem !== undefined) violated(problem);
      const excess = dumps.find((dump) => commandsOf(dump) > total);
      if (excess !== undefined) violated(`${excess.name} has more than ${total} commands`);
      return dumps.length === places.length && dumps.every((dump) => commandsOf(dump) === total);
    },
  };
  count("commands in all dumps", total);
}

const sumOf = (issued: ReadonlyMap<number, number>) =>
  [...issued.values()].reduce((sum, count) => sum + count, 0);

/** Makes one case for this number of nodes, such as `paxos-3-normal`. */
function paxosCaseOf(nodes: number, name: keyof typeof cases): Scenario {
  const testCase: Case = cases[name](nodes);
  return defineScenario({
    name: `paxos-${nodes}-${name}`,
    doc: `Multi-Paxos of ${nodes} nodes: ${testCase.doc}.`,
    sizes: { nodes: [nodes, nodes] },
    grid: (sizes) => caseGrid(sizes.nodes, testCase),
    definitions: [paxosReplica, paxosClient, paxosController],
    ...testCase.climate,
    // Only the faults that the case names happen.
    spares: faultNames.filter((kind) => kind !== "loss" || testCase.climate?.loss === undefined),
    safetyMs: [2 * testCase.withinMs, 2 * testCase.withinMs],
    play(stage) {
      const issued = new Map<number, number>();
      return {
        committed: () => sumOf(issued),
        done: runSteps(stage.world, 10, stepsOfCase(stage, testCase, issued)),
      };
    },
    sometimes: ["note.paxos.leads", "note.paxos.committed", "note.paxos.dumped"],
  });
}

export const paxosCases: readonly Scenario[] = ([
  [3, ["normal", "pause", "pause1", "random-delay", "random-drop", "stress", "one-absent"]],
  [5, ["normal", "pause", "pause1", "pause2", "random-delay", "random-drop", "stress"]],
] as const).flatMap(([nodes, names]) => names.map((name) => paxosCaseOf(nodes, name)));
