// A run as the page uses it: a trace, and the data derived from it.

import { countBefore } from "../../core/data/binary_search.ts";
import type { Json } from "../../core/data/data.ts";
import { fieldsOf } from "../../core/data/record.ts";
import { personOf } from "../../sim/checker/history.ts";
import { type Span, spansIn } from "../../sim/report/diagram/layout.ts";
import { ReplayedStates } from "./replay.ts";
import type { Homes, Trace, TraceEvent } from "./trace.ts";

export interface ViewedRun extends Trace {
  /** The boxes that send or receive messages. */
  readonly boxes: readonly string[];
  readonly clients: readonly string[];
  /** The boxes that get terminal input. They stand for users, whom the other boxes serve. */
  readonly people: ReadonlySet<string>;
  /** The pairs of boxes that exchange messages, each pair once. */
  readonly links: readonly (readonly [string, string])[];
  /** When boxes were down or paused, and links were cut. */
  readonly spans: readonly Span[];
  readonly states: ReplayedStates;
  /** The states of the agents that have an `OwnView`, in that form. */
  readonly ownStates: ReplayedStates;
  /** The command that repeats the run. */
  readonly command: string;
  /** The width of an event's column in the picture. */
  readonly step: number;
  /** When the run began, in milliseconds since 1970, if its times are real. */
  readonly beganAt?: number;
  /** The boxes of a running grid of which nothing is known yet. */
  readonly unheard?: ReadonlySet<string>;
  /**
   * What the timeline draws in place of the boxes: the same events, between the lanes of their
   * agents.
   */
  readonly byAgents?: Pick<ViewedRun, "boxes" | "events"> & Partial<Pick<ViewedRun, "head">>;
}

/** The width of an event's column in a long run, with room for the labels of messages. */
export const stepMin = 26;

/** The width of an event's column; short runs fill the page. */
function stepOf(events: Trace["events"]): number {
  const least = events.some(({ kind }) => kind === "mail") ? stepMin : 16;
  return Math.max(least, Math.min(90, Math.floor(1000 / events.length)));
}

/** @param command The command that repeats the run. */
export function readRun(trace: Trace, command: string): ViewedRun {
  const { head, calls, events } = trace;
  const typedAt = new Set(peopleOf(trace));
  const pairs = new Set([
    ...events.flatMap(({ kind, from = "", to = "" }) =>
      kind === "mail" ? JSON.stringify([from, to].sort()) : []
    ),
    ...replicaLinks(head).map((link) => JSON.stringify(link)),
  ]);
  const links = [...pairs].sort().map((pair): [string, string] => JSON.parse(pair));
  const wrote = new Set(links.flat());
  const all = Object.keys(head.boxes);
  const busy = all.filter((box) => typedAt.has(box) || wrote.has(box));
  const boxes = busy.length > 0 ? busy : all;
  return {
    head,
    calls,
    events,
    boxes,
    clients: [...new Set(calls.map(personOf))].sort(),
    people: typedAt.size < boxes.length ? typedAt : new Set(),
    links,
    spans: spansIn(events),
    states: new ReplayedStates(events),
    ownStates: new ReplayedStates(events, "ownChanges"),
    command,
    step: stepOf(events),
  };
}

/**
 * The links between the boxes of each replicated agent. They are drawn even if all their messages
 * are hidden.
 */
export function replicaLinks({ actors: executors = {} }: Homes): (readonly [string, string])[] {
  return Object.values(executors).flatMap((places) => {
    const boxes = [...new Set(Object.values(places))].sort();
    return boxes.flatMap((a, index) => boxes.slice(index + 1).map((b) => [a, b] as const));
  });
}

/** The boxes that get terminal input. */
export const peopleOf = ({ head, events }: Trace): readonly string[] =>
  head.people ?? [...new Set(events.filter(isTyped).map(({ box = "" }) => box))];

/**
 * Whether an event is terminal input. An activity's result also has the kind `input`, but its text
 * begins with the activity's number.
 */
const isTyped = ({ kind, text }: TraceEvent) => kind === "input" && !/^\S+ < {2}#/.test(text);

/** The display name of a box: that of its client, or those of its agents if it has few. */
export function nameOf({ head, clients }: ViewedRun, box: string): string {
  const agents = head.boxes[box] ?? [];
  const client = clients.find((each) => each === box || agents.includes(each));
  if (client !== undefined) return client;
  if (box.startsWith("box_")) return box.slice("box_".length);
  const isShared = agents.some((agent) =>
    Object.hasOwn(head.actors ?? {}, agent) || agent.includes("/")
  );
  return agents.length > 0 && agents.length < 3 && !isShared ? agents.join(", ") : box;
}

