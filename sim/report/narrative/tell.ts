// Chooses the entries of a story, and formats its lines. Each entry gets a rank, and the lowest
// ranks are dropped first.

import { plural } from "../../../core/text/wording.ts";
import { printable } from "../../../core/text/escape.ts";
import { formatSpan } from "../../../core/text/span.ts";
import { formatMs } from "../../world/event.ts";
import { idPattern, nameCut, shortenerOf, type Truncation } from "./abbreviations.ts";
import { nameOf, type NarratedEntity, type StoryEntry, type ToldLine } from "./entry.ts";
import type { Lapse } from "./focus.ts";

/** How many lines a story has at most, with its title. */
const linesMax = 30;

/** How many lines may show steps that changed nothing, unless the failure points to those steps. */
const idleLinesMax = 3;

/** For how many workflow runs a story shows who has started and cancelled them. */
const runsMax = 2;

/** How many open workflow runs a story lists at its end. */
const waitsMax = 4;

/** The length limits of a line, and of each message, effect or error in it. */
const lineCut: Truncation = { lengthMax: 360, start: 260, end: 90, gap: " … " };
const partCut: Truncation = { lengthMax: 160, start: 110, end: 40, gap: " … " };

const ranks = { none: 0, query: 1, idle: 2, context: 3, change: 4, unusual: 5, failure: 6 };

export interface TellOptions {
  /** The entities that the failure is about; empty for all. */
  readonly focus: readonly NarratedEntity[];
  /** The steps that the failure points to. */
  readonly steps: readonly StoryEntry[];
  /**
   * How many lines the story should have. It exceeds this only for changes of entities in `focus`.
   */
  readonly room: number;
  /** Whether the failure was seen as soon as it happened. */
  readonly isSudden: boolean;
  /** Whether crashes and moves are shown even if they are not known to have lost anything. */
  readonly tellsAllFaults: boolean;
  /** When the invariant last held, if its failure points to no entity. */
  readonly lapse?: Lapse | undefined;
  /**
   * What each open workflow run waits for in the end. Only the runs that are in the story are
   * shown.
   */
  readonly waits: readonly StoryEntry[];
  /** Shortens the ids and the long strings of a text. */
  readonly abbreviate: (text: string) => string;
}

/** Entries that share one line, at the position of the first. */
interface Line {
  readonly entries: [StoryEntry, ...StoryEntry[]];
  rank: number;
}

/** Returns the title and the lines of a story. */
export function tell(all: readonly StoryEntry[], options: TellOptions): ToldLine[] {
  const { focus, room, lapse, abbreviate } = options;
  const isOwn = (entity: NarratedEntity | undefined) =>
    entity !== undefined && (focus.length === 0 || focus.includes(entity));
  const ranked = rank(all, isOwn, options);
  if (lapse !== undefined) lowerUnrelated(ranked, lapse);
  raiseRunControls(all, ranked, focus);
  const lines = fold(all, ranked, isOwn);
  const waits = waitsOf(lines, options);
  const needed = lines.filter((line) => line.rank >= ranks.change).length;
  const useful = lines.filter((line) => line.rank > ranks.idle).length;
  // A failure that was seen at once has its cause near the end, so it needs no extra lines.
  const isWorthMore = options.steps.length === 0 && (needed < linesMax || !options.isSudden);
  const count = Math.min(
    linesMax - 1 - waits.length,
    useful + idleLinesMax,
    Math.max(room - 1 - waits.length, isWorthMore ? needed : 0),
  );
  const kept = new Set(byPriority(lines, lapse?.heldAtUs).slice(0, count));
  const omitted = lines.filter((line) =>
    !kept.has(line) &&
    line.entries.some(({ changes, isUndone, entity }) => changes && !isUndone && isOwn(entity))
  ).length;
  const own = focus.map(nameOf);
  const names = own.length > 4
    ? `${own.length} entities`
    : own.map(shortenerOf(own, nameCut)).join(", ");
  const title = `What happened${names && ` to ${names}`}${
    omitted === 0 ? "" : ` (${plural(omitted, "more change")} not shown)`
  }:`;
  const shown = [...lines.filter((line) => kept.has(line)), ...waits];
  return [{ text: printable(title) }, ...format(shown, isOwn, abbreviate)];
}

