// The view of one entity: its work, its alarms, its steps and its state. A run shows its status
// and its steps first, since its work and its alarms only serve those.

import { type ComponentChild, h } from "preact";
import { printableLines } from "../../core/text/escape.ts";
import { type EntityView, runValueIds } from "../../core/messages/inspection.ts";
import { useAnswer } from "./ask.ts";
import { Correction } from "./correction.ts";
import { answered, link, quiet, userText } from "./elements.ts";
import { RunSummary } from "./run_summary.ts";
import { stepTable, waitNote } from "./steps.ts";
import { shownLengthMax, valueLines } from "./values.ts";
import { type AgentProps, controlHint, workTable } from "./work.ts";
import { rowCounts } from "./rows.ts";

export function Entity(props: AgentProps): ComponentChild {
  const { agent, place: { key = "", step }, revision } = props;
  const found = useAnswer(
    { type: "entity", agent, key, ...step && { from: Number(step) } },
    revision,
  );
  return [
    h(
      "h2",
      { class: "title" },
      link({ view: "entities", agent }, agent),
      " / ",
      userText(key, Infinity),
    ),
    answered(found, (entity) => {
      const { isRun, timeline = [], timelineProblem } = entity;
      const hasSteps = timeline.length > 0;
      const work = workOf(
        entity,
        { ...props, isWorkflow: props.isWorkflow || isRun === true },
        hasSteps,
      );
      const steps = [
        hasSteps && [h("h3", null, "Steps"), stepTable(agent, entity)],
        timelineProblem !== undefined &&
        h("p", { class: "note warned" }, userText(timelineProblem, Infinity)),
      ];
      return [
        isRun
          ? h(RunSummary, { ...props, entity, key: `summary ${agent} ${entity.key}` })
          : waitNote(entity),
        valueLines(agent, entity, runValueIds),
        isRun ? [steps, work] : [work, steps],
        h("h3", null, "State"),
        hasSteps
          ? h("details", null, h("summary", null, "Stored data"), stateOf(entity))
          : stateOf(entity),
        entity.exists && rowCounts(agent, entity),
        h(Correction, { ...props, entity, key: `correct ${agent} ${entity.key}` }),
        !entity.exists &&
        link({ view: "entities", agent, prefix: key }, "Find keys that begin with it"),
      ];
    }),
  ];
}

function workOf(entity: EntityView, props: AgentProps, hasSteps: boolean): ComponentChild {
  const { alarms, others } = Object.groupBy(
    entity.work,
    ({ kind }) => kind === "alarm" ? "alarms" : "others",
  );
  return h(
    "div",
    { id: "work", tabIndex: -1 },
    (others || !hasSteps) && [
      h("h3", null, "Work"),
      others ? workTable("Work", others, props) : quiet("No activity or question is pending."),
    ],
    alarms && [h("h3", null, "Alarms"), workTable("Alarms", alarms, props)],
    entity.hasMoreWork && quiet("It has more work than is shown. Work with an error comes first."),
    entity.work.length > 0 && controlHint(props),
  );
}

function stateOf({ exists, state, problem, excerpt, previews }: EntityView): ComponentChild {
  if (!exists) return quiet("Nothing is stored under this key.");
  // A large run's values appear with its steps, so the start of its state is enough here.
  const start = previews ? excerpt?.slice(0, shownLengthMax) : excerpt;
  const text = state === undefined ? start && `${start}…` : JSON.stringify(state, null, 2);
  return [
    problem !== undefined && h("p", { class: "note warned" }, userText(problem, Infinity)),
    text !== undefined && h("pre", { class: "state" }, printableLines(text)),
  ];
}
