// The script of the page of `ovid watch`: a header with the health of a running grid, and the view
// that the URL names.

/// <reference lib="dom" />

import { type ComponentChild, h, render } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { useActions } from "./action_panel.ts";
import { amountOf } from "./amounts.ts";
import { type Polled, useAnswer } from "./ask.ts";
import { answered, link, quiet, replacePlace } from "./elements.ts";
import { Entities } from "./entities.ts";
import { Entity } from "./entity.ts";
import { keepFocus } from "./focus.ts";
import { Messages } from "./messages.ts";
import { failedRunsLink, overview } from "./overview.ts";
import { type PageLocation, parsePlace } from "./place.ts";
import type { AgentHealth, Health, PageSettings } from "./protocol.ts";
import { findingsOf, firstViewOf, type HealthFinding } from "./verdict.ts";
import type { AgentProps } from "./work.ts";
import { WorkList } from "./work_list.ts";

declare const ovidWatch: PageSettings;

const { grid, mayControl, controlFlag } = ovidWatch;

const tabs = [
  ["health", "Health"],
  ["entities", "Entities"],
  ["failing", "Failing work"],
  ["held", "Held work"],
  ["messages", "Messages"],
] as const;

function Page(): ComponentChild {
  const [place, setPlace] = useState(() => parsePlace(location.hash));
  const { act, revision, panel } = useActions(place);
  const health = useAnswer({ type: "health" }, revision);
  const { view = "health", agent, key } = place;
  useLayoutEffect(
    () => addEventListener("hashchange", () => setPlace(parsePlace(location.hash))),
    [],
  );
  useLayoutEffect(() => health.answer && completeAddress(health.answer), [place, health.answer]);
  useLayoutEffect(() => void scrollTo(0, 0), [view, agent, key]);
  return [
    h(Header, { health, view }),
    view === "messages" ? h(Messages, { ...ovidWatch, act }) : h(
      "main",
      { id: "view", tabIndex: -1 },
      view === "health"
        ? answered(health, (answer) => overview(answer, place))
        : agentView(health, { place, revision, controlFlag, act: mayControl ? act : undefined }),
    ),
    panel,
  ];
}

/**
 * Writes the default view and agent into the URL, so that they do not change with later health
 * reports while the operator reads.
 */
function completeAddress(health: Health): void {
  const place = parsePlace(location.hash);
  const view = place.view ?? firstViewOf(health);
  const choices = choicesOf(health, place);
  const needsCare = ({ failing, unhandled, held, holdsWork }: AgentHealth) =>
    view === "held" ? held > 0 || holdsWork : failing + unhandled > 0;
  const agent = place.agent ?? (choices.find(needsCare) ?? choices[0])?.agent;
  if (view !== place.view || agent !== place.agent) replacePlace({ ...place, view, agent });
}

/** The agents that the operator can choose from in the current view. */
function choicesOf({ agents }: Health, { view, agent }: PageLocation): AgentHealth[] {
  return agents.filter((each) =>
    each.agent === agent || (view === "entities" && each.entities !== undefined) ||
    (view === "failing" && each.failing + each.givenUp > 0) ||
    (view === "held" && (each.hasActivities || each.pending > 0))
  );
}

function agentView(
  health: Polled<Health>,
  props: Omit<AgentProps, "agent" | "isWorkflow">,
): ComponentChild {
  const { view, agent, key } = props.place;
  if (agent === undefined) {
    return answered(health, ({ agents }) => {
      const which = agents.some(({ unreached }) => unreached.length > 0)
        ? " that can be reached"
        : "";
      return quiet(`No agent${which} has ${view === "entities" ? view : `${view} work`}.`);
    });
  }
  const { runs, givenUp = 0, unhandled = 0 } =
    health.answer?.agents.find((each) => each.agent === agent) ?? {};
  const isWorkflow = runs !== undefined;
  const own = { ...props, agent, isWorkflow, key: JSON.stringify([view, agent, key]) };
  if (key !== undefined) return h(Entity, own);
  const choice = (each: AgentHealth) => {
    const figure = each.unreached.length === 0 &&
      h("span", { class: "quiet" }, amountOf(each, props.place));
    return link({ view, agent: each.agent }, [each.agent, " ", figure], {
      key: each.agent,
      "aria-current": each.agent === agent,
    });
  };
  return [
    h(
      "nav",
      { "aria-label": "Agents" },
      health.answer && choicesOf(health.answer, props.place).map(choice),
    ),
    view === "failing" || view === "held"
      ? h(WorkList, { ...own, list: view, hasHandled: givenUp > unhandled })
      : h(Entities, own),
  ];
}

function Header(
  { health: { answer, problem }, view }: {
    readonly health: Polled<Health>;
    readonly view: PageLocation["view"];
  },
): ComponentChild {
  const findings: HealthFinding[] | undefined = problem === undefined
    ? answer && findingsOf(answer)
    : [{ level: "failed", words: problem, place: { view: "health" } }];
  const worst = findings?.[0];
  useLayoutEffect(() => {
    document.title = `${worst ? `${worst.words} - ` : ""}${grid} - ovid watch`;
  }, [worst?.words]);
  const up = answer?.boxes.filter(({ condition }) =>
    condition === "up" || condition === "not ready"
  ).length;
  const isStopped = answer?.boxes.every(({ condition }) => condition === "down");
  return h(
    "header",
    { class: findings && (worst?.level ?? "fine") },
    h("h1", null, grid),
    h(
      "p",
      { class: "verdict", "aria-live": "polite" },
      findings?.map(({ level, words, place }) => link(place, words, { class: level })) ??
        "Asking the boxes…",
      findings?.length === 0 && h("b", null, "Healthy"),
      answer && problem === undefined && h(
        "span",
        null,
        `${up} of ${answer.boxes.length} boxes are up. `,
        isStopped && ["This starts them: ", h("code", null, `ovid box ${grid}`)],
        failedRunsLink(answer),
      ),
    ),
    h(
      "nav",
      { "aria-label": "Views" },
      tabs.map(([each, label]) =>
        link({ view: each }, label, { "aria-current": each === view ? "page" : undefined })
      ),
    ),
  );
}

addEventListener("keydown", (event) => {
  const isTyping = event.target instanceof Element && event.target.matches("input, textarea");
  const search = document.getElementById("search");
  if (event.key !== "/" || isTyping || search === null) return;
  event.preventDefault();
  search.focus();
});

keepFocus();
render(h(Page, null), document.body);
