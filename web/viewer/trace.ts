// A run as data that other programs can read: JSON lines, one for the run, one for each call of a
// client, and one for each event. The page of a report reads them, too.

import type { Odds } from "../../sim/search/inevitable.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { AgentDefinition } from "../../core/definitions/define.ts";
import { type Grid, ownNameOf } from "../../core/grid/grid.ts";
import { ownViewOf } from "../../core/host/own_view.ts";
import type { AgentId } from "../../core/id.ts";
import { roleOf } from "../../core/grid/parts.ts";
import { WholeAgents } from "../../core/host/whole_agents.ts";
import { OwnEvents } from "../../sim/report/own_story.ts";
import { Causes, causesOf } from "../../sim/report/causes.ts";
import type { Call } from "../../sim/checker/history.ts";
import { type Result, runScenario } from "../../sim/search/run.ts";
import type { Changes } from "../../sim/search/plan.ts";
import type { Definitions, Scenario } from "../../sim/search/scenario.ts";
import type { World } from "../../sim/world/world.ts";
import { describeEvent, type WorldEvent } from "../../sim/world/event.ts";
import { followState, type PathChange } from "./changes.ts";
import { agentIn } from "../../core/host/inner_view.ts";

/** The version of the format. A reader refuses others. */
export const traceVersion = 1;

/** The first line of a trace. */
export interface TraceHead {
  readonly ovid: "trace";
  readonly version: typeof traceVersion;
  readonly scenario: string;
  readonly seed: string;
  readonly verdict: Result["verdict"];
  /** The run's hash, as `ovid sim` prints it. Equal runs have equal hashes. */
  readonly hash: string;
  /** What was wrong; missing if the run was fine. */
  readonly failure?: string;
  /** As in the `Result` of a run: what should have happened, and what did. */
  readonly expected?: string;
  readonly seen?: string;
  /** The indexes of the events that led to the contradicting answers. */
  readonly story?: readonly number[];
  /** When the failure became inevitable, in virtual microseconds, if that was searched for. */
  readonly inevitableUs?: number;
  /** How the odds of failing grew until `inevitableUs`. */
  readonly odds?: readonly Odds[];
  /** The agents of each box. */
  readonly boxes: { readonly [box: string]: readonly string[] };
  /**
   * For each agent with `boxes`, the parts that can run it, and their boxes. Missing if there is no
   * such agent.
   */
  readonly actors?: { readonly [agent: string]: { readonly [executor: string]: string } };
  /** Set in a derived trace whose internals are hidden; see own.ts. */
  readonly hidesInternals?: true;
  /**
   * With `hidesInternals`, the boxes that get terminal input, which the remaining events do not
   * show.
   */
  readonly people?: readonly string[];
}

/** Where the agents of a grid live. */
export type Homes = Pick<TraceHead, "boxes" | "actors">;

/** How the states of some agents have changed. */
export type ChangesByAgent = { readonly [agent: string]: readonly PathChange[] };

/** A call of a client. Times are virtual microseconds. */
export interface TraceCall {
  readonly kind: "call";
  readonly client: string;
  readonly operation: Json;
  readonly result?: Json;
  readonly invokeUs: number;
  /** Missing if no answer came. */
  readonly returnUs?: number;
  /** Whether this is one of the calls that contradict each other. */
  readonly clash?: true;
  /** Whether the failure names this call, although it is not one of the contradicting ones. */
  readonly named?: true;
  /** Whether this is the call that `expected` and `seen` are about. */
  readonly wrong?: true;
}

/** One event of a run. */
export interface TraceEvent {
  /** As in `WorldEvent`: `mail`, `start`, `crash`, `append`, `sync` and so on. */
  readonly kind: WorldEvent["kind"];
  readonly atUs: number;
  /** The box at which the event happened. Messages and links have `from` and `to` instead. */
  readonly box?: string;
  readonly from?: string;
  readonly to?: string;
  /** For a message: why it did not arrive; `flying` if the run failed meanwhile. Missing if it was delivered. */
  readonly fate?: string;
  /** For a message: when it was sent. */
  readonly sentUs?: number;
  /** For `sync`: how many records are durable now that were not before. */
  readonly records?: number;
  /** For a message of a running grid: the agents at its ends. */
  readonly agents?: readonly [sender: string, receiver: string];
  /** The line of the transcript, without its time. */
  readonly text: string;
  /** The index of the event that caused this one. */
  readonly cause?: number;
  /** How the states of the agents on this event's box have changed since the previous event. */
  readonly changes?: ChangesByAgent;
  /**
   * Like `changes`, but as an `OwnView`, for the agents that executors run and for those with a
   * ledger.
   */
  readonly ownChanges?: ChangesByAgent;
  /**
   * If an agent has `boxes`: what the agents of the grid file did in this step, under their own
   * names.
   */
  readonly own?: readonly TraceEvent[];
  /** In a derived trace without internals: the index of the event whose `own` has this one. */
  readonly origin?: number;
}

