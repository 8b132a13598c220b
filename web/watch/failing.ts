// The view "Failing work": the work of one agent that has an error, grouped by name.

import { type ComponentChild, h } from "preact";
import { useRef } from "preact/hooks";
import {
  type ActivityLimit,
  type BlockedWork,
  describeLimit,
  type WorkView,
} from "../../core/messages/inspection.ts";
import { describeBlocked, describeReach } from "../../core/messages/work_wording.ts";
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
import type { ShownHold } from "./protocol.ts";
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
    answered(found, ({ items, next, holds = [], limits = [], blocked = [] }) => [
      holds.map(holdNote),
      blocked.map((each) => blockedNote(agent, each)),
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

function blockedNote(agent: string, blocked: BlockedWork): ComponentChild {
  const held = blocked.behind === "held" ? blocked.queues : [];
  return h(
    "p",
    { class: "note warned" },
    userText(`Agent ${agent} has ${describeBlocked(blocked)}.`, Infinity),
    held.map(({ id }) => [" Activity ", h("code", null, userText(id, Infinity)), " is held."]),
  );
}

function holdNote(hold: ShownHold): ComponentChild {
  const { name, pending, shards, toHold, toRelease } = hold;
  const command = (line: string) => h("code", null, userText(line, Infinity));
  return h(
    "p",
    { class: "note warned" },
    "Activity ",
    userText(name),
    ` is held${describeReach(hold)}, with ${formatNumber(pending)} pending. `,
    shards && ["Attempts still start in the other shards. ", command(toHold), " holds those too. "],
    command(toRelease),
    " ends this hold, and no other.",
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
