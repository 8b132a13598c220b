// Makes a subject for exploration from a grid file and a few fixed client requests. The search
// tries every order in which messages arrive or are lost, timers fire and boxes crash. The grid's
// model must explain the answers on each path, and its invariants must hold in each state.

import { noEffect } from "../workload/template.ts";
import { asNew } from "../../agents/new_group.ts";
import type { FaultKind } from "../../core/config/fault_kinds.ts";
import { copyData, type Json } from "../../core/data/data.ts";
import { agentId } from "../../core/id.ts";
import { roleOf } from "../../core/grid/parts.ts";
import type { Act, Subject } from "./explore.ts";
import type { BoxState, BoxStep } from "./state.ts";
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
import { InvariantWatch, type Watched } from "../checks/invariant.ts";
import { checkLinearizable } from "../checker/linearizable.ts";
import type { Model } from "../checker/model.ts";
import type { Asked } from "../workload/workload.ts";
import { ownAgentsOf, requireStandIns } from "../world/devices/activities.ts";
import { attemptsAfter, firstOutside, nextAttempts, type Outside, portsIn } from "./activities.ts";
import { typesIn } from "../world/definitions.ts";

interface SeenCall {
  /**
   * How many calls of each client had ended when this call began, which gives the order of the
   * calls.
   */
  readonly since: readonly number[];
  /** Whether the call's client has an answer, needs none, or has crashed. */
  readonly ended: boolean;
  /** The index of this call's request among the script's alternatives. */
  readonly choice: number;
  readonly result?: Json;
}

/** What the judge remembers. */
interface GridSeen {
  /** The calls of each client so far. */
  readonly calls: readonly (readonly SeenCall[])[];
  readonly memories: readonly unknown[];
  /** What each agent has printed; empty unless there are invariants, which may ask for it. */
  readonly printed: Readonly<Record<string, readonly string[]>>;
  readonly outside: Outside;
}

/** By client and turn, the alternative requests. The search tries each of them. */
type Script = readonly (readonly (readonly Asked[])[])[];

/** The box of each client. */
type ClientBoxes = readonly (string | undefined)[];

/** How many clients there are, and how many requests each makes. */
export interface ScriptSizes {
  readonly clients: number;
  readonly requests: number;
}

const noFaults = { losses: 0, timers: 0, crashes: 0 };

/**
 * Makes the subject to explore from a grid file with a "simulation".
 *
 * @throws {TypeError} if the grid cannot be explored.
 */
export function gridSubject(parts: GridSimulation, { clients, requests }: ScriptSizes): Subject {
  const { name, grid: own, definitions, simulation: { faults, doc = "" } } = parts;
  const workload = workloadOf(parts);
  const refuse = (why: string): never => {
    throw new TypeError(`Cannot explore grid ${name}: ${why}`);
  };
  const caller = Object.values(parts.standIns ?? {}).find(({ callsBack }) => callsBack);
  if (caller) refuse(`stand-in ${caller.name} calls back, which only ovid sim plays`);
  const sizes = { clients, requests, keys: 1 };
  if (workload.asks === undefined) {
    refuse(
      parts.workload === undefined
        ? 'it has no written requests, expected a "simulation" with a "workload" of the type mail or terminal'
        : "its workload is a module without `asks`, expected one that has it",
    );
  }
  const script: Script = Array.from(
    { length: clients },
    (_, client) =>
      Array.from({ length: requests }, (_, turn) => workload.asks?.(client, turn, sizes) ?? []),
  );
  const several = [...own.agents.values()].find(({ type }) => roleOf(type) === "executor");
  if (several !== undefined) {
    refuse(`${several.attrs.name} has "boxes", expected agents on one box each`);
  }
  const standIns = withGeneratedStandIns(ownAgentsOf(own, definitions), parts.standIns) ?? {};
  requireStandIns(ownAgentsOf(own, definitions), standIns);
  const laterGrid = withAskers(own, workload, sizes);
  const grid = withAskers(asNew(own, definitions), workload, sizes);
  const { victims = [] } = exposureOf(parts);
  const clientBoxes = script.map(([first = []]) => {
    const [asked] = first;
    return asked && grid.agents.get(agentId(asked.agent))?.box;
  });
  const { bounds, rounds } = boundsOf(faults.spares, victims, script);
  // Only `always` is called here, so a memory that `onRequest` or `onChange` fills would mislead it.
  const kept = parts.invariants.filter(({ invariant: { always, agent, memory } }) =>
    always !== undefined && (agent === undefined || memory === undefined)
  );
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
    looksAtAll: kept.length > 0,
    seen: {
      calls: script.map(() => []),
      memories: kept.map(({ invariant }) => invariant.memory?.() ?? null),
      printed: {},
      outside: firstOutside(standIns),
    },
    judge: gridJudge(parts, script, clientBoxes, kept),
    missing: ({ calls }) => describeUnanswered(script, calls),
    acts: (seen, boxes) => [
      ...nextRequests(script, clientBoxes, seen, boxes),
      ...nextAttempts(seen.outside, standIns, faults.spares, portsIn(grid, definitions, boxes))
        .map((act) => ({ ...act, seen: { ...seen, outside: act.seen } })),
    ],
  } satisfies Subject<GridSeen> as Subject;
}