/** The lines of a trace, each with its line end. */
export function traceLines({ head, calls, events }: Trace): string[] {
  return [head, ...calls, ...events].map((line) => `${JSON.stringify(line)}\n`);
}

/** A whole run. */
export interface Trace {
  readonly head: TraceHead;
  readonly calls: readonly TraceCall[];
  readonly events: readonly TraceEvent[];
}

/** Runs a scenario and records everything. */
export function traceRun(scenario: Scenario, seed: bigint, changes: Changes): Trace {
  const events: WorldEvent[] = [];
  const states = new Map<number, Changed | undefined>();
  const touched = new Set<unknown>();
  let world: World | undefined;
  let own: OwnEvents | undefined;
  /** For each of the events in `own`, the index of the world's event in whose step it happened. */
  const steps = new Map<WorldEvent, number>();
  let calls: readonly Call[] = [];
  let clash: readonly Call[] = [];
  let others: readonly Call[] = [];
  // An event's step is over when the next event is observed, or the run ends. Its states are
  // recorded then.
  let recordStates = () => {};
  const result = runScenario(withChangeTracking(scenario, touched), seed, {
    changes,
    world(simulated) {
      world = simulated;
      const watch = new StateWatch(simulated, touched);
      recordStates = () => states.set(events.length - 1, watch.changesAfter(events.at(-1)));
      simulated.observe((event) => {
        recordStates();
        events.push(event);
      });
      const whole = new WholeAgents(simulated.grid.agents.values());
      const onEvent = (event: WorldEvent) => steps.set(event, events.length - 1);
      if (whole.names.size > 0) {
        own = new OwnEvents(simulated, whole, { tellsCopies: true, onEvent });
      }
    },
    flying(mail) {
      recordStates();
      recordStates = () => {};
      events.push(mail);
    },
    history: (...told) => [calls, clash, others] = told,
  });
  recordStates();
  const agents = world?.grid.agents;
  const boxOf = (agent: string) => agents?.get(agent as AgentId)?.box;
  const told = Map.groupBy(own?.events ?? [], (event) => steps.get(event));
  const { verdict, failure, expected, seen, hash } = result;
  const causes = new Causes(events, boxOf);
  const story = new Set(causesOf(clash, others, events, boxOf));
  return {
    head: {
      ovid: "trace",
      version: traceVersion,
      scenario: scenario.name,
      seed: String(seed),
      verdict,
      hash,
      ...failure === undefined ? {} : { failure },
      ...expected === undefined || seen === undefined ? {} : { expected, seen },
      ...story.size === 0
        ? {}
        : { story: events.flatMap((event, index) => story.has(event) ? index : []) },
      ...homesOf(world?.grid ?? { agents: new Map() }),
    },
    calls: calls.map((call) => ({
      ...callLine(call),
      ...clash.includes(call) ? { clash: true } : others.includes(call) ? { named: true } : {},
      ...call.client === result.call?.client && call.invokeUs === result.call.invokeUs &&
        { wrong: true },
    })),
    events: events.map((event, index) => ({
      ...eventLine(event, causes.before(index).at(-1)),
      ...states.get(index),
      ...told.has(index) && { own: told.get(index)?.map(ownLine) ?? [] },
    })),
  };
}

/** Where the agents of a grid live. */
export function homesOf({ agents }: Pick<Grid, "agents">): Homes {
  const boxes: { [box: string]: string[] } = Object.create(null);
  const executors: { [agent: string]: { [executor: string]: string } } = Object.create(null);
  for (const entry of agents.values()) {
    const { id, box, type } = entry;
    (boxes[box] ??= []).push(id);
    if (roleOf(type) === "executor") (executors[ownNameOf(entry)] ??= {})[id] = box;
  }
  return Object.keys(executors).length === 0 ? { boxes } : { boxes, actors: executors };
}

const callLine = ({ client, operation, result, invokeUs, returnUs }: Call): TraceCall => ({
  kind: "call",
  client,
  operation,
  ...result === undefined ? {} : { result },
  invokeUs,
  ...returnUs === undefined ? {} : { returnUs },
});

