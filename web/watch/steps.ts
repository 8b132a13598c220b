// The timeline of an entity: where it waits, and a table of its steps.

import { type ComponentChild, h } from "preact";
import {
  type EntityView,
  type NumberedEntry,
  type TimelineView,
  valueIdsOf,
  withGaps,
} from "../../core/messages/inspection.ts";
import {
  foldedText,
  formatDuration,
  formatNumber,
  link,
  moment,
  table,
  userText,
} from "./elements.ts";
import { valueLines } from "./values.ts";

/** How many of the waiting steps are named above the table. */
const waitsMax = 3;

export function waitNote({ timeline = [], timelineWaiting = 0 }: TimelineView): ComponentChild {
  const open = timeline.filter(({ endedAt }) => endedAt === undefined);
  const stuck = open.find(({ status }) => status === "stuck");
  if (stuck !== undefined) {
    return h(
      "div",
      { class: "note failed" },
      h("b", null, "Stuck: "),
      userText(stuck.detail ?? stuck.name, Infinity),
    );
  }
  const waits = open.slice(0, waitsMax);
  return waits.length > 0 && h(
    "div",
    { class: "note waits" },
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
  );
}

export function stepTable(agent: string, view: EntityView): ComponentChild {
  const rows = withGaps(view).map((entry) => {
    if ("count" in entry) {
      const place = { view: "entities", agent, key: view.key, step: `${entry.from}` } as const;
      const gap = link(place, `${formatNumber(entry.count)} not shown`);
      return { id: `from ${entry.from}`, cells: [gap, null, null, null, null] };
    }
    const values = valueLines(agent, view, valueIdsOf(entry));
    return { id: `${entry.number}`, cells: cellsOf(entry, values) };
  });
  return table("Steps", ["Step", "Status", "Began", "Duration", "Detail"], rows);
}

function cellsOf(entry: NumberedEntry, values: ComponentChild): ComponentChild[] {
  const { number, name, status, since, endedAt, dueAt, detail } = entry;
  const isOpen = endedAt === undefined;
  const ms = Math.max(0, (endedAt ?? Date.now()) - since);
  const level = status === "failed" || status === "stuck" ? "failed" : isOpen ? "waits" : "";
  return [
    [h("span", { class: "quiet" }, `${formatNumber(number)}. `), userText(name)],
    h("span", { class: level }, userText(status)),
    moment(since),
    [
      ms < 2000 ? `${Math.round(ms)} ms` : formatDuration(ms),
      isOpen && " so far",
      isOpen && dueAt !== undefined && h("small", null, "due ", moment(dueAt)),
    ],
    [detail !== undefined && foldedText(detail), values],
  ];
}
