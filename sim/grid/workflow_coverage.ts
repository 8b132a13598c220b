// Which steps of a workflow the runs have reached. Its handlers are Ovid's, and would tell its author nothing.

import type { AgentDefinition } from "../../core/definitions/define.ts";
import { nameOfStep } from "../../core/workflow/execution.ts";
import { childTypes, ownRequests } from "../../core/workflow/protocol.ts";
import type { Run, RunRecord } from "../../core/workflow/run.ts";

/** The steps that its definition declares, and its return. */
export function declaredSteps(
  { activities = {}, requests = {}, asks = {}, routes = [] }: AgentDefinition,
): string[] {
  const questions = Object.keys(asks).filter((type) => asks[type] !== childTypes.answer);
  // Beside questions, the routes do not say which of them lead to children.
  const children = questions.length === 0 && childTypes.start in asks ? routes : [];
  const isSignal = (type: string) => requests[type] === "run" && !ownRequests.includes(type);
  return [
    ...Object.keys(activities).map((name) => `run ${name}`),
    ...Object.keys(requests).filter(isSignal).map((name) => `signal ${name}`),
    ...questions.map((name) => `ask ${name}`),
    ...children.map((name) => `child ${name}`),
    "return",
  ];
}

/** A copy that calls `reach` for each step in its records, also when those are replayed. */
export function reportingSteps(
  definition: AgentDefinition,
  reach: (step: string) => void,
): AgentDefinition {
  return Object.freeze({
    ...definition,
    apply(runs: unknown, change: unknown, attrs?: unknown) {
      definition.apply?.(runs, change, attrs);
      const [key, record] = change as [string, RunRecord?];
      const run = (runs as Map<string, Run>).get(key);
      if (run !== undefined && record !== undefined) reachedBy(record, run).forEach(reach);
    },
  });
}

/** A signal counts once it is taken. A run that restarts need never return. */
function reachedBy(record: RunRecord, { steps, since }: Run): string[] {
  if (record[0] === "ended") return [record[2].status === "done" ? "return" : record[2].status];
  if (record[0] === "began") return record[1] === since ? [] : ["restart"];
  if (record[0] !== "stepped") return [];
  const taken = record[3].flatMap(([step, how]) => how === "done" ? steps[step] ?? [] : []);
  return [
    ...record[2].filter(({ kind, name }) => kind !== "signal" && name !== childTypes.cancel),
    ...taken,
  ].map(nameOfStep);
}
