// Describes a workflow's handlers in terms of the steps in its code. Its records and alarms are
// internal to Ovid, and would mean nothing to its author.

import { formatSpan } from "../../../core/text/span.ts";
import { isListMethod } from "../../../core/workflow/listing.ts";
import type { RunRecord } from "../../../core/workflow/records.ts";
import { nameOfStep, type Run, type RunStatus } from "../../../core/workflow/run.ts";
import { formatValue, type StoryEntry } from "./entry.ts";
import type { ContextCall } from "./traced.ts";

/** ` at trip.ts:12:5`, or nothing. */
export const atLine = (line: string | undefined): string => line === undefined ? "" : ` at ${line}`;

export const describeStuck = (error: string, line: string | undefined): string =>
  `STUCK${atLine(line)}: ${error}`;

export const describeFailure = (status: RunStatus, error: string, line?: string): string =>
  `ends as ${status}${atLine(line)}: ${error}`;

export function nameStep({ steps }: Run, at: number): string {
  return `step ${at + 1}${steps[at] ? ` (${nameOfStep(steps[at])})` : ""}`;
}

/**
 * Adds a context call to a step's entry, after the call has changed `run`. Returns false if the
 * call should be described as for any other agent.
 */
export function tellWorkflowCall(
  entry: StoryEntry,
  { method, args: [first] }: ContextCall,
  run: Run,
): boolean {
  if (method !== "append") return ["setAlarm", "clearAlarm", "cancel"].includes(method);
  const record = first as RunRecord;
  const { effects } = entry;
  entry.hasRecords = true;
  entry.controlsRun ||= /^on\.(workflow\.)?(start|cancel)$/.test(entry.handler ?? "") &&
    ["began", "cancel", "ended"].includes(record[0]);
  if (record[0] === "stepped") tellSteps(effects, record, run);
  else if (record[0] === "waits") effects.push("the caller waits for the end");
  else if (record[0] === "began") {
    const { version, input = null } = record[2];
    const isFirst = effects.length === 0 && entry.handler?.endsWith(".start");
    effects.push(
      `${isFirst ? "begins" : `restarts with ${formatValue(input)}`} under version ${version}`,
    );
  } else if (record[0] === "due") {
    const isSleep = run.steps[record[2]]?.kind === "sleep";
    entry.head = `${nameStep(run, record[2])} ${isSleep ? "is over" : "times out"}`;
  } else if (record[0] === "done" && run.steps[record[2]]?.kind === "signal") {
    effects.push(`${nameStep(run, record[2])} is done`);
  } else if (record[0] === "noticed") {
    effects.push(`${record[2].name} ${record[2].status}`);
    entry.isUnusual = true;
  } else if (record[0] === "stuck") {
    effects.push(describeStuck(record[2], record[3]));
    entry.stuck = record[2];
    entry.isUnusual = true;
  } else if (record[0] === "ended") {
    const [, , end] = record;
    effects.push(
      end.status === "done"
        ? `returns ${formatValue(end.output ?? null)}`
        : describeFailure(end.status, end.error),
    );
  }
  return true;
}

function tellSteps(
  effects: string[],
  [, , begun, closings]: RunRecord & { 0: "stepped" },
  run: Run,
): void {
  // The last effects describe these steps' activities and questions, with their inputs. Reuse them.
  const told = effects.splice(
    effects.length - begun.filter(({ work }) => work !== undefined).length,
  );
  const first = run.steps.length - begun.length;
  const lines = begun.map((step, at): [number, string] => {
    const limit = step.dueAt === undefined ? "" : ` for ${formatSpan(step.dueAt - step.since)}`;
    const own = step.work === undefined
      ? `${step.kind === "signal" ? "await " : ""}${nameOfStep(step)}${limit}`
      : step.kind === "child"
      ? told.shift()?.replace(/^ask/, "child")
      : isListMethod(step.kind)
      ? told.shift()?.replace(/^ask (\S+) ovid\.\w+/, `${step.kind} $1`).replace(/:$/, "")
      : told.shift();
    return [first + at, `step ${first + at + 1}: ${own}`];
  });
  for (const [at, how] of closings) lines.push([at, `${nameStep(run, at)} is ${how}`]);
  effects.push(...lines.sort(([a], [b]) => a - b).map(([, text]) => text));
}
