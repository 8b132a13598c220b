// The timeline of an entity: where it waits, and a table of its steps on a time axis.

import { type ComponentChild, h } from "preact";
import {
  type EntityView,
  type NumberedEntry,
  type TimelineView,
  valueIdsOf,
  withGaps,
} from "../../core/messages/inspection.ts";
import { foldedText, formatNumber, formatSpan, link, moment, table, userText } from "./elements.ts";
import { type TimeAxis, timeAxis } from "./time_axis.ts";
import { valueLines } from "./values.ts";

/** How many of the waiting steps are named above the table. */
const waitsMax = 3;

export function waitNote(view: TimelineView): ComponentChild {
  const open = view.timeline?.filter(({ endedAt }) => endedAt === undefined) ?? [];
  const stuck = open.find(({ status }) => status === "stuck");
  if (stuck === undefined) {
    return open.length > 0 && h("div", { class: "note waits" }, waitLines(view));
  }
  return h(
    "div",
    { class: "note failed" },
    h("b", null, "Stuck: "),
    userText(stuck.detail ?? stuck.name, Infinity),
  );
}

export function waitLines({ timeline = [], timelineWaiting = 0 }: TimelineView): ComponentChild {
  const waits = timeline.filter(({ endedAt }) => endedAt === undefined).slice(0, waitsMax);
  return waits.length > 0 && [
    waits.map(({ number, name, detail }) =>
      h(
        "div",
        null,
        `Waits at step ${formatNumber(number)}: `,
        h("b", null, userText(name)),
        detail !== undefined && h("small", null, userText(detail, 400)),
      )
    ),
    timelineWaiting > waits.length && `and at ${formatNumber(timelineWaiting - waits.length)} more`,
  ];
}

export function stepTable(agent: string, view: EntityView): ComponentChild {
  const now = Date.now();
  const axis = timeAxis(
    view.timeline?.flatMap(({ since, endedAt = now }) => [since, endedAt]) ?? [],
  );
  const rows = withGaps(view).map((entry) => {
    if ("count" in entry) {
      const place = { view: "entities", agent, key: view.key, step: `${entry.from}` } as const;
      const gap = link(place, `${formatNumber(entry.count)} not shown`);
      return { id: `from ${entry.from}`, cells: [gap, null, null, null, null] };
    }
    const { number, detail } = entry;
    const values = valueLines(agent, view, valueIdsOf(entry));
    const last = [barOf(entry, axis, now), detail !== undefined && foldedText(detail), values];
    return { id: `${number}`, cells: [...cellsOf(entry, now), last] };
  });
  return table("Steps", ["Step", "Status", "Began", "Duration", "Detail"], rows, tickLabels(axis));
}

function levelOf({ status, endedAt }: NumberedEntry): string {
  if (status === "failed" || status === "stuck") return "failed";
  return endedAt === undefined ? "waits" : "";
}

function cellsOf(entry: NumberedEntry, now: number): ComponentChild[] {
  const { number, name, status, since, endedAt, dueAt } = entry;
  const isOpen = endedAt === undefined;
  return [
    [h("span", { class: "quiet" }, `${formatNumber(number)}. `), userText(name)],
    h("span", { class: levelOf(entry) }, userText(status)),
    moment(since),
    [
      formatSpan(Math.max(0, (endedAt ?? now) - since)),
      isOpen && " so far",
      isOpen && dueAt !== undefined && h("small", null, "due ", moment(dueAt)),
    ],
  ];
}

function tickLabels({ ticks }: TimeAxis): ComponentChild {
  return h(
    "div",
    { class: "axis", title: "The time since the earliest step that is shown" },
    ticks.map(({ x, label }) => h("span", { style: { left: `${x}%` } }, label)),
  );
}

/** A step's bar on the time axis. It is hidden from screen readers, since its row has the times. */
function barOf(entry: NumberedEntry, { ticks, xOf }: TimeAxis, now: number): ComponentChild {
  const left = xOf(entry.since);
  const width = Math.max(0, xOf(entry.endedAt ?? now) - left);
  const level = levelOf(entry) || (entry.status === "done" ? "fine" : "");
  return h(
    "div",
    {
      class: "track",
      "aria-hidden": true,
      style: { backgroundSize: `${ticks[1]?.x ?? 100}% 100%` },
    },
    h("div", { class: `bar ${level}`, style: { left: `${left}%`, width: `${width}%` } }),
  );
}
