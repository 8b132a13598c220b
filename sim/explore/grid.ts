// Makes a subject for exploration from a grid file and a few client requests. The search
// tries every order in which messages arrive or are lost, timers fire and boxes crash. The grid's
// model must explain the answers on each path, and its invariants must hold in each state.

import { asNew } from "../../agents/new_group.ts";
import type { FaultKind } from "../../core/config/fault_kinds.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { mapValues } from "../../core/data/record.ts";
import { ExploredClients, printedIn, type SeenCalls } from "./clients.ts";
import { describeDeadlock } from "./deadlock.ts";
import { ExploredInvariants } from "./invariants.ts";
import type { Subject } from "./explore.ts";
import {
  exposureOf,
  type GridSimulation,
  modelOf,
  withAskers,
  workloadOf,
} from "../grid/scenario.ts";
import { withGeneratedStandIns } from "../workload/generated_stand_ins.ts";
import { findWrongAnswer, type Mismatch } from "../checker/expected.ts";
import type { Call } from "../checker/history.ts";
import { checkLinearizable } from "../checker/linearizable.ts";
import type { Model } from "../checker/model.ts";
import type { Sizes } from "../search/scenario.ts";
import type { Workload } from "../workload/workload.ts";
import { ownAgentsOf, requireStandIns } from "../world/devices/activities.ts";
import { attemptsAfter, firstOutside, nextAttempts, type Outside, portsIn } from "./activities.ts";

/** What the judge remembers. */
interface GridSeen {
  readonly calls: SeenCalls;
  /** The id of what the invariants remember. */
  readonly memories: number;
  /** What each agent has printed; empty unless there are invariants, which may ask for it. */
  readonly printed: Readonly<Record<string, readonly string[]>>;
  readonly outside: Outside;
}

/** How many clients there are, and how many requests each makes. */
export interface ScriptSizes {
  /** Default: 2, or 1 if the workload never has more. */
  readonly clients?: number | undefined;
  /** Default: 2. */
  readonly requests?: number | undefined;
}

/** A subject that is made from a grid file. */
export interface GridSubject extends Subject<GridSeen> {
  readonly clients: ExploredClients;
}

export const noFaults = { losses: 0, timers: 0, crashes: 0 } as const;

/**
 * Makes the subject to explore from a grid file with a "simulation".
 *
 * @throws {TypeError} if the grid cannot be explored.
 */
export function gridSubject(parts: GridSimulation, given: ScriptSizes): GridSubject {
  const { name, grid: own, definitions, simulation: { faults, doc = "" } } = parts;
  const workload = workloadOf(parts);
  const refuse = (why: string): never => {
    throw new TypeError(`Cannot explore grid ${name}: ${why}`);
  };
  const caller = Object.values(parts.standIns ?? {}).find(({ callsBack }) => callsBack);
  if (caller) refuse(`stand-in ${caller.name} calls back, which only ovid sim plays`);
  if (workload.asks === undefined) {
    return refuse(
      parts.workload === undefined
        ? 'it has no written requests, expected a "simulation" with a "workload" of the type mail or terminal'
        : "its workload is a module without `asks`, expected one that has it",
    );
  }
  const sizes = sizesOf(workload, given, refuse);
  const several = [...own.agents.values()].find(({ type }) => roleOf(type) === "executor");
  if (several !== undefined) {
    refuse(`${several.attrs.name} has "boxes", expected agents on one box each`);
  }
  const standIns = withGeneratedStandIns(ownAgentsOf(own, definitions), parts.standIns) ?? {};
  requireStandIns(ownAgentsOf(own, definitions), standIns);
  const laterGrid = withAskers(own, workload, sizes);
  const grid = withAskers(asNew(own, definitions), workload, sizes);
  const { victims = [] } = exposureOf(parts);
  const clients = new ExploredClients(workload.asks.bind(workload), sizes, grid);
  const requests = clients.noCalls.flatMap((_, client) =>
    Array.from({ length: sizes.requests }, (_, turn) => clients.choices(client, turn, turn + 1))
  ).flat();
  const repeats = requests.some(({ conduct }) => conduct.repetitions.length > 0);
  const { bounds, rounds } = boundsOf(faults.spares, victims, repeats);
  const invariants = new ExploredInvariants(parts);
  return {
    name,
    doc,
    grid,
    laterGrid,
    definitions: new Map([
      ...definitions,
      ...(workload.definitions ?? []).map((each) => [each.type, each] as const),
    ]),
    victims,
    lines: [],
    bounds,
    rounds,
    clients,
    hasUnusualActs: requests.some(({ isUnusual }) => isUnusual),
    looksAtAll: invariants.isAny,
    seen: {
      calls: clients.noCalls,
      memories: invariants.firstMemories,
      printed: {},
      outside: firstOutside(standIns),
    },
    judge: gridJudge(parts, clients, invariants),
    missing: ({ calls, outside }, beginTrial) =>
      describeDeadlock({ clients, calls, outside: outside.states, beginTrial }),
    acts: (seen, boxes, allowance) => [
      ...clients.moves(seen.calls, boxes, allowance)
        .map((act) => ({ ...act, seen: { ...seen, calls: act.seen } })),
      ...nextAttempts(seen.outside, standIns, faults.spares, portsIn(grid, definitions, boxes))
        .map((act) => ({ ...act, seen: { ...seen, outside: act.seen } })),
    ],
  };
}

