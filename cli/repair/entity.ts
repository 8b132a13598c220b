// `ovid entity`: shows the state and the pending work of one entity of a running agent.

import { inColumns, quote } from "../../core/config/wording.ts";
import { printable } from "../../core/text/escape.ts";
import type { EntityView, NumberedEntry, TimelineView } from "../../core/messages/inspection.ts";
import { pastable } from "../grid/next_command.ts";
import { type Command, exitCodes } from "../shell/command.ts";
import { print } from "../shell/output.ts";
import { exampleShop, type Inspector, inspectorFlags, openInspector } from "./inspector.ts";
import { describeWork, timeOf } from "./work_text.ts";
import { formatSpan } from "../../core/text/span.ts";

/** How much of the state is shown beside a timeline. */
const stateLengthMax = 70;

export const command: Command = {
  name: "entity",
  synopsis: "GRID AGENT KEY",
  doc:
    `Shows its durable state, and its alarms, activities and durable questions, each with the id that ovid work takes.
Of a workflow, or another agent with a timeline, it shows the steps and where it waits; --json has the state too.
It needs the right to control. Exit code 1 if there is no such entity.`,
  operands: [3, 3],
  hasDefaultGrid: true,
  flags: inspectorFlags,
  examples: {
    "ovid entity examples/shop/grid.json orders a1": {
      doc: "One order, and what it waits for",
      ...exampleShop,
    },
  },
  async run(call) {
    const [, , key = ""] = call.operands;
    await using inspector = await openInspector(call, "show an entity of");
    const { agent, ask, lineOf } = inspector;
    const view = await ask("ovid.entity", { key });
    if (!view.exists && view.work.length === 0) {
      throw new Error(
        `Agent ${agent} has no entity ${quote(key)}\nTo list all: ${lineOf("entities")}`,
      );
    }
    print(call.has("json") ? JSON.stringify(view) : describe(view, inspector).join("\n"));
    return exitCodes.fine;
  },
};

function describe(view: EntityView, { lineOf }: Inspector): string[] {
  const { key, timeline = [], timelineProblem, index, work, hasMoreWork } = view;
  const stuck = work.find(({ status, error, canRetry }) =>
    canRetry || status === "held" || (error !== undefined && status !== "givenUp")
  );
  return [
    `key    ${pastable(key)}`,
    ...index === undefined ? [] : [`index  ${JSON.stringify(index)}`],
    ...describeState(view),
    ...timelineProblem === undefined ? [] : [`! ${printable(timelineProblem)}`],
    ...timeline.length === 0 ? [] : ["", ...describeTimeline(view, Date.now())],
    ...work.flatMap((each) => ["", ...describeWork(each)]),
    "",
    ...work.length === 0 ? ["It has no pending work"] : [],
    ...hasMoreWork ? [`It has more work than these ${work.length}`] : [],
    stuck === undefined
      ? `To list the agent's work that fails: ${lineOf("work")}`
      : stuck.kind === "request"
      ? `To answer it: ${lineOf("work", ["resolve", stuck.id, "JSON"])}`
      : `To retry: ${lineOf("work", ["retry", stuck.id])}`,
  ];
}

function describeState({ exists, state, excerpt, problem, timeline = [] }: EntityView): string[] {
  if (!exists) return ["state  none is stored"];
  const isBrief = timeline.length > 0;
  const warning = problem === undefined ? [] : [`! ${printable(problem)}`];
  if (state === undefined && excerpt === undefined) return warning;
  const text = excerpt === undefined
    ? JSON.stringify(state, undefined, isBrief ? 0 : 2)
    : `${printable(excerpt)}...`;
  const isCut = isBrief && text.length > stateLengthMax;
  return [
    `state  ${isCut ? `${text.slice(0, stateLengthMax)}... (more with --json)` : text}`,
    ...warning,
  ];
}

/** How many of the waiting steps are repeated below the table. */
const waitsMax = 5;

/** The timeline as a table of steps, and then where the entity waits. */
function describeTimeline(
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
