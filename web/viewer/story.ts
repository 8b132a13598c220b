// The story of a failure, as the terminal prints it, with the agents and events of each line.
// It is read from the printed lines, so that the page and the terminal cannot disagree.

import { eventAt, type ViewedRun } from "./run.ts";
import { agentsOf } from "./words.ts";

/** One line of a story. A title has only its text. */
export interface StoryLine {
  /** Without the time. */
  readonly text: string;
  readonly atUs?: number;
  /** The event that the line describes, or else the last event up to its time. */
  readonly event?: number;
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

/** Reads the lines that `tellFailure` has returned for this run. */
export function readStory(run: ViewedRun, printed: readonly string[]): StoryLine[] {
  const lanes = new Map<string | undefined, string>();
  for (const [box, agents] of Object.entries(run.head.boxes)) {
    // A simulated client sends through agents of its own, which share its lane.
    for (const agent of agents) lanes.set(agent, agent.startsWith(`${box}/`) ? box : agent);
  }
  for (const name of [...lanes.values(), ...Object.keys(run.head.actors ?? {})]) {
    lanes.set(name, name);
  }
  return printed.filter((line) => line !== "").map((line) => {
    const [, ms, text = line] = /^ *(\d+\.\d{3}) {2}(.*)/s.exec(line) ?? [];
    if (ms === undefined) return { text };
    const atUs = Math.round(1000 * Number(ms));
    const [, key, asker] = stepPattern.exec(text) ?? [];
    const { agent, sender = asker, receivers } = agentsOf(text);
    return {
      text,
      atUs,
      event: eventOf(run, atUs, text),
      agent: lanes.get(agent),
      key: receivers ? undefined : key,
      sender: lanes.get(sender),
      receivers: (receivers ?? [agent]).flatMap((name) => lanes.get(name) ?? []),
    };
  });
}

function eventOf(run: ViewedRun, atUs: number, text: string): number {
  const first = eventAt(run, atUs);
  const end = eventAt(run, atUs + 1);
  const same = run.events.slice(first, end).findIndex((event) => event.text === text);
  return same >= 0 ? first + same : Math.max(0, end - 1);
}

/** The last step of the first entity in the story's title; undefined if the title names none. */
export function failingStepOf(story: readonly StoryLine[]): StoryLine | undefined {
  const title = story.find(({ text }) => text.startsWith("What happened to "))?.text ?? "";
  return story.findLast(({ agent, key }) =>
    [":", ",", " "].some((end) => title.startsWith(`What happened to ${agent} ${key}${end}`))
  );
}

/** The events in which the entities of a story take their steps. */
export function entityEventsOf(run: ViewedRun, story: readonly StoryLine[]): number[] {
  return story.flatMap(({ atUs = 0, agent, key }) => {
    if (key === undefined) return [];
    const first = eventAt(run, atUs);
    return run.events.slice(first, eventAt(run, atUs + 1)).flatMap(({ text }, offset) =>
      agentsOf(text).agent === agent && text.includes(JSON.stringify(unquoted(key)))
        ? first + offset
        : []
    );
  });
}

/** A printed key without its quotation marks. */
export const unquoted = (key: string): string => key.replace(/^"(.*)"$/, "$1");
