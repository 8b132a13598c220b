// The legend of the timeline's shapes and colours. It lists only those that occur in the run, and
// draws them with the timeline's own classes, so that they look the same.

import { type ComponentChild, h } from "preact";
import { isLost, type ViewedRun } from "./run.ts";
import { callStateOf, markAt } from "./timeline.ts";
import type { TraceEvent } from "./trace.ts";
import type { ViewerState } from "./view.ts";

const marks: readonly (readonly [kind: TraceEvent["kind"], meaning: string])[] = [
  ["start", "starts"],
  ["crash", "crashes"],
  ["fault", "handler throws"],
  ["clock", "clock jumps"],
  ["disk", "disk fault"],
  ["append", "writes a record"],
  ["sync", "has it on disk"],
  ["input", "input or output"],
  ["wake", "timer fires"],
  ["note", "note, or message within a box"],
];

const calls = [
  ["ok", "answered call"],
  ["unknown", "call without an answer"],
  ["clash", "contradicting answer"],
] as const;

type Entry = readonly [name: string, shape: ComponentChild, meaning: string];

const across = (name: string) => h("line", { class: name, x1: 11, x2: 11, y1: 0, y2: 16 });
const arrow = h("path", { d: "M1 8H21", "marker-end": "url(#tip)" });

/** Caches each run's entries, since reading all events for every frame is too slow. */
const known = new WeakMap<ViewedRun, readonly Entry[]>();

function entriesOf(run: ViewedRun): readonly Entry[] {
  const { events, boxes, spans, calls: made } = { ...run, ...run.byAgents };
  const kinds = new Set(
    events.flatMap(({ kind, box, to }) => boxes.includes(box ?? to ?? "") ? kind : []),
  );
  const entries: (Entry | false)[] = [
    ...calls.map(([state, meaning]): Entry | false =>
      made.some((call) => callStateOf(call) === state) &&
      [`key-call ${state}`, h("rect", { x: 1, y: 5, width: 20, height: 6, rx: 3 }), meaning]
    ),
    kinds.has("mail") && ["key-mark", arrow, "message"],
    events.some(isLost) && ["key-mark lost", h("path", { d: "M1 8H21" }), "lost message"],
    ...(["down", "paused"] as const).map((what): Entry | false =>
      spans.some((span) => span.what === what) &&
      [`key-band ${what}`, h("rect", { width: 22, height: 16 }), `box is ${what}`]
    ),
    kinds.has("cut") && ["key-mark cut", across(""), "link cut"],
    kinds.has("heal") && ["key-mark", across(""), "link healed"],
    ...marks.map(([kind, meaning]): Entry | false =>
      kinds.has(kind) && [`key-mark is-${kind}`, markAt(kind, 11, 8), meaning]
    ),
  ];
  return entries.filter((entry) => entry !== false);
}

export function legend({ run, other }: ViewerState): ComponentChild {
  if (!known.has(run)) known.set(run, entriesOf(run));
  const entries = [...known.get(run) ?? []];
  if (run.head.inevitableUs !== undefined) {
    entries.push(["", across("inevitable"), "failure is inevitable from here"]);
  }
  if (other !== undefined) entries.push(["", across("difference"), "the runs differ from here"]);
  return h(
    "p",
    { class: "legend" },
    entries.map(([name, shape, meaning]) =>
      h("span", null, h("svg", { class: name, "aria-hidden": "true" }, shape), meaning)
    ),
  );
}
