// Checks that the built-in model knows the operations and results that a simulation declares, and
// that agents accept its messages. A mistake there would otherwise look like a mistake of the
// agents.

import { failureType } from "../../core/messages/failure.ts";
import { counter } from "../../agents/machine/counter.ts";
import { kv } from "../../agents/machine/kv.ts";
import type { AnyMachine } from "../../agents/machine/machine.ts";
import type { Problem } from "../../core/config/problem.ts";
import {
  holesIn,
  type MailSettings,
  type Simulation,
  type TerminalSettings,
} from "../../core/config/simulation.ts";
import { type Path, show } from "../../core/text/wording.ts";
import { fieldsOf } from "../../core/data/record.ts";
import {
  describeIssues,
  describeMismatch,
  type Schema,
  stepsOf,
  validate,
} from "../../core/schema/schema.ts";
import { fill, type Holes, noEffect } from "./template.ts";
import { bodyFor } from "../../core/schema/fields/message.ts";

/** Example values for the placeholders of a template. */
export const sample: Holes = new Map<string, string | number>([
  ["key", "key1"],
  ["otherKey", "key2"],
  ["value", "value1"],
  ["amount", 1],
  ["id", 1],
]);

/** What is wrong with a workload. */
export interface WorkloadProblem extends Pick<Problem, "found" | "wanted" | "hint"> {
  /** The path below the "simulation". */
  readonly steps: Path;
}

/** A request of a "terminal" or a "mail" workload, in a common form. */
interface Written {
  readonly path: Path;
  readonly template: unknown;
  readonly operation?: unknown;
  readonly judged?: boolean | undefined;
  readonly answers?: readonly string[] | { readonly [answer: string]: unknown } | undefined;
}

export function requestsOf(workload: TerminalSettings | MailSettings): Written[] {
  const key = workload.type === "terminal" ? "lines" : "messages";
  const all = workload.type === "terminal"
    ? workload.lines.map((each) =>
      typeof each === "string" ? { template: each } : { ...each, template: each.line }
    )
    : workload.messages.map((each) => ({ ...each, template: each.message }));
  return all.map((each, index) => ({ ...each, path: ["workload", key, index] }));
}

/** The operations and results that a built-in model does not know; none for a custom model. */
export function validateOperations({ model, workload }: Simulation): WorkloadProblem[] {
  const machine = [counter, kv].find(({ name }) => name === model);
  if (machine === undefined || typeof workload === "string" || workload.type === "generated") {
    return [];
  }
  return requestsOf(workload).flatMap(({ path: steps, operation, answers }) => {
    // Such a request is not checked by the model, or `checkSimulation` has reported what it lacks.
    if (operation === undefined || answers === undefined || Array.isArray(answers)) return [];
    return [
      ...operationProblems(machine, [...steps, "operation"], operation),
      ...resultProblems(machine, [...steps, "answers"], answers),
    ];
  });
}

function operationProblems(
  machine: AnyMachine,
  steps: Path,
  operation: unknown,
): WorkloadProblem[] {
  const wanted = `an operation of the model ${machine.name}`;
  const hint = describeMismatch(machine.operation, fill(operation, sample));
  return hint === undefined ? [] : [{ steps, found: `is ${show(operation)}`, wanted, hint }];
}

function resultProblems(machine: AnyMachine, steps: Path, answers: object): WorkloadProblem[] {
  const wanted = `a result of the model ${machine.name}`;
  return Object.entries(answers).flatMap(([answer, result]) => {
    if (answer === failureType || result === noEffect) return [];
    const verdict = validate(machine.result, fill(result, sample));
    // Ignore issues at placeholders that an answer fills in, since their values are not known yet.
    const issues = verdict.ok ? [] : verdict.issues.filter((issue) => {
      const part = stepsOf(issue).reduce<unknown>((at, step) => fieldsOf(at)[step], result);
      return typeof part !== "string" || holesIn(part).every((hole) => sample.has(hole));
    });
    if (issues.length === 0) return [];
    const hint = describeIssues(issues);
    return [{ steps: [...steps, answer], found: `is ${show(result)}`, wanted, hint }];
  });
}

/**
 * What is wrong with the messages of a simulation.
 *
 * @param schemaOf The schema of an agent for messages of a type; undefined if it takes none, or is
 * not known.
 */
export function validateMessages(
  { workload }: Simulation,
  schemaOf: (agent: string, type: string) => Schema<unknown> | undefined,
): WorkloadProblem[] {
  if (typeof workload === "string" || workload.type !== "mail") return [];
  return workload.messages.flatMap(({ message }, index) => {
    const sent = fill(message, sample);
    const [hint] = [workload.to].flat().flatMap((agent) => {
      const schema = schemaOf(agent, message.type);
      return schema === undefined ? [] : describeMismatch(schema, bodyFor(schema, sent)) ?? [];
    });
    if (hint === undefined) return [];
    const steps = ["workload", "messages", index, "message"];
    return [{
      steps,
      found: "is not what its agent takes",
      wanted: "the fields of its type",
      hint,
    }];
  });
}
