// Draws the timeline: clients' calls above and boxes below, with time running to the right in one
// column per event.

import { type ComponentChild, h } from "preact";
import type { Span } from "../../sim/report/diagram/layout.ts";
import { shorten } from "../../sim/report/diagram/mermaid.ts";
import { personOf } from "../../sim/checker/history.ts";
import { type LabelArea, labelHeight, Room, widthOf } from "./labels.ts";
import { briefly } from "./replay.ts";
import { mailWords, typeOf } from "./words.ts";
import { eventAt, isLost, nameOf, sentIn, timeOf, type ViewedRun } from "./run.ts";
import type { TraceCall, TraceEvent } from "./trace.ts";
import type { ViewerState } from "./view.ts";

/** The width in columns of an unanswered call, which may have taken effect at any later time. */
const unansweredColumns = 6;

/** The empty columns after the last event, for its label. */
const marginColumns = 3;

/** The gap between the timelines of two runs. */
const apartHeight = 30;

/**
 * The timeline, with the names of clients and boxes beside it. When two runs are compared, it has
 * both.
 */
export function timeline(
  view: ViewerState,
  causes: ReadonlySet<number> | undefined,
  scrolled: () => void,
): ComponentChild {
  const { run, other } = view;
  const runs = other === undefined ? [run] : [run, other.run];
  const columns = Math.max(...runs.map(({ events }) => events.length)) + marginColumns;
  return h(
    "div",
    { id: "timeline" },
    h(
      "div",
      { class: "labels", "aria-hidden": "true" },
      labelsOf(run),
      other && [h("div", height(apartHeight), h("b", null, "Other run")), labelsOf(other.run)],
    ),
    h(
      "div",
      { id: "scroll", tabIndex: -1, onScroll: scrolled },
      h(
        "div",
        { style: { width: `${columns * run.step}px` } },
        picture(view, causes),
        other && [h("div", height(apartHeight)), picture({ ...view, run: other.run }, undefined)],
      ),
    ),
  );
}

const height = (px: number) => ({ style: { height: `${px}px` } });

const laneName = (name: string, px: number) =>
  h("div", { ...height(px), title: name }, h("span", null, name));

const labelsOf = (run: ViewedRun): ComponentChild => [
  run.clients.map((client) => laneName(`${client} calls`, callHeight)),
  h("div", height(gapHeight)),
  run.boxes.map((box) => laneName(nameOf(run, box), boxHeightOf(run))),
];

function picture(view: ViewerState, causes: ReadonlySet<number> | undefined): ComponentChild {
  const { run, first, cursor, other } = view;
  const scale = scaleOf(view);
  const { bounds: { width, height }, x, lineOf } = scale;
  const { step, head: { inevitableUs } } = run;
  const across = (name: string, at: number) =>
    h("line", { class: name, x1: at, x2: at, y1: 0, y2: height });
  return h(
    "svg",
    {
      width,
      height,
      style: { left: `${first * step}px` },
      role: "img",
      "aria-label": "Messages between boxes over time; the list of events says the same in words",
    },
    h("defs", null, arrowHead),
    run.spans.map((span) => span.what !== "cut" && bandShape(scale, span)),
    run.boxes.map((box) =>
      h("line", { class: "life", x1: 0, x2: "100%", y1: lineOf(box), y2: lineOf(box) })
    ),
    inevitableUs !== undefined &&
      across("inevitable", x(eventAt(run, inevitableUs + 1) - 0.5)),
    other && across("difference", x(other.difference - 0.5)),
    across("cursor", x(cursor)),
    callShapes(scale),
    marks(scale, causes),
  );
}

function bandShape(scale: Scale, { about: box, what, from, to }: Span): ComponentChild {
  const { view: { run, first, last }, x, lineOf, isInSight } = scale;
  if (!isInSight(from, to)) return undefined;
  const height = boxHeightOf(run) - 8;
  const left = Math.max(from, first - 1);
  return h("rect", {
    class: `band ${what}`,
    x: x(left),
    y: lineOf(box) - height / 2,
    height,
    width: (Math.min(to, last + 1) - left) * run.step,
  }, h("title", null, `${box} is ${what}`));
}

/** Whether a call was answered, and whether its answer contradicts others. */
export const callStateOf = ({ clash, returnUs }: TraceCall): "clash" | "unknown" | "ok" =>
  clash ? "clash" : returnUs === undefined ? "unknown" : "ok";

/** The visible calls. Those that the failure names are labelled first, and drawn on top. */
function callShapes(scale: Scale): ComponentChild {
  const { run: { calls, events }, first, last } = scale.view;
  const fromUs = events[first]?.atUs ?? 0;
  const toUs = events[last]?.atUs ?? Infinity;
  const rank = ({ clash, named }: TraceCall) => clash ? 0 : named ? 1 : 2;
  const room = new Room(scale.bounds);
  // Filter first, since most calls of a long run are off screen.
  return calls.filter(({ invokeUs, returnUs = Infinity }) => invokeUs <= toUs && returnUs >= fromUs)
    .sort((a, b) => rank(a) - rank(b)).map((call) => callShape(scale, call, room)).reverse();
}

