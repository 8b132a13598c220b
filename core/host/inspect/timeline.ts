// Validates and trims an entity's timeline for an operator. `timeline` is user code, which may
// return a list of any length, or no list at all.

import { pureCall, withinLimit } from "../../contract/time_limit.ts";
import { jsonLength } from "../../data/lengths.ts";
import { fieldsOf } from "../../data/record.ts";
import type { AgentDefinition } from "../../contract/definition.ts";
import { messageOf } from "../../error.ts";
import type { NumberedEntry, TimelineView } from "../../messages/inspection.ts";
import type { TimelineEntry } from "../../contract/timeline.ts";

/**
 * The limits of a view: its number of entries, and the characters of all entries together, of a
 * name or status, and of a detail.
 */
const most = { entries: 200, length: 60_000, name: 200, detail: 2000 };

/** This many of the latest entries are shown, however many older ones are still unfinished. */
const latestMin = 10;

/**
 * An entity's timeline as an operator sees it; empty if the agent has no `timeline`.
 *
 * @param from The number of the first entry to show; past the end, the last entry. By default the
 * view has the waiting and the latest entries.
 */
export function viewOfTimeline(
  agent: Partial<Pick<AgentDefinition, "type" | "timeline">>,
  durable: unknown,
  from?: number,
): TimelineView {
  if (agent.timeline === undefined) return {};
  try {
    const all = withinLimit(agent, pureCall("timeline"), () => readTimeline(agent, durable));
    const timelineWaiting = all.filter(({ endedAt }) => endedAt === undefined).length;
    return { timeline: chooseEntries(all, from), timelineLength: all.length, timelineWaiting };
  } catch (error) {
    return { timelineProblem: shorten(`timeline() fails: ${messageOf(error)}`, most.detail) };
  }
}

/** @throws {Error} if `timeline` throws, or returns anything but entries. */
export function readTimeline(
  agent: Pick<AgentDefinition, "timeline">,
  durable: unknown,
): readonly TimelineEntry[] {
  const all: unknown = agent.timeline?.(durable);
  // An async `timeline` is refused below, but an unhandled rejection would crash the box.
  if (all instanceof Promise) all.catch(() => {});
  if (!Array.isArray(all)) {
    throw new TypeError(`it returned a value of type ${typeof all}, expected an array`);
  }
  for (const [at, entry] of all.entries()) {
    const { name, status, since, endedAt = 0, dueAt = 0, detail = "" } = fieldsOf(entry);
    const refuse = (field: string, value: unknown, wanted: string): never => {
      const found = typeof value === "number" ? value : `of type ${typeof value}`;
      throw new TypeError(`${field} of entry ${at + 1} is ${found}, expected ${wanted}`);
    };
    for (const [field, value] of Object.entries({ name, status, detail })) {
      if (typeof value !== "string") refuse(field, value, "a string");
    }
    for (const [field, value] of Object.entries({ since, endedAt, dueAt })) {
      if (!Number.isFinite(value)) refuse(field, value, "a time in milliseconds");
    }
  }
  return all;
}

function chooseEntries(all: readonly TimelineEntry[], from?: number): NumberedEntry[] {
  const placed = [...all.entries()];
  const latest = placed.slice(-most.entries).reverse();
  const waiting = placed.filter(([, { endedAt }]) => endedAt === undefined).slice(0, most.entries);
  const byPriority = [waiting.slice(0, 1), latest.slice(0, latestMin), waiting, latest];
  let length = 0;
  const wanted = from === undefined
    ? [...new Set(byPriority.flat())]
    : placed.slice(Math.min(from, all.length) - 1);
  return wanted.slice(0, most.entries)
    .map(([at, entry]) => numbered(entry, at + 1))
    .filter((entry) => (length += jsonLength(entry)) <= most.length)
    .sort((a, b) => a.number - b.number);
}

function numbered(entry: TimelineEntry, number: number): NumberedEntry {
  const { name, status, since, endedAt, dueAt, detail } = entry;
  return {
    number,
    name: shorten(name, most.name),
    status: shorten(status, most.name),
    since,
    ...endedAt !== undefined && { endedAt },
    ...dueAt !== undefined && { dueAt },
    ...detail !== undefined && { detail: shorten(detail, most.detail) },
  };
}

const shorten = (text: string, lengthMax: number): string =>
  text.length > lengthMax ? `${text.slice(0, lengthMax).toWellFormed()}…` : text;