/**
 * The lines for what open workflow runs wait for: first the runs in focus, then others in the
 * story.
 */
function waitsOf(lines: readonly Line[], { waits, focus }: TellOptions): Line[] {
  const told = lines.filter(({ rank }) => rank >= ranks.context).map(({ entries }) =>
    entries[0].entity
  );
  return [...new Set([...focus, ...told.reverse()])]
    .flatMap((entity) => waits.filter((wait) => wait.entity === entity))
    .slice(0, waitsMax).map((wait) => ({ entries: [wait], rank: ranks.failure }));
}

type IsOwn = (entity: NarratedEntity | undefined) => boolean;

function rank(
  all: readonly StoryEntry[],
  isOwn: IsOwn,
  options: TellOptions,
): Map<StoryEntry, number> {
  const ranked = new Map<StoryEntry, number>();
  const raise = (entry: StoryEntry | undefined, rank: number) =>
    entry && ranked.set(entry, Math.max(rank, ranked.get(entry) ?? ranks.none));
  // The entries of the entities in focus, and all that they cause, directly or indirectly.
  const followed = new Set<StoryEntry | undefined>();
  for (const entry of all) {
    const { cause, entity } = entry;
    if (isOwn(entity) || followed.has(cause)) followed.add(entry);
    if (entity === undefined || followed.has(entry)) raise(entry, rankAlone(entry, isOwn));
    if (options.tellsAllFaults && entry.kind === "fault") raise(entry, ranks.unusual);
    if (isOwn(entity) && entry.changes) raise(cause, ranks.context);
  }
  for (const step of options.steps) {
    raise(step, ranks.failure);
    for (let { cause } = step; cause !== undefined; cause = cause.cause) {
      raise(cause, ranks.unusual);
    }
  }
  const surprising = new Set<StoryEntry | undefined>();
  for (const entry of all.toReversed()) {
    const own = ranked.get(entry) ?? ranks.none;
    for (const { step, isRepeated } of lossesOf(entry, isOwn)) if (!isRepeated) raise(step, own);
    if (own < ranks.unusual || !entry.isUnusual) continue;
    raise(entry.cause, ranks.unusual);
    if (entry.cause !== undefined) surprising.add(entry.cause);
  }
  // Also show the other results of a step whose question has timed out, or whose activity has
  // failed.
  for (const entry of all) {
    if (!surprising.has(entry.cause) || entry.isUndone) continue;
    if (entry.changes || entry.kind !== "step") {
      raise(entry, entry.changes ? ranks.unusual : ranks.change);
    }
  }
  return ranked;
}

/**
 * Raises the rank of the starts and cancels of the workflow runs in focus, or else of the latest
 * runs in the story, and of the steps that sent them.
 */
function raiseRunControls(
  all: readonly StoryEntry[],
  ranked: Map<StoryEntry, number>,
  focus: readonly NarratedEntity[],
): void {
  const controls = Map.groupBy(
    all.filter((each) => each.controlsRun && !each.isUndone),
    ({ entity }) => entity,
  );
  const told = all.filter((entry) => (ranked.get(entry) ?? ranks.none) >= ranks.context);
  const runs = [...new Set([...focus, ...told.reverse().map(({ entity }) => entity)])]
    .filter((entity) => controls.has(entity)).slice(0, runsMax);
  // The start and the first cancel.
  for (const step of runs.flatMap((run) => controls.get(run)?.slice(0, 2) ?? [])) {
    ranked.set(step, ranks.failure).set(step.cause ?? step, ranks.failure);
  }
}

/**
 * Lowers the rank of each request if neither it nor its consequences changed the invariant's
 * result.
 */
