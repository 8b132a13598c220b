// Hides the internals of a run. An agent with `boxes` then appears with its own name, messages and
// state, as if it were one agent that moves between its boxes.

import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import type { Pending } from "../../core/host/own_view.ts";
import { groupOf, isPartOf } from "../../core/grid/parts.ts";
import { isObject, personOf } from "../../sim/checker/history.ts";
import { peopleOf, type ViewedRun } from "./run.ts";
import type { ChangesByAgent, Trace, TraceCall, TraceEvent, TraceHead } from "./trace.ts";

/** Whether a trace looks any different without its internals. */
export const hasInternals = ({ head, events }: Trace): boolean =>
  head.actors !== undefined || events.some(({ ownChanges }) => ownChanges !== undefined);

/** The agent with `boxes` that a part belongs to. */
const wholeOf = ({ actors: executors = {} }: TraceHead, id: string) =>
  Object.keys(executors).find((name) => isPartOf(id, name));

/** The head of a trace without internals: each box has the agents that the grid file gives it. */
export function ownHead(head: TraceHead): TraceHead {
  const ownOn = (box: string, ids: readonly string[]) =>
    ids.flatMap((id) => {
      const whole = wholeOf(head, id);
      return whole === undefined ? id : head.actors?.[whole]?.[id] === box ? whole : [];
    });
  const boxes = Object.entries(head.boxes).map((
    [box, ids],
  ) => [box, [...new Set(ownOn(box, ids))]]);
  return { ...head, boxes: Object.fromEntries(boxes), hidesInternals: true };
}

type Gathered = { [agent: string]: NonNullable<ChangesByAgent[string]>[number][] };

/**
 * The trace without internal events. Their state changes move to the next remaining event, or to
 * the last one.
 */
export function ownTrace(trace: Trace): Trace {
  const { head, calls, events: all } = trace;
  if (head.actors === undefined) return { ...trace, head: ownHead(head) };
  const events: TraceEvent[] = [];
  /**
   * For each original event, the index of the last visible event in its step, or else that of its
   * cause.
   */
  const numbers: (number | undefined)[] = [];
  const nothing = (): [Gathered, Gathered] => [Object.create(null), Object.create(null)];
  let [changes, ownChanges] = nothing();
  const gather = (into: Gathered, from: ChangesByAgent = {}, takesParts = true) => {
    for (const [agent, some] of Object.entries(from)) {
      if (!takesParts && wholeOf(head, agent) !== undefined) continue;
      into[agent] ??= [];
      for (const change of some) into[agent].push(change);
    }
  };
  const last = all.findLastIndex(({ own }) => own !== undefined);
  // The trace always gets a first event, even if no agent does anything.
  const beginning: TraceEvent = { kind: "note", atUs: 0, box: "", text: "The run begins" };
  for (const [index, step] of all.entries()) {
    gather(changes, step.changes, false);
    gather(ownChanges, step.ownChanges);
    let cause = numbers[step.cause ?? -1];
    const own = [...index === 0 ? [beginning] : [], ...step.own ?? []];
    for (const [place, event] of own.entries()) {
      const states = place === 0 && { changes, ownChanges };
      const links = { origin: index, ...cause === undefined ? {} : { cause } };
      cause = events.push({ ...event, ...links, ...states }) - 1;
    }
    numbers.push(cause);
    if (own.length > 0 && index < last) [changes, ownChanges] = nothing();
  }
  const { story: _ofParts, ...rest } = ownHead(head);
  const story = storyOf(calls, events);
  return {
    head: { ...rest, people: peopleOf(trace), ...story.length > 0 && { story } },
    calls,
    events,
  };
}

/**
 * The events that explain a failure: the messages of the calls that it names, and all appends and
 * notes between the first call and the last.
 */
function storyOf(calls: Trace["calls"], events: Trace["events"]): number[] {
  const named = calls.filter(({ clash, named }) => clash || named);
  const fromUs = Math.min(...named.map(({ invokeUs }) => invokeUs));
  const toUs = Math.max(...named.map(({ returnUs = 0 }) => returnUs));
  return events.flatMap(({ kind, atUs, from, to, fate }, index) => {
    const isOfCall = (call: TraceCall) =>
      [from, to].includes(personOf(call)) && call.invokeUs <= atUs &&
      atUs <= (call.returnUs ?? toUs);
    const isTold = kind === "mail"
      ? fate === undefined && named.some(isOfCall)
      : (kind === "append" || kind === "note") && fromUs <= atUs && atUs <= toUs;
    return isTold ? index : [];
  });
}

/** The state and location of an agent, or of one of its shards, at a moment. */
export interface AgentAtMoment {
  /** The agent's name, or that of its shard. */
  readonly group: string;
  /** For an agent with `boxes`, the box that runs it. */
  readonly box?: string;
  readonly state: Json;
  readonly pending: readonly Pending[];
  /** The paths in the state that the event of this moment has changed. */
  readonly changed: readonly (readonly (string | number)[])[];
}

/**
 * Where an agent runs at a moment, and its state: one entry for each shard, and none if it is not
 * running.
 */
export function runningAt(run: ViewedRun, agent: string, cursor: number): AgentAtMoment[] {
  const { actors: executors = {}, hidesInternals } = run.head;
  const places = hidesInternals && Object.hasOwn(executors, agent) ? executors[agent] : undefined;
  const views = (places ? Object.keys(places) : hidesInternals ? [agent] : []).flatMap((id) => {
    const moment = run.ownStates.at(id, cursor);
    if (moment === undefined || moment.state === null) return [];
    const { term = 0, state, pending } = moment.state as unknown as {
      readonly term?: number;
    } & Pick<AgentAtMoment, "state" | "pending">;
    const changed = moment.index < cursor
      ? []
      : moment.changes.flatMap(([[field, ...path]]) => field === "state" ? [path] : []);
    const place = places ? { group: groupOf(id), box: places[id] ?? "" } : { group: id };
    return { ...place, term, state, pending, changed };
  });
  if (places === undefined && views.length === 0) {
    const { state = null, index, changes = [] } = run.states.at(agent, cursor) ?? {};
    const changed = index === cursor ? changes.map(([path]) => path) : [];
    return state === null ? [] : [{ group: agent, state, pending: [], changed }];
  }
  // Keep the highest term of each shard: an executor that is cut off may not know yet that another
  // has taken over.
  const latest = new Map(views.sort((a, b) => a.term - b.term).map((view) => [view.group, view]));
  return [...latest.values()].sort((a, b) =>
    a.group.localeCompare(b.group, "en", { numeric: true })
  );
}

/** The durable state of an entity; undefined if no shard has stored it. */
export function entityIn(running: readonly AgentAtMoment[], key: string): Json | undefined {
  for (const { state } of running) {
    const durable = isObject(state) ? state.durable ?? null : null;
    if (isObject(durable) && Object.hasOwn(durable, key)) return durable[key];
  }
  return undefined;
}

/** How many shards an agent with `boxes` has; 1 if it is not divided, and 0 for other agents. */
export function shardCountOf({ actors: executors = {} }: TraceHead, agent: string): number {
  return new Set(Object.keys(fieldsOf(executors[agent])).map(groupOf)).size;
}
