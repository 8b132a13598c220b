// What a run has received and still reads at each replay, by the subjects of core/meaning/stored_types.ts.

import type { Json } from "../data/data.ts";
import { declaredQuestions, namesOfQuestions } from "../definitions/calls.ts";
import type { Schema } from "../schema/schema.ts";
import type { Workflow } from "./flow.ts";
import { isOpen, isStepEnd, type Run, type RunStep, type StepEnd } from "./run.ts";

const inputSubject = "run";

const nouns: Partial<Record<RunStep["kind"], string>> = {
  run: "result",
  signal: "signal",
  child: "child",
  ask: "answer",
};

export function receivedSchemasOf(workflow: Workflow): Map<string, Schema<unknown> | undefined> {
  const { input, activities = {}, signals = {}, children = {} } = workflow;
  const schemas = new Map<string, Schema<unknown> | undefined>([[inputSubject, input]]);
  const add = (kind: RunStep["kind"], name: string, schema: Schema<unknown> | undefined) =>
    schemas.set(`${nouns[kind]} ${name}`, schema);
  for (const [name, { output }] of Object.entries(activities)) add("run", name, output);
  for (const [name, schema] of Object.entries(signals)) add("signal", name, schema);
  for (const [name, { output }] of Object.entries(children)) add("child", name, output);
  for (const [name, { answer, protocol }] of namesOfQuestions(declaredQuestions(workflow))) {
    add("ask", name, protocol[answer]);
  }
  return schemas;
}

/** The values of a subject in a run, as they were sent; none if the run has ended. */
export function receivedIn(run: Run, subject: string): (Json | undefined)[] {
  if (!isOpen(run)) return [];
  if (subject === inputSubject) return [run.beginning?.input];
  // A step has the type of its question, and not the agent that it has asked.
  const isOf = ({ kind, name }: Pick<RunStep, "kind" | "name">): boolean =>
    subject === `${nouns[kind]} ${name}` ||
    (kind === "ask" && subject.startsWith(`${nouns.ask} `) && subject.endsWith(`.${name}`));
  const resultOf = (step: RunStep | undefined, end: StepEnd | undefined) =>
    step !== undefined && end?.[0] === "done" && isOf(step) ? [end[3]] : [];
  return [
    ...run.history.flatMap((event) => {
      if (isStepEnd(event)) return resultOf(run.steps[event[2]], event);
      return event[0] === "signal" && isOf({ kind: "signal", name: event[2] }) ? [event[3]] : [];
    }),
    ...[...run.steps, ...run.repair?.steps ?? []].flatMap((step) =>
      resultOf(step, step.earlierEnd?.event)
    ),
  ];
}