/** The sizes of an exploration. Those that only a workload module knows have their minimum. */
function sizesOf(
  { sizes }: Workload,
  given: ScriptSizes,
  refuse: (why: string) => never,
): Sizes<"clients" | "requests" | "keys"> {
  const [, clientsMax = Infinity] = sizes.clients ?? [];
  const { clients = Math.min(2, clientsMax), requests = 2 } = given;
  if (clients > clientsMax) {
    refuse(`${clients} clients are asked for, expected at most ${clientsMax}, as in its workload`);
  }
  // `requests` has no such limit: a simulated client also makes more than its share.
  return { keys: 1, ...mapValues(sizes, ([least]) => least), clients, requests };
}

/** The bounds of the search, and the smaller ones to search within first. */
function boundsOf(
  spares: readonly FaultKind[],
  victims: readonly string[],
  repeats: boolean,
): Required<Pick<Subject, "bounds" | "rounds">> {
  const losses = spares.includes("loss") ? 0 : 1;
  const crashes = spares.includes("kill") || victims.length === 0 ? 0 : 1;
  const simple = [
    noFaults,
    ...spares.includes("reorder") ? [] : [{ ...noFaults, reorder: true }],
    ...losses === 0 ? [] : [{ ...noFaults, losses }],
    ...crashes === 0 ? [] : [{ ...noFaults, crashes }],
  ];
  const once = repeats && { once: true };
  return {
    bounds: { losses, timers: 2, crashes, depth: 100, states: 500_000 },
    rounds: [
      // Repeated requests multiply the states, and most failures need none.
      ...repeats ? simple.map((bounds) => ({ ...bounds, once: true })) : [],
      ...simple,
      { ...noFaults, timers: 3, ...once },
      { ...noFaults, crashes, draws: 1, ...once },
    ],
  };
}

/** Judges each step by the grid's model, and by its invariants. */
function gridJudge(
  parts: GridSimulation,
  clients: ExploredClients,
  invariants: ExploredInvariants,
): Subject<GridSeen>["judge"] {
  const model = modelOf(parts);
  return (seen, step, violated, boxes = []) => {
    const calls = clients.after(seen.calls, step, violated);
    if (model !== undefined && calls !== seen.calls) {
      const problem = validateHistory(clients.historyOf(calls), model);
      if (problem !== undefined) violated(...problem);
    }
    const outside = attemptsAfter(seen.outside, step);
    if (!invariants.isAny) return { ...seen, calls, outside };
    const printed = { ...seen.printed };
    for (const { agent, text } of printedIn(step)) printed[agent] = [...printed[agent] ?? [], text];
    const visible = { boxes, printed, standIns: outside.states };
    const memories = invariants.check(seen.memories, visible, violated);
    return { calls, memories, printed, outside };
  };
}

/** Describes the calls that the model cannot explain; undefined if it explains all. */
function validateHistory(
  history: readonly Call[],
  model: Model<unknown>,
): [what: string, mismatch?: Mismatch] | undefined {
  const verdict = checkLinearizable(history, model);
  if (verdict.kind !== "not linearizable") return undefined;
  const { clash, others } = verdict;
  // If a single call is wrong, show the other calls too, since only they explain why.
  const lines = [...clash.length === 1 ? others : [], ...clash].map((
    { client, operation, result },
  ) =>
    `  ${client}  ${JSON.stringify(operation)}  ${
      result === undefined ? "no answer" : JSON.stringify(result)
    }`
  );
  const wrong = findWrongAnswer(history, model, clash);
  const what = ["No order of these calls gives these answers:", ...lines].join("\n");
  return wrong === undefined ? [what] : [what, { expected: wrong.expected, seen: wrong.seen }];
}
