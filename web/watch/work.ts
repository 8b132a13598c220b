// Pending work as a table, with the actions that each item allows.

import { type ComponentChild, h } from "preact";
import { isStuckRun } from "../../core/contract/run_statuses.ts";
import { printableLines } from "../../core/text/escape.ts";
import { workActions, type WorkView } from "../../core/messages/inspection.ts";
import { button } from "../viewer/view.ts";
import type { StartAction } from "./action_panel.ts";
import { actionOnAll, actionOnOne } from "./actions.ts";
import {
  entityLink,
  foldedText,
  formatNumber,
  link,
  moment,
  quiet,
  table,
  userText,
} from "./elements.ts";
import type { PageLocation } from "./place.ts";
import { actionsOn, asksFirst, offerOf, verbOf, type WorkListName } from "./work_rules.ts";

/** What each view of an agent gets. */
export interface AgentProps {
  readonly agent: string;
  readonly isWorkflow: boolean;
  readonly place: PageLocation;
  /** Counts the finished actions. Views reload their data when it changes. */
  readonly revision: number;
  /** Undefined if the page is read-only. */
  readonly act: StartAction | undefined;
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
  label: "Work" | "Alarms" | "Failing work" | "Held work",
  all: readonly WorkView[],
  props: AgentProps,
): ComponentChild {
  const byKey = label.endsWith(" work") && all.some(({ key }) => key !== undefined);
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
      nextOf(work, props),
      ...props.act ? [rowButtons(work, props)] : [],
    ],
  }));
  return h(
    "div",
    { class: "work" },
    table(label, props.act ? [...columns, "Actions"] : columns, rows),
  );
}

function detailsOf(work: WorkView): ComponentChild {
  const { id, kind, to, since, input, queue } = work;
  const name = isStuckRun(work) ? "stuck run" : work.name;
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

function nextOf(work: WorkView, props: AgentProps): ComponentChild {
  const { agent, place } = props;
  const { name, status, nextAt, isActivityHeld, isHeldByRestore } = work;
  const waitsFor = work.waitsFor &&
    (isStuckRun(work) ? "a deploy or a repair" : work.waitsFor);
  if (status === "running") return "running now";
  if (status === "givenUp") return h("span", { class: "warned" }, "given up");
  if (status === "held") {
    const wider = `${offerOf(work).hasOwnHold ? "by itself, and " : ""}${
      isHeldByRestore ? "by a restore" : "with its activity"
    }`;
    return [
      h("span", { class: "warned" }, "held"),
      (isActivityHeld ?? isHeldByRestore) &&
      h("small", null, place.view === "held" ? wider : link({ view: "held", agent, name }, wider)),
    ];
  }
  return [
    nextAt === undefined ? "waiting" : moment(nextAt),
    waitsFor !== undefined && h("small", null, "for ", userText(waitsFor, Infinity)),
    status === "ending" && h("small", null, "its result waits for the handler"),
  ];
}

function rowButtons(work: WorkView, props: AgentProps): ComponentChild {
  const { agent, place } = props;
  return h(
    "div",
    { class: "buttons" },
    actionButtons([work], props),
    isStuckRun(work) && place.key === undefined &&
      link({ view: "entities", agent, key: work.key }, "Repair or cancel the run"),
  );
}

/**
 * A button for each action that some of `all` allow.
 *
 * @param list Set if the buttons act on all work of that name in this list.
 */
export function actionButtons(
  all: readonly WorkView[],
  { agent, isWorkflow, act }: AgentProps,
  list?: WorkListName,
): ComponentChild {
  return act && workActions.flatMap((action) => {
    const work = all.find((each) => actionsOn(each, list).includes(action));
    if (work === undefined) return [];
    const intent = { agent, isWorkflow, action, work, list };
    // While the whole activity is held, "Release all" would seem to end that hold too.
    const isPartial = action === "release" && (work.isActivityHeld ?? work.isHeldByRestore);
    const which = list === undefined ? "" : isPartial ? " single holds" : " all";
    const label = verbOf(intent) + which + (asksFirst(intent) ? "…" : "");
    // In a row, Hold and Release are one button, so that it keeps the keyboard focus.
    const key = action === "release" && list === undefined ? "hold" : action;
    return [button(label, () => act(list ? actionOnAll(intent) : actionOnOne(intent)), { key })];
  });
}