/** The bounds of the search, and the smaller ones to search within first. */
function boundsOf(
  spares: readonly FaultKind[],
  victims: readonly string[],
  script: Script,
): Required<Pick<Subject, "bounds" | "rounds">> {
  const losses = spares.includes("loss") ? 0 : 1;
  const crashes = spares.includes("kill") || victims.length === 0 ? 0 : 1;
  const simple = [
    noFaults,
    ...spares.includes("reorder") ? [] : [{ ...noFaults, reorder: true }],
    ...losses === 0 ? [] : [{ ...noFaults, losses }],
    ...crashes === 0 ? [] : [{ ...noFaults, crashes }],
  ];
  const repeats = script.flat(2).some(({ again = [] }) => again.length > 0);
  return {
    bounds: { losses, timers: 2, crashes, depth: 100, states: 500_000 },
    rounds: [
      // Repeated requests multiply the states, and most failures need none.
      ...repeats ? simple.map((bounds) => ({ ...bounds, once: true })) : [],
      ...simple,
      { ...noFaults, timers: 3 },
      { ...noFaults, crashes, draws: 1 },
    ],
  };
}

/** Judges each step by the grid's model, and by the invariants in `kept`. */
function gridJudge(
  parts: GridSimulation,
  script: Script,
  clientBoxes: ClientBoxes,
  kept: GridSimulation["invariants"],
): Subject<GridSeen>["judge"] {
  const { grid: own, definitions } = parts;
  const model = modelOf(parts);
  return (seen, step, violated, boxes = []) => {
    const calls = callsAfter(script, clientBoxes, seen.calls, step);
    if (model !== undefined && calls !== seen.calls) {
      const problem = validateHistory(historyOf(script, calls), model);
      if (problem !== undefined) violated(...problem);
    }
    const outside = attemptsAfter(seen.outside, step);
    if (kept.length === 0) return { ...seen, calls, outside };
    const printed = { ...seen.printed };
    for (const { agent, text } of printedIn(step)) printed[agent] = [...printed[agent] ?? [], text];
    const memories = copyData(seen.memories);
    const watched = watchedIn(boxes, { grid: own, printed, outside, definitions });
    new InvariantWatch(
      watched,
      kept,
      ({ text, mismatch }) => violated(text, mismatch),
      own,
      memories,
    ).checkAlways();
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

/** Updates the calls after a box's step, which may have answered some or crashed their clients. */
function callsAfter(
  script: Script,
  clientBoxes: ClientBoxes,
  before: GridSeen["calls"],
  step: BoxStep,
): GridSeen["calls"] {
  const { box, up } = step.to;
  let calls = before;
  for (const [client, own] of before.entries()) {
    if (clientBoxes[client] !== box) continue;
    const last = own.at(-1);
    const asked = last && script[client]?.[own.length - 1]?.[last.choice];
    if (asked === undefined || last?.ended !== false) continue;
    const printed = printedIn(step).filter(({ agent }) => agent === asked.agent);
    const result = printed.map(({ text }) => asked.resultOf?.(text)).find((each) =>
      each !== undefined
    );
    if (up && result === undefined) continue;
    const end = { ...last, ended: true, ...result === undefined ? {} : { result } };
    calls = calls.with(client, own.with(-1, end));
  }
  return calls;
}

/** The first call that still waits for its answer; undefined if none does. */
function describeUnanswered(script: Script, calls: GridSeen["calls"]): string | undefined {
  for (const [client, own] of calls.entries()) {
    const last = own.at(-1);
    if (last === undefined || last.ended) continue;
    const { operation } = script[client]?.[own.length - 1]?.[last.choice] ?? {};
    return `client${client + 1} gets no answer to ${
      JSON.stringify(operation)
    }, and nothing is under way`;
  }
}

/** What each client may ask next, if its box is up and its last call has ended. */
function nextRequests(
  script: Script,
  clientBoxes: ClientBoxes,
  { calls, ...seen }: GridSeen,
  boxes: readonly BoxState[],
): Act<GridSeen>[] {
  return script.flatMap((own, client) => {
    const told = calls[client] ?? [];
    const next = own[told.length] ?? [];
    const isUp = boxes.some(({ box, up }) => up && box === clientBoxes[client]);
    if (!isUp || told.some(({ ended }) => !ended)) return [];
    const since = calls.map((all) => all.filter(({ ended }) => ended).length);
    return next.map((asked, choice) => {
      const begun = { since, choice, ended: asked.operation === undefined };
      return { ...asked, seen: { ...seen, calls: calls.with(client, [...told, begun]) } };
    });
  });
}

function printedIn({ outputs }: BoxStep): { agent: string; text: string }[] {
  return outputs.flatMap(({ agent, output }) =>
    output.device === "terminal" && output.output.type === "print"
      ? [{ agent, text: output.output.text }]
      : []
  );
}

/** Turns the calls into a history, with made-up times that keep their order. */
function historyOf(script: Script, calls: GridSeen["calls"]): Call[] {
  const all = calls.flat();
  const sumOf = ({ since }: SeenCall) => since.reduce((sum, count) => sum + count, 0);
  return calls.flatMap((own, client) =>
    own.flatMap((told, turn): Call[] => {
      const asked = script[client]?.[turn]?.[told.choice];
      if (asked?.operation === undefined || asked.isJudged === false) return [];
      const { operation, lines, again = [] } = asked;
      // An aborted request has had no effect, but another copy of it may have one.
      if (told.result === noEffect && lines.length + again.length === 1) return [];
      const result = told.result === noEffect ? undefined : told.result;
      const later = all.filter(({ since }) => (since[client] ?? 0) > turn).map(sumOf);
      return [{
        client: `client${client + 1}`,
        operation,
        result,
        invokeUs: 2 * sumOf(told) + 1,
        returnUs: result === undefined ? undefined : 2 * Math.min(all.length + 1, ...later),
      }];
    })
  );
}

/** Presents the states of all boxes as the world that invariants read. */
function watchedIn(
  boxes: readonly BoxState[],
  { grid, printed, outside, definitions }:
    & Pick<GridSimulation, "grid" | "definitions">
    & Pick<GridSeen, "printed" | "outside">,
): Watched {
  const now = Math.max(...boxes.map((each) => each.now));
  return {
    grid,
    types: typesIn(grid, definitions),
    // An explored box's time of day equals its monotonic time.
    now,
    wallNow: Math.floor(now),
    activities: { states: outside.states },
    printed: (agent) => printed[agent] ?? [],
    observe: () => {},
    inspect(agent) {
      const { type = "", box } = grid.agents.get(agentId(agent)) ?? {};
      const definition = definitions.get(type);
      const found = boxes.find((each) => each.box === box)?.agents.get(agentId(agent));
      if (found === undefined || definition === undefined) return undefined;
      return { ...found, definition, tainted: false } as ReturnType<Watched["inspect"]>;
    },
  };
}