function callShape({ view, x, isInSight }: Scale, call: TraceCall, room: Room): ComponentChild {
  const { run, first, last, goTo } = view;
  const { client, clash, named, operation, result, invokeUs, returnUs } = call;
  // With internals hidden, a call's start may have no event of its own. It then begins where its
  // message does.
  const from = Math.min(eventAt(run, invokeUs), eventAt(run, invokeUs + 1) - 1);
  const to = returnUs === undefined ? from + unansweredColumns : eventAt(run, returnUs);
  if (!isInSight(from, to)) return undefined;
  const left = x(Math.max(from, first)) - 4;
  const right = x(Math.min(to, last + 1)) + 4;
  const y = run.clients.indexOf(personOf(call)) * callHeight;
  const text = shorten(briefly(call), 48);
  const width = widthOf(text);
  // Prefer a label at the right end for a call that the failure names, since the page opens there.
  const lefts = clash || named
    ? [Math.max(left, right - width), right - width, left, left - width, right]
    : [left, right - width];
  const area = room.take(width, lefts.map((x) => ({ x, y })));
  const answer = returnUs === undefined ? "no answer" : JSON.stringify(result);
  return h(
    "g",
    { class: `call ${callStateOf(call)}`, onClick: () => goTo(to) },
    h("rect", { x: left, y: y + labelHeight, rx: 3, height: 6, width: right - left }),
    area && label(area, text),
    h("title", null, `${client}: ${JSON.stringify(operation)} → ${answer}`),
  );
}

const label = ({ x, y }: LabelArea, text: string) =>
  h("text", { class: "label", x: x + 3, y: y + 11 }, text);

const arrowHead = h(
  "marker",
  {
    id: "tip",
    viewBox: "0 0 8 8",
    refX: 8,
    refY: 4,
    orient: "auto",
    markerUnits: "userSpaceOnUse",
    markerWidth: 8,
    markerHeight: 8,
  },
  h("path", { d: "M0 0 8 4 0 8z", fill: "context-stroke" }),
);

/** The height of a client's line. */
const callHeight = 22;
/** The gap between the clients' calls and the boxes. */
const gapHeight = 8;

/** The height of a box's lane, which is smaller if there are many boxes. */
const boxHeightOf = ({ boxes }: ViewedRun): number => boxes.length > 6 ? 32 : 46;

/** The height of the marks on a box's line, which no label covers. */
const markHeight = 18;

/** Maps events and boxes to positions in the picture. */
interface Scale {
  readonly view: ViewerState;
  /** The part that is drawn. */
  readonly bounds: LabelArea;
  /** The middle of an event's column. */
  x(index: number): number;
  /** The y coordinate of a box's line. */
  lineOf(box: string | undefined): number;
  isInSight(from: number, to: number): boolean;
}

/** The scale of the visible part. */
function scaleOf(view: ViewerState): Scale {
  const { run, first, last } = view;
  const boxHeight = boxHeightOf(run);
  const top = run.clients.length * callHeight + gapHeight;
  return {
    view,
    bounds: {
      x: 0,
      y: 0,
      width: (last - first + marginColumns) * run.step,
      height: top + run.boxes.length * boxHeight + gapHeight,
    },
    x: (index) => (index - first + 0.5) * run.step,
    lineOf: (box = "") => top + (run.boxes.indexOf(box) + 0.5) * boxHeight,
    isInSight: (from, to) => to >= first && from <= last,
  };
}

/** A run with at most this many events fits on the screen, so nothing is faded. */
const fewEvents = 80;

/**
 * How many events before and after the visible ones are searched for messages that cross the
 * visible part.
 */
const flightMax = 400;

/** The visible marks. All but `causes` are faded, and get their labels last. */
function marks(scale: Scale, causes: ReadonlySet<number> | undefined): ComponentChild {
  const { view: { run, first, last }, bounds, isInSight, lineOf } = scale;
  const start = Math.max(0, first - flightMax);
  const shown = run.events.slice(start, last + flightMax).flatMap((event, offset) => {
    const index = start + offset;
    const isDrawn = isInSight(sentIn(run, index), index) &&
      run.boxes.includes(event.box ?? event.to ?? "");
    return isDrawn ? { event, index, isOther: causes?.has(index) === false } : [];
  });
  const room = new Room(bounds, [
    { ...bounds, height: run.clients.length * callHeight },
    ...run.boxes.map((box) => ({ ...bounds, y: lineOf(box) - markHeight / 2, height: markHeight })),
  ]);
  const fades = run.events.length > fewEvents;
  const rank = ({ event, isOther }: typeof shown[number]) =>
    (isOther ? 2 : 0) + (event.kind === "mail" ? 0 : 1);
  const labels = new Map(
    shown.toSorted((a, b) => rank(a) - rank(b))
      .map(({ event, index }) => [index, markLabel(scale, event, index, room)]),
  );
  return shown.map(({ event, index, isOther }) =>
    mark(scale, event, index, isOther && fades, labels.get(index))
  );
}

