// The layout of a diagram of a simulated run: which events are drawn, and in which row and column.
// mermaid.ts and svg.ts decide what they say and look like.

import { agentOf, isLink, type LinkEvent, type Mail, type WorldEvent } from "../../world/event.ts";

/** How many events a diagram shows unless told otherwise. */
export const diagramEventsMaxDefault = 200;

/** What a diagram shows besides events. */
export interface DiagramOptions {
  readonly title: string;
  /**
   * The first columns, in order. Other boxes with events follow. Default: in order of appearance.
   */
  readonly boxes?: readonly string[];
  /** How many events are shown, the last ones; default {@linkcode diagramEventsMaxDefault}. */
  readonly eventsMax?: number;
  /** The agents of a box, for its column's heading; default: those that the events name. */
  readonly agentsOf?: (box: string) => readonly string[];
  /** What was wrong with the run, in one or a few lines. */
  readonly failure?: string;
  /** Whether messages are labelled with their fields, too; default false. */
  readonly showsFields?: boolean;
  /** Whether the times are real, not virtual; default false. */
  readonly isRealTime?: boolean;
  /** Whether each millisecond stands for a step of an exploration; default false. */
  readonly isSteps?: boolean;
}

/** The part of a run that is shown. */
export interface Excerpt {
  /** The earlier events, which determine the initial state. */
  readonly before: readonly WorldEvent[];
  readonly shown: readonly WorldEvent[];
  /** How many of the earlier events would have had a row. */
  readonly leftOut: number;
  readonly boxes: readonly string[];
  readonly agents: ReadonlyMap<string, readonly string[]>;
}

/**
 * The last events that deserve a row. Prompts, and timers that wake a box, do not.
 *
 * @throws {RangeError} if `eventsMax` is not a whole number from 1.
 */
export function excerptOf(all: readonly WorldEvent[], options: DiagramOptions): Excerpt {
  const { eventsMax = diagramEventsMaxDefault } = options;
  if (!Number.isSafeInteger(eventsMax) || eventsMax < 1) {
    throw new RangeError(`Cannot draw ${eventsMax} events, expected at least 1`);
  }
  const events = all.map(withinBox);
  const worthy = events.flatMap((event, index) => needsRow(event) ? [index] : []);
  const first = worthy[Math.max(0, worthy.length - eventsMax)] ?? events.length;
  const shown = events.slice(first).filter(needsRow);
  const involved = new Set(shown.flatMap(boxesOf));
  const inOrder = [...new Set(events.flatMap(boxesOf))].filter((box) => involved.has(box));
  const boxes = [...new Set([...options.boxes ?? [], ...inOrder])];
  const named = options.agentsOf === undefined ? agentsIn(events) : undefined;
  return {
    before: events.slice(0, first),
    shown,
    leftOut: worthy.length - shown.length,
    boxes,
    agents: new Map(
      boxes.map((box) => [box, options.agentsOf?.(box) ?? [...named?.get(box) ?? []]]),
    ),
  };
}

/** A message that stays in its box has no arrow, and is drawn as a note. */
function withinBox(event: WorldEvent): WorldEvent {
  if (event.kind !== "mail" || event.from !== event.to) return event;
  const { from, to, message } = event.envelope;
  const note = { agent: to, event: `${from} → ${to}: ${message.type}` };
  return { kind: "note", atUs: event.atUs, box: event.to, note };
}

function needsRow(event: WorldEvent): boolean {
  if (event.kind === "output") return event.output.output.output.type !== "prompt";
  return event.kind !== "wake";
}

function boxesOf(event: WorldEvent): string[] {
  return "box" in event ? [event.box] : [event.from, event.to];
}

function agentsIn(events: readonly WorldEvent[]): Map<string, Set<string>> {
  const agents = new Map<string, Set<string>>();
  const add = (box: string, agent: string | undefined) => {
    if (agent !== undefined) agents.getOrInsertComputed(box, () => new Set()).add(agent);
  };
  for (const event of events) {
    if (event.kind === "mail") {
      add(event.from, event.envelope.from);
      add(event.to, event.envelope.to);
    } else if ("box" in event) add(event.box, agentOf(event));
  }
  return agents;
}

/** Messages that are copies of an earlier one: same link, same time of sending, same text. */
export function copiesIn(events: readonly WorldEvent[]): ReadonlySet<Mail> {
  const equals = Map.groupBy(
    events.filter((event) => event.kind === "mail"),
    ({ from, to, sentAtUs, envelope }) => JSON.stringify([from, to, sentAtUs, envelope]),
  );
  return new Set([...equals.values()].flatMap((all) => all.slice(1)));
}