function lowerUnrelated(
  ranked: Map<StoryEntry, number>,
  { heldAtUs, said, changedAtUs }: Lapse,
): void {
  const rootOf = (entry: StoryEntry): StoryEntry => {
    while (entry.cause !== undefined) entry = entry.cause;
    return entry;
  };
  const moments = new Set(changedAtUs);
  // If the invariant returns no reason, any step since it last held may have broken it.
  const isRelated = ({ atUs }: StoryEntry) =>
    said === false || moments.size === 0 ? atUs >= heldAtUs : moments.has(atUs);
  const related = new Set(ranked.keys().filter(isRelated).map(rootOf));
  for (const [entry, rank] of ranked) {
    const isKept = entry.kind === "remark" ||
      (entry.kind === "fault" ? entry.atUs >= heldAtUs : related.has(rootOf(entry)));
    if (!isKept) ranked.set(entry, Math.min(rank, ranks.idle));
  }
}

function rankAlone(entry: StoryEntry, isOwn: IsOwn): number {
  const { kind, changes, cause, effects } = entry;
  if (kind === "remark") return ranks.failure;
  if (entry.isUndone) return changes ? ranks.context : ranks.none;
  if (entry.isUnusual) return ranks.unusual;
  if (kind === "fault") {
    const losses = lossesOf(entry, isOwn);
    if (losses.length === 0) return ranks.none;
    return losses.every(({ isRepeated }) => isRepeated) ? ranks.context : ranks.unusual;
  }
  if (entry.thrown || kind === "outage") return ranks.context;
  if (changes) return ranks.change;
  // Lost copies are sent again, so they matter only if a question times out.
  if (kind === "delay" && effects.length > 0) return ranks.none;
  // An answer without effects adds nothing to the step that sent it.
  if (effects.length === 0 && entry.handler?.startsWith("onAnswer")) return ranks.none;
  // A refusal, or an outcome that is ignored, may be why a change stays half done.
  if (cause?.changes && kind === "step") return ranks.change;
  if (cause !== undefined || entry.hasRecords) return ranks.context;
  return entry.isQuery || kind !== "step" ? ranks.query : ranks.idle;
}

/**
 * The losses to show for an entry. What a lost step had created is left out, as it goes with it.
 */
function lossesOf({ losses }: StoryEntry, isOwn: IsOwn): StoryEntry["losses"] {
  return losses.filter(({ entity, step, isRepeated }) =>
    isOwn(entity) && (isRepeated || !step?.isUndone)
  );
}

/**
 * Joins the attempts of an activity, and equal steps, unless their entity has changed in between.
 */
function fold(
  all: readonly StoryEntry[],
  ranked: ReadonlyMap<StoryEntry, number>,
  isOwn: IsOwn,
): Line[] {
  const lines: Line[] = [];
  const open = new Map<NarratedEntity | undefined, Map<string, Line>>();
  for (const entry of all) {
    const rank = ranked.get(entry) ?? ranks.none;
    if (rank === ranks.none) continue;
    const { kind, entity, head, changes } = entry;
    const own = open.getOrInsertComputed(entity, () => new Map());
    const id = kind === "attempt" || kind === "delay" ? head : textOf([entry], isOwn);
    const same = own.get(id);
    if (same !== undefined && rank < ranks.failure && (!changes || same === lines.at(-1))) {
      same.entries.push(entry);
      same.rank = Math.max(same.rank, rank);
      continue;
    }
    if (changes && kind === "step") own.clear();
    if (changes) open.delete(undefined);
    const line: Line = { entries: [entry], rank };
    lines.push(line);
    // Outages are never joined, since their order shows which one still lasts.
    if (kind !== "outage") own.set(id, line);
  }
  return lines;
}

/**
 * Sorts lines by rank, and then by nearness to the moment when things went wrong. The first line of
 * each kind comes before its repetitions.
 */
