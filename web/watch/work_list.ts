// The views "Failing work" and "Held work": the work of one agent that has an error, or that waits
// for an operator, grouped by name.

import { type ComponentChild, h } from "preact";
import { useRef } from "preact/hooks";
import { isStuckRun } from "../../core/contract/run_statuses.ts";
import {
  type ActivityLimit,
  type BlockedWork,
  describeLimit,
  type WorkView,
} from "../../core/messages/inspection.ts";
import { describeBlocked } from "../../core/messages/work_wording.ts";
import { checkbox } from "../viewer/view.ts";
import { useAnswer } from "./ask.ts";
import {
  answered,
  formatNumber,
  link,
  Pager,
  pageSize,
  quiet,
  searchField,
  table,
  userText,
} from "./elements.ts";
import { type AgentHolds, holdButtons, holdNotes } from "./holds.ts";
import { changeSearch } from "./list_options.ts";
import type { WatchAnswers } from "./protocol.ts";
import { actionButtons, type AgentProps, controlHint, workTable } from "./work.ts";
import type { WorkListName } from "./work_rules.ts";

type ListProps = AgentProps & {
  readonly list: WorkListName;
  /** Whether some activity has given up, and its handler has taken the failure. */
  readonly hasHandled: boolean;
};

export function WorkList(props: ListProps): ComponentChild {
  const { agent, list, hasHandled, place: { name, after, handled = false }, revision } = props;
  const place = { ...props.place, agent };
  const only = list === "held" ? "held" : handled ? undefined : "unhandled";
  const found = useAnswer(
    { type: "failing", agent, after, limit: pageSize, ...name && { name }, ...only && { only } },
    revision,
  );
  const isPartial = (name ?? after ?? found.answer?.next) !== undefined;
  const hasSearch = useRef(false);
  hasSearch.current ||= isPartial;
  const search = (text: string) => changeSearch(place, { name: text || undefined });
  const controls = [
    hasSearch.current &&
    searchField("Name of the work", name ?? "", search, { id: "search", placeholder: "any" }),
    list === "failing" && (handled || hasHandled) && checkbox(
      "Show handled failures",
      handled,
      () => changeSearch(place, { handled: !handled }),
      { class: "check" },
    ),
  ];
  return [
    controls.some(Boolean) && h("div", { role: "search" }, controls),
    answered(found, (answer) => {
      const { items, next, limits = [], blocked = [] } = answer;
      return [
        holdNotes(answer, props),
        blocked.map((each) => blockedNote(agent, each)),
        limits.map(limitNote),
        (items.length > 0 || list === "held" || answer.holds || answer.isHeldByRestore) &&
        controlHint(props),
        items.length === 0 &&
        quiet(isPartial ? `No ${list} work matches.` : `No work of ${agent} is ${list}.`),
        [...Map.groupBy(items, titleOf)]
          .sort(([a], [b]) => a < b ? -1 : 1)
          .map(([title, all]) => group(title, all, answer, props)),
        h(Pager, { place, next }),
        list === "held" && activityTable(answer, props),
      ];
    }),
  ];
}

const titleOf = (work: WorkView): string =>
  isStuckRun(work) ? "stuck runs" : `${work.name} (${work.kind})`;

const isHeld = ({ holds = [] }: AgentHolds, name: string): boolean =>
  holds.some((hold) => hold.name === name);

/** The activities that an operator can hold. Each of the others has its note. */
function activityTable(answer: WatchAnswers["failing"], props: AgentProps): ComponentChild {
  const rows = answer.activities?.filter(({ name }) => !isHeld(answer, name)).map((
    { name, pending },
  ) => ({
    id: name,
    cells: [
      userText(name),
      formatNumber(pending),
      ...props.act ? [holdButtons(name, answer, props)] : [],
    ],
  })) ?? [];
  return rows.length > 0 && h(
    "div",
    { class: "activities" },
    h("h3", null, "Activities"),
    table("Activities", ["Activity", "Pending", ...props.act ? ["Actions"] : []], rows),
  );
}

function limitNote(limit: ActivityLimit): ComponentChild {
  return h(
    "p",
    { class: "note" },
    "Activity ",
    userText(limit.name),
    ` has ${formatNumber(limit.waiting)} waiting for its limit, `,
    h("code", null, describeLimit(limit)),
    ".",
  );
}

function blockedNote(agent: string, blocked: BlockedWork): ComponentChild {
  const { name, behind } = blocked;
  return h(
    "p",
    { class: "note warned" },
    userText(`Agent ${agent} has ${describeBlocked(blocked)}.`, Infinity),
    " ",
    link({ view: behind, agent, name }, `Show the ${behind} work`),
  );
}

function group(
  title: string,
  all: readonly WorkView[],
  held: AgentHolds,
  props: ListProps,
): ComponentChild {
  const { list } = props;
  const activity = all.find(({ kind }) => kind === "activity")?.name;
  return h(
    "section",
    { key: title },
    h(
      "div",
      { class: "group" },
      h("h3", null, userText(title)),
      h(
        "div",
        { class: "buttons" },
        list === "failing" && activity !== undefined && !isHeld(held, activity) &&
          holdButtons(activity, held, props),
        actionButtons(all, props, list),
      ),
    ),
    workTable(list === "held" ? "Held work" : "Failing work", all, props),
  );
}
