// Chooses the lines of a failure's story from all that the user's agents did: few enough for a screen.

import { plural } from "../../core/config/wording.ts";
import { formatEvent, type WorldEvent } from "../world/event.ts";
import { applyNote, enteredNote, remarkNote, wordsOf } from "../world/service_words.ts";
import { lastLines, type Result } from "../search/run.ts";

/** A story with more lines is cut. */
const linesMax = 24;

/** If a call never gets an answer: how many lines are shown before it, from it on, and of the end. */
const around = { before: 4, after: 8, last: 4 };

/** When a change was applied, and when it came to each stage; nothing if the run has none. */
export function tellChange(all: readonly WorldEvent[]): string[] {
  const steps = all.filter((event) =>
    event.kind === "note" && [applyNote, enteredNote].includes(event.note.event)
  );
  return steps.length === 0 ? [] : ["How the change went:", ...lastLines(steps, Infinity), ""];
}

/** The story of a failure, with its title. */
export function tellBriefly(
  all: readonly WorldEvent[],
  { call, seen = "", states = {} }: Result,
): string[] {
  const events = all.filter(({ atUs }) => atUs <= (call?.returnUs ?? Infinity));
  // Faults go on while the agents are idle.
  events.length = events.findLastIndex(isOfAgent) + 1 || events.length;
  const keys = Object.keys(states).flatMap((name) => / (.*)/.exec(name)?.[1] ?? [])
    .filter((key) => wordsOf(seen).has(key));
  const isFocused = keys.length > 0 && events.length > linesMax / 2;
  const lines = lastLines(isFocused ? about(keys, events) : events, Infinity);
  if (lines.length === 0) return ["No agent of the grid has done anything"];
  const title = isFocused ? `What happened to ${keys.join(", ")}:` : "What happened:";
  if (lines.length <= linesMax) return [title, ...lines];
  const gap = (count: number) =>
    count > 0 ? [`${"...".padStart(12)}  ${plural(count, "event")}`] : [];
  const end = (lines: string[]) => [...gap(lines.length - linesMax), ...lines.slice(-linesMax)];
  if (call?.returnUs !== undefined) return [title, ...end(lines)];
  if (call === undefined && !isFocused) {
    const changes = lastLines(events.filter(mayChangeState), Infinity);
    return ["What happened, without the clients' mail that changed nothing:", ...end(changes)];
  }
  // What never finishes is tried again and again. Its beginning says most.
  const before = events.filter(({ atUs }) => !isFocused && atUs < (call?.invokeUs ?? 0));
  const begun = lastLines(before, Infinity).length;
  const from = Math.max(0, begun - around.before);
  const to = isFocused ? linesMax - 2 * around.last : begun + around.after;
  const last = Math.max(to, lines.length - (isFocused ? 2 : 1) * around.last);
  return [title, ...gap(from), ...lines.slice(from, to), ...gap(last - to), ...lines.slice(last)];
}

const isOfAgent = ({ kind }: WorldEvent) =>
  ["mail", "append", "input", "output", "note", "fault", "end"].includes(kind);

/** False for the mail of a simulated client, which has the name of its box, unless a record follows. */
function mayChangeState(event: WorldEvent, index: number, events: readonly WorldEvent[]): boolean {
  if (event.kind !== "mail") return true;
  const { from, to }: { from: string; to: string } = event.envelope;
  return to !== event.to && (from !== event.from || events[index + 1]?.kind === "append");
}

/** The events that name these entities or their activities, and what happened to whole boxes meanwhile. */
function about(keys: readonly string[], events: readonly WorldEvent[]): WorldEvent[] {
  const names = new Set(keys);
  const kept: WorldEvent[] = [];
  for (const [index, event] of events.entries()) {
    const words = wordsOf(formatEvent(event));
    const isNamed = !names.isDisjointFrom(words);
    if (isNamed) { for (const word of words) if (/^#\w+$/.test(word)) names.add(word); }
    const isOfAll = event.kind === "crash" ||
      (event.kind === "note" && event.note.agent === undefined);
    // A remark on records belongs to them.
    const isOnOthers = event.kind === "note" && event.note.event === remarkNote &&
      events[index - 1]?.kind === "append" && events[index - 1] !== kept.at(-1);
    if (isNamed || (kept.length > 0 && isOfAll && !isOnOthers)) kept.push(event);
  }
  return kept;
}
