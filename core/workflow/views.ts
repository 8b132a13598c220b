// Read-only views of a run's state, for operators and checks.

import { pendingCancel, statusOfSetAside, statusOfStep } from "../contract/step_entries.ts";
import type { TimelineEntry } from "../contract/timeline.ts";
import { plural } from "../text/wording.ts";
import { Execution } from "./execution.ts";
import type { Workflow } from "./flow.ts";
import { planRepair } from "./repair_plan.ts";
import { stuckWithDoubts } from "./repair_words.ts";
import { isAtRefusedChild } from "./forced_repair.ts";
import { isOpen, nameOfStep, type Run, type RunStep, type SetAsideStep } from "./run.ts";
import { listedSteps } from "./set_aside.ts";

/** A run's steps, set-aside steps, notices and cancel; then its end, or why it is stuck. */
export function timelineOf(run: Run): TimelineEntry[] {
  const { steps, notices = [] } = run;
  return [
    ...listedSteps(run).map((step, at) =>
      at < steps.length ? entryOf(step) : setAsideEntryOf(step)
    ),
    ...notices.map(({ name, status, detail, at, count }) => ({
      name,
      status,
      since: at,
      endedAt: at,
      detail: count === 1 ? detail : `${detail} (${count} times)`,
    })),
    ...cancelOf(run),
    ...endOf(run),
  ];
}

function entryOf(step: RunStep): TimelineEntry {
  const detail = detailOf(step);
  return {
    name: nameOfStep(step),
    status: statusOfStep(step.end?.[0]),
    since: step.since,
    ...step.end !== undefined && { endedAt: step.end[1] },
    ...step.dueAt !== undefined && { dueAt: step.dueAt },
    ...detail !== undefined && { detail },
  };
}

function setAsideEntryOf(step: RunStep & Pick<SetAsideStep, "verdict">): TimelineEntry {
  const { end, work, since, verdict } = step;
  const isRedone = verdict === "redone";
  const status = statusOfSetAside(end?.[0], { isUnderWay: Boolean(work), isRedone });
  return { ...entryOf(step), status, endedAt: end?.[1] ?? since };
}

function repairOf({ reuses, isKept, isRedone }: RunStep): string | undefined {
  if (isRedone) return "a repair has begun it again";
  if (isKept) return "a repair has kept it for other arguments";
  return reuses === undefined ? undefined : "it began before the rewind";
}

function detailOf(step: RunStep): string | undefined {
  const { detail, retries } = step;
  if (retries === undefined) return detail ?? repairOf(step);
  const { attempts, lastError } = retries;
  const count = plural(attempts, "attempt");
  if (detail === undefined || detail === lastError) return `${count}, last error: ${lastError}`;
  return `${detail}; ${count}, earlier error: ${lastError}`;
}

function cancelOf({ isCancelled, status, since, history, repair }: Run): TimelineEntry[] {
  if (isCancelled && status === "done") {
    const detail = "the code caught it, or had only shielded steps left";
    return [{ name: "cancel", status: "received", since, endedAt: since, detail }];
  }
  const deferred = isOpen({ status }) ? repair?.cancels.at(-1) : undefined;
  const at = deferred ?? history.findLast(([kind]) => kind === "cancel")?.[1];
  const detail = deferred === undefined
    ? "the run ends once its code does. Only a cancel with force ends it sooner"
    : "the code gets it once it has come to the steps that a repair has set aside";
  return at === undefined ? [] : [{ ...pendingCancel, since: at, endedAt: at, detail }];
}

function endOf({ status, since, error, line }: Run): TimelineEntry[] {
  if (status === "running" || status === "unknown") return [];
  const last = status === "stuck" ? { name: "code" } : { name: "end", endedAt: since };
  const detail = line === undefined ? error : `${line}: ${error}`;
  return [{ ...last, status, since, ...detail !== undefined && { detail } }];
}

/** Why a run would be stuck with this code; undefined if it would not. */
export function verifyRun(workflow: Workflow, run: Run, key: string): string | undefined {
  if (!isOpen(run)) return undefined;
  const plan = run.repair && planRepair(workflow, run, key);
  if (plan && plan.doubts.size > 0) return stuckWithDoubts(run, plan.doubts).message;
  const trouble = plan ? plan.preview.trouble : new Execution(workflow, run, key).findTrouble();
  return trouble?.divergence && isAtRefusedChild(run, trouble.divergence)
    ? undefined
    : trouble?.message;
}

/** @throws {TypeError} if the state is not that of a run. */
export function asRun(state: unknown): Run {
  // As a workflow's `upgrade`, this must pass the state to no function, or lists would wait after each new version.
  const run = (state ?? {}) as Partial<Run>;
  if (Array.isArray(run.history) && Array.isArray(run.steps) && typeof run.handled === "number") {
    return state as Run;
  }
  throw new TypeError("The state is not that of a workflow's run");
}