function byPriority(lines: readonly Line[], heldAtUs = Infinity): Line[] {
  const isLater = ({ entries: [{ atUs }] }: Line) => atUs >= heldAtUs;
  const nearest = [...lines.filter(isLater), ...lines.filter((line) => !isLater(line)).reverse()];
  const counts = new Map<string, number>();
  const lastChange = lines.findLast(({ rank }) => rank >= ranks.change)?.entries[0].atUs ?? 0;
  return nearest.map((line) => {
    const [{ head, effects, atUs }] = line.entries;
    const sort = `${head} ${effects}`.replaceAll(idPattern, "").replaceAll(/#\w+|[\d.]+/g, "");
    const count = counts.get(sort) ?? 0;
    counts.set(sort, count + 1);
    const isCleared = heldAtUs !== Infinity && !isLater(line);
    const rank = line.rank === ranks.unusual && (count >= 2 || isCleared)
      ? ranks.change
      : line.rank;
    // An ignored request before the last change says more than one after it.
    const isAfterEnd = atUs > lastChange;
    return {
      line,
      priority: rank + (count === 0 && !isCleared ? 0.5 : 0) + (isAfterEnd ? 0 : 0.25),
    };
  }).sort((a, b) => b.priority - a.priority).map(({ line }) => line);
}

function format(
  lines: readonly Line[],
  isOwn: IsOwn,
  abbreviate: TellOptions["abbreviate"],
): ToldLine[] {
  const brief = (text: string): string => abbreviate(text).replaceAll(/\s+/gu, " ");
  const parts = lines.flatMap(({ entries }) => entries.flatMap(partsOf)).map(brief);
  const shortenPart = shortenerOf(parts, partCut);
  const texts = lines.map(({ entries }) =>
    textOf(entries, isOwn, (part) => shortenPart(brief(part)))
  );
  const shortTexts = texts.map(shortenerOf(texts, lineCut));
  const names = lines.map(({ entries: [{ entity }] }) => entity ? abbreviate(nameOf(entity)) : "");
  const width = Math.max(0, ...names.map(({ length }) => length));
  return lines.map(({ entries }, index) => {
    const [{ atUs, skippedMs, entity, event, after }] = entries;
    const ms = skippedMs - (lines[index - 1]?.entries[0].skippedMs ?? skippedMs);
    const text = `${ms >= 1 ? `(${formatSpan(ms)} pass) ` : ""}${shortTexts[index]}`;
    const name = entity ? `${names[index]?.padEnd(width)}  ` : "";
    return { text: printable(`${formatMs(atUs).padStart(12)}  ${name}${text}`), event, after };
  });
}

/** An entry's head, effects and error. An error that `stuck` already has is not repeated. */
export function partsOf({ head, effects, thrown, stuck }: StoryEntry): [head: string, ...string[]] {
  return [head, ...effects, ...thrown && !stuck?.includes(thrown) ? [`THROWS ${thrown}`] : []];
}

function textOf(
  entries: Line["entries"],
  isOwn: IsOwn,
  shorten = (part: string): string => part,
): string {
  const [first] = entries;
  const { kind, isUndone } = first;
  const [head, ...effects] = partsOf(first).map(shorten);
  if (kind === "step") {
    return times(
      `${isUndone ? "(lost) " : ""}${head} => ${effects.join("; ") || "nothing"}`,
      entries.length,
    );
  }
  const parts = kind === "fault"
    ? Array.from(
      Map.groupBy(lossesOf(first, isOwn), ({ entity }) => entity),
      ([entity, losses]) =>
        shorten(
          `${nameOf(entity)} loses ${counted(losses.map(({ what }) => what)).join(", and ")}`,
        ),
    )
    : counted(entries.flatMap(({ effects }) => effects).map(shorten));
  const text = parts.length === 0 ? `${head}` : `${head}: ${parts.join("; ")}`;
  return kind === "fault" ? times(text, entries.length) : text;
}

const times = (text: string, count: number) => count === 1 ? text : `${text} (${count} times)`;

function counted(texts: readonly string[]): string[] {
  return Array.from(
    Map.groupBy(texts, (text) => text),
    ([text, { length }]) => times(text, length),
  );
}
