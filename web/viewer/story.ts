// The story of a failure, as the terminal prints it, with the agents and events of each line.
// It is read from the printed lines, so that the page and the terminal cannot disagree.

import { countBefore } from "../../core/data/binary_search.ts";
import type { StepState, ToldLine } from "../../sim/report/narrative/entry.ts";
import { eventAt, named, type ViewedRun } from "./run.ts";
import type { Trace } from "./trace.ts";
import { agentsOf } from "./words.ts";

/** One line of a story. A title has only its text. */
export interface StoryLine {
  /** Without the time. */
  readonly text: string;
  readonly atUs?: number;
  /** The event that the line describes, or else the last event up to its time. */
  readonly event?: number;
  /** The state that the step has left. */
  readonly after?: StepState | undefined;
  /** The agent or client that takes the step. */
  readonly agent?: string | undefined;
  /** The key of the entity that takes the step, as it is printed. */
  readonly key?: string | undefined;
  /** The agent or client whose message has caused the step. */
  readonly sender?: string | undefined;
  /** The agent of the step, or all receivers of a broadcast. */
  readonly receivers?: readonly string[];
}

const keyPattern = String.raw`\w[\w.@-]*|"(?:[^"\\]|\\.)*"`;

/**
 * The start of a service's step: `orders a  client1: ` or `orders a  (lost) shelves b answers `.
 */
const stepPattern = new RegExp(
  String.raw`^\S+(?: (${keyPattern}))? {2,}(?:\(.*?\) )*` +
    String.raw`(?:(\S+?)(?: (?:${keyPattern}))?(?::| answers) )?`,
);

/** The time and the text of a printed line. A title has no time. */
function splitTime(line: string): { readonly atUs?: number; readonly text: string } {
  const [, ms, text = line] = /^ *(\d+\.\d{3}) {2}(.*)/s.exec(line) ?? [];
  return ms === undefined ? { text } : { atUs: Math.round(1000 * Number(ms)), text };
}

/**
 * Adds a line as a note to its event, if that event would be hidden with the internals. A timer of
 * an agent with `boxes` is such an event.
 */
export function withStoryNotes(trace: Trace, told: readonly ToldLine[]): Trace {
  if (trace.head.actors === undefined) return trace;
  const lines = Map.groupBy(told, ({ event }) => event);
  const events = trace.events.map((event, index) => {
    const { atUs, to = "", box = to, own } = event;
    const notes = lines.get(index)?.map(({ text }) => (
      { kind: "note", atUs, box, text: splitTime(text).text } as const
    ));
    return own === undefined && notes !== undefined ? { ...event, own: notes } : event;
  });
  return { ...trace, events };
}

/** Reads the lines that `tellFailure` has returned for this run. */
export function readStory(run: ViewedRun, told: readonly ToldLine[]): StoryLine[] {
  const lanes = new Map<string | undefined, string>();
  for (const [box, agents] of Object.entries(run.head.boxes)) {
    // A simulated client sends through agents of its own, which share its lane.
    for (const agent of agents) lanes.set(agent, agent.startsWith(`${box}/`) ? box : agent);
  }
  for (const name of [...lanes.values(), ...Object.keys(run.head.actors ?? {})]) {
    lanes.set(name, name);
  }
  let previous = -1;
  return told.filter(({ text }) => text !== "").map(({ text: line, event, after }) => {
    const { atUs, text } = splitTime(line);
    if (atUs === undefined) return { text };
    const [, key, asker] = stepPattern.exec(text) ?? [];
    const { agent, sender = asker, receivers } = agentsOf(text);
    const candidates = event === undefined ? eventsAt(run, atUs) : eventsFrom(run, event);
    // A step is about what its agent has received, so it is compared in that form too.
    const words = [text, ...after === undefined ? [] : [`${sender} -> ${agent} `]];
    previous = mostAlike(run, candidates, words, previous);
    return {
      text,
      atUs,
      event: previous,
      after,
      agent: lanes.get(agent),
      key: receivers ? undefined : key,
      sender: lanes.get(sender),
      receivers: (receivers ?? [agent]).flatMap((name) => lanes.get(name) ?? []),
    };
  });
}

/** The events from `first` to before `end`. */
type Range = readonly [first: number, end: number];

const eventsAt = (
  run: ViewedRun,
  atUs: number,
): Range => [eventAt(run, atUs), eventAt(run, atUs + 1)];

/** The events that show an event of the whole trace. Hiding the internals may drop or split it. */
function eventsFrom({ events }: ViewedRun, event: number): Range {
  const before = (end: number) =>
    countBefore(events.length, (at) => (events[at]?.origin ?? at) < end);
  return [before(event), before(event + 1)];
}

/**
 * The event whose text begins most like one of `words`. Of equals it is the first after `previous`,
 * and for an empty range it is the event before.
 */
function mostAlike(
  run: ViewedRun,
  [first, end]: Range,
  words: readonly string[],
  previous: number,
): number {
  let best = { index: Math.max(0, end - 1), score: 0 };
  for (const [offset, { text }] of run.events.slice(first, end).entries()) {
    const index = first + offset;
    const shared = Math.max(
      ...[text, named(run, text)].flatMap((form) => words.map((each) => sharedLength(form, each))),
    );
    const score = shared + (index > previous ? 0.5 : 0);
    if (score > best.score) best = { index, score };
  }
  return best.index;
}

function sharedLength(a: string, b: string): number {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return length;
}

/** The last step of the first entity in the story's title; undefined if the title names none. */
export function failingStepOf(story: readonly StoryLine[]): StoryLine | undefined {
  const title = story.find(({ text }) => text.startsWith("What happened to "))?.text ?? "";
  return story.findLast(({ agent, key }) =>
    [":", ",", " "].some((end) => title.startsWith(`What happened to ${agent} ${key}${end}`))
  );
}

/** The events in which the entities of a story take their steps, and in which those steps throw. */
export function entityEventsOf(run: ViewedRun, story: readonly StoryLine[]): number[] {
  const found = story.flatMap(({ atUs = 0, agent, key }) => {
    if (key === undefined) return [];
    const [first, end] = eventsAt(run, atUs);
    return run.events.slice(first, end).flatMap(({ kind, text }, offset) =>
      agentsOf(text).agent === agent &&
        (kind === "fault" || text.includes(JSON.stringify(unquoted(key))))
        ? first + offset
        : []
    );
  });
  const isOfEntities = story.some(({ key }) => key !== undefined);
  return [...new Set([...found, ...isOfEntities ? story.flatMap(({ event }) => event ?? []) : []])];
}

/** A printed key without its quotation marks. */
export const unquoted = (key: string): string => key.replace(/^"(.*)"$/, "$1");
