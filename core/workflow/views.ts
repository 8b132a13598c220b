// Read-only views of a run's state, for operators, checks and activities.

import type { Json } from "../data/data.ts";
import { roughLength } from "../data/lengths.ts";
import type { RunValues, TimelineEntry } from "../contract/timeline.ts";
import { plural } from "../text/wording.ts";
import { Execution } from "./execution.ts";
import type { Workflow } from "./flow.ts";
import { inputOf, withKeptHistory } from "./history.ts";
import { isAtRefusedChild } from "./rewind.ts";
import { isOpen, nameOfStep, type Run, type RunStep } from "./run.ts";
import { StuckError } from "./stuck.ts";

/** A run's steps, set-aside steps, notices and cancel; then its end, or why it is stuck. */
export function timelineOf(run: Run): TimelineEntry[] {
  const { steps, setAside = [], notices = [] } = run;
  return [
    ...steps.map(entryOf),
    ...setAside.filter(({ isReused }) => !isReused).map(({ step }) => ({
      ...entryOf(step),
      status: `${step.end?.[0] ?? "stopped"}, set aside`,
      endedAt: step.end?.[1] ?? step.since,
    })),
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
    status: step.end?.[0] ?? "waiting",
    since: step.since,
    ...step.end !== undefined && { endedAt: step.end[1] },
    ...step.dueAt !== undefined && { dueAt: step.dueAt },
    ...detail !== undefined && { detail },
  };
}

function detailOf({ detail, retries, reuses }: RunStep): string | undefined {
  if (retries === undefined) {
    return detail ?? (reuses === undefined ? undefined : "it began before the rewind");
  }
  const { attempts, lastError } = retries;
  const count = plural(attempts, "attempt");
  if (detail === undefined || detail === lastError) return `${count}, last error: ${lastError}`;
  return `${detail}; ${count}, earlier error: ${lastError}`;
}

function cancelOf({ isCancelled, status, since, history }: Run): TimelineEntry[] {
  if (isCancelled && status === "done") {
    const detail = "the code caught it, or had only shielded steps left";
    return [{ name: "cancel", status: "received", since, endedAt: since, detail }];
  }
  const at = history.findLast(([kind]) => kind === "cancel")?.[1];
  const detail = "a further cancel interrupts each step that has no shield";
  return at === undefined
    ? []
    : [{ name: "cancel", status: "pending", since: at, endedAt: at, detail }];
}

function endOf({ status, since, error, line }: Run): TimelineEntry[] {
  if (status === "running" || status === "unknown") return [];
  const last = status === "stuck" ? { name: "code" } : { name: "end", endedAt: since };
  const detail = line === undefined ? error : `${line}: ${error}`;
  return [{ ...last, status, since, ...detail !== undefined && { detail } }];
}

/**
 * A replay that lists all values of a run stops at these limits, since the console asks for that
 * list every second.
 */
const overviewMax = { steps: 2000, length: 2_000_000 };

/**
 * The values of a run and of its steps. Results are in its history. A replay finds the inputs that
 * are not stored, as far as the code still repeats the recorded steps.
 *
 * @param wanted The id of the only value that the caller needs; undefined for an overview.
 */
export function valuesOf(workflow: Workflow, stored: Run, key: string, wanted?: string): RunValues {
  const run = withKeptHistory(stored);
  const values = new Map(storedValuesOf(run).filter(([, value]) => value !== undefined));
  // Replay an ended run only up to the last step whose input is not stored. Its code may loop for
  // ever after that, if the run was cancelled by force.
  const last = isOpen(run)
    ? Infinity
    : run.steps.findLastIndex((step) => hasInput(step) && step.input === undefined);
  if (last < 0 || run.history.length === 0 || values.has(wanted ?? "")) return values;
  let length = 0;
  let isStopped = wanted === undefined && roughLength(values.get("input")) > overviewMax.length;
  const execution = new Execution(workflow, run, key, {
    onStep(step, command) {
      const input = inputOf(command);
      if (input !== undefined) values.set(`${step + 1}.input`, input);
      length += roughLength([input, values.get(`${step + 1}.result`)]);
      isStopped = wanted === undefined
        ? step >= overviewMax.steps || length > overviewMax.length
        : values.has(wanted);
      if (isStopped || step === last) throw new StuckError("The replay has gone far enough");
    },
  });
  if (!isStopped) execution.findTrouble();
  if (isStopped) {
    run.steps.forEach((step, index) => {
      if (hasInput(step)) values.getOrInsert(`${index + 1}.input`, undefined);
    });
  }
  if (!isOpen(run)) return values;
  if (isStopped) return workflow.progress ? values.set("progress", undefined) : values;
  const progress = execution.findProgress();
  return progress === undefined ? values : values.set("progress", progress);
}

const hasInput = ({ kind }: RunStep): boolean => kind !== "sleep" && kind !== "signal";

function* storedValuesOf(run: Run): Generator<[id: string, value: Json | undefined]> {
  const { beginning, progress, output, history, steps, setAside = [] } = run;
  yield* Object.entries({ input: beginning?.input, progress, output });
  for (const event of history) if (event[0] === "done") yield [`${event[2] + 1}.result`, event[3]];
  // The oldest signal of a name has gone to the oldest step that waited for it (inbox.ts).
  const newestFirst = history.filter((event) => event[0] === "signal").reverse();
  const signals = Map.groupBy(newestFirst, ([, , name]) => name);
  for (const [step, { kind, name, end, input }] of steps.entries()) {
    yield [`${step + 1}.input`, input];
    if (kind !== "signal" || end?.[0] !== "done") continue;
    yield [`${step + 1}.result`, signals.get(name)?.pop()?.[3]];
  }
  for (const [index, { step, event }] of setAside.filter(({ isReused }) => !isReused).entries()) {
    yield [`${steps.length + index + 1}.input`, step.input];
    if (event?.[0] === "done") yield [`${steps.length + index + 1}.result`, event[3]];
  }
}

/** Why a run would be stuck with this code; undefined if it would not. */
export function verifyRun(workflow: Workflow, run: Run, key: string): string | undefined {
  const trouble = isOpen(run) ? new Execution(workflow, run, key).findTrouble() : undefined;
  return trouble?.divergence && isAtRefusedChild(run, trouble.divergence)
    ? undefined
    : trouble?.message;
}

/** What {@linkcode historyOf} returns. All values are as they were sent, before parsing. */
export interface RunHistory {
  /** The input of the run's start, or of its latest restart. */
  readonly input: Json | undefined;
  /** The run's signals and the results of its activities, questions and children, oldest first. */
  readonly results: readonly {
    readonly kind: "run" | "ask" | "child" | "signal";
    readonly name: string;
    /** The result or the signal's fields; undefined if the step failed. */
    readonly value: Json | undefined;
    readonly error?: string;
  }[];
}

/**
 * Lets an activity read its run's input and results so far, so that a long history need not be
 * passed as the activity's input: `historyOf(await context.state())`.
 *
 * @throws {TypeError} if the state is not that of a workflow's run.
 */
export function historyOf(state: unknown): RunHistory {
  const { beginning, history, steps } = asRun(state);
  const results = history.flatMap((event): RunHistory["results"] => {
    if (event[0] === "signal") return [{ kind: "signal", name: event[2], value: event[3] }];
    if (event[0] !== "done" && event[0] !== "failed") return [];
    const { kind = "sleep", name = "" } = steps[event[2]] ?? {};
    if (kind === "sleep") return [];
    if (event[0] === "done") return [{ kind, name, value: event[3] }];
    return [{ kind, name, value: undefined, error: event[3] }];
  });
  return { input: beginning?.input, results };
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