/** Whether two events are drawn as one: the same thing happened to two links at the same time. */
export function isSameLinkChange(a: WorldEvent | undefined, b: WorldEvent): boolean {
  if (a === undefined || a.atUs !== b.atUs || !isLink(a) || !isLink(b)) return false;
  if (a.kind === "clog" && b.kind === "clog") return a.intervalUs === b.intervalUs;
  return a.kind === b.kind;
}

/**
 * The link events that are drawn as one, if the event at `index` is the first of them; else none.
 */
export function linkChangeAt(events: readonly WorldEvent[], index: number): LinkEvent[] {
  const first = events[index];
  if (first === undefined || !isLink(first) || isSameLinkChange(events[index - 1], first)) {
    return [];
  }
  const stroke: LinkEvent[] = [];
  for (const next of events.slice(index)) {
    if (!isLink(next) || !isSameLinkChange(first, next)) break;
    stroke.push(next);
  }
  return stroke;
}

/** A row of a diagram. All its events happen at the same time. */
export interface DiagramRow {
  readonly atUs: number;
  /** How long nothing happened before this row, if that was long. */
  readonly pauseUs: number;
}

/** The row of each event of an excerpt. Row -1 is before all rows. */
export interface Layout {
  readonly rows: readonly DiagramRow[];
  /** The row of each event. Link events that are drawn as one share a row. */
  readonly rowOf: ReadonlyMap<WorldEvent, number>;
  /** The row in which each message was sent. */
  readonly sentRowOf: ReadonlyMap<Mail, number>;
}

/** The gap between columns in which a message's arrow ends. Gap `n` is right of column `n`. */
export function gapOf(from: number, to: number, fate: Mail["fate"]): number {
  const toRight = to > from;
  const last = toRight ? to - 1 : to;
  if (fate === "delivered" || fate === "down") return last;
  const first = toRight ? from : from - 1;
  return fate === "unsent" ? first : Math.floor((first + last + (toRight ? 0 : 1)) / 2);
}

/** Gives each event a row. Simultaneous events share one if they do not overlap. */
export function layOut({ shown, boxes }: Excerpt): Layout {
  const column = (box: string) => boxes.indexOf(box);
  const origins = originsOf(shown);
  const placer = new Placer(pauseUsMin(shown));
  const rowOf = new Map<WorldEvent, number>();
  const sentRowOf = new Map<Mail, number>();
  const sentRows = new Map<string, number>();
  for (const [index, event] of shown.entries()) {
    for (const { box, atUs } of origins.before.get(index) ?? []) {
      sentRows.set(keyOf(box, atUs), placer.place(atUs, column(box)));
    }
    if (event.kind === "mail") {
      const key = keyOf(event.from, event.sentAtUs);
      const anchor = origins.anchors.get(key);
      const sent = sentRows.get(key) ?? (anchor === undefined ? -1 : rowOf.get(anchor) ?? -1);
      sentRowOf.set(event, sent);
      const gap = gapOf(column(event.from), column(event.to), event.fate);
      const end = event.fate === "delivered" ? column(event.to) : undefined;
      rowOf.set(event, placer.place(event.atUs, end, gap, sent + 1));
    } else if (isLink(event)) {
      // A row of links is always the last one so far.
      const isSame = isSameLinkChange(shown[index - 1], event);
      rowOf.set(event, isSame ? placer.rows.length - 1 : placer.placeAlone(event.atUs));
    } else {
      rowOf.set(event, placer.place(event.atUs, column(event.box), column(event.box)));
    }
  }
  return { rows: placer.rows, rowOf, sentRowOf };
}

function keyOf(box: string, atUs: number): string {
  return `${atUs} ${box}`;
}

interface Origins {
  /** By box and time: the event from which the messages sent then leave, if there is one. */
  readonly anchors: ReadonlyMap<string, WorldEvent | undefined>;
  /**
   * By the index of an event: the senders that need a row before it, as they have no event there.
   */
  readonly before: ReadonlyMap<number, readonly { readonly box: string; readonly atUs: number }[]>;
}

// Finds where the arrow of each message starts. A message is recorded only when it is delivered or
// dropped. It was sent in a step of its box, which is the box's last event at the time of sending;
// a crash at the same time came after the step.
function originsOf(shown: readonly WorldEvent[]): Origins {
  const latest = new Map<string, WorldEvent>();
  const anchors = new Map<string, WorldEvent | undefined>();
  const senders: { box: string; atUs: number }[] = [];
  const beginUs = shown[0]?.atUs ?? 0;
  for (const event of shown) {
    if ("box" in event && event.kind !== "crash") latest.set(keyOf(event.box, event.atUs), event);
    if (event.kind !== "mail") continue;
    const key = keyOf(event.from, event.sentAtUs);
    if (event.sentAtUs >= beginUs && !anchors.has(key)) {
      anchors.set(key, latest.get(key));
      if (!latest.has(key)) senders.push({ box: event.from, atUs: event.sentAtUs });
    }
    if (event.fate === "delivered") latest.set(keyOf(event.to, event.atUs), event);
  }
  // The senders were collected in the order of their messages' arrival, so sort by time of sending.
  senders.sort((a, b) => a.atUs - b.atUs);
  const before = Map.groupBy(
    senders,
    (sender) => shown.findIndex(({ atUs }) => atUs >= sender.atUs),
  );
  return { anchors, before };
}