/** Replaces the boxes in a text by their display names. */
export function named(run: ViewedRun, text: string): string {
  return text.split(" ").map((word) => {
    const box = word.replace(/,$/, "");
    return run.boxes.includes(box) ? word.replace(box, nameOf(run, box)) : word;
  }).join(" ");
}

/** Virtual microseconds as milliseconds. */
export const ms = (us: number): string => (us / 1000).toFixed(3);

/**
 * When an event happened: in virtual milliseconds, or in real time (UTC), as the logs of boxes have
 * it.
 */
export function timeOf({ events, beganAt }: ViewedRun, index: number): string {
  const { atUs = 0 } = events[index] ?? {};
  if (beganAt === undefined) return `${ms(atUs)} ms`;
  return new Date(beganAt + atUs / 1000).toISOString().slice(11, 23);
}

/** The first event of a run that another one does not have, or has at another time. */
export function differenceOf({ events }: Trace, other: Trace): number {
  const index = events.findIndex(({ atUs, text }, index) => {
    const { atUs: otherUs, text: otherText } = other.events[index] ?? {};
    return atUs !== otherUs || text !== otherText;
  });
  return index < 0 ? events.length : index;
}

/** The first event at this time or after it. */
export function eventAt({ events }: ViewedRun, us: number): number {
  return countBefore(events.length, (index) => (events[index]?.atUs ?? 0) < us);
}

/** The event in which a message was sent; for all other events, the event itself. */
export function sentIn(run: ViewedRun, index: number): number {
  const { kind, cause, sentUs } = run.events[index] ?? {};
  if (kind !== "mail") return index;
  if (sentUs === undefined) return cause ?? index;
  // Use the cause only if its time matches: with internals hidden, it can be much earlier.
  if (cause !== undefined && run.events[cause]?.atUs === sentUs) return cause;
  return Math.max(0, Math.min(index, eventAt(run, sentUs + 1) - 1));
}

/** The fate of a message that was on its way when the run failed. */
const onItsWay = "flying";

/** Whether an event is a message that never arrives. */
export const isLost = ({ fate }: TraceEvent): boolean => fate !== undefined && fate !== onItsWay;

/**
 * The event at which a run fails: the last contradicting answer, or else the end. For a run that
 * was fine, the first answer.
 */
export function failureOf(run: ViewedRun): number {
  if (run.head.verdict === "fine") return firstAnswerOf(run);
  const clashes = clashesOf(run);
  return clashes.length > 0
    ? Math.max(...clashes)
    : run.events.findLastIndex(({ fate }) => fate !== onItsWay);
}

/** The moments at which something happened, up to the failure. */
export function momentsUntilFailure(run: ViewedRun): number[] {
  return [...new Set(run.events.slice(0, failureOf(run) + 1).map(({ atUs }) => atUs))];
}

/** The event in which a client got the first answer; without one, the first message. */
export function firstAnswerOf(run: ViewedRun): number {
  const first = Math.min(...run.calls.map(({ returnUs = Infinity }) => returnUs));
  if (first < Infinity) return eventAt(run, first + 1) - 1;
  return Math.max(0, run.events.findIndex(({ kind }) => kind === "mail"));
}

/** The events in which the contradicting answers arrived. */
export function clashesOf(run: ViewedRun): number[] {
  return run.calls.flatMap(({ clash, returnUs }) =>
    clash && returnUs !== undefined ? [eventAt(run, returnUs + 1) - 1] : []
  );
}

/** The events that have this text as a whole word, or failing that, as part of a word. */
function eventsOf({ events }: ViewedRun, text: string): number[] {
  const part = text.toLowerCase();
  const having = [...events.keys()].filter((index) =>
    events[index]?.text.toLowerCase().includes(part)
  );
  const word = new RegExp(`(^|\\W)${part.replace(/\W/g, "\\$&")}(\\W|$)`, "i");
  const whole = having.filter((index) => word.test(events[index]?.text ?? ""));
  return whole.length > 0 ? whole : having;
}

/** The events that match a search, with the related crashes and lost messages. */
export const eventsWith = (run: ViewedRun, text: string): ReadonlySet<number> =>
  withLosses(run, new Set(eventsOf(run, text)));