function mark(
  scale: Scale,
  event: TraceEvent,
  index: number,
  isFaded: boolean,
  words: ComponentChild,
): ComponentChild {
  const { run, cursor, hands, isLive, goTo } = scale.view;
  const classes = [
    "mark",
    event.kind,
    event.fate,
    isFaded && "faded",
    hands !== undefined && !isLive && index > cursor && "future",
    index === cursor && "chosen",
  ];
  return h(
    "g",
    { class: classes.filter(Boolean).join(" "), onClick: () => goTo(index, [index]) },
    event.kind === "mail" ? arrow(scale, event, index) : shapeOf(scale, event, index),
    words,
    h("title", null, `${timeOf(run, index)}  ${event.text}`),
  );
}

/** Events other than messages get labels only if columns are at least this wide. */
const labelledStepMin = 50;

/**
 * The label of an event: on its arrow, as near to the tip as there is room, or above or below its
 * mark.
 */
function markLabel(scale: Scale, event: TraceEvent, index: number, room: Room): ComponentChild {
  const { view: { run }, x, lineOf } = scale;
  const columnsMax = Math.floor(run.step / 2.4);
  const isMessage = typeOf(event) !== "";
  if (!isMessage && (run.step < labelledStepMin || event.box === undefined)) return undefined;
  const texts = isMessage ? [mailWords(event, columnsMax), shorten(typeOf(event), 24)] : [
    shorten(event.text.replace(/^\S+ ([<>!*] +)?/, ""), columnsMax),
  ];
  const rows = run.boxes.flatMap((box) =>
    [-markHeight / 2 - labelHeight, markHeight / 2].map((offset) => lineOf(box) + offset)
  );
  const { x1, y1, x2, y2 } = event.kind === "mail" ? flight(scale, event, index) : {
    x1: x(index),
    y1: lineOf(event.box) + markHeight,
    x2: x(index),
    y2: lineOf(event.box) - markHeight,
  };
  const crossed = rows.map((y) => ({ y, share: (y + labelHeight / 2 - y1) / (y2 - y1) }))
    .filter(({ share }) => share > 0 && share < 1).sort((a, b) => b.share - a.share);
  for (const text of texts) {
    const width = widthOf(text);
    const spots = [0.5, 0.1, 0.9].flatMap((side) =>
      crossed.map(({ y, share }) => ({ x: x1 + (x2 - x1) * share - side * width, y }))
    );
    const area = room.take(width, spots);
    if (area !== undefined) return label(area, text);
  }
  return undefined;
}

/** The ends of a message's arrow. A lost message goes only part of the way. */
function flight({ view, x, lineOf }: Scale, { from, to, fate }: TraceEvent, index: number) {
  const reach = fate === undefined ? 1 : 0.6;
  const x1 = x(sentIn(view.run, index));
  const y1 = lineOf(from);
  return { x1, y1, x2: x1 + (x(index) - x1) * reach, y2: y1 + (lineOf(to) - y1) * reach };
}

/**
 * The path of an arrow. One that crosses another box's line is bent, so that it does not cover a
 * message to that box.
 */
function curve({ view: { run } }: Scale, { x1, y1, x2, y2 }: ReturnType<typeof flight>): string {
  const bend = Math.abs(y2 - y1) > boxHeightOf(run) ? run.step / 2 : 0;
  return `M${x1} ${y1}Q${(x1 + x2) / 2 - bend} ${(y1 + y2) / 2} ${x2} ${y2}`;
}

function arrow(scale: Scale, event: TraceEvent, index: number): ComponentChild {
  const ends = flight(scale, event, index);
  const lost = isLost(event);
  return [
    h("line", { class: "wide", ...ends }),
    h("path", { d: curve(scale, ends), "marker-end": lost ? undefined : "url(#tip)" }),
    lost && h("path", { class: "end", d: `M${ends.x2 - 3} ${ends.y2 - 3}l6 6m0-6l-6 6` }),
  ];
}

const letters: Partial<Record<TraceEvent["kind"], string>> = {
  crash: "✕",
  start: "▲",
  fault: "!",
  pause: "‖",
  resume: "▶",
  disk: "▤",
  clock: "◷",
};

function shapeOf({ x, lineOf }: Scale, event: TraceEvent, index: number): ComponentChild {
  const { kind, box, from, to } = event;
  const at = x(index);
  if (box === undefined) return h("line", { x1: at, x2: at, y1: lineOf(from), y2: lineOf(to) });
  return markAt(kind, at, lineOf(box));
}

/** The mark for a kind of event that happens to one box. */
export function markAt(kind: TraceEvent["kind"], x: number, y: number): ComponentChild {
  const letter = letters[kind];
  if (letter !== undefined) return h("text", { x, y: y + 4.5, "text-anchor": "middle" }, letter);
  if (kind === "append" || kind === "sync") {
    return h("rect", { x: x - 3, y: y - 3, width: 6, height: 6 });
  }
  return h("circle", { cx: x, cy: y, r: 3 });
}
