// The timeline of an entity, as the terminal shows it.

import { inColumns } from "../../core/config/wording.ts";
import { printable } from "../../core/text/escape.ts";
import type { NumberedEntry, TimelineView } from "../../core/messages/inspection.ts";
import { formatSpan } from "../../core/text/span.ts";
import { timeOf } from "./work_text.ts";

/** How many of the waiting steps are repeated below the table. */
const waitsMax = 5;

/** A table of the steps, and then where the entity waits. */
export function describeTimeline(
  { timeline = [], timelineWaiting = 0 }: TimelineView,
  now: number,
): string[] {
  const hasDetails = timeline.some(({ detail }) => detail !== undefined);
  const rows = timeline.flatMap(({ number, name, status, since, endedAt, detail = "" }, at) => {
    const omitted = number - 1 - (timeline[at - 1]?.number ?? 0);
    const took = endedAt === undefined ? "-" : formatSpan(Math.max(0, endedAt - since));
    const row = [`${number}`, name, status, timeOf(since), took, detail];
    return omitted === 0 ? [row] : [["", `(${omitted} not shown)`], row];
  });
  const waits = timeline.filter(({ endedAt }) => endedAt === undefined).slice(0, waitsMax);
  return [
    ...inColumns([["#", "STEP", "STATUS", "BEGAN", "TOOK", hasDetails ? "DETAIL" : ""], ...rows]),
    ...waits.length === 0 ? [] : ["", ...waits.map((each) => describeWait(each, now))],
    ...timelineWaiting > waits.length
      ? [`       and at ${timelineWaiting - waits.length} more`]
      : [],
  ];
}

function describeWait({ number, name, status, since, dueAt }: NumberedEntry, now: number): string {
  const age = formatSpan(Math.max(0, now - since));
  if (status === "stuck") return `stuck  for ${age} so far`;
  const limit = dueAt === undefined ? "" : `, until ${timeOf(dueAt)}`;
  return `waits  at step ${number}, ${printable(name)}, for ${age} so far${limit}`;
}