function eventLine(event: WorldEvent, cause?: number): TraceEvent {
  const { kind, atUs } = event;
  const place = "box" in event ? { box: event.box } : { from: event.from, to: event.to };
  return {
    kind,
    atUs,
    ...place,
    ...kind === "mail" ? { sentUs: event.sentAtUs } : {},
    ...kind === "mail" && event.fate !== "delivered" ? { fate: event.fate } : {},
    ...kind === "sync" ? { records: event.records } : {},
    text: describeEvent(event),
    ...cause === undefined ? {} : { cause },
  };
}

/**
 * An event as a line of `own`. A message within a box becomes a note, since it needs no arrow and
 * cannot be lost.
 */
function ownLine(event: WorldEvent): TraceEvent {
  const line = eventLine(event);
  if (event.kind !== "mail" || event.from !== event.to) return line;
  const text = line.text.replace(/ \(sent [\d.]+\)$/, "");
  return { kind: "note", atUs: event.atUs, box: event.to, text };
}

/** The kinds of events that only report what a step did, and change no state themselves. */
const reportingKinds: ReadonlySet<WorldEvent["kind"]> = new Set([
  "append",
  "note",
  "output",
  "sync",
  "snapshot",
]);

/**
 * Wraps a scenario's agents so that they add to `touched` whatever may have changed: their state
 * after each handler, and its durable part after each applied record.
 */
function withChangeTracking(scenario: Scenario, touched: Set<unknown>): Scenario {
  const notice = (definition: AgentDefinition): AgentDefinition => ({
    ...definition,
    check(state) {
      touched.add(state);
      definition.check?.(state);
    },
    ...definition.apply && {
      apply(durable, record, attrs) {
        touched.add(durable);
        definition.apply?.(durable, record, attrs);
      },
    },
  });
  const noticeEach = (definitions: ReadonlyMap<string, AgentDefinition>) =>
    new Map(Array.from(definitions, ([type, definition]) => [type, notice(definition)]));
  const noticeAll = (definitions: Definitions): Definitions =>
    "get" in definitions ? noticeEach(definitions) : definitions.map(notice);
  const { definitions, definitionsFor, old } = scenario;
  return {
    ...scenario,
    definitions: noticeAll(definitions),
    ...definitionsFor && { definitionsFor: (sizes) => noticeAll(definitionsFor(sizes)) },
    ...old && {
      old: (sizes) => ({ ...old(sizes), definitions: noticeEach(old(sizes).definitions) }),
    },
  };
}

type Changed = Pick<TraceEvent, "changes" | "ownChanges">;

/** Tracks how the states of agents change. */
class StateWatch {
  readonly #world: World;
  readonly #touched: Set<unknown>;
  readonly #states = new Map<string, unknown>();
  readonly #agents: TraceHead["boxes"];
  readonly #seen = new Map<string, Json>();
  readonly #seenOwn = new Map<string, Json>();

  /** @param touched The states that may have changed. */
  constructor(world: World, touched: Set<unknown>) {
    this.#world = world;
    this.#touched = touched;
    this.#agents = homesOf(world.grid).boxes;
  }

  changesAfter(event: WorldEvent | undefined): Changed | undefined {
    if (event === undefined || !("box" in event || event.kind === "mail")) return undefined;
    if (reportingKinds.has(event.kind) || (event.kind === "mail" && event.fate !== "delivered")) {
      return undefined;
    }
    const box = "box" in event ? event.box : event.to;
    const changes: { [agent: string]: readonly PathChange[] } = Object.create(null);
    const ownChanges: typeof changes = Object.create(null);
    for (const agent of this.#agents[box] ?? []) {
      const inspected = this.#world.inspect(agent);
      const state = inspected?.state;
      const isOld = this.#states.get(agent) === state;
      if (!this.#touched.delete(state) && isOld) continue;
      this.#states.set(agent, state);
      const { durable } = fieldsOf(state);
      const before = this.#seen.get(agent);
      const isApplied = this.#touched.delete(durable) || !isOld;
      const shown = isApplied ? state : { ...state, durable: fieldsOf(before).durable };
      const found: PathChange[] = [];
      this.#seen.set(agent, followState(before, shown, found));
      if (found.length > 0) changes[agent] = found;
      const own: PathChange[] = [];
      const view = ownViewOf(state, agentIn(inspected)) ?? null;
      this.#seenOwn.set(agent, followState(this.#seenOwn.get(agent) ?? null, view, own));
      if (own.length > 0) ownChanges[agent] = own;
    }
    return {
      ...Object.keys(changes).length === 0 ? {} : { changes },
      ...Object.keys(ownChanges).length === 0 ? {} : { ownChanges },
    };
  }
}
