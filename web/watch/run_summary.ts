// The head of a run's page: its status, its error, what it waits for, and its buttons.

/// <reference lib="dom" />

import { type ComponentChild, h } from "preact";
import type { EntityView, WorkView } from "../../core/messages/inspection.ts";
import { printableLines } from "../../core/text/escape.ts";
import { button } from "../viewer/view.ts";
import { useAnswer } from "./ask.ts";
import { formatDuration, formatSpan, userText } from "./elements.ts";
import { hasPendingCancel, RunRepairs } from "./run_repairs.ts";
import { waitLines } from "./steps.ts";
import type { AgentProps } from "./work.ts";

type SummaryProps = AgentProps & { readonly entity: EntityView };

const levels: ReadonlyMap<string, string> = new Map([
  ["running", "waits"],
  ["done", "fine"],
  ["stuck", "failed"],
  ["failed", "failed"],
  ["cancelled", "warned"],
]);

export function RunSummary(props: SummaryProps): ComponentChild {
  return props.place.step ? h(LatestSummary, props) : headOf(props, props.entity);
}

/**
 * The summary above a page of earlier steps. It fetches the latest steps, since only those show how
 * the run has ended or what it waits for.
 */
function LatestSummary(props: SummaryProps): ComponentChild {
  const { agent, entity, revision } = props;
  const { answer } = useAnswer({ type: "entity", agent, key: entity.key }, revision);
  return answer ? headOf(props, answer) : summaryOf({ ...entity, timeline: [] });
}

const headOf = (props: SummaryProps, latest: EntityView): ComponentChild => [
  summaryOf(latest),
  h(RunRepairs, { ...props, latest }),
];

function summaryOf(run: EntityView): ComponentChild {
  const status = String(run.index?.status ?? "unknown");
  // The last entry of a run that is stuck or has ended has that status, and the error.
  const last = run.timeline?.at(-1);
  const end = last?.status === status ? last : undefined;
  // Show failing work only for a running run. A stuck or failed run shows the same error itself.
  const troubled = status === "running" ? run.work.find(isTroubled) : undefined;
  const isCancelling = (status === "running" || status === "stuck") && hasPendingCancel(run);
  const isWarned = troubled !== undefined || (isCancelling && status === "running");
  const level = isWarned ? "warned" : levels.get(status) ?? "";
  const name = !isCancelling ? status : status === "stuck" ? "stuck, cancel pending" : "cancelling";
  return h(
    "section",
    { class: `note ${level}`, "aria-label": "Status" },
    h(
      "div",
      { class: "run-status" },
      h("b", null, run.index?.status === "unknown" ? "not started" : userText(name)),
      h("span", { class: "quiet" }, timesOf(run, status, end?.since).join(" · ")),
    ),
    end?.detail !== undefined &&
      h("div", { class: "run-error" }, h("bdi", null, printableLines(end.detail))),
    isCancelling && h(
      "div",
      null,
      status === "stuck"
        ? "The cancel goes on once you have fixed the code, or repaired the run."
        : "Its code may undo its steps, and then the run ends.",
    ),
    status === "running" && waitLines(run),
    troubled && troubleOf(troubled),
  );
}

/** @param endedAt When the run has ended or got stuck. */
function timesOf({ index, work }: EntityView, status: string, endedAt?: number): string[] {
  const now = Date.now();
  const until = (later: number, earlier: number): string =>
    formatDuration(Math.max(0, later - earlier));
  const startedAt = status === "unknown" ? undefined : index?.startedAt;
  const expiry = work.find(({ kind, name }) => kind === "alarm" && name === "delete");
  const times = typeof startedAt === "number" ? [`started ${until(now, startedAt)} ago`] : [];
  if (endedAt !== undefined && status === "stuck") times.push(`stuck for ${until(now, endedAt)}`);
  else if (endedAt !== undefined && typeof startedAt === "number") {
    times.push(`took ${formatSpan(Math.max(0, endedAt - startedAt))}`);
  }
  if (expiry?.status === "waiting" && expiry.nextAt !== undefined) {
    times.push(`kept for another ${until(expiry.nextAt, now)}`);
  }
  return times;
}

const isTroubled = ({ status, error }: WorkView): boolean =>
  status === "held" || (error !== undefined && status !== "givenUp");

/**
 * Names troubled work at the top of the page, since the table of work may be many screens below.
 */
function troubleOf({ name, status, error }: WorkView): ComponentChild {
  return h(
    "p",
    { class: "buttons" },
    h(
      "span",
      null,
      h("b", null, userText(name)),
      status === "held" ? " is held" : " has failed",
      error !== undefined && [": ", userText(error, 400)],
    ),
    button("Go to its work", () => document.getElementById("work")?.focus()),
  );
}
