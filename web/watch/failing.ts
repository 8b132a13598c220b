// The view "Failing work": the work of one agent that has an error, by its name.

import { type ComponentChild, h } from "preact";
import { useRef } from "preact/hooks";
import {
  type ActivityHold,
  type ActivityLimit,
  describeLimit,
  type WorkView,
} from "../../core/messages/inspection.ts";
import { useAnswer } from "./ask.ts";
import {
  answered,
  formatNumber,
  Pager,
  pageSize,
  quiet,
  replacePlace,
  searchField,
  userText,
} from "./elements.ts";
import { actionButtons, type AgentProps, controlHint, workTable } from "./work.ts";

export function Failing(props: AgentProps): ComponentChild {
  const { agent, place: { name, after }, revision } = props;
  const place = { ...props.place, agent };
  const found = useAnswer(
    { type: "failing", agent, after, limit: pageSize, ...name && { name } },
    revision,
  );
  const isPartial = (name ?? after ?? found.answer?.next) !== undefined;
  const hasSearch = useRef(false);
  hasSearch.current ||= isPartial;
  const search = (text: string) =>
    replacePlace({ ...place, name: text || undefined, after: undefined });
  return [
    hasSearch.current &&
    h(
      "div",
      { role: "search" },
      searchField("Name of the work", name ?? "", search, { id: "search", placeholder: "any" }),
    ),
    answered(found, ({ items, next, holds = [], limits = [] }) => [
      holds.map((hold) => holdNote(agent, hold)),
      limits.map(limitNote),
      items.length > 0
        ? controlHint(props)
        : quiet(isPartial ? "No failing work matches." : `No work of ${agent} is failing.`),
      [...Map.groupBy(items, ({ name, kind }) => `${name} (${kind})`)]
        .sort(([a], [b]) => a < b ? -1 : 1).map(([title, all]) => group(title, all, props)),
      h(Pager, { place, next }),
    ]),
  ];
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

function holdNote(agent: string, { name, pending }: ActivityHold): ComponentChild {
  return h(
    "p",
    { class: "note warned" },
    "Activity ",
    userText(name),
    ` is held, with ${formatNumber(pending)} pending. `,
    h("code", null, userText(`ovid work GRID ${agent}`, Infinity)),
    " shows how to end the hold.",
  );
}

function group(title: string, all: readonly WorkView[], props: AgentProps): ComponentChild {
  const pending = all.find(({ status }) => status !== "givenUp") ??
    all.find(({ canRetry }) => canRetry);
  return h(
    "section",
    { key: title },
    h(
      "div",
      { class: "group" },
      h("h3", null, userText(title)),
      pending && actionButtons(pending, props, true),
    ),
    workTable("Failing work", all, props),
  );
}