/** The shortest idle time that is marked as a pause: ten times the median, and at least 1 ms. */
function pauseUsMin(shown: readonly WorldEvent[]): number {
  const silences = shown.map(({ atUs }, index) => atUs - (shown[index - 1]?.atUs ?? atUs))
    .filter((us) => us > 0).sort((a, b) => a - b);
  return Math.max(1000, 10 * (silences[Math.floor(silences.length / 2)] ?? 0));
}

/** Finds free rows, from top to bottom. */
class Placer {
  readonly rows: DiagramRow[] = [];
  readonly #pauseUsMin: number;
  /** The first row of the current time that is not reserved for a single event. */
  #first = 0;
  /** Whether any event has been placed at the current time. */
  #used = false;
  readonly #taken = new Set<string>();
  readonly #lastOfColumn = new Map<number, number>();

  constructor(pauseUsMin: number) {
    this.#pauseUsMin = pauseUsMin;
  }

  /** Takes a row below everything in this column, in which the gap is free for a label. */
  place(atUs: number, column: number | undefined, gap?: number, rowMin = 0): number {
    this.#pass(atUs);
    this.#used = true;
    const below = column === undefined ? 0 : (this.#lastOfColumn.get(column) ?? -1) + 1;
    let row = Math.max(this.#first, rowMin, below);
    while (gap !== undefined && this.#taken.has(`${row} ${gap}`)) row++;
    while (this.rows.length <= row) this.rows.push({ atUs, pauseUs: 0 });
    if (column !== undefined) this.#lastOfColumn.set(column, row);
    if (gap !== undefined) this.#taken.add(`${row} ${gap}`);
    return row;
  }

  /** A row without other events. */
  placeAlone(atUs: number): number {
    this.#pass(atUs);
    if (this.#used) this.rows.push({ atUs, pauseUs: 0 });
    this.#used = true;
    this.#first = this.rows.length;
    return this.rows.length - 1;
  }

  #pass(atUs: number): void {
    const last = this.rows.at(-1);
    if (last?.atUs === atUs) return;
    const pauseUs = last === undefined ? 0 : atUs - last.atUs;
    this.rows.push({ atUs, pauseUs: pauseUs >= this.#pauseUsMin ? pauseUs : 0 });
    this.#first = this.rows.length - 1;
    this.#used = false;
    this.#taken.clear();
  }
}

/** How long a fault lasted, from event to event. */
export interface Span {
  readonly what: "down" | "paused" | "cut";
  /** A box, or the two boxes of a link. */
  readonly about: string;
  readonly from: number;
  readonly to: number;
}

const beginnings = new Map<WorldEvent["kind"], Span["what"]>([
  ["crash", "down"],
  ["pause", "paused"],
  ["cut", "cut"],
]);
const endings = new Map<WorldEvent["kind"], readonly Span["what"][]>([
  ["start", ["down"]],
  ["resume", ["paused"]],
  ["crash", ["paused"]],
  ["heal", ["cut"]],
]);

/** When boxes were down or paused, and links were cut. */
export function spansIn(
  events: readonly {
    readonly kind: WorldEvent["kind"];
    readonly box?: string;
    readonly from?: string;
    readonly to?: string;
  }[],
): Span[] {
  const open = new Map<string, Omit<Span, "to">>();
  const spans: Span[] = [];
  for (const [index, { kind, box, from, to }] of events.entries()) {
    const about = box ?? `${from} ${to}`;
    for (const what of endings.get(kind) ?? []) {
      const span = open.get(`${what} ${about}`);
      if (open.delete(`${what} ${about}`) && span !== undefined) spans.push({ ...span, to: index });
    }
    const what = beginnings.get(kind);
    if (what !== undefined) open.set(`${what} ${about}`, { what, about, from: index });
  }
  return [...spans, ...Array.from(open.values(), (span) => ({ ...span, to: events.length }))];
}

/** The spans of faults that an excerpt shows, from row to row. Row -1 is before all rows. */
export function spansOf({ before, shown, boxes }: Excerpt, { rowOf, rows }: Layout): Span[] {
  const events = [...before, ...shown];
  const rowAt = (index: number) => {
    const event = events[index];
    return event === undefined ? rows.length : rowOf.get(event) ?? -1;
  };
  return spansIn(events).filter(({ about, to }) =>
    rowAt(to) >= 0 && about.split(" ").every((box) => boxes.includes(box))
  ).map((span) => ({ ...span, from: rowAt(span.from), to: rowAt(span.to) }));
}