/**
 * A search term for a failure without contradicting answers. It is the rarest name, such as t1 or
 * key7, in what was seen, or else in the failure's first line.
 */
export function subjectOf(run: ViewedRun): string {
  if (eventsBehindFailure(run).length > 0) return "";
  const { seen = "", failure = "" } = run.head;
  return rarestNameIn(run, seen) ?? rarestNameIn(run, failure.split("\n", 1)[0] ?? "") ?? "";
}

function rarestNameIn(run: ViewedRun, text: string): string | undefined {
  const agents = new Set(Object.values(run.head.boxes).flat());
  const names = [...new Set(text.match(/\b[a-z]+_?\d+\b/gi) ?? [])].filter((name) =>
    !agents.has(name)
  );
  const found = names.map((name) => ({ name, count: eventsOf(run, name).length }));
  return found.filter(({ count }) => count > 1).sort((a, b) => a.count - b.count)[0]?.name;
}

/** The events that explain the failure, as far as that is known. */
export const eventsBehindFailure = (run: ViewedRun): readonly number[] =>
  run.head.story ?? clashesOf(run);

/** These events, and what led to them. */
export function causesOf(run: ViewedRun, indexes: readonly number[]): ReadonlySet<number> {
  const causes = new Set<number>();
  for (const index of indexes) {
    for (let at: number | undefined = index; at !== undefined; at = run.events[at]?.cause) {
      if (causes.has(at)) break;
      causes.add(at);
    }
  }
  return withLosses(run, causes);
}

/**
 * Adds to the chosen events the crashes and restarts of their boxes, and the lost messages that
 * they sent.
 */
function withLosses({ events }: ViewedRun, chosen: Set<number>): ReadonlySet<number> {
  const boxes = new Set<string | undefined>();
  let first = Infinity;
  let last = 0;
  for (const index of chosen) {
    boxes.add(events[index]?.box ?? events[index]?.to);
    [first, last] = [Math.min(first, index), Math.max(last, index)];
  }
  for (let index = first; index < last; index++) {
    const { kind = "wake", box, fate, cause = -1 } = events[index] ?? {};
    if ((kind === "crash" || kind === "start") && boxes.has(box)) chosen.add(index);
    if (fate !== undefined && chosen.has(cause)) chosen.add(index);
  }
  return chosen;
}

/** The records that a box has appended and that are not on its disk yet. */
export function unsyncedOf(
  { head, events }: ViewedRun,
  box: string | undefined,
  cursor: number,
): string[] {
  // Without internals the trace has no syncs, so this cannot be known.
  if (head.hidesInternals && head.actors !== undefined) return [];
  const waiting: TraceEvent[] = [];
  let synced = 0;
  for (let index = cursor; index >= 0; index--) {
    const event = events[index];
    if (event?.box !== box) continue;
    if (event?.kind === "crash" || event?.kind === "start") break;
    if (event?.kind === "sync") synced += event.records ?? 0;
    else if (event?.kind === "append") waiting.push(event);
  }
  return waiting.reverse().slice(synced).map(({ text }) => text);
}

/** The role that is shown for a box, such as "primary, view 3". */
export interface RoleLabel {
  readonly text: string;
  readonly leads: boolean;
}

/** Infers the current role of a replica, a node or a server from its state. */
export function roleOf(agent: string, state: Json): RoleLabel | undefined {
  const { status, view, phase, leader, lease, durable, decided } = fieldsOf(state);
  if (typeof view === "number" && typeof status === "string") {
    const { replicas } = fieldsOf(durable);
    const members = Array.isArray(replicas) ? replicas : [];
    const leads = status === "normal" && fieldsOf(members[view % members.length]).agent === agent;
    return { text: `${leads ? "primary" : describeStatus(status)}, view ${view}`, leads };
  }
  if (typeof phase === "string") {
    const leads = phase === "serving";
    return { text: leads ? "master" : "stands by", leads };
  }
  if (lease !== undefined) {
    const leads = fieldsOf(fieldsOf(lease).proposer).owned !== undefined;
    return { text: leads ? "owns the lease" : "does not own it", leads };
  }
  if (typeof decided !== "number") return undefined;
  const leads = leader !== undefined && fieldsOf(leader).scout === undefined;
  return { text: `${leads ? "leader" : "follower"}, ${decided} decided`, leads };
}

const describeStatus = (status: string) =>
  status === "normal" ? "backup" : status.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
