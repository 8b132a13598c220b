// Pending work as a table, with the actions that each item allows.

import { type ComponentChild, h } from "preact";
import { printableLines } from "../../core/text/escape.ts";
import { workActions, type WorkView } from "../../core/messages/inspection.ts";
import { button } from "../viewer/view.ts";
import { type ActionIntent, asksFirst, verbOf } from "./actions.ts";
import {
  entityLink,
  foldedText,
  formatNumber,
  moment,
  quiet,
  table,
  userText,
} from "./elements.ts";
import type { PageLocation } from "./place.ts";

/** What each view of an agent gets. */
export interface AgentProps {
  readonly agent: string;
  readonly place: PageLocation;
  /** Counts the finished actions. Views reload their data when it changes. */
  readonly revision: number;
  /** Starts an action on work. Undefined if the page is read-only. */
  readonly act: ((intent: ActionIntent) => void) | undefined;
  readonly controlFlag: string;
}

export const controlHint = ({ act, controlFlag }: AgentProps): ComponentChild =>
  act === undefined &&
  quiet(
    "To retry, hold, release, cancel or resolve work, start ",
    h("code", null, "ovid watch"),
    " with ",
    h("code", null, controlFlag),
    ".",
  );

export function workTable(
  label: "Work" | "Alarms" | "Failing work",
  all: readonly WorkView[],
  props: AgentProps,
): ComponentChild {
  const byKey = label === "Failing work" && all.some(({ key }) => key !== undefined);
  const columns = [
    byKey ? "Key" : "Name",
    "Last error",
    "Failed attempts",
    label === "Alarms" ? "Due" : "Next attempt",
  ];
  const rows = all.map((work) => ({
    id: work.id,
    cells: [
      byKey && work.key !== undefined ? entityLink(props.agent, work.key) : detailsOf(work),
      work.error !== undefined && [foldedText(work.error, "error"), stackOf(work)],
      work.attempts > 0 && formatNumber(work.attempts),
      nextOf(work),
      ...props.act ? [actionButtons(work, props)] : [],
    ],
  }));
  return h(
    "div",
    { class: "work" },
    table(label, props.act ? [...columns, "Actions"] : columns, rows),
  );
}

function detailsOf({ id, kind, name, to, since, input, queue }: WorkView): ComponentChild {
  return h(
    "details",
    null,
    h("summary", null, userText(name), to !== undefined && [" to ", userText(to)]),
    quiet(`${kind} `, h("code", null, userText(id, Infinity))),
    queue !== undefined && quiet("queue ", h("code", null, userText(queue))),
    quiet("began ", moment(since)),
    input !== undefined && h("pre", null, printableLines(JSON.stringify(input, null, 2))),
  );
}

function stackOf({ thrownAt }: WorkView): ComponentChild {
  return thrownAt && h(
    "details",
    null,
    h("summary", null, "at ", userText(thrownAt.place)),
    h("pre", null, printableLines(thrownAt.stack)),
  );
}

function nextOf({ status, nextAt, waitsFor, isActivityHeld }: WorkView): ComponentChild {
  if (status === "running") return "running now";
  if (status === "held" || status === "givenUp") {
    return [
      h("span", { class: "warned" }, status === "held" ? "held" : "given up"),
      isActivityHeld && h("small", null, "the whole activity is held"),
    ];
  }
  return [
    nextAt === undefined ? "waiting" : moment(nextAt),
    waitsFor !== undefined && h("small", null, "for ", userText(waitsFor, Infinity)),
    status === "ending" && h("small", null, "its result waits for the handler"),
  ];
}

/** @param isAll Whether the buttons act on all failing work with the same name as `work`. */
export function actionButtons(
  work: WorkView,
  { agent, act }: AgentProps,
  isAll = false,
): ComponentChild {
  if (act === undefined) return null;
  const { kind, status, error, canRetry, isActivityHeld } = work;
  const isOffered = {
    // Offer to retry an alarm only if it has failed or is held. Any other waits for its time.
    retry: kind === "alarm" ? error !== undefined || status === "held" : kind !== "request",
    hold: kind !== "request",
    // If the whole activity is held, omit "Release all": it would seem to end that hold.
    release: status === "held" && !(isAll && isActivityHeld),
    cancel: true,
    resolve: kind !== "alarm" || error === undefined,
  };
  const actions = workActions.filter((action) =>
    status === "givenUp"
      ? (action === "cancel" && !isAll) || (action === "retry" && canRetry)
      : isOffered[action]
  );
  return h(
    "div",
    { class: "buttons" },
    actions.map((action) => {
      const intent = { agent, action, work, isAll };
      const label = verbOf(intent) + (isAll ? " all" : "") + (asksFirst(intent) ? "…" : "");
      // Mark a used Hold button with aria-disabled, since `disabled` would drop the keyboard focus.
      const isDone = action === "hold" && status === "held" && !isActivityHeld && !isAll;
      return button(label, () => isDone || act(intent), { key: action, "aria-disabled": isDone });
    }),
  );
}
